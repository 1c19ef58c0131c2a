package io.raftkms.signer.operator.homes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.RelaysReport;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RelayInvitationTest {
    private static final String CA = "3F" + ":A1".repeat(31);
    private static final String NEXT_CA = "0B" + ":77".repeat(31);
    private static final RelayInvitation INVITATION = new RelayInvitation(
            "val-1",
            List.of(new SocketAddressText("a.example", 26_671), new SocketAddressText("fd00::12", 7001)),
            List.of(CA, NEXT_CA));
    private static final String LINE = new RelaysReport(
                    List.of("a.example:26671", "[fd00::12]:7001"), List.of(CA, NEXT_CA), List.of())
            .initCommand("val-1");

    @Test
    void survivesTerminalsEditorsMailAndJson() throws IOException {
        for (String text : List.of(
                LINE,
                "Welcome\nPipe this into `raftkms join`:\n  sudo " + LINE + "\nConnection closed.\n",
                "\uFEFF" + LINE + "\r\n",
                LINE.replace(" --", " \\\r\n    --") + " \n",
                "> " + LINE.replace(" ", "\n> ") + "\n-- \nAlice\n",
                LINE.replace(' ', '\u00a0'),
                LINE.substring(0, 90) + "\n" + LINE + "\n" + LINE,
                AdminJson.text(Map.of("command", LINE)))) {
            assertThat(read(text.getBytes(StandardCharsets.UTF_8))).as(text).contains(INVITATION);
        }
        assertThat(read((LINE + "\r\n").getBytes(StandardCharsets.UTF_16))).contains(INVITATION);
        assertThat(read(("\uFEFF" + LINE + "\r\n").getBytes(StandardCharsets.UTF_16LE)))
                .contains(INVITATION);
        assertThat(INVITATION.command()).hasToString(LINE);
    }

    @Test
    void doesNotWaitForTheEndOfATerminal() throws IOException {
        InputStream terminal = new SequenceInputStream(
                new ByteArrayInputStream((LINE + "\n").getBytes(StandardCharsets.UTF_8)), new InputStream() {
                    @Override
                    public int read() {
                        throw new AssertionError("a terminal would block here");
                    }

                    @Override
                    public int read(byte[] bytes, int from, int length) {
                        return read();
                    }
                });

        assertThat(InvitationText.read(terminal, "the terminal").forRelay()).contains(INVITATION);
    }

    @Test
    void refusesALineThatInviteDidNotPrint() {
        for (String text : List.of(
                LINE + " --out /etc",
                LINE + " \\\n --dry-run",
                LINE + "; reboot",
                LINE + "0",
                LINE.replace("val-1", "val-1 --move"),
                LINE.replace("a.example", "$(reboot)"),
                LINE.replace("a.example", "a\",\"b"),
                LINE.replace("26671", "0"),
                LINE.replace("26671", "99999"),
                LINE.substring(0, LINE.length() - 1),
                LINE.substring(0, LINE.indexOf(" --ca")),
                LINE + "\n" + LINE.replace("val-1", "val-2"))) {
            assertThatThrownBy(() -> read(text.getBytes(StandardCharsets.UTF_8)), text)
                    .isInstanceOfSatisfying(
                            CommandException.class,
                            refusal -> assertThat(refusal.failures().get(0).code())
                                    .isEqualTo(MessageCode.INVITATION_UNUSABLE));
        }
    }

    private static Optional<RelayInvitation> read(byte[] input) throws IOException {
        return InvitationText.read(new ByteArrayInputStream(input), "the input").forRelay();
    }
}
