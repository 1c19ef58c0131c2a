package io.raftkms.chaos.history;

import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.cluster.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Edits raftkms.toml for the chains that are configured there, and puts their keys into the homes. */
final class FileChains {
    private static final Pattern CHAIN_TABLES =
            Pattern.compile("(?m)^\\[\\[(chain|validator|providers\\.\\w+)]].*\n((?!\\[).*\n)*");

    private final Site site;
    private final Shell shell;
    /** A key keeps its table after its chain was adopted. */
    private final Map<Validator, ConsensusKey> keys = new LinkedHashMap<>();

    FileChains(Site site, Shell shell) {
        this.site = site;
        this.shell = shell;
    }

    /** Configures the members of a new cluster from the key backups. */
    void install(List<Validator> validators) throws IOException, InterruptedException {
        keys.clear();
        validators.stream()
                .filter(validator -> validator.inFile)
                .forEach(validator -> keys.put(validator, validator.key));
        if (site.has(Trait.SHARES)) {
            for (ConsensusKey key : keys.values()) {
                Path shares = site.newPath("shares");
                shell.run("softsign split --threshold 2 --shares 3 " + key.file() + " " + shares)
                        .required();
                int number = 0;
                for (Member member : site.members()) {
                    Files.move(
                            shares.resolve("share-" + ++number + ".json"),
                            member.home().resolve(path(key)),
                            StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
        for (Member member : site.members()) {
            supply(member);
            write(member);
        }
    }

    /** Gives a new home the whole keys, or the empty share files, and the identity key that its tables name. */
    void supply(Member member) throws IOException, InterruptedException {
        Path identity = member.home().resolve("secrets/kms-identity.key");
        boolean dials = !site.has(Trait.RELAY) && keys.keySet().stream().anyMatch(validator -> validator.inFile);
        if (dials && !Files.exists(identity)) {
            shell.run("softsign keygen " + identity).required();
        }
        for (ConsensusKey key : keys.values()) {
            Path file = member.home().resolve(path(key));
            if (!Files.exists(file)) {
                shell.run(
                                site.has(Trait.SHARES)
                                        ? "softsign empty-share --threshold 2 --public-key " + key.publicKey() + " "
                                                + file
                                        : "softsign import " + key.file() + " " + file)
                        .required();
            }
        }
    }

    void write(Member member) throws IOException {
        StringBuilder tables = new StringBuilder();
        keys.forEach((validator, key) -> {
            tables.append("\n[[providers.%s]]\npath = \"%s\"\n"
                    .formatted(site.has(Trait.SHARES) ? "threshold" : "softsign", path(key)));
            if (validator.inFile) {
                tables.append("chain_ids = [\"%1$s\"]\n[[chain]]\nid = \"%1$s\"\nrpc = [\"%2$s\"]\n"
                        .formatted(validator.id(), String.join("\", \"", validator.rpcSetting(site))));
                if (!site.has(Trait.RELAY)) {
                    tables.append(site.has(Trait.TWO_NODES) ? "shared_key = true\n" : "")
                            .append(nodeTables(validator));
                }
            }
        });
        replaceTables(member.configuration(), tables.toString());
    }

    static String nodeTables(Validator validator) {
        return validator.chain.signerPorts().stream()
                .map(port -> "\n[[validator]]\nchain_id = \"%s\"\naddr = \"tcp://127.0.0.1:%d\"\n"
                        .formatted(validator.id(), port))
                .collect(Collectors.joining());
    }

    static void replaceTables(Path file, String tables) throws IOException {
        Files.writeString(file, CHAIN_TABLES.matcher(Files.readString(file)).replaceAll("") + tables);
    }

    private String path(ConsensusKey key) {
        return "secrets/" + key.address() + (site.has(Trait.SHARES) ? ".share" : ".key");
    }
}
