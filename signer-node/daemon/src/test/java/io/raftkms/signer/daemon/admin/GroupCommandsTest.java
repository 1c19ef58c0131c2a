package io.raftkms.signer.daemon.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.admin.api.GroupReport;
import io.raftkms.signer.admin.api.RemoveMemberRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the leader does with a change; {@link GroupRefusalCodesTest} covers refusals. */
class GroupCommandsTest {
    private final FakeMember member = new FakeMember();
    private final GroupCommands commands =
            new GroupCommands(member, TestLedger.view(member, List::of), () -> CompletableFuture.completedFuture(null));

    @BeforeEach
    void lead() {
        member.lead(1);
    }

    @Test
    void nothingIsLeftToDoWithoutTheMemberToRemove() {
        GroupReport removed =
                commands.remove(new RemoveMemberRequest("gone", null, false)).join();
        GroupReport replaced =
                commands.remove(new RemoveMemberRequest("gone", "b", false)).join();

        assertThat(removed.already()).isTrue();
        assertThat(removed.voters()).containsExactly("a", "b", "c");
        assertThat(replaced.already()).isTrue();
        assertThat(member.changes).isEmpty();
    }

    @Test
    void aReplacementIsNotDoneWithoutTheSuccessor() {
        assertThatThrownBy(() -> commands.remove(new RemoveMemberRequest("gone", "nobody", false)))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("no voter is named nobody");
    }
}
