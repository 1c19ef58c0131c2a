package io.raftkms.consensus.ratis;

import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** An entry that is being submitted. Records whether it may have reached the log. */
public final class SubmittedMessage implements Message {
    private final ByteString entry;
    private volatile boolean appending;
    private volatile long appendedNanos;

    public SubmittedMessage(byte[] entry) {
        this.entry = UnsafeByteOperations.unsafeWrap(entry);
    }

    @Override
    public ByteString getContent() {
        return entry;
    }

    /** Called right before the entry is appended. After this it may be in the log, even if an error is reported. */
    void markAppending() {
        appendedNanos = System.nanoTime();
        appending = true;
    }

    /** The time of {@link #markAppending}; call it only after that. */
    public long appendedNanos() {
        return appendedNanos;
    }

    public boolean mayBeAppended() {
        return appending;
    }

    @Override
    public String toString() {
        return "entry of " + entry.size() + " bytes";
    }
}
