package io.holdfast.web.openapi;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The properties of one operation that the OpenAPI document cannot derive from its controller. Texts, problems and examples are
 * in the {@linkplain OperationText file of the operation}.
 */
public final class OperationDocs {

    /** The position of an operation among those of its tag. */
    enum Rank {
        COMMON,
        USUAL,
        REMOVES
    }

    private final String operation;
    private final List<Class<?>> forms;
    private @Nullable String schema;
    private Rank rank = Rank.USUAL;
    private boolean majority = true;
    private boolean reading;
    private boolean fenced = true;

    private OperationDocs(String operation, List<Class<?>> forms) {
        this.operation = operation;
        this.forms = forms;
    }

    /** @param forms the types of the JSON bodies of successful responses; none if they have no body, or no JSON */
    public static OperationDocs of(String operation, Class<?>... forms) {
        return new OperationDocs(operation, List.of(forms));
    }

    /**
     * Combines the types of the bodies in one schema of this name: generated clients have one type for all successful
     * responses of an operation, whatever the status.
     */
    public OperationDocs schema(String name) {
        schema = name;
        return this;
    }

    /** Marks a common operation, which is listed first. */
    public OperationDocs common() {
        rank = Rank.COMMON;
        return this;
    }

    /** Marks an operation that deletes something, which is listed last. */
    public OperationDocs removes() {
        rank = Rank.REMOVES;
        return this;
    }

    /** Marks an operation that changes nothing although it is not a GET. */
    public OperationDocs reads() {
        reading = true;
        return this;
    }

    /** Marks a mutation that does not go through the log, and so cannot be guarded by a fencing token. */
    public OperationDocs unfenced() {
        fenced = false;
        return this;
    }

    boolean isFenced() {
        return fenced;
    }

    /** Marks an operation that is answered from local state, so it works without a majority. */
    public OperationDocs needsNoMajority() {
        majority = false;
        return this;
    }

    Rank rank() {
        return rank;
    }

    boolean majority() {
        return majority;
    }

    boolean isReading() {
        return reading;
    }

    String operation() {
        return operation;
    }

    @Nullable
    public String schema() {
        return schema;
    }

    /** The types of the bodies of successful responses. */
    public List<Class<?>> forms() {
        return forms;
    }
}
