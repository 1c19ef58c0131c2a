package io.raftkms.signer.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.ContextInitializer;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.read.ListAppender;
import io.raftkms.signer.config.KeySettings.AwsKmsSettings;
import io.raftkms.signer.config.KeySettings.KeyUse;
import io.raftkms.signer.config.LogFormat;
import io.raftkms.signer.config.LogLevel;
import io.raftkms.signer.config.LogSettings;
import io.raftkms.signer.devices.FakeService;
import io.raftkms.signer.devices.cloud.AwsKmsDevice;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Clients of HTTP can log whole requests, and with them the tokens of key devices. */
class LibraryLogTest {
    private static final String TOKEN = "the-session-token";
    /** Without a region or a profile of this host, and without asking its network for a role. */
    private static final Map<String, String> CREDENTIALS = Map.of(
            "aws.accessKeyId", "AKIDEXAMPLE",
            "aws.secretAccessKey", "the-secret-key",
            "aws.sessionToken", TOKEN,
            "aws.region", "eu-central-1",
            "aws.disableEc2Metadata", "true");

    private final LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @AfterEach
    void restore() throws JoranException {
        CREDENTIALS.keySet().forEach(System::clearProperty);
        context.reset();
        new ContextInitializer(context).autoConfig();
    }

    @ParameterizedTest
    @CsvSource({"DEBUG, false", "TRACE, false", "INFO, true"})
    void requestsToADeviceAreNeverLogged(LogLevel level, boolean verbose) throws IOException {
        LogSetup.apply(new LogSettings(LogFormat.TEXT, level), verbose);
        LogSetup.level(new LogSettings(LogFormat.TEXT, level), verbose);
        lines.start();
        context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).addAppender(lines);
        CREDENTIALS.forEach(System::setProperty);

        try (FakeService aws = new FakeService(request -> new FakeService.Answer(400, "{}"))) {
            KeyUse use = new KeyUse("k", List.of("c-1"), Optional.empty());
            AwsKmsSettings settings = new AwsKmsSettings(use, "k", Optional.empty(), Optional.of(aws.uri()));
            try (AwsKmsDevice device = new AwsKmsDevice(settings)) {
                assertThatThrownBy(device::open).isInstanceOf(KeyUnusableException.class);
            }
            assertThat(aws.asked.get(0).header("X-Amz-Security-Token")).isEqualTo(TOKEN);
        }

        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .noneMatch(line -> line.contains(TOKEN) || line.contains("the-secret-key"));
    }

    @Test
    void librariesNeverLogTheirDetails() {
        LogSetup.apply(new LogSettings(LogFormat.TEXT, LogLevel.TRACE), true);

        assertThat(LoggerFactory.getLogger("org.example.http").isDebugEnabled()).isFalse();
        assertThat(LoggerFactory.getLogger("com.google.auth.oauth2").isDebugEnabled())
                .isFalse();
        assertThat(LoggerFactory.getLogger("io.raftkms.signer.member").isDebugEnabled())
                .isTrue();
    }
}
