package io.raftkms.signer.operator.homes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.AdminJson;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class InvitationTextTest {
    private static final byte[] KEY = bytes("the private key");
    private static final Invitation INVITATION = new Invitation(
            "cluster",
            "d#6a6f696e00000001",
            "10.0.0.14",
            26_670,
            26_671,
            null,
            26_680,
            null,
            false,
            List.of("10.0.0.11:26671"),
            Map.of("tls/member.key", KEY),
            Map.of());
    private static final String TEXT = InvitationText.of(INVITATION);

    @Test
    void survivesTerminals() throws IOException {
        for (String changed : List.of(
                TEXT,
                TEXT.replace("\n", "\r\n"),
                TEXT.strip(),
                TEXT.indent(4),
                "\uFEFFWelcome to the host\n" + TEXT + "Goodbye\n")) {
            assertThat(read(changed).files().get("tls/member.key")).isEqualTo(KEY);
        }
    }

    @Test
    void readsNothingAfterTheLastLine() throws IOException {
        InputStream terminal = new ByteArrayInputStream(bytes(TEXT + "next"));

        assertThat(InvitationText.read(terminal, "the terminal").forMember().member())
                .isEqualTo(INVITATION.member());
        assertThat(terminal.readAllBytes()).isEqualTo(bytes("next"));
    }

    @Test
    void refusesEveryTruncation() {
        for (int length = 0; length < TEXT.length() - 1; length++) {
            assertRefused(TEXT.substring(0, length));
            assertRefused(TEXT.substring(length + 1));
        }
    }

    @Test
    void refusesEveryChangedOrMissingCharacter() {
        // The last digit before the padding has unused bits.
        int end = TEXT.replaceFirst(".\\n?=?=?\\n" + InvitationText.END + "\\n", "")
                        .length()
                - 1;
        for (int i = InvitationText.BEGIN.length() + 1; i < end; i++) {
            if (TEXT.charAt(i) != '\n') {
                assertRefused(TEXT.substring(0, i) + (TEXT.charAt(i) == 'A' ? 'B' : 'A') + TEXT.substring(i + 1));
                assertRefused(TEXT.substring(0, i) + TEXT.substring(i + 1));
            }
        }
    }

    @Test
    void refusesIntactTextWithInvalidContent() {
        String json = AdminJson.text(INVITATION);

        assertRefused(InvitationText.BEGIN + InvitationText.END);
        assertRefused(InvitationText.armored((byte) 2, bytes(json)));
        for (String content : List.of("", "null", "{}", "[secret]")) {
            assertRefused(InvitationText.armored((byte) 1, bytes(content)));
        }
        for (String path : List.of("../outside", "/etc/outside", "tls/../../outside", ".join-ready/x", "")) {
            assertRefused(InvitationText.armored((byte) 1, bytes(json.replace("tls/member.key", path))));
        }
    }

    private static void assertRefused(String text) {
        assertThatThrownBy(() -> read(text)).isInstanceOfSatisfying(CommandException.class, refusal -> {
            assertThat(refusal.failures().get(0).code()).isEqualTo(MessageCode.INVITATION_UNUSABLE);
            assertThat(refusal).hasNoCause();
            assertThat(refusal.getMessage()).doesNotContainPattern("[A-Za-z0-9+/]{20}");
        });
    }

    private static Invitation read(String text) throws IOException {
        return InvitationText.read(new ByteArrayInputStream(bytes(text)), "the input")
                .forMember();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
