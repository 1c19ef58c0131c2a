package io.raftkms.protocol.files;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.KeyText.Base64Text;
import io.raftkms.protocol.files.KeyText.ForeignText;
import io.raftkms.protocol.threshold.KeyShare;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/**
 * The {@code CHAIN_shard.json} file of a Horcrux cosigner, with the fields {@code pubKey}, {@code privateShard} and
 * {@code id}. A shard is a share of the key's scalar and needs no conversion. The threshold is stored in
 * {@code config.yaml}, not in this file. In Horcrux 2, the file is named {@code share.json}, and the first two fields
 * are {@code pub_key} and {@code secret_share}.
 */
public final class HorcruxShardFile {
    private static final String SHARD = "privateShard";
    private static final String SHARD_OF_V2 = "secret_share";
    private static final int SHARD_BYTES = 32;
    /** The prefixes of an Ed25519 public key in protobuf and in Amino. Files from before Tendermint v0.34 use Amino. */
    private static final List<ByteString> KEY_PREFIXES =
            List.of(ByteString.fromHex("0a20"), ByteString.fromHex("1624de6420"));

    private HorcruxShardFile() {}

    /** Returns whether the content looks like a shard, even if it is damaged. */
    public static boolean isShard(byte[] content) {
        return hasField(content, SHARD) || hasField(content, SHARD_OF_V2);
    }

    private static boolean hasField(byte[] content, String field) {
        return ForeignText.indexOf(content, ('"' + field + '"').getBytes(StandardCharsets.US_ASCII)) >= 0;
    }

    /**
     * Reads a shard as a share of generation 1. Other fields are ignored, because the file also contained RSA keys
     * before v3.
     *
     * @param threshold the number of shards needed to sign, from 2 to {@link KeyShare#HIGHEST_INDEX}
     * @throws FileFormatException if the file is damaged
     */
    public static KeyShare parse(byte[] content, int threshold) throws FileFormatException {
        JsonFields file = JsonFields.parse(FileKind.HORCRUX_SHARD, content);
        boolean v2 = file.has(SHARD_OF_V2) && !file.has(SHARD);
        String field = v2 ? SHARD_OF_V2 : SHARD;
        ConsensusPublicKey key = publicKey(file, v2 ? "pub_key" : "pubKey");
        int id = (int) file.plainNumber("id", KeyShare.HIGHEST_INDEX);
        if (id == 0) {
            throw file.bad("id", "0", "the cosigner's shardID, which is 1 or higher");
        }
        byte[] shard = base64(file, field);
        try {
            if (shard.length != SHARD_BYTES) {
                throw file.bad(field, "base64 of " + shard.length + " bytes", "base64 of " + SHARD_BYTES + " bytes");
            }
            return KeyShare.of(key, threshold, id, 1, shard);
        } catch (IllegalArgumentException _) {
            throw file.bad(field, "an invalid key share", "an unmodified Horcrux shard");
        } finally {
            Arrays.fill(shard, (byte) 0);
        }
    }

    /** Writes a share as Horcrux 3 reads it, without the parts of the seed. The caller wipes the result. */
    public static byte[] encode(KeyShare share) {
        byte[] value = share.value();
        byte[] scalar = Arrays.copyOf(value, SHARD_BYTES);
        byte[] text = Base64.getEncoder().encode(scalar);
        String key = Base64.getEncoder()
                .encodeToString(KEY_PREFIXES
                        .getFirst()
                        .concat(share.publicKey().bytes())
                        .toByteArray());
        byte[] head = ("{\"pubKey\":\"" + key + "\",\"" + SHARD + "\":\"").getBytes(StandardCharsets.US_ASCII);
        byte[] tail = ("\",\"id\":" + share.index() + "}").getBytes(StandardCharsets.US_ASCII);
        byte[] content = ByteBuffer.allocate(head.length + text.length + tail.length)
                .put(head)
                .put(text)
                .put(tail)
                .array();
        List.of(value, scalar, text).forEach(secret -> Arrays.fill(secret, (byte) 0));
        return content;
    }

    /**
     * Returns whether the content is a shard of this key. Does not parse the JSON, to avoid leaving a copy of the shard
     * in memory.
     */
    public static boolean isShardOf(byte[] content, ConsensusPublicKey key) {
        return isShard(content)
                && KEY_PREFIXES.stream()
                        .map(prefix -> Base64.getEncoder()
                                .encode(prefix.concat(key.bytes()).toByteArray()))
                        .anyMatch(encoded -> ForeignText.indexOf(content, encoded) >= 0);
    }

    private static ConsensusPublicKey publicKey(JsonFields file, String field) throws FileFormatException {
        ByteString encoded = ByteString.copyFrom(base64(file, field));
        for (ByteString prefix : KEY_PREFIXES) {
            if (encoded.startsWith(prefix) && encoded.size() == prefix.size() + KeyType.ED25519.publicKeyBytes()) {
                return new ConsensusPublicKey(KeyType.ED25519, encoded.substring(prefix.size()));
            }
        }
        throw file.error(FileProblem.BAD_VALUE, field, "unrecognized bytes", "an Ed25519 public key in Horcrux format");
    }

    private static byte[] base64(JsonFields file, String field) throws FileFormatException {
        return Base64Text.decode(file.text(field, "base64").getBytes(StandardCharsets.UTF_8))
                .orElseThrow(() -> file.bad(field, "text that is not base64", "base64"));
    }
}
