package io.holdfast.core;

/**
 * The name of a lock, a queue or another resource: a record of one string, which {@link NameSyntax} allows and {@code
 * toString} returns. Names are ordered by that string.
 *
 * @param <N> the record itself
 */
public interface ResourceName<N extends ResourceName<N>> extends Comparable<N>, FeatureBound {

    String value();

    @Override
    default int featureLevel() {
        return NameSyntax.featureLevel(value());
    }

    @Override
    default int compareTo(N other) {
        return value().compareTo(other.value());
    }
}
