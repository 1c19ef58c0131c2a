package io.raftkms.signer.signing.threshold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.signing.leader.Requests;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GivenSharesTest {
    @Test
    void createsNoRecordAfterItIsClosed(@TempDir Path directory) throws IOException {
        KeyId key = new KeyId(
                Requests.CHAIN,
                Shares.split(new byte[32], 2, 3, new SecureRandom()).get(0).publicKey());
        GivenShares given = new GivenShares(directory);

        given.close();

        assertThatThrownBy(() -> given.positions(key)).isInstanceOf(ClosedChannelException.class);
        assertThat(directory).isEmptyDirectory();
    }
}
