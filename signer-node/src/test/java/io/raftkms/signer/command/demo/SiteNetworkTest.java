package io.raftkms.signer.command.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class SiteNetworkTest {
    @Test
    void aSegmentReachesOnlyItsSiteAndGetsItsChecksum() {
        assertThat(SiteNetwork.forward(segment("01", "14b8"), 3)).containsExactly(segment("03", "70bb"));
    }

    @Test
    void aBroadcastReachesEveryOtherSite() {
        assertThat(SiteNetwork.forward(arp("02"), 3)).containsExactly(arp("01"), arp("03"));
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
