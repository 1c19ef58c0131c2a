package io.raftkms.chaos.history;

import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.Program;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateFactory;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/**
 * Everything that a procedure works with during one step.
 *
 * @param newest the build under test, to which an upgrade leads
 * @param random makes the step's small choices
 */
record Operator(
        Site site,
        Shell shell,
        Changes changes,
        Journal journal,
        NodeLinks links,
        FileChains fileChains,
        GivenKeys keys,
        Bundle bundle,
        List<Validator> validators,
        Program newest,
        SplittableRandom random) {
    Operator picking(int pick) {
        return new Operator(
                site,
                shell,
                changes,
                journal,
                links,
                fileChains,
                keys,
                bundle,
                validators,
                newest,
                new SplittableRandom(pick));
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    Member anyMember() {
        return pick(site.running());
    }

    /** Runs a command on any member, and goes to the leader if it has to be repeated. */
    Reply change(String line) throws Exception {
        return changes.run(anyMember(), site::leader, line);
    }

    /** Runs a command that is about this member. */
    Reply changeOn(Member member, String line) throws Exception {
        return changes.run(member, () -> member, line);
    }

    /** The options that confirm the receivers of a key. The operator knows every member, so the fingerprints match. */
    String receivers() throws IOException, GeneralSecurityException {
        StringBuilder options = new StringBuilder(" --yes" + comparedHosts());
        for (Member member : site.running()) {
            if (site.hostFingerprints.containsKey(member.name())) {
                continue;
            }
            try (InputStream pem = Files.newInputStream(member.home().resolve("tls/member.pem"))) {
                byte[] certificate = CertificateFactory.getInstance("X.509")
                        .generateCertificate(pem)
                        .getEncoded();
                options.append(" --to ")
                        .append(HexFormat.of()
                                .formatHex(MessageDigest.getInstance("SHA-256").digest(certificate)));
            }
        }
        return options.toString();
    }

    /** The options that confirm the invited members. */
    String comparedHosts() {
        return site.members().stream()
                .map(member -> site.hostFingerprints.get(member.name()))
                .filter(Objects::nonNull)
                .map(fingerprint -> " --to " + fingerprint)
                .collect(Collectors.joining());
    }

    /** The options that give a key to the members. */
    String giving(ConsensusKey key) throws IOException, GeneralSecurityException {
        return " --key " + key.file() + (site.has(Trait.SHARES) ? " --threshold 2" : "") + receivers();
    }
}
