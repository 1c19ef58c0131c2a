package io.raftkms.chaos.history;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.history.Operation.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Deletes and encrypts the keys that the members store. */
final class KeyWork {
    /** One word that occurs nowhere by chance, so that a search can find it. */
    static final String PASSPHRASE = "Vq7ZxK4mWp9TnB3hRd6YcJ2f";

    private KeyWork() {}

    /** Tries every member. Only the key of a chain that has left may go, and no push may bring it back. */
    static Result delete(Operator operator, Validator validator) throws Exception {
        operator.site().startAll();
        String address = validator.given.address();
        Result result = Result.REFUSED;
        for (Member member : operator.site().running()) {
            if (!operator.changeOn(member, "key delete " + address + " --backup-exists")
                    .ok()) {
                continue;
            }
            if (validator.custody != Custody.OUTSIDE) {
                throw new Finding.Fatal(Check.KEYS, "deleted while in use", address + " on " + member.name());
            }
            result = Result.DONE;
            operator.keys().forget(validator.given);
            operator.shell().run(operator.anyMember(), "chain push" + operator.receivers());
            if (keyFiles(member).stream().anyMatch(file -> file.toString().contains(address))) {
                throw new Finding.Fatal(Check.KEYS, "stored after its deletion", address + " on " + member.name());
            }
        }
        return result;
    }

    /** Encrypts a member's files and restarts it. Then decrypts them, because the other steps have no passphrase. */
    static Result encrypt(Operator operator) throws Exception {
        Site site = operator.site();
        Member member = operator.anyMember();
        Path passphrase = Files.writeString(site.newPath("keys.pass"), PASSPHRASE + "\n");
        Files.setPosixFilePermissions(passphrase, PosixFilePermissions.fromString("rw-------"));
        String setting = "passphrase_file = \"" + passphrase + "\"\n";
        String before = Files.readString(member.configuration());
        Files.writeString(
                member.configuration(),
                before.replaceAll("(?m)^\\[\\[providers\\.\\w+]]\n", "$0" + setting) + "\n[pushed_keys]\n" + setting);

        Reply reply = operator.changeOn(member, "key encrypt");
        if (site.has(Trait.SHARES)) {
            operator.shell().run(site.leader(), "cluster shares refresh");
        }
        member.process().kill9();
        site.startAll();

        member.stop();
        for (Path file : keyFiles(member)) {
            Path plain = site.newPath("plain");
            if (isEncrypted(operator, file)) {
                operator.shell()
                        .run("softsign decrypt --passphrase-file " + passphrase + " " + file + " " + plain)
                        .required();
                Files.move(plain, file, StandardCopyOption.REPLACE_EXISTING);
            } else if (reply.ok()) {
                throw new Finding.Fatal(Check.KEYS, "not encrypted", file.toString());
            }
        }
        Files.writeString(member.configuration(), before);
        site.startAll();
        operator.keys().check();
        return Result.of(reply);
    }

    private static boolean isEncrypted(Operator operator, Path file) throws Exception {
        return file.toString().endsWith(".share")
                ? operator.shell().run("softsign show --json " + file).text().contains("\"encrypted\":true")
                : Files.readString(file).contains("ENCRYPTED");
    }

    private static List<Path> keyFiles(Member member) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path directory : GivenKeys.directories(member)) {
            if (Files.isDirectory(directory)) {
                try (Stream<Path> files = Files.list(directory)) {
                    files.filter(file -> file.getFileName().toString().matches("[0-9A-F]{40}\\.(key|share)"))
                            .forEach(found::add);
                }
            }
        }
        return found;
    }
}
