package io.raftkms.signer.cli.growth;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.cli.console.Environment;
import io.raftkms.signer.cli.console.Text;
import io.raftkms.signer.cli.home.ClusterHomes;
import io.raftkms.signer.cli.home.ClusterHomes.MemberPlan;
import io.raftkms.signer.cli.home.ClusterPlan;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.service.origin.HomeOrigin;
import io.raftkms.signer.service.report.ClusterReport;
import io.raftkms.signer.service.report.MemberFacts;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** The homes of the new cluster that replaces a cluster of one. */
final class GrowthHomes {
    private static final Duration CA_VALIDITY = Duration.ofDays(3650);
    private static final Duration MEMBER_VALIDITY = Duration.ofDays(730);

    private final Environment environment;
    private final Configuration like;
    private final Map<String, String> validators;
    private final ClusterPlan plan;

    /**
     * @param like configuration of the cluster of one
     * @param members members of the new cluster
     * @param validators addresses of validator nodes that differ for the new members
     */
    GrowthHomes(Environment environment, Configuration like, List<MemberPlan> members, Map<String, String> validators) {
        this.environment = environment;
        this.like = like;
        this.validators = validators;
        byte[] suffix = new byte[4];
        environment.random().nextBytes(suffix);
        String chain = like.chains().stream().findFirst().map(one -> one.id()).orElse("raftkms");
        this.plan = new ClusterPlan(
                chain + "-" + HexFormat.of().formatHex(suffix),
                chain,
                members,
                List.of(),
                false,
                CA_VALIDITY,
                MEMBER_VALIDITY);
    }

    /**
     * The record of the homes, before anything is written.
     *
     * @param old status report of the cluster of one
     * @throws CommandException if homes with these values could not work
     */
    Growth plan(ClusterReport old) {
        ClusterReport.Member self = old.members().get(0);
        try {
            requireReachable(ClusterHomes.configuration(plan, like, validators));
            return new Growth(
                    Growth.FORM,
                    old.clusterId(),
                    self.name() + "#" + self.nonce(),
                    environment.clock().instant().toString(),
                    plan.clusterId(),
                    "",
                    plan.members().stream().map(Growth.Member::of).toList(),
                    ClusterHomes.keysOutsideHome(plan, like).stream()
                            .map(Path::toString)
                            .toList(),
                    keys(self.facts()));
        } catch (IOException e) {
            throw new CommandException(MessageCode.GROWTH_REFUSED, like.file() + ": " + Text.reason(e), e);
        }
    }

    /** Writes all homes, or nothing; returns the record with the new CA's fingerprint. */
    Growth write(Growth planned, Path directory) {
        Growth[] written = new Growth[1];
        ClusterHomes.ExtraFile record = new ClusterHomes.ExtraFile(Growth.FILE, fingerprint -> {
            written[0] = planned.withFingerprint(fingerprint);
            return written[0].bytes();
        });
        HomeOrigin origin = HomeOrigin.of(
                HomeOrigin.GROW,
                planned.clusterId(),
                planned.keys().stream()
                        .map(key -> new HomeOrigin.Key(key.chainId(), key.publicKey()))
                        .toList());
        try {
            new ClusterHomes(environment.clock(), environment.random())
                    .grow(plan, like, validators, origin, record, directory);
            return written[0];
        } catch (FileAlreadyExistsException e) {
            throw new CommandException(
                    MessageCode.FILE_EXISTS, directory + " exists and is not an empty directory.", e);
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN,
                    "writing " + directory + " failed, nothing was sealed: " + Text.reason(e),
                    e);
        }
    }

    private static List<Growth.Key> keys(MemberFacts facts) {
        return facts.keys().stream()
                .map(key -> new Growth.Key(key.chainId(), key.publicKey()))
                .toList();
    }

    /** Refuses validator node addresses that only this machine can reach, unless all new members run on it. */
    private void requireReachable(Configuration made) {
        for (Map.Entry<String, String> other : validators.entrySet()) {
            if (made.validators().stream().noneMatch(one -> isAt(one, other.getValue()))) {
                throw new CommandException(
                        MessageCode.GROWTH_REFUSED, like.file() + " has no validator node at " + other.getKey());
            }
        }
        if (plan.members().stream().allMatch(member -> SocketAddressText.isLoopback(member.host()))) {
            return;
        }
        for (ValidatorSettings validator : made.validators()) {
            ValidatorAddress address = validator.address();
            if (!(address instanceof ValidatorAddress.Tcp tcp) || SocketAddressText.isLoopback(tcp.host())) {
                throw new CommandException(
                        MessageCode.GROWTH_REFUSED,
                        "the validator node at " + address + " can be reached only from this machine",
                        "make it listen where the new members reach it, and add --validator OLD=NEW, with OLD as in "
                                + like.file());
            }
        }
    }

    private static boolean isAt(ValidatorSettings one, String address) {
        return ValidatorAddress.parse(address, Path.of("/"))
                .filter(one.address()::equals)
                .isPresent();
    }
}
