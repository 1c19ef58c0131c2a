package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.RatisClusterMember;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.PeersFile;
import io.raftkms.signer.admin.api.Welcome;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.config.KeySettings.DeviceSettings;
import io.raftkms.signer.marks.origin.HomeOrigin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Answers a host that runs {@code raftkms join}. The answer records nothing, so a failed join does not use up its
 * invitation. The hello refuses a second use in any case; {@link Welcome#used} only reports that before a home exists.
 *
 * @param started the configuration with which this member started
 */
record Welcomes(RatisClusterMember member, Configuration started) {
    Welcome of(MemberId caller) {
        GroupConfiguration group = member.group();
        try {
            PeersFile peers = PeersFile.read(new DataDirectory(started.dataDirectory()));
            return new Welcome(
                    group.settled()
                            ? group.members().stream().map(Welcome.Member::of).toList()
                            : List.of(),
                    peers.formed() && peers.firstStartOf(caller).isPresent(),
                    Math.toIntExact(started.timeouts().min().toMillis()),
                    Math.toIntExact(started.timeouts().max().toMillis()),
                    started.links().toString().toLowerCase(Locale.ROOT),
                    started.cluster()
                            .map(started.http()::advertised)
                            .orElse(started.http().listen())
                            .toString(),
                    member.certificates().revoked(),
                    HomeOrigin.in(started.home()).map(HomeOrigin::text).orElse(null),
                    ownSettings());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reads the file again, because a reload can change these tables. */
    private List<String> ownSettings() {
        Configuration now = ConfigurationFile.read(started.file()) instanceof ConfigurationReading.Valid valid
                ? valid.configuration()
                : started;
        List<String> tables = new ArrayList<>();
        if (!now.isKeyless() && !now.chains().isEmpty()) {
            tables.add(Welcome.CHAINS);
        }
        if (now.keys().stream().anyMatch(DeviceSettings.class::isInstance)) {
            tables.add("[providers]");
        }
        if (now.pushedKeys().passphraseFile().isPresent()) {
            tables.add("[pushed_keys]");
        }
        return tables;
    }
}
