package io.raftkms.consensus.cluster;

import io.raftkms.consensus.Silence;
import java.lang.reflect.Field;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Cuts a member off from the others for as long as a test needs. The product ends a {@link Silence} only by a timer. */
@NullMarked
final class Cables {
    private Cables() {}

    static void unplug(RatisClusterMember member) {
        member.silence().begin(Silence.LONGEST);
    }

    /** Also closes the connections that have lost bytes. */
    static void plug(RatisClusterMember member) {
        try {
            Field over = Silence.class.getDeclaredField("over");
            over.setAccessible(true);
            ((CompletableFuture<?>) over.get(member.silence())).complete(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
