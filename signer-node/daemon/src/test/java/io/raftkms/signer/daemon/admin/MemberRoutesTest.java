package io.raftkms.signer.daemon.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.FakeMember;
import io.raftkms.signer.admin.api.AnswersReport;
import io.raftkms.signer.admin.api.ProcessReport;
import io.raftkms.signer.daemon.metrics.RecentAnswers;
import io.raftkms.signer.daemon.status.AnswersView;
import io.raftkms.signer.home.OwnProgram;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberRoutesTest {
    private final FakeMember member = new FakeMember();
    private final AnswersView answers = new AnswersView(member, new RecentAnswers(System::nanoTime), List::of);

    @Test
    void reportsThisProcess() {
        ProcessReport own = MemberRoutes.process("a");

        assertThat(own.pid()).isEqualTo(ProcessHandle.current().pid());
        assertThat(own.start()).isEqualTo(OwnProgram.startOf(own.pid()).orElseThrow());
        assertThat(OwnProgram.startOf(4_194_305)).isEmpty();
    }

    @Test
    void ownAnswersNameTheMemberAndItsStart() {
        AnswersReport.Member own = answers.ownLatest();
        assertThat(own.name()).isEqualTo(FakeMember.SELF.name());
        assertThat(own.start()).isNotBlank();
    }
}
