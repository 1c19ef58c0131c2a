package io.raftkms.signer.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import javax.net.ssl.SNIHostName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the check with what really decides: the URIs that Raft and gRPC parse, and the names that the JDK accepts
 * when it checks certificates.
 */
class MemberHostTest {
    private static final String LONGEST = "abcdefghijklmnopqrstuvwxyz-abcdefghijklmnopqrstuvwxyz-123456789";

    @ParameterizedTest
    @ValueSource(
            strings = {"a", "Signer-B", "4f3a2b1c", "3com.example", "kms-a.example.com", "xn--mnchen-3ya.de", LONGEST})
    void takesNamesThatUrisAndCertificatesTake(String host) {
        assertThat(MemberHost.fault(host)).isEmpty();
        assertThat(URI.create("//" + host + ":1").getHost()).isEqualTo(host);
        assertThat(new SNIHostName(host).getAsciiName()).isEqualToIgnoringCase(host);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1", "fd00::1", "::1"})
    void takesAddresses(String host) {
        assertThat(MemberHost.fault(host)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "signer_b",
                "a.example.",
                "a.3com",
                "-a.b",
                "a.b-",
                "a..b",
                "1.2.3",
                "a" + LONGEST,
                "300.0.0.1",
                "fd00:::1"
            })
    void refusesWhatOneOfThemRefuses(String host) {
        assertThat(MemberHost.fault(host))
                .hasValueSatisfying(why -> assertThat(why).contains('"' + host + '"'));
        assertThat(takenByBoth(host)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "::"})
    void refusesWhereOneCanOnlyListen(String host) {
        assertThat(MemberHost.fault(host))
                .hasValueSatisfying(why -> assertThat(why).contains("wildcard"));
    }

    private static boolean takenByBoth(String host) {
        try {
            return URI.create("//" + host + ":1").getHost() != null
                    && !new SNIHostName(host).getAsciiName().isEmpty();
        } catch (IllegalArgumentException refused) {
            return false;
        }
    }
}
