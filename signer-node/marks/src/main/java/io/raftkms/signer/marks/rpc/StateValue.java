package io.raftkms.signer.marks.rpc;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.NullMarked;

/** A value of the application's state after the block at this height. */
@NullMarked
record StateValue(long height, ByteString bytes) {}
