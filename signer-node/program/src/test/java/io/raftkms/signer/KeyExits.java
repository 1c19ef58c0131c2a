package io.raftkms.signer;

import static io.raftkms.signer.CallGraph.outermost;
import static io.raftkms.signer.CallGraph.simpleName;

import io.raftkms.signer.CallGraph.Target;
import io.raftkms.signer.CallGraph.Use;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.ObjectMapper;

/**
 * Finds the calls through which a key can reach a file, a socket or a device. A class needs no bytes for that, because
 * it can hand a secret object to a class that writes it.
 *
 * <ol>
 *   <li>A <i>holder</i> is a class that uses one of the {@link #SECRET} types, or a {@linkplain KeyReaders reader}
 *       that is no carrier.
 *   <li>A class is an <i>exit</i> if it uses a {@link #KEY_OUTPUT}, or if it is a holder and uses any {@link #OUTPUT}.
 *   <li>If a holder's method leads to such a use, each of its callers counts too. The search ends at the first caller
 *       that is no holder.
 * </ol>
 */
@NullMarked
final class KeyExits {
    private static final Pattern SECRET = Pattern.compile(
            "/(SecretSeed|ExpandedKey|KeyShare|ShareFile|PrivValidatorKeyFile|KeyPayload|KeyPushRequest|PeerCalls\\$GivenKeys)[;$]");

    /** These send or write only secrets. A {@code KeyPayload} counts, because any JSON writer shows its secret. */
    private static final Pattern KEY_OUTPUT = anyOf("""
            io/raftkms/.*/KeyPayload.(whole|share|<init>)
            io/raftkms/.*/AdminRoute.PUSH_KEYS
            io/raftkms/.*/PeerCalls.(GIVE_KEYS|SEALED_KEYS)
            io/raftkms/.*/Dealing.of
            io/raftkms/.*/YubiHsm.(put|export|restore)
            """);

    /** These write, serialize or send whatever they are given. */
    private static final Pattern OUTPUT =
            anyOf("""
            io/raftkms/.*/DurableFiles.(create|replace|replaceUnforced|rewrite|copy)
            io/raftkms/.*/NewFiles.write\\w+
            io/raftkms/.*/SecretFile.create
            io/raftkms/.*/AdminJson.(bytes|text|compact)
            io/raftkms/.*/PrintedJson.text
            %s/.*[.](writeValue\\w*|valueToTree|convertValue)
            java/nio/file/Files.(write\\w*|copy|newOutputStream|newBufferedWriter|newByteChannel)
            java/nio/channels/\\w+.write
            java/io/(FileOutputStream|FileWriter|RandomAccessFile).<init>
            java/io/OutputStream.write
            java/net/(\\w*Socket|http/\\w+)[.].*
            """.formatted(ObjectMapper.class.getPackageName().replace('.', '/')));

    /**
     * These classes use an output, but only for identity keys, public records or empty files, or to receive a key. The
     * search continues only from those of their methods that take or return a secret.
     */
    private static final Set<String> FOR_OTHER_CONTENT = KeyReaders.names("""
            HomeLayout HostKeyFile IdentityKeyFile NoiseIdentities GivenShares Rosters DemoCluster
            KeyCommands KeyEntrance NewReceivers
            """);

    /** These classes only pass on what an exit gives them. */
    private static final Set<String> TRANSPORTS = KeyReaders.names("SecretFile NewFiles PeerCalls");

    /** This carrier writes the key files of a recovery, which it gets as bytes. */
    private static final String WRITING_CARRIER = "InvitedHome";

    /**
     * A use of an output, or of a method that leads to one.
     *
     * @param target a name such as {@code SoftsignKeyFile.create}
     * @param caller the simple name of a top-level class
     * @param isOutput whether the target is itself an output
     */
    record Way(String target, String caller, boolean isOutput) {
        /** Whether the caller is an exit that the threat model must explain. */
        boolean isPublished() {
            return isOutput && !FOR_OTHER_CONTENT.contains(caller) && !TRANSPORTS.contains(caller);
        }
    }

    private KeyExits() {}

    static Set<Way> in(CallGraph graph) {
        Set<String> holders = holders(graph);
        Map<Target, List<Target>> users = graph.uses().stream()
                .collect(Collectors.groupingBy(Use::target, Collectors.mapping(Use::method, Collectors.toList())));
        Set<Way> ways = new HashSet<>();
        Deque<Target> open = new ArrayDeque<>();
        users.forEach((target, methods) -> {
            boolean onlyForKeys = matches(KEY_OUTPUT, target);
            if (onlyForKeys || matches(OUTPUT, target)) {
                for (Target method : methods) {
                    if (!classOf(method).equals(classOf(target))
                            && (onlyForKeys || holders.contains(classOf(method)))) {
                        ways.add(new Way(target.label(), classOf(method), true));
                        open.add(method);
                    }
                }
            }
        });
        Set<Target> followed = new HashSet<>();
        while (!open.isEmpty()) {
            Target target = open.remove();
            boolean mayHaveKey = holders.contains(classOf(target))
                    && (!FOR_OTHER_CONTENT.contains(classOf(target)) || hasSecret(graph, target));
            if (mayHaveKey && !matches(OUTPUT, target) && followed.add(target)) {
                for (Target method : users.getOrDefault(target, List.of())) {
                    if (!classOf(method).equals(classOf(target))) {
                        ways.add(new Way(target.label(), classOf(method), false));
                    }
                    open.add(method);
                }
            }
        }
        return ways;
    }

    private static Set<String> holders(CallGraph graph) {
        Set<String> holders = KeyReaders.in(graph).stream()
                .map(CallGraph::simpleName)
                .filter(name -> !KeyReaders.CARRIERS.contains(name) && !KeyReaders.OTHER_SECRETS.contains(name))
                .collect(Collectors.toCollection(HashSet::new));
        holders.add(WRITING_CARRIER);
        for (Use use : graph.uses()) {
            if (hasSecret(graph, use.method()) || hasSecret(graph, use.target())) {
                holders.add(classOf(use.method()));
            }
        }
        return holders;
    }

    private static boolean hasSecret(CallGraph graph, Target target) {
        return target.owner().startsWith(CallGraph.ROOT)
                && SECRET.matcher(target.owner() + ";" + graph.signature(target))
                        .find();
    }

    private static boolean matches(Pattern outputs, Target target) {
        return outputs.matcher(target.owner() + "." + target.name()).matches();
    }

    private static String classOf(Target target) {
        return simpleName(outermost(target.owner()));
    }

    private static Pattern anyOf(String lines) {
        return Pattern.compile(String.join("|", lines.strip().split("\n")));
    }
}
