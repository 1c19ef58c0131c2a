package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.ConnectException;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

class FollowerAppenderTest {
    @Test
    void lostConnectionIsToldInOneLineWithItsCause() {
        Status status = Status.UNAVAILABLE
                .withDescription("io exception")
                .withCause(new ConnectException("Connection refused"));

        assertThat(FollowerAppender.text(status)).isEqualTo("connection refused");
        assertThat(FollowerAppender.text(Status.CANCELLED)).isEqualTo("the call was canceled");
    }
}
