package io.raftkms.consensus.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.message.MessageCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemovalMarkTest {
    private final List<MessageCode> halts = new ArrayList<>();
    private final FailStop failStop = (fault, detail, cause) -> halts.add(fault);

    @TempDir
    private Path data;

    @Test
    void isSetOnlyFromARemovalToTheNextStart() {
        RemovalMark mark = new RemovalMark(new DataDirectory(data));

        mark.watch(failStop).halt(MessageCode.RAFT_CLOSED, "closed", null);
        assertThat(mark.isSet()).isFalse();

        mark.watch(failStop).halt(MessageCode.MEMBER_REMOVED, "removed", null);
        await().until(mark::isSet);

        mark.watch(failStop);
        assertThat(mark.isSet()).isFalse();
        assertThat(halts).containsExactly(MessageCode.RAFT_CLOSED, MessageCode.MEMBER_REMOVED);
    }

    @Test
    void memberHaltsEvenIfTheFileCannotBeWritten() {
        new RemovalMark(new DataDirectory(data.resolve("missing")))
                .watch(failStop)
                .halt(MessageCode.MEMBER_REMOVED, "removed", null);

        assertThat(halts).containsExactly(MessageCode.MEMBER_REMOVED);
    }
}
