package io.raftkms.signer.daemon.calls;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.CommandCodec;
import io.raftkms.consensus.ledger.UnknownEntryException;
import io.raftkms.consensus.message.UpgradeFloor;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.AnswersReport;
import io.raftkms.signer.admin.api.BlockPage;
import io.raftkms.signer.admin.api.ChainSelection;
import io.raftkms.signer.admin.api.FileChainsReport;
import io.raftkms.signer.admin.api.HeightRange;
import io.raftkms.signer.admin.api.JournalPage;
import io.raftkms.signer.admin.api.KeyHolding;
import io.raftkms.signer.admin.api.KeyPayload;
import io.raftkms.signer.admin.api.LiveReport;
import io.raftkms.signer.admin.api.NotifyState;
import io.raftkms.signer.admin.api.NotifyTestReport;
import io.raftkms.signer.admin.api.Observations;
import io.raftkms.signer.admin.api.ShownPosition;
import io.raftkms.signer.admin.api.Stretch;
import io.raftkms.signer.admin.calls.AdminReply;
import io.raftkms.signer.admin.calls.Nothing;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.signing.peer.Codec;
import io.raftkms.signer.signing.peer.Marker;
import io.raftkms.signer.signing.peer.PeerCall;
import io.raftkms.signer.signing.peer.PeerDispatcher;
import io.raftkms.signer.signing.peer.Right;
import io.raftkms.signer.signing.threshold.ThresholdKeys;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Call;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reply;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Everything that members and relays ask a member on its peer port.
 *
 * <p>The port has these gRPC methods, and checks the caller's certificate for each call:
 *
 * <table>
 * <caption>Methods of the peer port</caption>
 * <tr><th>method<th>who may call<th>answered by
 * <tr><td>hello<td>any member's certificate of this cluster<td>{@code HelloRule}
 * <tr><td>welcome<td>any member's certificate of this cluster<td>{@code Welcomes}
 * <tr><td>sign<td>a voter with keys<td>{@code LeaderSigning}
 * <tr><td>status<td>a member: one that is in the log, or is expected and was not removed<td>see the next table
 * <tr><td>trust, a relay's trust<td>as for status; a relay's certificate<td>{@code MemberTrust}, with member ids and
 *     certificates only
 * <tr><td>a relay's sign<td>a relay's certificate<td>{@code RelayedRequests}, which refuses revoked names
 * <tr><td>a relay's status<td>a relay's certificate<td>{@code RelayCalls}, which refuses revoked names; the calls of {@code
 *     RelayMessages} by {@code RelayQuestions}
 * </table>
 *
 * <p>The method status carries the calls below. {@link PeerDispatcher} tells them apart by their markers, and checks the
 * right before the service runs. Requests and replies are JSON unless the table says otherwise.
 *
 * <table>
 * <caption>Calls within status</caption>
 * <tr><th>call<th>marker<th>request<th>reply<th>who may call<th>others get<th>answered by
 * <tr><td>{@link #FACTS}<td>none<td>none<td>{@link MemberFacts}<td>any member<td><td>{@code ClusterView}
 * <tr><td>{@link #SELECTED_FACTS}<td>{@code "facts-of "}<td>{@link ChainSelection}<td>{@link MemberFacts}<td>any member<td>
 *     <td>{@code ClusterView}
 * <tr><td>{@link #SURVEYED_FACTS}<td>{@code "surveyed-facts"}<td>none<td>{@link MemberFacts}<td>any member<td>
 *     <td>{@code ClusterView}
 * <tr><td>{@link #ANSWERS}<td>{@code "answers"}<td>none<td>{@link AnswersReport.Member}<td>any member<td>
 *     <td>{@code AnswersView}
 * <tr><td>{@link #MINUTES}<td>{@code "minutes"}<td>none<td>{@link LiveReport.Member}<td>any member<td>
 *     <td>{@code AnswersView}
 * <tr><td>{@link #MEMBERS}<td>{@code "members"}<td>none<td>{@link NewestMembership}<td>any member<td>
 *     <td>{@code Membership}
 * <tr><td>{@link #FILE_CHAINS}<td>{@code "file-chains"}<td>none<td>{@link FileChainsReport.Member}<td>any member<td>
 *     <td>{@code FileChains}
 * <tr><td>{@link #READ_INDEX}<td>{@code "read-index"}<td>none<td>{@link ReadIndex}<td>any member<td>
 *     <td>{@code CurrentChains}
 * <tr><td>{@link #REVOKED_RELAYS}<td>{@code "revoked-relays\n"}<td>a name in each line<td>the text {@code stored}, or
 *     nothing<td>any member<td><td>{@code RevokedRelays}
 * <tr><td>{@link #RETURN_GUESS}<td>{@code "return "}<td>a log entry<td>none<td>the member that made the guess<td>the same
 *     empty reply<td>{@code GuessReturns}
 * <tr><td>{@link #DRILL}<td>{@code "drill "}<td>{@link DrillStep}<td>{@link DrillReply}<td>a voter with keys<td>a refusal
 *     <td>{@code SiteDrills}
 * <tr><td>{@link #SHARES}<td>{@code "threshold\n"}<td>protobuf {@link Call}<td>the marker and protobuf {@link Reply}<td>a
 *     voter with keys<td>a refusal<td>{@link ThresholdKeys}
 * <tr><td>{@link #HELD_KEYS}<td>{@code "held-keys "}<td>{@link AskedKeys}<td>{@link HeldKeys}<td>a voter with keys<td>a
 *     refusal<td>{@code KeyReceiver}
 * <tr><td>{@link #GIVE_KEYS}<td>{@code "give-keys "}<td>{@link GivenKeys}<td>{@link TakenKeys}<td>a voter with keys<td>a
 *     refusal<td>{@code KeyReceiver}
 * <tr><td>{@link #SEALING_KEY}<td>{@code "sealing-key"}<td>none<td>{@link SealingOffer}<td>any member<td>
 *     <td>{@code KeyEntrance}
 * <tr><td>{@link #SEALED_KEYS}<td>{@code "sealed-keys "}<td>{@link GivenKeys}, encrypted<td>{@link TakenKeys}<td>a voter
 *     with keys<td>a refusal<td>{@code KeyEntrance}
 * <tr><td>{@link #DEFINE}<td>{@code "define "}<td>a log entry<td>{@link AppendReply}<td>a voter with keys<td>a refusal
 *     <td>{@code Definitions}
 * <tr><td>{@link #ROTATE}<td>{@code "rotate "}<td>a log entry<td>{@link AppendReply}<td>a voter with keys<td>a refusal
 *     <td>{@code RotationEntries}
 * <tr><td>{@link #JOURNAL}<td>{@code "journal "}<td>{@link JournalPage}<td>the text {@code stored}<td>a voter with keys
 *     <td>nothing<td>{@code JournalCopies}
 * <tr><td>{@link #OBSERVATIONS}<td>{@code "observations "}<td>{@link Observations.Question}<td>{@link Observations}<td>any
 *     member<td><td>{@code MemberObserver}
 * <tr><td>{@link #PAGES}<td>{@code "block-pages "}<td>{@link AskedPages}<td>{@link Pages}<td>any member<td>
 *     <td>{@code SharedRecord}
 * <tr><td>{@link #STRETCHES}<td>{@code "block-sums "}<td>{@link AskedStretches}<td>{@link Stretches}<td>any member<td>
 *     <td>{@code SharedWeek}
 * <tr><td>{@link #STORE_PAGE}<td>{@code "store-page "}<td>{@link BlockPage}<td>the text {@code stored}<td>a voter with
 *     keys<td>nothing<td>{@code SharedRecord}
 * <tr><td>{@link #DRAFT_PAGE}<td>{@code "draft-page "}<td>{@link BlockPage}<td>the text {@code stored}<td>a voter with
 *     keys<td>nothing<td>{@code SharedRecord}
 * <tr><td>{@link #SHOWN_POSITION}<td>{@code "shown "}<td>{@link ShownPosition.OfKey}<td>the same<td>any member<td>
 *     <td>{@code ShownPositions}
 * <tr><td>{@link #INCIDENTS}<td>{@code "incidents "}<td>{@link NotifyState}<td>the same<td>any member<td>
 *     <td>{@code IncidentExchange}
 * <tr><td>{@link #NOTIFY_TEST}<td>{@code "notify-test"}<td>none<td>{@link NotifyTestReport}<td>any member<td>
 *     <td>{@code Notifier}
 * <tr><td>{@link #COMMAND}<td>{@code "command "}<td>{@link ForwardedCommand}<td>{@link AdminReply}<td>depends on the
 *     route, and only the leader may be called: {@link AdminRoute}<td>status 0, or a refusal
 *     <td>{@code ForwardedCommands}
 * </table>
 *
 * <p>A member answers with an error if it does not know a marker, or is starting and does not serve the call yet. Version 0.3.1
 * answers with its facts instead, so the fields of every reply can be absent. The module consensus asks for {@link #FACTS} too,
 * with an empty request, to see whether the other member answers, and which version it runs.
 *
 * <p>To add a call, give it a row, a constant and a place in {@link #ALL}, and pass its service to {@link
 * PeerDispatcher#serve}. Never change the bytes of a released call, because members of two releases run side by side.
 */
public final class PeerCalls {
    private static final Codec<Nothing> NO_BYTES = new Codec<>(_ -> new byte[0], _ -> Nothing.NOTHING);
    private static final Codec<Boolean> STORED =
            new Codec<>(stored -> ascii(stored ? "stored" : ""), bytes -> Arrays.equals(bytes, ascii("stored")));

    /** A member below the {@link UpgradeFloor} counts as one that does not answer. */
    private static final Codec<MemberFacts> ADMITTED_FACTS = new Codec<>(AdminJson::bytes, PeerCalls::readFacts);

    public static final PeerCall<Nothing, MemberFacts> FACTS =
            new PeerCall<>("facts", Marker.alone(""), NO_BYTES, ADMITTED_FACTS, Right.anyMember(), null);

    public static final PeerCall<ChainSelection, MemberFacts> SELECTED_FACTS = new PeerCall<>(
            "facts of some chains",
            Marker.beforeBody("facts-of "),
            jsonObject(ChainSelection.class),
            ADMITTED_FACTS,
            Right.anyMember(),
            null);

    /** The member first asks the others for their shares. */
    public static final PeerCall<Nothing, MemberFacts> SURVEYED_FACTS = new PeerCall<>(
            "facts after a survey", Marker.alone("surveyed-facts"), NO_BYTES, ADMITTED_FACTS, Right.anyMember(), null);

    public static final PeerCall<Nothing, AnswersReport.Member> ANSWERS =
            question("answers", "answers", AnswersReport.Member.class);

    public static final PeerCall<Nothing, LiveReport.Member> MINUTES =
            question("minutes", "minutes", LiveReport.Member.class);

    public static final PeerCall<Nothing, NewestMembership> MEMBERS =
            question("members", "members", NewestMembership.class);

    public static final PeerCall<Nothing, FileChainsReport.Member> FILE_CHAINS =
            question("chains in the file", "file-chains", FileChainsReport.Member.class);

    public static final PeerCall<Nothing, ReadIndex> READ_INDEX = question("read index", "read-index", ReadIndex.class);

    /** The reply says whether the member has stored the names. */
    public static final PeerCall<Set<String>, Boolean> REVOKED_RELAYS = new PeerCall<>(
            "revoked relays",
            Marker.beforeOptionalBody("revoked-relays\n"),
            new Codec<>(
                    names -> ascii(String.join("\n", names)),
                    bytes -> RelayNames.parse(new String(bytes, StandardCharsets.US_ASCII))),
            STORED,
            Right.anyMember(),
            false);

    /** The reply is empty, since the caller sees the result in its own ledger. */
    public static final PeerCall<Command.Return, Nothing> RETURN_GUESS = new PeerCall<>(
            "return of a guess",
            Marker.beforeBody("return "),
            new Codec<>(CommandCodec::encode, entry -> readEntry(entry, Command.Return.class)),
            NO_BYTES,
            (_, caller, unused) ->
                    unused.guess().member().equals(caller.toString()) ? Optional.empty() : Optional.of(Nothing.NOTHING),
            Nothing.NOTHING);

    public static final PeerCall<DrillStep, DrillReply> DRILL = new PeerCall<>(
            "drill",
            Marker.beforeBody("drill "),
            json(DrillStep.class),
            json(DrillReply.class),
            Right.voterWithKeys(caller -> new DrillReply(
                    false, caller.name() + " cannot start a drill, because it is not a voter with keys")),
            new DrillReply(false, "it cannot read the request"));

    /** Declared in the signing core, which cannot depend on this table. */
    public static final PeerCall<Call, Reply> SHARES = ThresholdKeys.CALL;

    /** Asks which of some keys a member has. The reply has no secret. */
    public static final PeerCall<AskedKeys, HeldKeys> HELD_KEYS = new PeerCall<>(
            "held keys",
            Marker.beforeBody("held-keys "),
            jsonObject(AskedKeys.class),
            json(HeldKeys.class),
            Right.voterWithKeys(_ -> new HeldKeys(List.of(), false, "it accepts keys only from a voter with keys")),
            new HeldKeys(List.of(), false, "it cannot read the request"));

    /** Gives a member keys. No call fetches a key. */
    public static final PeerCall<GivenKeys, TakenKeys> GIVE_KEYS = new PeerCall<>(
            "gift of keys",
            Marker.beforeBody("give-keys "),
            jsonObject(GivenKeys.class),
            json(TakenKeys.class),
            Right.voterWithKeys(_ -> new TakenKeys(List.of("it accepts keys only from a voter with keys"))),
            new TakenKeys(List.of("it cannot read the request")));

    /** Asks an invited member for the key to which {@link #SEALED_KEYS} must be encrypted. */
    public static final PeerCall<Nothing, SealingOffer> SEALING_KEY =
            question("sealing key", "sealing-key", SealingOffer.class);

    /** Takes the place of {@link #GIVE_KEYS} for an invited member. */
    public static final PeerCall<ByteString, TakenKeys> SEALED_KEYS = new PeerCall<>(
            "gift of sealed keys",
            Marker.beforeBody("sealed-keys "),
            new Codec<>(ByteString::toByteArray, ByteString::copyFrom),
            json(TakenKeys.class),
            Right.voterWithKeys(_ -> new TakenKeys(List.of("it accepts keys only from a voter with keys"))),
            new TakenKeys(List.of("it cannot read the request")));

    /** Asks the leader to append a definition that the caller has signed. The leader may be a witness. */
    public static final PeerCall<Command.Define, AppendReply> DEFINE = new PeerCall<>(
            "definition",
            Marker.beforeBody("define "),
            new Codec<>(CommandCodec::encode, entry -> readEntry(entry, Command.Define.class)),
            json(AppendReply.class),
            Right.voterWithKeys(_ -> new AppendReply(false, "only a voter with keys can change a definition")),
            new AppendReply(false, "the leader cannot read the definition"));

    /** Asks the leader to append a rotation, because the caller has seen that the chain changes keys. */
    public static final PeerCall<Command.Rotate, AppendReply> ROTATE = new PeerCall<>(
            "rotation",
            Marker.beforeBody("rotate "),
            new Codec<>(CommandCodec::encode, entry -> readEntry(entry, Command.Rotate.class)),
            json(AppendReply.class),
            Right.voterWithKeys(_ -> new AppendReply(false, "only a voter with keys can rotate a key")),
            new AppendReply(false, "the leader cannot read the rotation"));

    public static final PeerCall<JournalPage, Boolean> JOURNAL = new PeerCall<>(
            "page of a journal",
            Marker.beforeBody("journal "),
            new Codec<>(AdminJson::compact, jsonObject(JournalPage.class).reader()),
            STORED,
            Right.voterWithKeys(_ -> false),
            false);

    public static final PeerCall<Observations.Question, Observations> OBSERVATIONS = new PeerCall<>(
            "observations",
            Marker.beforeBody("observations "),
            jsonObject(Observations.Question.class),
            json(Observations.class),
            Right.anyMember(),
            Observations.NONE);

    public static final PeerCall<AskedPages, Pages> PAGES = new PeerCall<>(
            "pages of blocks",
            Marker.beforeBody("block-pages "),
            jsonObject(AskedPages.class),
            json(Pages.class),
            Right.anyMember(),
            new Pages(null));

    public static final PeerCall<AskedStretches, Stretches> STRETCHES = new PeerCall<>(
            "sums of blocks",
            Marker.beforeBody("block-sums "),
            jsonObject(AskedStretches.class),
            json(Stretches.class),
            Right.anyMember(),
            new Stretches(List.of()));

    /** The reply says whether the member takes pages from the caller. */
    public static final PeerCall<BlockPage, Boolean> STORE_PAGE = new PeerCall<>(
            "new page of blocks",
            Marker.beforeBody("store-page "),
            jsonObject(BlockPage.class),
            STORED,
            Right.voterWithKeys(_ -> false),
            false);

    /** A page whose causes can still change. The member keeps it in memory. */
    public static final PeerCall<BlockPage, Boolean> DRAFT_PAGE = new PeerCall<>(
            "draft of a page of blocks",
            Marker.beforeBody("draft-page "),
            jsonObject(BlockPage.class),
            STORED,
            Right.voterWithKeys(_ -> false),
            false);

    /** The member keeps the higher of this position and its own, and replies with that. */
    public static final PeerCall<ShownPosition.OfKey, ShownPosition.OfKey> SHOWN_POSITION = new PeerCall<>(
            "shown position",
            Marker.beforeBody("shown "),
            jsonObject(ShownPosition.OfKey.class),
            jsonObject(ShownPosition.OfKey.class),
            Right.anyMember(),
            new ShownPosition.OfKey("", "", null, null));

    /** Both members keep the newer revision of each incident. */
    public static final PeerCall<NotifyState, NotifyState> INCIDENTS = new PeerCall<>(
            "incidents",
            Marker.beforeBody("incidents "),
            jsonObject(NotifyState.class),
            jsonObject(NotifyState.class),
            Right.anyMember(),
            NotifyState.NONE);

    /** The member sends a fixed message to each of its targets. */
    public static final PeerCall<Nothing, NotifyTestReport> NOTIFY_TEST =
            question("test of the messages", "notify-test", NotifyTestReport.class);

    public static final PeerCall<ForwardedCommand, AdminReply> COMMAND = new PeerCall<>(
            "forwarded command",
            Marker.beforeBody("command "),
            new Codec<>(AdminJson::bytes, PeerCalls::readCommand),
            json(AdminReply.class),
            (called, caller, command) -> ForwardingRights.refusal(called, caller, command.path()),
            AdminReply.NOT_TAKEN);

    /** The calls in the order of the table. */
    public static final List<PeerCall<?, ?>> ALL = List.of(
            FACTS,
            SELECTED_FACTS,
            SURVEYED_FACTS,
            ANSWERS,
            MINUTES,
            MEMBERS,
            FILE_CHAINS,
            READ_INDEX,
            REVOKED_RELAYS,
            RETURN_GUESS,
            DRILL,
            SHARES,
            HELD_KEYS,
            GIVE_KEYS,
            SEALING_KEY,
            SEALED_KEYS,
            DEFINE,
            ROTATE,
            JOURNAL,
            OBSERVATIONS,
            PAGES,
            STRETCHES,
            STORE_PAGE,
            DRAFT_PAGE,
            SHOWN_POSITION,
            INCIDENTS,
            NOTIFY_TEST,
            COMMAND);

    private PeerCalls() {}

    /** Asks another member for its facts. Fails if it does not answer within the limit, or with something else. */
    public static CompletableFuture<MemberFacts> askFacts(ClusterMember member, MemberId other, Duration limit) {
        return FACTS.ask(member, other, Nothing.NOTHING, limit);
    }

    /**
     * The newest membership that a member knows.
     *
     * @param entry index of the configuration entry
     * @param members ids of its members; null if the membership is not settled
     */
    public record NewestMembership(long entry, List<String> members) {}

    /**
     * A member that has applied this index knows everything that was committed before it asked.
     *
     * @param readIndex null from a member that cannot prove that it leads
     */
    public record ReadIndex(Long readIndex) {}

    /**
     * What the member that got the command {@code drill site} asks of each member.
     *
     * @param drill differs for each drill
     * @param members names of the members of the site
     * @param begin false if the member is only to keep itself free
     */
    public record DrillStep(String drill, String site, List<String> members, long seconds, boolean begin) {}

    /** @param refusal why the member does not agree; null from 0.3.1 while it starts */
    public record DrillReply(boolean agreed, String refusal) {}

    /**
     * @param publicKeys in hex
     * @param unused those of them that no chain uses; not sent if there are none
     * @param seals whether the caller would send {@link #SEALED_KEYS}; only 0.3.1 reads this
     */
    public record AskedKeys(
            List<String> publicKeys,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> unused,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean seals) {

        public AskedKeys(List<String> publicKeys, List<String> unused) {
            this(publicKeys, unused, false);
        }

        public AskedKeys {
            unused = unused == null ? List.of() : List.copyOf(unused);
            publicKeys = publicKeys.stream()
                    .map(hex -> ConsensusPublicKey.ofHex(String.valueOf(hex)).hex())
                    .toList();
        }
    }

    /**
     * @param holdings null from 0.3.1 while it starts
     * @param encrypts whether the member stores pushed keys encrypted
     * @param refusal why it stores no key now; null if it does
     */
    public record HeldKeys(List<KeyHolding> holdings, boolean encrypts, String refusal) {}

    /**
     * All fields are null from 0.3.1 while it starts.
     *
     * @param key the public X25519 key of the running process; null with a refusal
     * @param voucher the host key's signature of it
     * @param refusal why the member has no such key
     */
    @SuppressWarnings("ArrayRecordComponent") // for JSON
    public record SealingOffer(byte[] key, byte[] voucher, String refusal) {}

    public record GivenKeys(List<KeyPayload> gifts) {
        /** This many keys of the largest type fit into one message. */
        public static final int MOST = 64;

        public GivenKeys {
            if (gifts.size() > MOST) {
                throw new IllegalArgumentException("one call can send at most " + MOST + " keys");
            }
            gifts = List.copyOf(gifts);
        }
    }

    /** @param refusals empty if every key is stored; null from 0.3.1 while it starts */
    public record TakenKeys(List<String> refusals) {}

    /**
     * @param taken whether the ledger has the definition or the rotation now; if not, the caller may try again
     * @param refusal why it never will; null otherwise
     */
    public record AppendReply(boolean taken, String refusal) {
        public static final AppendReply NOT_TAKEN = new AppendReply(false, null);
    }

    /**
     * Asks for the newest pages that contain any of these heights.
     *
     * @param blocks no further page is needed once the reply has so many
     * @param details whether misses come with what was seen
     */
    public record AskedPages(String chainId, List<HeightRange> heights, long blocks, boolean details) {
        public AskedPages {
            Objects.requireNonNull(chainId);
            heights = List.copyOf(heights);
        }
    }

    /** @param pages null from a member that cannot read its record */
    public record Pages(List<BlockPage> pages) {
        public Pages {
            pages = pages == null ? null : List.copyOf(pages);
        }
    }

    /** @param gaps by chain id */
    public record AskedStretches(Map<String, List<Stretch.Gap>> gaps) {
        public AskedStretches {
            gaps = new TreeMap<>(gaps);
            gaps.replaceAll((_, some) -> List.copyOf(some));
        }
    }

    /** @param filled for some of the asked chains; null from 0.3.1 while it starts */
    public record Stretches(List<Filled> filled) {
        public Stretches {
            filled = filled == null ? null : List.copyOf(filled);
        }
    }

    /**
     * What a member has in the gaps of one chain.
     *
     * @param unstored the leader's newest blocks, whose causes can still change
     * @param complete false if further stretches did not fit into the reply
     */
    public record Filled(String chainId, List<Stretch> stretches, List<BlockPage> unstored, boolean complete) {
        public Filled {
            Objects.requireNonNull(chainId);
            stretches = List.copyOf(stretches);
            unstored = List.copyOf(unstored);
        }
    }

    /**
     * An operator's command on its way from the asked member to the leader.
     *
     * @param path of the route
     * @param body as it came over the socket
     */
    public record ForwardedCommand(String path, byte[] body) {}

    /** A call that has no body, changes nothing, and is open to any member. */
    private static <R> PeerCall<Nothing, R> question(String name, String marker, Class<R> reply) {
        return new PeerCall<>(name, Marker.alone(marker), NO_BYTES, json(reply), Right.anyMember(), null);
    }

    private static <T> Codec<T> json(Class<T> type) {
        return new Codec<>(AdminJson::bytes, bytes -> AdminJson.read(bytes, type));
    }

    /** Also refuses the JSON value null. */
    private static <T> Codec<T> jsonObject(Class<T> type) {
        return new Codec<>(
                AdminJson::bytes,
                bytes -> Optional.ofNullable(AdminJson.read(bytes, type))
                        .orElseThrow(() -> new IllegalArgumentException("it is empty")));
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static <C extends Command> C readEntry(byte[] entry, Class<C> kind) {
        try {
            Command command = CommandCodec.decode(entry).command();
            if (kind.isInstance(command)) {
                return kind.cast(command);
            }
        } catch (UnknownEntryException e) {
            throw new IllegalArgumentException("it is not a log entry", e);
        }
        throw new IllegalArgumentException("it is the wrong kind of log entry");
    }

    private static MemberFacts readFacts(byte[] json) {
        MemberFacts facts = jsonObject(MemberFacts.class).reader().apply(json);
        Optional<String> refusal = UpgradeFloor.check("it", facts.version());
        if (refusal.isPresent()) {
            throw new IllegalArgumentException(refusal.get());
        }
        return facts;
    }

    private static ForwardedCommand readCommand(byte[] json) {
        ForwardedCommand command = AdminJson.read(json, ForwardedCommand.class);
        if (command == null || command.path() == null || command.body() == null) {
            throw new IllegalArgumentException("it lacks the path or the body");
        }
        return command;
    }
}
