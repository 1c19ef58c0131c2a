package io.raftkms.signer.cli.recovery;

import io.raftkms.consensus.Terminal;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.NewClusterCommand;
import io.raftkms.signer.cli.options.WatchOption;
import io.raftkms.signer.operator.homes.ClusterPlan;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.init.MemberArgument;
import io.raftkms.signer.operator.recovery.CarryOver;
import io.raftkms.signer.operator.recovery.ClusterRecovery;
import io.raftkms.signer.operator.recovery.Floors;
import io.raftkms.signer.operator.recovery.OldMember;
import io.raftkms.signer.operator.recovery.RecoveryDialogue;
import io.raftkms.signer.operator.recovery.RecoverySteps;
import io.raftkms.signer.operator.recovery.Remains;
import io.raftkms.signer.operator.recovery.Survivor;
import java.io.Console;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code raftkms cluster recover}. */
@Command(
        name = "recover",
        description = {
            "Replace a cluster that has permanently lost its majority.",
            "The command creates the home directories of a new cluster, and a recovery.json file.",
            "The command works offline. It reads the homes of surviving members, old data directories and exported"
                    + " bundles. The highest mark in these sources is each key's lower bound. In the new cluster,"
                    + " `state recover` then starts each chain at its own height. Read"
                    + " docs/recover.md first.",
            "YOU MUST MAKE EVERY OLD MEMBER PERMANENTLY UNABLE TO SIGN. An old member that comes back can"
                    + " double-sign, and this command cannot prevent that."
        },
        exitCodeList = {
            ExitHelp.OK + "the home directories and recovery.json were created",
            ExitHelp.WRONG_USAGE,
            ExitHelp.CONFIGURATION + "the number of members is even, and --allow-even was not given",
            ExitHelp.FILE + "the directory is not empty or cannot be written, or the key file cannot be read",
            ExitHelp.KEY + "the key file is damaged or of an unsupported type",
            ExitHelp.STATE + "a source is damaged, and --accept-damage is not given",
            ExitHelp.FOREIGN + "the sources belong to more than one cluster",
            ExitHelp.TLS + "the CA certificate cannot be used",
            ExitHelp.REFUSED
                    + "a source is unusable or contains no key, the margin is too small, --fenced or"
                    + " --sealed-since is missing, or another signer was detected",
            ExitHelp.UNSAFE + "an old member is still running"
        })
public final class ClusterRecoverCommand extends NewClusterCommand implements RecoveryDialogue {
    private static final String FENCING_HELP = "No old member may ever run again. Describe what you did to each, such"
            + " as \"disk destroyed\".%nIf --survivor names the member's only home, answer \"retired by this command\".%n";

    /** Of how an old member was fenced. */
    private static final int MIN_CHARACTERS = 10;

    private static final int MAX_CHARACTERS = 500;

    @Option(
            names = "--from",
            paramLabel = "DATA_DIR",
            description = "Read this data directory of an old member, or a copy of it. Repeat for every directory that"
                    + " you still have.")
    private List<Path> directories = List.of();

    @Option(
            names = "--bundle",
            paramLabel = "FILE",
            description =
                    "Read this bundle from `state export`. Repeat for every bundle that you have. Requires --old-ca."
                            + " A bundle lacks the settings in raftkms.toml. For a chain that was defined in that file, add"
                            + " its tables and its key file to each new home.")
    private List<Path> bundles = List.of();

    @Option(
            names = "--old-ca",
            paramLabel = "CA.pem",
            description = "Give the lost cluster's CA certificate. The command uses it to verify bundles and"
                    + " chain definitions.")
    private Path authority;

    @Option(
            names = "--without-definitions",
            description = "Recover only the high-water marks, without the chain definitions.")
    private boolean withoutDefinitions;

    @Option(
            names = "--accept-damage",
            description = "Continue even if part of a data directory or bundle cannot be read.")
    private boolean acceptDamage;

    @Option(
            names = "--sealed-since",
            paramLabel = "CHAIN-ID|none",
            description = "Name a chain whose key moved to another signer after you exported the newest bundle. The"
                    + " key stays sealed in the new cluster. Repeat for each key that moved. Pass `none` if no key"
                    + " moved. This option is required if you recover only from bundles.")
    private List<String> sealedSince = List.of();

    @Option(
            names = "--margin",
            paramLabel = "HEIGHTS",
            description = "Add this many heights to each key's highest mark, instead of reading the chains' heights"
                    + " later. The margin must cover every block that the old cluster signed after the sources were"
                    + " written. You then resume each chain yourself.")
    private Long margin;

    @Option(
            names = "--chain-height",
            paramLabel = "H",
            description = "Give the chain's current height, as shown in a block explorer. By default, the"
                    + " command estimates the height from the bundles and data directories. To read the"
                    + " height from a node instead, use --rpc.")
    private Long chainHeight;

    @Option(
            names = "--old-member",
            paramLabel = "NAME=HOST[:RAFT[,PEER]]",
            description = "Name a member of the old cluster. The command also reads member names from the data"
                    + " directories that you give with --from. You can omit those members. This option is required"
                    + " if you recover only from bundles.")
    private List<String> oldMembers = List.of();

    @Option(
            names = "--fenced",
            paramLabel = "NAME=TEXT",
            description = "Describe how the old member NAME was destroyed or fenced (made permanently unable to"
                    + " sign). If you omit an old member, the command asks you for the description.")
    private List<String> fenced = List.of();

    @Option(
            names = "--chain-waits",
            description = "Confirm that the chain is halted and waiting for this validator. Use this option only if"
                    + " a bundle, a data directory or the RPC node has a record of the validator's last vote. With"
                    + " this option, the command does not add --margin to this chain's mark. Requires --rpc and"
                    + " --chain-id.")
    private boolean chainWaits;

    @Mixin
    private WatchOption watch;

    @Option(
            names = "--survivor",
            paramLabel = "HOME",
            description = "Read this home directory of a stopped old member, and carry its keys and settings over. The"
                    + " home can never start again, but keeps its key files. Give the home itself, not a copy. Repeat"
                    + " for every member that is left.")
    private List<Path> homes = List.of();

    @Option(
            names = "--keys",
            paramLabel = "DIR",
            description =
                    "Take missing keys from the backups in this directory: whole keys, or enough shares or Horcrux"
                            + " shards of one generation. File names do not matter. A threshold key is split again.")
    private Path backupDirectory;

    @Option(
            names = "--keys-passphrase-file",
            paramLabel = "FILE",
            description = "Open encrypted backups with the passphrase in this file, and encrypt new key files with it.")
    private Path passphraseFile;

    ClusterRecoverCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() {
        require(
                margin == null || (margin >= 1 && margin <= Floors.MAX_MARGIN),
                "--margin must be from 1 to " + Floors.MAX_MARGIN + " heights, not " + margin);
        List<OldMember> named = namedMembers();
        watch.check(this);
        require(
                margin != null
                        || (chainHeight == null
                                && !chainWaits
                                && (watch.addresses().isEmpty() || watch.watches())),
                "--rpc, --chain-height and --chain-waits need --margin. Without a margin, `state recover` reads the chains");
        require(
                !watch.watches() || !chainWaits,
                "--watch-blocks cannot be combined with --chain-waits, because a halted chain produces no blocks");
        require(!chainWaits || !watch.addresses().isEmpty(), "--chain-waits needs --rpc");
        require(chainHeight == null || chainHeight >= 1, "--chain-height must be at least 1, not " + chainHeight);
        ClusterPlan plan = plan();
        String chainId = plan.chainId();
        require(
                chainId != null || (chainHeight == null && watch.addresses().isEmpty()),
                "--rpc and --chain-height need --chain-id");
        List<Survivor> survivors = homes.stream()
                .map(environment::path)
                .distinct()
                .map(Survivor::at)
                .toList();
        Remains remains =
                new Remains(survivors, directories, bundles, authority, sealedSince, acceptDamage, withoutDefinitions);
        require(
                chainId == null || remains.withKeys().isEmpty(),
                "omit --chain-id: the chains come from the home of --survivor");
        require(
                !survivors.isEmpty() || !directories.isEmpty() || !bundles.isEmpty(),
                "specify every remaining source with --survivor, --from or --bundle");
        require(bundles.isEmpty() || authority != null, "--bundle requires --old-ca");

        ClusterRecovery.Chain chain = new ClusterRecovery.Chain(
                watch.addresses(), watch.watches(), chainWaits ? watch.firstNodeArguments() : "");
        CarryOver carryOver = new CarryOver(
                Optional.ofNullable(environment.path(backupDirectory)),
                Optional.ofNullable(environment.path(passphraseFile)));
        RecoverySteps steps = new ClusterRecovery(environment, remains, margin, named, chain, this, this::say)
                .run(plan, !choosesHttp(), newCluster(), carryOver);

        result.print(steps.json(), steps::print);
        return ExitCode.OK.code();
    }

    /** The chains come from the lost cluster, or are added to the new homes later. */
    @Override
    protected boolean canBeginWithoutChain() {
        return true;
    }

    /** The members that {@code --old-member} names. */
    private List<OldMember> namedMembers() {
        List<OldMember> named = new ArrayList<>();
        for (String text : oldMembers) {
            try {
                MemberArgument one = MemberArgument.parse(text);
                named.add(OldMember.at(one.name(), one.host(), one.peerPort(), one.raftPort()));
            } catch (IllegalArgumentException e) {
                throw usage("--old-member: " + e.getMessage());
            }
        }
        return named;
    }

    @Override
    public OptionalLong height(String chainId) {
        OptionalLong newest = watch.newest(chainId);
        return chainHeight == null ? newest : OptionalLong.of(Math.max(chainHeight, newest.orElse(0)));
    }

    @Override
    public void watch(String chainId, ConsensusPublicKey key) {
        watch.watch(chainId, key);
    }

    /** @throws CommandException {@code RECOVERY_NOT_FENCED}, naming the members without such a statement */
    @Override
    public Map<OldMember, String> fates(List<OldMember> old) {
        Console console = Terminal.console().orElse(null);
        Map<String, String> given = new LinkedHashMap<>();
        for (String text : fenced) {
            int equals = text.indexOf('=');
            require(
                    equals >= 1 && given.put(text.substring(0, equals), text.substring(equals + 1)) == null,
                    "--fenced must be NAME=TEXT, once for each member, not \"" + text + "\"");
        }
        Map<OldMember, String> fates = new LinkedHashMap<>();
        List<Failure> missing = new ArrayList<>();
        boolean explained = false;
        for (OldMember member : old) {
            String fate = given.remove(member.name());
            boolean only = old.stream()
                            .filter(other -> other.shortName().equals(member.shortName()))
                            .count()
                    == 1;
            String argument = only ? member.shortName() : member.name();
            if (fate == null && only) {
                fate = given.remove(member.shortName());
            }
            if (fate == null && console != null) {
                if (!explained) {
                    console.printf(FENCING_HELP);
                    explained = true;
                }
                fate = console.readLine("How was old member %s destroyed or fenced? ", argument);
            }
            if (fate == null || !accepted(fate)) {

                missing.add(Failure.of(
                        MessageCode.RECOVERY_NOT_FENCED,
                        "old member " + member.name()
                                + " is not accounted for; describe how it was fenced in one line of "
                                + MIN_CHARACTERS + "-" + MAX_CHARACTERS + " characters",
                        "Destroy or fence the member, then add --fenced \"" + argument + "=what was done\""));
            } else {
                fates.put(member, fate.strip());
            }
        }
        require(
                given.isEmpty(),
                "--fenced names " + String.join(", ", given.keySet())
                        + ", which is not a member of the lost cluster; the members are: "
                        + old.stream().map(OldMember::name).collect(Collectors.joining(", ")));
        if (!missing.isEmpty()) {
            throw new CommandException(missing);
        }
        return fates;
    }

    private static boolean accepted(String fate) {
        String text = fate.strip();
        return text.length() >= MIN_CHARACTERS
                && text.length() <= MAX_CHARACTERS
                && text.chars().noneMatch(Character::isISOControl);
    }
}
