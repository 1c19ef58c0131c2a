package io.raftkms.signer.cli.sudo;

import static io.raftkms.signer.cli.sudo.PathRole.DATA;
import static io.raftkms.signer.cli.sudo.PathRole.HOME;
import static io.raftkms.signer.cli.sudo.PathRole.INDEX;
import static io.raftkms.signer.cli.sudo.PathRole.INPUT;
import static io.raftkms.signer.cli.sudo.PathRole.KEY_OUTPUT;
import static io.raftkms.signer.cli.sudo.PathRole.OUTPUT;

import io.raftkms.signer.operator.keys.YubiHsmSetup;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The role of every path argument of the program. */
final class PathRoles {
    /** These commands start a service, so they choose the moment for {@link Account#becomeOwnerOf} themselves. */
    static final Set<String> KEEPS_ROOT = Set.of("join");

    /** Unless an option names their output file, these commands write a JSON file into the current directory. */
    static final Set<String> WRITES_HERE = Set.of("chain remove", "chain rename", "drill failover", "drill site");

    /** These commands write keys with fixed names into the directory of {@code --out}, which is the current one by default. */
    static final Map<String, List<String>> KEYS_IN_DIRECTORY =
            Map.of("yubihsm setup", List.of(YubiHsmSetup.ADMIN_FILE, YubiHsmSetup.WRAP_FILE));

    /** By the option's longest name or the operand's label. An entry that begins with a command comes first. */
    private static final Map<String, PathRole> ROLES = new HashMap<>();

    static {
        declare(HOME, "--config", "--home", "HOME", "config check FILE", "cluster run DIR", "relay init --out");
        declare(DATA, "DATA_DIR", "cluster recover --from", "--survivor");
        declare(INDEX, "chain add --from", "chain apply FILE");
        declare(INPUT, "--key", "--keys", "--state", "--rpc-ca", "--request", "--tls", "--anchor", "--phases-of");
        declare(INPUT, "--passphrase-file", "--password-file", "--backup-passphrase-file", "--keys-passphrase-file");
        declare(INPUT, "--bundle", "--old-ca", "state verify --ca", "HORCRUX_HOME");
        declare(INPUT, "IN", "SHARE", "BUNDLE", "CERTIFICATE", "STATE.json");
        declare(INPUT, "softsign show PATH", "yubihsm keys import FILE", "state recover FILE", "join FILE");
        declare(INPUT, "audit verify DIR", "audit export DIR", "audit conflicts DIR");
        declare(OUTPUT, "--ca", "--report", "--keep", "--observe", "bench --json", "softsign empty-share PATH");
        declare(OUTPUT, "state export --out", "chain remove --out", "chain rename --out", "cluster cert renew --out");
        declare(KEY_OUTPUT, "--out", "--backup", "OUT", "softsign keygen PATH", "softsign split DIR");
        declare(KEY_OUTPUT, "softsign set-threshold SHARE", "yubihsm keys export FILE");
    }

    private PathRoles() {}

    private static void declare(PathRole role, String... arguments) {
        for (String argument : arguments) {
            ROLES.put(argument, role);
        }
    }

    static boolean isPath(ArgSpec argument) {
        return List.of(argument.auxiliaryTypes()).contains(Path.class);
    }

    static Optional<PathRole> of(CommandSpec command, ArgSpec argument) {
        String name = argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
        return Optional.ofNullable(ROLES.getOrDefault(name(command) + " " + name, ROLES.get(name)));
    }

    /** The words that select the command, without the program's name. */
    static String name(CommandSpec command) {
        String qualified = command.qualifiedName();
        return qualified.substring(qualified.indexOf(' ') + 1);
    }
}
