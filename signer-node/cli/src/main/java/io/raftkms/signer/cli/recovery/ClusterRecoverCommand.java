package io.raftkms.signer.cli.recovery;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainKey;
import io.raftkms.signer.admin.api.RecoveryFile;
import io.raftkms.signer.admin.api.RecoveryRecord;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.NewClusterCommand;
import io.raftkms.signer.cli.options.WatchOption;
import io.raftkms.signer.home.definitions.SalvagedDefinitions;
import io.raftkms.signer.home.definitions.SignedDefinition;
import io.raftkms.signer.marks.origin.HomeOrigin;
import io.raftkms.signer.marks.rpc.HaltedChain;
import io.raftkms.signer.operator.homes.AuthorityDirectory;
import io.raftkms.signer.operator.homes.ClusterPlan;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.init.MemberArgument;
import io.raftkms.signer.operator.init.NewClusterReport;
import io.raftkms.signer.operator.recovery.Floors;
import io.raftkms.signer.operator.recovery.Floors.RecoveredKey;
import io.raftkms.signer.operator.recovery.OfflineGuards;
import io.raftkms.signer.operator.recovery.OldMember;
import io.raftkms.signer.operator.recovery.OldMember.EarlierRecovery;
import io.raftkms.signer.operator.recovery.RecoverySource;
import io.raftkms.signer.operator.recovery.RecoverySteps;
import io.raftkms.signer.operator.recovery.Survivor;
import io.raftkms.signer.operator.rpc.ChainReading;
import java.io.Console;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
            "YOU MUST DESTROY OR FENCE (ISOLATE) EVERY OLD MEMBER. An old member that comes back can"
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
public final class ClusterRecoverCommand extends NewClusterCommand {
    private static final String FENCING_HELP = "No old member may ever run again. Describe what you did to each, such"
            + " as \"disk destroyed\".%nIf --survivor names the member's only home, answer \"retired by this command\".%n";
    private static final Duration PROBE = Duration.ofSeconds(2);
    private static final String NONE = "none";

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
            names = {"--old-ca", "--bundle-ca"},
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

    @Mixin
    private CarryOver carryOver;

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
        List<Survivor> survivors = carryOver.survivors(environment);
        boolean hasSettings = !CarryOver.withKeys(survivors).isEmpty();
        require(chainId == null || !hasSettings, "omit --chain-id: the chains come from the home of --survivor");
        List<RecoverySource> sources = sources(survivors);
        Set<String> sealed = new TreeSet<>(sealedSince);
        sealed.remove(NONE);
        SalvagedDefinitions defined = definitions(sources);
        // A damaged log can lack the seals that came before the removal.
        List<ChainDefinition> removed =
                defined.chains().stream().filter(ChainDefinition::removed).toList();
        if (sources.stream().anyMatch(source -> !source.damages().isEmpty())) {
            removed.forEach(chain -> sealed.add(chain.id()));
        }
        // A removed definition yields to a chain in raftkms.toml that has a second key. Then both keys may be in use.
        List<RecoveredKey> known = Floors.lowerBounds(sources).keys();
        List<KeyId> movedOut = removed.stream()
                .map(ChainDefinition::key)
                .filter(key -> known.stream()
                        .noneMatch(other -> !other.sealed()
                                && other.key().chainId().equals(key.chainId())
                                && !other.key().equals(key)))
                .toList();
        Floors withMargin = (margin == null ? Floors.lowerBounds(sources) : Floors.of(sources, margin))
                .sealing(key -> sealed.contains(key.chainId()) || movedOut.contains(key));
        if (chainId != null) {
            requireChain(withMargin, chainId);
        }
        Floors floors = (chainId == null ? withMargin : forHalt(withMargin, chainId))
                .comparedWithChains(sources, environment.clock().instant(), chainId, height(chainId));

        List<OldMember> members =
                OldMember.of(sources, withEarlier(named, sources.get(0).clusterId()));
        OldMember.requireNoAnswer(members, PROBE);
        Map<OldMember, String> fates = fates(members, System.console());
        // Probe again: the operator may have taken some time to answer.
        Map<OldMember, List<String>> silence = OldMember.requireNoAnswer(members, PROBE);
        // Only the chain of the given node can be watched. Another signer may rightly use a sealed key.
        List<RecoveredKey> signing = floors.keys().stream()
                .filter(key -> !key.sealed() && key.key().chainId().equals(chainId))
                .toList();
        if (watch.watches()) {
            signing.forEach(key -> watch.watch(chainId, key.key().publicKey()));
        }
        signing.stream()
                .filter(key -> !key.lowerBound())
                .forEach(key -> guards().requireAbove(
                                key.key(), key.floor(), "set a --margin that reaches the chain's height"));

        RecoveryRecord record = new RecoveryRecord(
                RecoveryRecord.STORED_WARNING,
                sources.get(0).clusterId(),
                plan.clusterId(),
                environment.clock().instant().toString(),
                operator(),
                margin == null ? 0 : margin,
                acceptDamage,
                sources.stream().map(RecoverySource::used).toList(),
                members.stream()
                        .map(member -> new RecoveryRecord.Fenced(member.name(), fates.get(member), silence.get(member)))
                        .toList(),
                floors.keys().stream()
                        .map(key -> key.recorded(Floors.lacksStateFile(sources, key.key())))
                        .toList(),
                floors.unnamed().stream()
                        .map(mark -> new RecoveryRecord.LostMark(
                                mark.name(), mark.at().toString()))
                        .toList(),
                defined.chains().stream().map(floors::inEffect).toList(),
                defined.relays().stream()
                        .filter(relay ->
                                margin == null && sources.stream().noneMatch(source -> source.hasRevoked(relay.name())))
                        .toList());
        if (margin != null) {
            defined.relays().forEach(relay -> say("relay " + relay.name() + " must be admitted again"));
        }
        try (CarryOver.Carried carried =
                carryOver.collect(environment, plan, invites(), survivors, floors, record.definitions(), this::say)) {
            write(plan, record, survivors, carried);
        }
        return ExitCode.OK.code();
    }

    /** Retires the survivors after the last check, and before a new home exists. */
    private void write(ClusterPlan plan, RecoveryRecord record, List<Survivor> survivors, CarryOver.Carried carried) {
        HomeOrigin origin = HomeOrigin.of(HomeOrigin.RECOVER, plan.clusterId(), usedKeys(record));
        Map<Path, byte[]> files = new LinkedHashMap<>(carried.files());
        byte[] content = RecoveryFile.encode(record);
        files.put(Path.of(RecoveryFile.NAME), content);
        plan.members().forEach(member -> files.put(Path.of(member.id().name(), RecoveryFile.NAME), content));
        NewClusterReport homes = write(plan, Optional.of(origin), () -> {
            survivors.forEach(Survivor::retire);
            return files;
        });
        Path file = directory().resolve(RecoveryFile.NAME);
        RecoverySteps steps = new RecoverySteps(
                record, file, homes, survivors, carried.missingKeys(), chainWaits ? watch.firstNodeArguments() : "");
        result.print(
                new Result(file.toString(), record, homes.json(), steps.relayCommands(), carried.missingKeys()),
                steps::print);
    }

    /** The lost cluster may also have signed with the new key of a rotation that its data shows as pending. */
    private static List<ChainKey> usedKeys(RecoveryRecord record) {
        return Stream.concat(
                        record.keys().stream().map(key -> new ChainKey(key.chainId(), key.publicKey())),
                        record.definitions().stream()
                                .filter(chain -> chain.next() != null)
                                .map(chain ->
                                        new ChainKey(chain.id(), chain.next().publicKey())))
                .distinct()
                .toList();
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
                named.add(new OldMember(
                        one.name(),
                        List.of(
                                new OldMember.PeerAddress(one.host(), one.peerPort()),
                                new OldMember.PeerAddress(one.host(), one.raftPort()))));
            } catch (IllegalArgumentException e) {
                throw usage("--old-member: " + e.getMessage());
            }
        }
        return named;
    }

    /**
     * Reads all sources before it reports an error, so that one run names all errors.
     *
     * @throws CommandException if a source is unusable, or damaged while damage is not accepted
     */
    private List<RecoverySource> sources(List<Survivor> survivors) {
        List<Path> data = new ArrayList<>(directories);
        survivors.forEach(survivor -> data.add(survivor.configuration().dataDirectory()));
        require(
                !data.isEmpty() || !bundles.isEmpty(),
                "specify every remaining source with --survivor, --from or --bundle");
        require(bundles.isEmpty() || authority != null, "--bundle requires --bundle-ca");
        List<RecoverySource> sources = new ArrayList<>();
        List<Failure> failures = new ArrayList<>();
        readEach(data, RecoverySource::ofDirectory, sources, failures);
        if (!bundles.isEmpty()) {
            X509Certificate ca = AuthorityDirectory.readCertificate(environment.path(authority));
            readEach(bundles, bundle -> RecoverySource.ofBundle(bundle, ca), sources, failures);
        }
        for (RecoverySource source : sources) {
            for (String damage : source.damages()) {
                if (acceptDamage) {
                    err().println(MessageCode.RECOVERY_SOURCE_DAMAGED.code() + " " + damage);
                } else {
                    failures.add(Failure.of(MessageCode.RECOVERY_SOURCE_DAMAGED, damage));
                }
            }
        }
        if (data.isEmpty() && sealedSince.isEmpty() && failures.isEmpty()) {
            failures.add(Failure.of(
                    MessageCode.RECOVERY_SEALS_UNKNOWN,
                    "all sources are bundles: "
                            + sources.stream()
                                    .map(source -> source.path() + ", " + source.upTo())
                                    .collect(Collectors.joining("; "))));
        }
        if (!failures.isEmpty()) {
            throw new CommandException(failures);
        }
        return sources;
    }

    private void readEach(
            List<Path> paths,
            Function<Path, RecoverySource> read,
            List<RecoverySource> sources,
            List<Failure> failures) {
        for (Path path : paths) {
            try {
                sources.add(read.apply(environment.path(path)));
            } catch (CommandException e) {
                failures.addAll(e.failures());
            }
        }
    }

    /** The newest definitions in the sources that the lost cluster's CA vouches for. */
    private SalvagedDefinitions definitions(List<RecoverySource> sources) {
        List<ByteString> offered = sources.stream()
                .flatMap(source -> source.definitions().stream())
                .distinct()
                .toList();
        if (offered.isEmpty() || withoutDefinitions) {
            return SalvagedDefinitions.NONE;
        }
        String next = "Pass your own copy of the lost cluster's CA certificate with --old-ca. To recover only"
                + " the marks, add --without-definitions.";
        if (authority == null) {
            throw new CommandException(
                    MessageCode.RECOVERY_SOURCE_UNUSABLE,
                    "the sources contain chain definitions, which must be verified",
                    next);
        }
        SalvagedDefinitions found = SalvagedDefinitions.of(
                offered, sources.get(0).clusterId(), RecoverySource.newestMembers(sources), authorities());
        for (SignedDefinition one : found.taken()) {
            say("the definition of " + one.statement().chain().id() + " was signed by "
                    + one.statement().member() + ", and is in "
                    + sources.stream()
                            .filter(source -> source.definitions().contains(one.bytes()))
                            .map(source -> source.path().toString())
                            .collect(Collectors.joining(", ")));
        }
        found.refused().forEach(why -> say("warning: " + why));
        if (found.chains().isEmpty() && !found.refused().isEmpty()) {
            throw new CommandException(
                    MessageCode.RECOVERY_SOURCE_UNUSABLE,
                    "no chain definition could be verified with " + authority,
                    next);
        }
        return found;
    }

    /** While a cluster changes its CA, the file has both certificates. */
    private List<X509Certificate> authorities() {
        try {
            return PemFiles.certificates(environment.path(authority));
        } catch (MemberFaultException e) {
            throw new CommandException(MessageCode.TLS_INVALID, e.getMessage(), e);
        }
    }

    private static void requireChain(Floors floors, String chainId) {
        List<String> known = floors.keys().stream()
                .map(key -> key.key().chainId())
                .distinct()
                .toList();
        if (!known.contains(chainId)) {
            throw new CommandException(
                    MessageCode.RECOVERY_NOTHING_FOUND,
                    "no source contains a key for chain " + chainId,
                    "Check --chain-id. The sources contain these chains: " + String.join(", ", known));
        }
    }

    /** Takes the margin away if the operator says that the chain waits; otherwise warns if it would keep a chain halted. */
    private Floors forHalt(Floors floors, String chainId) {
        ChainReading chain = new ChainReading(chainId, watch.addresses(), environment.clock(), this::say);
        if (chainWaits) {
            HaltedChain halted = chain.haltedUpTo(Long.MAX_VALUE)
                    .orElseThrow(() -> new CommandException(
                            MessageCode.CHAIN_NOT_WAITING,
                            "the RPC node does not show chain " + chainId + " as halted, or its votes cannot be read",
                            "If the chain is producing blocks, omit --chain-waits. If it is halted, pass"
                                    + " a different node to --rpc. The validator's own node does not report votes"
                                    + " while it waits for its signer."));
            say("RPC shows chain " + chainId + " halted at height " + halted.waitsAt() + ".");
            return floors.waiting(
                    chainId, halted.waitsAt(), key -> halted.votes().votesOf(address(key)));
        }
        // A watch of new blocks fails on a halted chain.
        floors.keys().stream()
                .filter(key ->
                        !watch.watches() && !key.sealed() && key.key().chainId().equals(chainId))
                .forEach(key -> guards().warnIfHaltedBelow(
                                key.key(),
                                key.floor(),
                                "In that case, delete the files that this command creates, and run it again with"
                                        + " --chain-waits."));
        return floors;
    }

    private OfflineGuards guards() {
        return new OfflineGuards(watch.addresses(), environment.clock(), this::say);
    }

    private static String address(KeyId key) {
        return ConsensusAddress.of(key.publicKey()).hex();
    }

    /** The chain's height, if the operator or a node knows it: the higher one. */
    private OptionalLong height(String chainId) {
        OptionalLong newest = watch.newest(chainId);
        return chainHeight == null ? newest : OptionalLong.of(Math.max(chainHeight, newest.orElse(0)));
    }

    /** Adds the members of clusters that were recovered from the lost one before: they have the key, too. */
    private List<OldMember> withEarlier(List<OldMember> named, String lost) {
        List<OldMember> all = new ArrayList<>(named);
        for (EarlierRecovery earlier : EarlierRecovery.findNextTo(directory(), lost)) {
            err().println("warning: according to " + earlier.record() + ", cluster " + earlier.clusterId()
                    + " was already recovered from the same lost cluster. That earlier replacement also holds the"
                    + " key. Do not continue if it was ever started. Its members count as old members, so you must"
                    + " fence them too.");
            all.addAll(earlier.members());
        }
        return all;
    }

    /**
     * Collects how each of these members was destroyed or fenced.
     *
     * @param console null if there is no terminal
     * @throws CommandException {@code RECOVERY_NOT_FENCED}, naming the members without such a statement
     */
    private Map<OldMember, String> fates(List<OldMember> old, Console console) {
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
            if (fate == null && only) {
                fate = given.remove(member.shortName());
            }
            if (fate == null && console != null) {
                if (!explained) {
                    console.printf(FENCING_HELP);
                    explained = true;
                }
                fate = console.readLine(
                        "How was old member %s destroyed or fenced? ", only ? member.shortName() : member.name());
            }
            if (fate == null || !accepted(fate)) {
                String argument = only ? member.shortName() : member.name();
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

    /** The user who ran the command; under sudo that is the person, not root. */
    private String operator() {
        return Optional.ofNullable(environment.variables().get("SUDO_USER"))
                .or(() -> Optional.ofNullable(environment.variables().get("USER")))
                .orElse("unknown");
    }

    /** What {@code --json} prints. */
    record Result(
            String file,
            RecoveryRecord recovery,
            NewClusterReport.Json cluster,
            Map<String, String> relayCommands,
            List<String> missingKeys) {}
}
