package io.raftkms.consensus.hello;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.hello.HelloMessages.DurableState;
import io.raftkms.consensus.hello.HelloMessages.HelloCall;
import io.raftkms.consensus.hello.HelloMessages.HelloFacts;
import io.raftkms.consensus.hello.HelloMessages.HelloFormatException;
import io.raftkms.consensus.hello.HelloMessages.HelloReply;
import io.raftkms.consensus.hello.HelloRule.HelloReason;
import io.raftkms.consensus.hello.HelloRule.HelloVerdict;
import io.raftkms.consensus.storage.LogPosition;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HelloMessagesTest {
    private static final MemberId A = new MemberId("a", "000000000000000a");
    private static final MemberId B = new MemberId("b", "000000000000000b");
    private static final HelloFacts FACTS = new HelloFacts(
            "c1",
            A,
            "a1".repeat(16),
            7,
            "a7".repeat(16),
            true,
            true,
            Map.of(A, "a1".repeat(16), B, "b1".repeat(16)),
            new DurableState(3, Optional.of(new LogPosition(2, 10))),
            new DurableState(4, Optional.of(new LogPosition(4, 12))));
    private static final GroupConfiguration GROUP = new GroupConfiguration(
            40,
            true,
            false,
            List.of(
                    new MemberSettings.Member(A, "kms-a.example", 26670, 26671),
                    new MemberSettings.Member(B, "::1", 26672, 26673, true)));

    @Test
    void decodesWhatItEncoded() throws Exception {
        assertThat(HelloMessages.request(HelloMessages.encode(new HelloCall.Greeting(FACTS))))
                .isEqualTo(new HelloCall.Greeting(FACTS));
        assertThat(HelloMessages.request(HelloMessages.encode(new HelloCall.WhichStart())))
                .isEqualTo(new HelloCall.WhichStart());
        assertThat(HelloMessages.request(HelloMessages.encode(new HelloCall.MissedMembership(GROUP))))
                .isEqualTo(new HelloCall.MissedMembership(GROUP));
        for (HelloVerdict verdict : new HelloVerdict[] {
            HelloVerdict.Accept.PLAIN,
            new HelloVerdict.Accept(true),
            new HelloVerdict.NotYet(),
            new HelloVerdict.Refuse(HelloReason.LOG_OLD, "entry 10 was acknowledged")
        }) {
            HelloReply reply = new HelloReply(verdict, FACTS);
            assertThat(HelloMessages.reply(HelloMessages.encode(reply))).isEqualTo(reply);
        }
    }

    @Test
    void reportsAnUnknownVersion() {
        byte[] later = HelloMessages.encode(new HelloCall.WhichStart());
        later[1] = 2;

        assertThatThrownBy(() -> HelloMessages.request(later))
                .isInstanceOf(HelloFormatException.class)
                .hasMessageContaining("version 2");
    }

    @Test
    void refusesTruncatedAndExtendedMessages() {
        byte[] greeting = HelloMessages.encode(new HelloCall.Greeting(FACTS));
        byte[] more = Arrays.copyOf(greeting, greeting.length + 3);
        more[greeting.length] = (byte) 0xf8;
        more[greeting.length + 1] = 0x01;
        more[greeting.length + 2] = 0x01;

        assertThatThrownBy(() -> HelloMessages.request(more)).isInstanceOf(HelloFormatException.class);
        for (int length = 0; length < greeting.length; length++) {
            byte[] cut = Arrays.copyOf(greeting, length);
            assertThatThrownBy(() -> HelloMessages.request(cut)).isInstanceOf(HelloFormatException.class);
        }
        assertThatThrownBy(() -> HelloMessages.request(new byte[HelloMessages.MAX_BYTES + 1]))
                .isInstanceOf(HelloFormatException.class);
    }
}
