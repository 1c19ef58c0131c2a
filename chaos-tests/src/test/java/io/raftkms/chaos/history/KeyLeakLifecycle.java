package io.raftkms.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.history.Operation.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Takes a marked key along every road, with {@code --verbose} and with {@link WrongFiles}. After each stage,
 * {@link Leaks} searches everything that the program has written or answered.
 */
@NullMarked
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class KeyLeakLifecycle {
    private final Path directory = Workplace.create();
    private final Path own = Files.createDirectory(directory.resolve(Leaks.OWN));
    private final Path temporary = Files.createDirectory(directory.resolve("tmp"));
    private final Path passphrase = WrongFiles.write(own.resolve("keys.pass"), KeyWork.PASSPHRASE + "\n");
    private final Path softsign = own.resolve("softsign.key");
    private final Path encrypted = own.resolve("encrypted.key");
    private final Leaks leaks = new Leaks(directory);

    KeyLeakLifecycle() throws IOException {}

    @Test
    void secretsStayInTheFilesThatAreMeantForThem() throws Exception {
        Program program = Program.find().tracedIn(temporary);
        leaks.addPassphrase(KeyWork.PASSPHRASE);
        leaks.addPassphrase(WrongFiles.WRONG_PASSPHRASE);

        Journal journal =
                new Replay(new History(Set.of(), List.of(), List.of()), program, program, directory).run(this::travel);

        assertThat(leaks.search()).as("leaks in %s", directory).isEmpty();
        assertThat(journal.findings()).as("the logs are in %s", directory).isEmpty();
        findsPlantedLeaks();
        Workplace.remove(directory);
    }

    private void travel(Operator operator) throws Exception {
        Site site = operator.site();
        Validator marked = operator.validators().stream()
                .filter(validator -> validator.custody == Custody.OUTSIDE)
                .findFirst()
                .orElseThrow();
        operator.shell().observer = leaks;

        convertFiles(operator.shell(), marked);
        operator.changeOn(
                        operator.anyMember(),
                        "chain add " + marked.id() + " --key " + softsign + operator.receivers()
                                + operator.links().options(marked))
                .required();
        marked.custody = Custody.PREPARED;
        operator.keys().add(marked, marked.key);
        site.awaitAgreement();

        WrongFiles wrong = new WrongFiles(
                operator, marked.key, softsign, own.resolve("split/share-1.json"), List.of(encrypted, passphrase));
        wrong.giveToCommands(marked);
        wrong.startMember(leaks, marked.key, encrypted);
        passed(operator, "takeover", WaysIn.takeOverWithState(operator, marked));

        operator.changeOn(site.leader(), "chain set " + marked.id() + " --threshold 2" + operator.receivers())
                .required();
        site.layout().add(Trait.SHARES);
        site.awaitAgreement();
        passed(operator, "refresh", ShareWork.refresh(operator));
        passed(operator, "encryption", KeyWork.encrypt(operator));
        passed(operator, "replacement", MemberWork.replace(operator));

        Member lost = site.leader();
        // A member writes a snapshot when it stops.
        site.cluster().other(lost).stop();
        passed(operator, "recovery", NewClusters.recoverFromBundle(operator));
        passed(operator, "rotation", ChainWork.rotate(operator, marked));

        wrong.putIntoHome(lost);
        leaks.postToRoutes(site.leader());
    }

    /** Takes the key through every command that writes a key file or a share file. */
    private void convertFiles(Shell shell, Validator marked) throws Exception {
        String unlock = " --passphrase-file " + passphrase + " ";
        String split = "softsign split --threshold 2 --shares 3 ";
        for (String line : List.of(
                "softsign import " + marked.key.file() + " " + softsign,
                "softsign encrypt" + unlock + softsign + " " + encrypted,
                "softsign decrypt" + unlock + encrypted + " " + own.resolve("decrypted.key"),
                "softsign export " + softsign + " " + own.resolve("exported.json"),
                split + softsign + " " + own.resolve("split"),
                "softsign combine --out " + own.resolve("combined.json") + " " + own.resolve("split/share-1.json") + " "
                        + own.resolve("split/share-2.json"))) {
            shell.run(line).required();
        }
        Files.copy(encrypted, directory.resolve("searched-copy-of-encrypted.key"));
    }

    private void passed(Operator operator, String stage, Result result) throws Exception {
        assertThat(result).as("%s in %s", stage, directory).isEqualTo(Result.DONE);
        for (Member member : operator.site().running()) {
            leaks.readRoutes(member);
        }
        operator.journal()
                .note("==== leaks after the " + stage + ": " + leaks.search().size());
    }

    /** Also proves that each kind of file exists, and is searched. */
    private void findsPlantedLeaks() throws IOException {
        Files.writeString(temporary.resolve("left-over"), "");
        String token = Files.readString(softsign).substring(9, 21);
        List<Path> files = leaks.files();
        List<String> planted = List.of(
                        "m1\\.log",
                        "transcript\\.txt",
                        "answers\\.txt",
                        "tmp/left-over",
                        "\\d+-bundle\\.json",
                        ".*/data/audit/.*",
                        ".*/log_.*",
                        ".*/snapshot\\..*",
                        ".*/pushed-keys/.*\\.share")
                .stream()
                .map(kind -> files.stream()
                        .map(file -> directory.relativize(file).toString())
                        .filter(name -> name.matches(kind))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError("no " + kind + " in " + directory)))
                .toList();
        for (String name : planted) {
            Files.writeString(directory.resolve(name), "\n\"" + token + "\"", StandardOpenOption.APPEND);
        }

        assertThat(leaks.search().stream().map(leak -> leak.substring(0, leak.indexOf(':'))))
                .containsExactlyInAnyOrderElementsOf(planted);
    }
}
