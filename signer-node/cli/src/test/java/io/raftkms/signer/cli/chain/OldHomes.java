package io.raftkms.signer.cli.chain;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.Sha256;
import io.raftkms.protocol.files.PrivValidatorKeyFile;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.protocol.threshold.Shares;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Homes of tmkms and Horcrux in the shapes that operators have published, with throwaway keys. */
public final class OldHomes {
    /**
     * @param keys the chains that can be prepared
     * @param devices the chains whose key is in a device
     */
    public record Shape(Path path, Map<String, ConsensusPublicKey> keys, List<String> devices) {}

    private static final String BECH32 =
            "{ type = 'bech32', account_key_prefix = 'cosmospub', consensus_key_prefix = 'cosmosvalconspub' }";

    private final Path root;
    private final List<Shape> shapes = new ArrayList<>();
    private int port = 31_000;

    private OldHomes(Path root) {
        this.root = root;
    }

    public static List<Shape> writeAll(Path root) throws Exception {
        OldHomes homes = new OldHomes(root);
        homes.tmkmsWithFiles();
        homes.tmkmsWithDevices();
        homes.horcruxHomes();
        return homes.shapes;
    }

    /** The 64 bytes of an expanded key, or the 96 bytes that a YubiHSM exports. */
    public static String expanded(SecretSeed seed, boolean exported) throws GeneralSecurityException {
        byte[] hash = MessageDigest.getInstance("SHA-512").digest(seed.copy());
        hash[0] &= (byte) 0xf8;
        hash[31] = (byte) ((hash[31] & 0x7f) | 0x40);
        return base64(
                exported
                        ? ByteBuffer.allocate(96)
                                .put(org.bouncycastle.util.Arrays.reverse(Arrays.copyOf(hash, 32)))
                                .put(hash, 32, 32)
                                .put(seed.publicKey().bytes().toByteArray())
                                .array()
                        : hash);
    }

    private void tmkmsWithFiles() throws Exception {
        tmkms("init", plain("#"));
        tmkms("copied", plain("#").replace("$", root + "/only-on-the-old-host"));
        tmkms("provider-first", softsign("#") + chain("#") + "sign_extensions = true\n" + node("#"));
        tmkms("evm_7700-1", plain("#").replace("valconspub", "valcons"));
        tmkms("legacy", plain("#").replace("v0.34", "legacy"));
        tmkms("k-1 k-2 k-3", plain("k-1") + plain("k-2") + plain("k-3"));
        tmkms("same-1 same-2", plain("#").replace("['#']", "['#', 'same-2']") + chain("same-2") + node("same-2"));
        tmkms("two-nodes", plain("#") + node("#"));
        tmkms(
                "pinned",
                plain("#").replace("tcp://", "tcp://" + "ab".repeat(20) + "@") + "max_height = '500'\ntimeout = 30\n");
        tmkms("unused", plain("#") + chain("left-1") + chain("left-2").replace(BECH32, "{ type = 'cosmos-json' }"));
        tmkms("no-node", chain("#") + softsign("#"));
        tmkms("hook", chain("#") + "state_hook = { cmd = ['/bin/true'] }\n" + softsign("#") + node("#"));
        tmkms("account", plain("#") + softsign("#").replace("#.key", "other.key") + "key_type = 'account'\n");
        tmkms("tx-signer", plain("#") + "[[tx_signer]]\nchain_id = '#'\naccount_number = 1\n");
        tmkms("unix", plain("#").replace("tcp://127.0.0.1:", "unix://$/"));
        tmkms("fork", plain("#").replace("tcp://", "vsock://").replace(BECH32, "{ type = 'other' }"));
        tmkms("any-address", plain("#").replace("127.0.0.1", "0.0.0.0"));
        Files.write(
                tmkms("json", chain("#") + node("#") + softsign("#") + "key_format = 'json'\n"),
                new PrivValidatorKeyFile(seed("json")).encode());
        Files.writeString(tmkms("x-64", plain("#")), expanded(seed("x-64"), false));
        Files.writeString(tmkms("x-96", plain("#")), expanded(seed("x-96"), true));
    }

    private void tmkmsWithDevices() throws Exception {
        String yubihsm =
                "[[providers.yubihsm]]\nadapter = { type = 'usb' }\nauth = { key = 4, password = 'throwaway' }\n";
        tmkms(
                "",
                yubihsm + "keys = [{ chain_ids = ['y-1', 'y-2'], key = 1 }, { chain_ids = ['y-3'], key = 2 }]\n",
                "y-1",
                "y-2",
                "y-3");
        tmkms(
                "yubihsm",
                plain("#") + yubihsm
                        + "keys = [{ chain_ids = ['y-4'], key = 1 }]\nconnector_server = { cli = { auth_key = 2 } }\n",
                "y-4");
        tmkms("ledger", plain("#") + "[[providers.ledgertm]]\nchain_ids = ['l-1']\n", "l-1");
        tmkms(
                "fortanix",
                plain("#") + "[[providers.fortanixdsm]]\nsigning_keys = [{ chain_ids = ['f-1'], key_name = 'k' }]\n",
                "f-1");
        tmkms(
                "",
                "[[providers.hashicorp]]\n[[providers.hashicorp.keys]]\nchain_id = 'v-1'\n[providers.hashicorp.auth]\n",
                "v-1");
    }

    private void horcruxHomes() throws Exception {
        String shard = "#_shard.json";
        horcrux("one-sentry", shard, 2, version3(1));
        horcrux("two-sentries", shard, 2, version3(2));
        horcrux("namada.0123456789abcdef", shard, 2, version3(1).replace("\n- ", "\n  - ") + "debugAddr: ''\n");
        horcrux("single", "#_priv_validator_key.json", 0, "signMode: single\nchainNodes:\n- privValAddr: " + address());
        horcrux("proxy-1 proxy-2 proxy-3", shard, 2, version3(0) + "grpcAddr: 127.0.0.1:5555\n");
        horcrux("hub-1 hub-2 hub-3", shard, 2, version3(3));
        horcrux(
                "as-json",
                shard,
                2,
                ("{'chainNodes':[{'privValAddr':'" + address()
                                + "'}],'signMode':'threshold','thresholdMode':{'threshold':2}}")
                        .replace('\'', '"'));
        horcrux("pinned-node", shard, 2, version3(1) + "  connPubKey: abcd\nkeyDir: ~\n");
        horcrux("key-dir", shard, 2, "keyDir: " + root + "/only-in-the-container\n" + version3(1));
        horcrux("three-of-five", shard, 3, version3(1).replace("threshold: 2", "threshold: 3"));
        String version2 = "chain-id: #\ncosigner:\n  threshold: 2\n  shares: 3\nchain-nodes:\n  - priv-val-addr: ";
        horcrux("v2", "share.json", 2, "home-dir: /nonexistent\n" + version2 + address());
        horcrux(
                "v2-key-file",
                "share.json",
                2,
                "key-file: " + root + "/only-in-the-container/share.json\n" + version2 + address());
    }

    /** In the text, # is the first chain id and $ is the home. Returns the key file of the first chain. */
    private Path tmkms(String chainIds, String text, String... devices) throws IOException {
        Path home = root.resolve("home-" + shapes.size());
        Path secrets = Files.createDirectories(home.resolve("secrets"));
        String[] ids = chainIds.split(" ", -1);
        Map<String, ConsensusPublicKey> keys = new TreeMap<>();
        for (String id : chainIds.isEmpty() ? List.<String>of() : List.of(ids)) {
            Files.write(secrets.resolve(id + ".key"), SoftsignKey.encode(seed(id)));
            keys.put(id, seed(id).publicKey());
        }
        String all = Stream.of(devices).map(id -> chain(id) + node(id)).collect(Collectors.joining("", text, ""));
        Path file = Files.writeString(
                home.resolve("tmkms.toml"), all.replace("#", ids[0]).replace("$", home.toString()));
        shapes.add(new Shape(file, keys, List.of(devices)));
        return secrets.resolve(ids[0] + ".key");
    }

    /** @param threshold 0 for a whole key */
    private void horcrux(String chainIds, String keyFile, int threshold, String text) throws IOException {
        Path home = Files.createDirectories(root.resolve("home-" + shapes.size()));
        Map<String, ConsensusPublicKey> keys = new TreeMap<>();
        for (String id : chainIds.split(" ", -1)) {
            Files.write(
                    home.resolve(keyFile.replace("#", id)),
                    threshold == 0
                            ? new PrivValidatorKeyFile(seed(id)).encode()
                            : shard(seed(id), threshold, keyFile.equals("share.json")));
            keys.put(id, seed(id).publicKey());
        }
        shapes.add(new Shape(
                Files.writeString(home.resolve("config.yaml"), text.replace("#", chainIds)), keys, List.of()));
    }

    private static byte[] shard(SecretSeed seed, int threshold, boolean version2) {
        byte[] value = Shares.split(seed.copy(), threshold, 5, new SecureRandom())
                .get(0)
                .value();
        byte[] publicKey = HexFormat.of().parseHex("0a20" + seed.publicKey().hex());
        return "{\"%s\":\"%s\",\"%s\":\"%s\",\"id\":1}"
                .formatted(
                        version2 ? "pub_key" : "pubKey",
                        base64(publicKey),
                        version2 ? "secret_share" : "privateShard",
                        base64(Arrays.copyOf(value, 32)))
                .getBytes(StandardCharsets.UTF_8);
    }

    /** The chains {@code same-N} have one key, and so do the chains {@code hub-N}. */
    private static SecretSeed seed(String id) {
        return SecretSeed.copyOf(
                Sha256.of(id.replaceFirst("^(same|hub)-.", "$1").getBytes(StandardCharsets.UTF_8)));
    }

    private String version3(int nodes) {
        return "signMode: threshold\nthresholdMode:\n  threshold: 2\n  cosigners:\n  - shardID: 1\nchainNodes:"
                + (nodes == 0 ? " []\n" : "\n")
                + Stream.generate(() -> "- privValAddr: " + address() + "\n")
                        .limit(nodes)
                        .collect(Collectors.joining());
    }

    private String plain(String id) {
        return chain(id) + softsign(id) + node(id);
    }

    private static String chain(String id) {
        return "[[chain]]\nid = '%s'\nkey_format = %s\nstate_file = '$/state/%s.json'\n".formatted(id, BECH32, id);
    }

    private static String softsign(String id) {
        return "[[providers.softsign]]\nchain_ids = ['%s']\npath = '$/secrets/%s.key'\n".formatted(id, id);
    }

    private String node(String id) {
        return "[[validator]]\nchain_id = '%s'\naddr = '%s'\nprotocol_version = 'v0.34'\n".formatted(id, address());
    }

    private String address() {
        return "tcp://127.0.0.1:" + ++port;
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
