package io.raftkms.signer.marks.rpc;

import java.util.concurrent.ThreadLocalRandom;

/**
 * How a question is written in a URL. A node reads all spellings alike, but a cache keeps an answer for each URL, and most
 * caches ignore the header with which a caller asks for a new answer.
 */
enum Spelling {
    /** Every server takes it. */
    PLAIN,
    /** With a random parameter, which no cache has seen. Nodes ignore the parameter, but a provider may refuse it. */
    UNIQUE,
    /**
     * With a random number of empty parameters, for a provider that refuses or removes unknown ones. The query is never
     * empty, because Java's client would then send the plain URL.
     */
    PADDED;

    private static final int MOST_PADDING = 64;

    /** The path and the query. */
    String of(RpcQuestion question) {
        String path = question.path();
        String open = path + (path.contains("?") ? "&" : "?");
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return switch (this) {
            case PLAIN -> path;
            case UNIQUE -> open + "_=" + random.nextLong(Long.MAX_VALUE);
            case PADDED -> open + "&".repeat(random.nextInt(1, MOST_PADDING + 1));
        };
    }
}
