package io.raftkms.signer.cli.sudo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class AccountTest {
    @Test
    void awsFilesAreTheOwnersUnlessAVariableNamesOthers() {
        assertThat(Account.awsFiles("/m", Map.of("HOME", "/root")))
                .isEqualTo(
                        Map.of("aws.configFile", "/m/.aws/config", "aws.sharedCredentialsFile", "/m/.aws/credentials"));
        assertThat(Account.awsFiles("/m", Map.of("AWS_CONFIG_FILE", "a", "AWS_SHARED_CREDENTIALS_FILE", "b")))
                .isEmpty();
    }
}
