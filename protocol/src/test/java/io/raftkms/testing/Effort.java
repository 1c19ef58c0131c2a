package io.raftkms.testing;

/** How large a search is. A build that leaves out the slow tests also makes its searches small. */
public final class Effort {
    private Effort() {}

    public static boolean isFull() {
        return !System.getProperty("raftkms.test.excluded", "").contains("slow");
    }

    public static int count(int small, int full) {
        return isFull() ? full : small;
    }
}
