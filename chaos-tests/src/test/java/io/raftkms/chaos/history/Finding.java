package io.raftkms.chaos.history;

/**
 * A check that failed.
 *
 * @param kind the failure in a few stable words, without names or heights; a known failure is recognized by it
 */
record Finding(Check check, String kind, String detail) {
    /** As it stands in the {@code fails} line of a replay. */
    String signature() {
        return Words.of(check) + " " + kind;
    }

    /** A finding after which the history cannot go on. */
    static final class Fatal extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final transient Finding finding;

        Fatal(Check check, String kind, String detail) {
            super(kind + ": " + detail);
            finding = new Finding(check, kind, detail);
        }

        Finding finding() {
            return finding;
        }
    }
}
