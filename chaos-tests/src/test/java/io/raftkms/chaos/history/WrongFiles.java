package io.raftkms.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster.Place;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.ObjectMapper;

/** The mistakes after which a parser may quote a secret: a secret file in the place of another file, and damaged files. */
@NullMarked
final class WrongFiles {
    static final String WRONG_PASSPHRASE = "Gs5LuE8aXo2NfQ6wHy4DkP9z";

    private static final int USAGE = 2;

    /** Commands that read FILE, and run on a member. CHAIN is prepared. */
    private static final List<String> ON_MEMBER = List.of(
            "state import --chain-id CHAIN --old-signer-stopped --yes FILE",
            "chain take-over CHAIN --old-signer-stopped --yes --no-wait --state FILE",
            "state recover --yes FILE",
            "chain apply --yes FILE",
            "chain add other-1 --dry-run --yes --validator NODE --key FILE",
            "chain add other-1 --dry-run --from FILE",
            "chain set CHAIN --rpc-ca FILE",
            "cluster cert install FILE",
            "audit verify --anchor FILE");

    /** Commands that read FILE, and need no member. */
    private static final List<String> OFFLINE = List.of(
            "config check FILE",
            "config show -c FILE",
            "status -c FILE",
            "doctor -c FILE",
            "state verify --ca CA/ca.pem FILE",
            "state verify --ca FILE BUNDLE",
            "cluster recover --old-ca CA/ca.pem --bundle FILE --sealed-since none --out OUT MEMBERS",
            "cluster cert renew --ca CA --member m1 --request FILE --out OUT",
            "cluster init --chain-id other-1 --key FILE --out OUT --validator NODE MEMBERS",
            "join --home OUT FILE",
            "softsign show FILE",
            "softsign import --passphrase-file WRONG FILE OUT",
            "softsign combine --out OUT FILE FILE");

    private final Operator operator;
    private final Path own;
    private final Path softsign;
    private final List<Path> files = new ArrayList<>();
    private final Path wrongPassphrase;
    private int outputs;

    /**
     * @param softsign the key as a softsign key file
     * @param share a share of the key
     * @param others further files with a secret
     */
    WrongFiles(Operator operator, ConsensusKey key, Path softsign, Path share, List<Path> others) throws IOException {
        this.operator = operator;
        this.softsign = softsign;
        own = operator.site().directory().resolve(Leaks.OWN);
        wrongPassphrase = write(own.resolve("wrong.pass"), WRONG_PASSPHRASE + "\n");
        String json = Files.readString(key.file());
        String value = new ObjectMapper().readTree(json).at("/priv_key/value").asString();
        String seed = Files.readString(softsign).strip();
        String shares = Files.readString(share);
        String secret = new ObjectMapper().readTree(shares).path("secret").asString();
        files.addAll(List.of(key.file(), softsign, share));
        files.addAll(others);
        add("hex", HexFormat.of().formatHex(Base64.getDecoder().decode(seed)));
        add("quoted", '"' + seed + '"');
        add("cut-seed", seed.substring(0, 30));
        add("cut-json", json.substring(0, json.indexOf(value) + 50));
        add("unquoted-json", json.replace('"' + value + '"', value));
        add("mistyped-json", json.replace(value, value.substring(0, 60) + "!" + value.substring(61)));
        add("json-and-seed", json + "\n" + seed + "\n");
        add("unquoted-share", shares.replace('"' + secret + '"', secret));
    }

    private void add(String name, String content) throws IOException {
        files.add(write(own.resolve(name), content));
    }

    static Path write(Path file, String content) throws IOException {
        Files.writeString(file, content);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    /** Gives each file to each command. */
    void giveToCommands(Validator prepared) throws Exception {
        Site site = operator.site();
        Path bundle = site.newPath("bundle.json");
        operator.shell()
                .run(
                        site.leader(),
                        "state export --format bundle --out " + bundle + " --chain-id "
                                + operator.validators().get(0).id())
                .required();
        List<Place> places = site.newPlaces(3);
        Member leader = site.leader();
        for (String command :
                Stream.concat(ON_MEMBER.stream(), OFFLINE.stream()).toList()) {
            List<Integer> exitCodes = new ArrayList<>();
            for (Path file : files) {
                List<String> words = new ArrayList<>();
                for (String word : command.split(" ", -1)) {
                    words.add(
                            switch (word) {
                                case "FILE" -> file.toString();
                                case "CHAIN" -> prepared.id();
                                case "CA", "CA/ca.pem" -> site.ca + word.substring(2);
                                case "NODE" ->
                                    "tcp://127.0.0.1:" + places.get(0).ports().http();
                                case "BUNDLE" -> bundle.toString();
                                case "WRONG" -> wrongPassphrase.toString();
                                case "OUT" -> own.resolve("out-" + ++outputs).toString();
                                case "MEMBERS" -> Site.memberOptions(places).strip();
                                default -> word;
                            });
                }
                String line = String.join(" ", words);
                Reply reply = ON_MEMBER.contains(command)
                        ? operator.shell().run(leader, line)
                        : operator.shell().run(line);
                exitCodes.add(reply.exitCode());
            }
            // A mistake in the command line would keep the files from the parser. Two options report a bad file as one.
            int refusal = command.matches(".*--(rpc-ca|anchor) FILE") ? USAGE : USAGE + 1;
            if (exitCodes.stream().noneMatch(code -> code >= refusal)) {
                operator.journal().found(new Finding(Check.KEYS, "no file was refused", command + " " + exitCodes));
            }
        }
        for (String command : List.of("start", "relay")) {
            assertThat(operator.shell().run(command + " -c " + softsign).exitCode())
                    .isGreaterThan(USAGE);
        }
    }

    /** Puts the key in the place of each setting, certificate and state file of a member that will never run again. */
    void putIntoHome(Member lost) throws Exception {
        List<Path> places;
        try (Stream<Path> all = Files.walk(lost.home())) {
            places = all.filter(Files::isRegularFile)
                    .filter(file -> !file.startsWith(lost.home().resolve("pushed-keys")))
                    .toList();
        }
        for (Path place : places) {
            byte[] before = Files.readAllBytes(place);
            Files.write(place, Files.readAllBytes(softsign));
            if (!place.startsWith(lost.data())) {
                operator.shell().run(lost, "config check");
            } else if (place.startsWith(lost.data().resolve("audit"))) {
                operator.shell().run(lost, "audit verify");
                operator.shell().run(lost, "audit export");
            } else {
                operator.shell().run("state inspect " + lost.data());
                operator.shell().run("log inspect " + lost.data());
            }
            if (place.endsWith("identity.json") || place.endsWith("member.pem")) {
                assertThat(operator.shell().run(lost, "start").exitCode()).isGreaterThan(USAGE);
            }
            Files.write(place, before);
        }
    }

    /** Starts a member with a damaged key file, and then with a wrong passphrase. */
    void startMember(Leaks leaks, ConsensusKey key, Path encrypted) throws Exception {
        Site site = operator.site();
        Member member = site.cluster().other(site.leader());
        Path stored = member.home().resolve("pushed-keys").resolve(key.address() + ".key");
        String intact = Files.readString(stored);
        String configuration = Files.readString(member.configuration());
        member.stop();

        write(stored, intact.substring(0, 30) + '!' + intact.substring(31));
        startAndKill(leaks, member);

        write(stored, Files.readString(encrypted));
        Files.writeString(
                member.configuration(),
                configuration + "\n[pushed_keys]\npassphrase_file = \"" + wrongPassphrase + "\"\n");
        startAndKill(leaks, member);

        write(stored, intact);
        Files.writeString(member.configuration(), configuration);
        site.startAll();
    }

    private void startAndKill(Leaks leaks, Member member) throws Exception {
        member.start();
        assertThat(Patience.within(
                        Patience.LONG,
                        () -> !member.isAlive()
                                || Site.read(member, "/api/status").hasNonNull("leader")))
                .isTrue();
        leaks.readRoutes(member);
        operator.shell().run(member, "status");
        operator.shell().run(member, "doctor");
        member.process().kill9();
    }
}
