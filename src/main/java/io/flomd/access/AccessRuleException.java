package io.flomd.access;

/**
 * Thrown for an invalid access rule. The message gives the rule's index and the invalid value, and says what is wrong
 * and what is allowed.
 */
public final class AccessRuleException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int index;

    AccessRuleException(int index, String message) {
        super(message);
        this.index = index;
    }

    /**
     * Returns the zero-based index of the invalid rule. If there are too many rules, it is the index of the first rule
     * above the limit.
     */
    public int index() {
        return index;
    }
}
