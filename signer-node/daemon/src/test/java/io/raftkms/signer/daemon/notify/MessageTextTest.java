package io.raftkms.signer.daemon.notify;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MessageTextTest {
    @Test
    void textAtTheLimitStaysWhole() {
        assertThat(MessageText.lines("abcde", 5)).isEqualTo("abcde");
        assertThat(MessageText.lines("abcdef", 5)).isEqualTo("abcd…");
    }

    @Test
    void cutNeverSplitsASurrogatePair() {
        assertThat(MessageText.lines("😀😀😀😀", 6)).isEqualTo("😀😀…");
        assertThat(MessageText.lines("😀😀😀😀", 5)).isEqualTo("😀😀…");
    }

    @Test
    void commandIsLeftOutAsAWhole() {
        assertThat(MessageText.lines("Stopped.\nraftkms chain resume cosmoshub-4", 30))
                .isEqualTo("Stopped.\n…");
    }

    @Test
    void longLineIsCutInsteadOfLeftOut() {
        assertThat(MessageText.lines("Stopped.\n" + "x".repeat(5000), 2000)).hasSize(2000);
    }

    @Test
    void hiddenCharactersBecomeVisible() {
        assertThat(MessageText.lines(" a\r\nb\tc\0\u001b\u202e\ud83d \n", 100))
                .isEqualTo("a\nb c" + "\ufffd".repeat(4));
    }

    @Test
    void titleIsOneLine() {
        assertThat(MessageText.whole(SampleNotices.with("DOWN:\na\u2028b", ""), 2000))
                .isEqualTo("DOWN: a b");
    }
}
