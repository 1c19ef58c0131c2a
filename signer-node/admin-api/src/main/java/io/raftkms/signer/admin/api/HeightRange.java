package io.raftkms.signer.admin.api;

import org.jspecify.annotations.NullMarked;

/** Heights of blocks, including both ends. */
@NullMarked
public record HeightRange(long from, long to) {
    public static final HeightRange ALL = new HeightRange(1, Long.MAX_VALUE);
}
