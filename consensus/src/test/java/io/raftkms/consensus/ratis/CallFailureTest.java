package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.ConnectException;
import java.util.concurrent.CompletionException;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CallFailureTest {
    @ParameterizedTest
    @EnumSource(Status.Code.class)
    void showsNoCodeOfGrpc(Status.Code code) {
        assertThat(CallFailure.of(code.toStatus().asRuntimeException()))
                .isNotBlank()
                .isLowerCase();
    }

    @Test
    void namesWhatTheSystemSays() {
        Status status = Status.UNAVAILABLE
                .withDescription("io exception")
                .withCause(new ConnectException("finishConnect(..) failed: Connection refused: /10.0.0.1:26671"));

        assertThat(CallFailure.of(new CompletionException(status.asRuntimeException())))
                .isEqualTo("connection refused");
    }

    @Test
    void keepsTheRefusalOfAnotherMember() {
        assertThat(CallFailure.of(Status.PERMISSION_DENIED.withDescription("only relays may call this method")))
                .isEqualTo("only relays may call this method");
    }
}
