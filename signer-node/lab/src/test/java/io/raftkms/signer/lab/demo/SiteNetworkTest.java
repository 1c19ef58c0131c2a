package io.raftkms.signer.lab.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.lab.demo.SiteNetwork.Delivery;
import io.raftkms.signer.lab.demo.SiteNetwork.Distances;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SiteNetworkTest {
    private static final Distances FAR = (from, to) -> Optional.of(Duration.ofMillis(40));

    @Test
    void aSegmentReachesOnlyItsSiteAfterHalfARoundTripAndGetsItsChecksum() {
        assertThat(SiteNetwork.forward(segment("01", "14b8"), 3, FAR))
                .singleElement()
                .satisfies(delivery -> {
                    assertThat(delivery.datagram()).isEqualTo(segment("03", "70bb"));
                    assertThat(delivery.delay()).isEqualTo(Duration.ofMillis(20));
                });
    }

    @Test
    void aCutLosesSegmentsOnlyInItsDirection() {
        assertThat(SiteNetwork.forward(segment("01", "14b8"), 3, cut(0, 2))).isEmpty();
        assertThat(SiteNetwork.forward(segment("01", "14b8"), 3, cut(2, 0))).hasSize(1);
    }

    @Test
    void arpReachesEveryOtherSiteDespiteACut() {
        assertThat(SiteNetwork.forward(arp("02"), 3, cut(1, 0)))
                .map(Delivery::datagram)
                .containsExactly(arp("01"), arp("03"));
    }

    private static Distances cut(int sender, int receiver) {
        return (from, to) -> from == sender && to == receiver ? Optional.empty() : FAR.roundTrip(from, to);
    }

    /** Three bytes by TCP from the first site to the third. */
    private static byte[] segment(String id, String checksum) {
        String ethernet = "020000000003" + "020000000001" + "0800";
        String ip = "4500002b0000400040060000" + "0a4f0001" + "0a4f0003";
        String tcp = "c35068230000000100000002501801f6" + checksum + "0000" + "fffefd";
        return vxlan(id, ethernet + ip + tcp);
    }

    private static byte[] arp(String id) {
        return vxlan(id, "ffffffffffff" + "020000000002" + "0806" + "00".repeat(28));
    }

    private static byte[] vxlan(String id, String frame) {
        return HexFormat.of().parseHex("080000000000" + id + "00" + frame);
    }
}
