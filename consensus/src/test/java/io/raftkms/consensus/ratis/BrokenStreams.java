package io.raftkms.consensus.ratis;

import java.lang.reflect.Field;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.NullMarked;

/** Breaks the streams of a leader's appender, as a lost connection does. Outstanding replies never arrive. */
@NullMarked
public final class BrokenStreams {
    private BrokenStreams() {}

    public static void breakStreams(FollowerAppender appender) {
        try {
            Field streams = FollowerAppender.class.getDeclaredField("streams");
            streams.setAccessible(true);
            if (streams.get(appender) instanceof AppendStreams open) {
                appender.ended(open, Status.UNAVAILABLE);
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
