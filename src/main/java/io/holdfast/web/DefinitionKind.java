package io.holdfast.web;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A kind of resource whose settings are part of a definitions file.
 *
 * @param <S> the body of the request that creates or updates such a resource
 */
public interface DefinitionKind<S> {

    /** The path that receives a whole definitions file. */
    String PLAN_PATH = Api.V1 + "/definitions/plan";

    /** The size limit of a definitions file. */
    int FILE_BYTES_MAX = 3 << 20;

    /** An existing resource with all its settings; {@code version} is null if the kind has no versions. */
    record Stored<S>(String name, S settings, @Nullable String version) {}

    /** The name of the kind, as in access rules. */
    String kind();

    Class<S> settingsType();

    /** The settings that an export omits. */
    S defaults();

    /** The settings that have a default which follows from the others. An export omits them too. */
    default Set<String> derived(S settings) {
        return Set.of();
    }

    /** Reads one page of the resources linearizably, ordered by name. */
    List<Stored<S>> list(String prefix, @Nullable String after, int limit);

    /** Describes what is probably not intended about a valid definition, whether or not it changes anything. */
    default List<String> warnings(String name, S requested) {
        return List.of();
    }

    /** Starts a dry run from the current definitions, on behalf of the current caller. */
    DryRun<S> dryRun();

    /** Checks a series of definitions as if each had been applied before the next, without changing the cluster. */
    interface DryRun<S> {

        /**
         * Returns all settings that the resource would have after the request, in canonical form.
         *
         * @param applies whether the caller may apply it, so that its quota and further permissions matter
         * @throws ProblemException if the request would be rejected
         */
        S define(String name, S requested, boolean applies);
    }
}
