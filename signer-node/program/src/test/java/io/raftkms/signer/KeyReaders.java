package io.raftkms.signer;

import static io.raftkms.signer.CallGraph.outermost;
import static io.raftkms.signer.CallGraph.simpleName;

import io.raftkms.signer.CallGraph.Call;
import io.raftkms.signer.CallGraph.Target;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the top-level classes that can see the bytes of a consensus key or share. Such a class is a <i>reader</i>.
 *
 * <ol>
 *   <li>The classes in {@link #SOURCES} and {@link #CARRIERS} are readers.
 *   <li>A class that implements {@code SecretFormat}, also with a lambda, is a reader.
 *   <li>A class that uses a reader's method or field with bytes in its signature is a reader. Bytes are {@code byte[]},
 *       {@code ByteBuffer} and {@code Scalar}. A new accessor therefore counts without being named here.
 *   <li>A class to which a reader passes bytes is a reader.
 * </ol>
 *
 * <p>The last two rules do not continue from a carrier or from {@link #OTHER_SECRETS}, and skip {@link #NO_KEY}.
 */
@NullMarked
final class KeyReaders {
    private static final String FORMAT = "io/raftkms/signer/signing/keys/SecretFormat";

    /** These classes hold a secret, serialize one, or read a key file without {@code SecretFile}. */
    private static final Set<String> SOURCES =
            names("SecretSeed KeyShare ExpandedKey KeyPayload SecretFile KeySender InvitedHost");

    /** These classes move or parse any bytes, and keys are among them. Their other callers get no key. */
    static final Set<String> CARRIERS = names("""
            DurableFiles NewFiles SavedText JsonFields PemBlocks
            AdminClient AdminExchange AdminJson AdminRoutes
            Codec Marker PeerCall PeerCalls PeerCallHandler PeerDispatcher
            PeerClients PeerMethods PeerPort RatisClusterMember
            CallerChannel CallerFiles FileMessage FileServer
            YubiHsm Session SecureChannel
            FirstMembers Invitation InvitationText InvitedHome
            """);

    /** These classes use a way to a key, but only for other secrets or for public bytes. */
    static final Set<String> OTHER_SECRETS = names("""
            HostKey Passphrase GcpKmsDevice VaultTrust PublicKeyText StateFile SecretTiming
            IdentityKeyFile HostKeyFile HomeLayout NoiseIdentities ClusterInitCommand
            """);

    /** These members return a secret in another type than bytes. */
    private static final Set<String> ALSO_SECRET = names("ShareFile.secret");

    /** The bytes in the signatures of these members are public or encrypted, or the member only writes them. */
    private static final Set<String> NO_KEY = names("""
            Secp256k1.digest Secp256k1.ofPoint Secp256k1.signature EncryptedKeyFile.encode SecretFile.create
            Sha256.of KeyPayload.splitIdIn
            """);

    private KeyReaders() {}

    /** Returns the readers, including those in {@link #OTHER_SECRETS}. */
    static Set<String> in(CallGraph graph) {
        Set<String> readers = graph.classes().stream()
                .filter(type -> SOURCES.contains(simpleName(type))
                        || CARRIERS.contains(simpleName(type))
                        || (graph.isSubtype(type, FORMAT) && !type.equals(FORMAT)))
                .map(CallGraph::outermost)
                .collect(Collectors.toCollection(TreeSet::new));
        Set<Call> withBytes = new HashSet<>();
        for (Call call : graph.calls()) {
            boolean inProgram = call.target().owner().startsWith(CallGraph.ROOT);
            if (call.implemented().equals(FORMAT)) {
                // The text goes to the named method. Some methods, such as String::new, hand it back.
                if (inProgram) {
                    readers.add(outermost(call.target().owner()));
                }
                if (!inProgram || returnsText(graph, call.target())) {
                    readers.add(call.caller());
                }
            } else if (inProgram && carriesBytes(graph, call.target())) {
                withBytes.add(call);
            }
        }
        Set<String> given = new HashSet<>();
        int before;
        do {
            before = readers.size();
            for (Call call : withBytes) {
                String owner = outermost(call.target().owner());
                if (spreads(readers, owner)) {
                    readers.add(call.caller());
                }
                if (spreads(readers, call.caller())
                        && takesBytes(graph, call.target())
                        && given.add(call.target().owner())) {
                    graph.classes().stream()
                            .filter(type -> graph.isSubtype(type, call.target().owner()))
                            .forEach(type -> readers.add(outermost(type)));
                }
            }
        } while (readers.size() > before);
        readers.remove(FORMAT);
        return readers;
    }

    static Set<String> names(String text) {
        return Set.of(text.strip().split("\\s+"));
    }

    private static boolean spreads(Set<String> readers, String type) {
        return readers.contains(type)
                && !CARRIERS.contains(simpleName(type))
                && !OTHER_SECRETS.contains(simpleName(type));
    }

    private static boolean carriesBytes(CallGraph graph, Target target) {
        return ALSO_SECRET.contains(target.label())
                || (hasBytes(graph.signature(target)) && !NO_KEY.contains(target.label()));
    }

    private static boolean takesBytes(CallGraph graph, Target target) {
        String signature = graph.signature(target);
        return hasBytes(signature.substring(0, signature.indexOf(')') + 1));
    }

    private static boolean returnsText(CallGraph graph, Target target) {
        String signature = graph.signature(target);
        String result = signature.substring(signature.indexOf(')'));
        return (hasBytes(result) || result.contains("String;")) && !NO_KEY.contains(target.label());
    }

    private static boolean hasBytes(String signature) {
        return signature.contains("[B") || signature.contains("/ByteBuffer;") || signature.contains("/Scalar;");
    }
}
