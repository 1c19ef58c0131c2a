package io.raftkms.protocol.files;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.SignatureVerifier;
import io.raftkms.protocol.files.KeyText.Base64Text;
import io.raftkms.protocol.files.StateFile.PrivValidatorStateFile.Signed;
import io.raftkms.protocol.privval.PrintableText;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/** The state file of a signer, written by any of the supported programs: its last signed position. */
public sealed interface StateFile {
    /** The last signed position; height 0 means that nothing was signed. */
    HeightRoundStep at();

    FileKind kind();

    /** The last signature and its sign bytes, if the program stores them. */
    Optional<Signed> last();

    /**
     * Detects from the fields which program wrote the file, and parses it accordingly.
     *
     * <p>A file with a quoted round but neither {@code block_id} nor {@code signature} is ambiguous: it was edited by
     * hand or written by a very old version. It is read as a tmkms file, whose step numbers are one lower than
     * CometBFT's, because that gives the higher of the two possible positions.
     *
     * @throws FileFormatException if no program or more than one matches, or the file is damaged
     */
    static StateFile parse(byte[] content) throws FileFormatException {
        JsonFields file = JsonFields.parse(FileKind.STATE, content);
        if (NodeIdentityFile.is(file) || HorcruxShardFile.isShard(content)) {
            String found = NodeIdentityFile.is(file) ? NodeIdentityFile.FOUND : "a Horcrux shard";
            throw file.error(FileProblem.OTHER_KIND, "", found, "a state file with height, round and step");
        }
        if (file.has("priv_key")) {
            throw file.error(
                    FileProblem.UNKNOWN_FIELD,
                    "priv_key",
                    "a private key",
                    "a state file. This file is a priv_validator_key.json");
        }
        boolean filePv = file.has("signature") || file.has("signbytes");
        boolean tmkms = file.has("block_id");
        boolean horcrux = HorcruxStateFile.has(file);
        if (tmkms && (filePv || horcrux)) {
            throw file.error(
                    FileProblem.CONTRADICTION,
                    "block_id",
                    filePv
                            ? "this field together with \"signature\" or \"signbytes\""
                            : "this field together with Horcrux fields",
                    "either tmkms fields or the fields of a different program, but not both");
        }
        if (horcrux) {
            return HorcruxStateFile.read(file);
        }
        return tmkms || (!filePv && looksLikeTmkms(file))
                ? TmkmsStateFile.read(file)
                : PrivValidatorStateFile.read(file);
    }

    private static boolean looksLikeTmkms(JsonFields file) throws FileFormatException {
        return file.isText("round") && !"0".equals(file.text("height", "a height")) && file.plainNumber("step", 3) < 3;
    }

    /**
     * CometBFT's {@code priv_validator_state.json}. The height is a quoted number. The round and the step (0-3) are
     * plain numbers, except that the round is quoted up to v0.33. The signature is base64 and the sign bytes are
     * hexadecimal; both are absent until something has been signed. In Amino JSON, the round is quoted and the sign
     * bytes are base64. The file is parsed strictly, so that an editing mistake is found before the file becomes a
     * mark.
     *
     * @param at the last signed position
     * @param last the last signature, if the file contains it
     */
    public record PrivValidatorStateFile(HeightRoundStep at, Optional<Signed> last) implements StateFile {
        private static final FileKind KIND = FileKind.PRIV_VALIDATOR_STATE;
        private static final List<String> FIELDS = List.of("height", "round", "step", "signature", "signbytes");
        private static final int MAX_STEP = 3;

        /**
         * The last signature.
         *
         * @param signBytes the bytes that were signed, length prefix included
         * @param signature the signature, whose length depends on the key type: 64 bytes for Ed25519
         */
        public record Signed(ByteString signBytes, ByteString signature) {}

        /**
         * Reads the file strictly.
         *
         * @throws FileFormatException for anything that CometBFT does not write
         */
        public static PrivValidatorStateFile parse(byte[] content) throws FileFormatException {
            return read(JsonFields.parse(KIND, content));
        }

        static PrivValidatorStateFile read(JsonFields json) throws FileFormatException {
            JsonFields file = json.as(KIND).allowOnly(FIELDS);
            long height = file.quotedNumber("height", Long.MAX_VALUE);
            int round = (int)
                    (file.isText("round")
                            ? file.quotedNumber("round", Integer.MAX_VALUE)
                            : file.plainNumber("round", Integer.MAX_VALUE));
            Step step = Step.ofNumber((int) file.plainNumber("step", MAX_STEP));
            return new PrivValidatorStateFile(new HeightRoundStep(height, round, step), signed(file, height));
        }

        /** Reads the signature and the sign bytes, two fields that Horcrux writes too. */
        static Optional<Signed> signed(JsonFields file, long height) throws FileFormatException {
            Optional<Signed> last = signed(file);
            if (height == 0 && last.isPresent()) {
                throw file.error(
                        FileProblem.CONTRADICTION,
                        "height",
                        "0 together with a signature",
                        "the height that was signed");
            }
            return last;
        }

        private static Optional<Signed> signed(JsonFields file) throws FileFormatException {
            if (file.has("signature") != file.has("signbytes")) {
                String missing = file.has("signature") ? "signbytes" : "signature";
                throw file.error(
                        FileProblem.MISSING_FIELD,
                        missing,
                        "no such field",
                        "both \"signature\" and \"signbytes\", or neither");
            }
            if (!file.has("signature")) {
                return Optional.empty();
            }
            String signature = file.text("signature", "base64");
            ByteString signatureBytes = Base64Text.decode(signature.getBytes(StandardCharsets.UTF_8))
                    .filter(bytes -> bytes.length > 0)
                    .map(ByteString::copyFrom)
                    .orElseThrow(() ->
                            file.bad("signature", "the text " + PrintableText.quote(signature), "non-empty base64"));
            String signBytes = file.text("signbytes", "hexadecimal digits");
            Optional<ByteString> amino = file.isText("round") ? aminoSignBytes(signBytes) : Optional.empty();
            return Optional.of(new Signed(amino.isPresent() ? amino.get() : hex(file, signBytes), signatureBytes));
        }

        /** Hexadecimal digits can also be valid base64, but they never decode to a vote or a proposal. */
        private static Optional<ByteString> aminoSignBytes(String text) {
            return Base64Text.decode(text.getBytes(StandardCharsets.UTF_8))
                    .map(ByteString::copyFrom)
                    .filter(bytes -> CanonicalMessage.parse(bytes).isPresent());
        }

        /** CometBFT writes upper-case digits and reads both cases. */
        private static ByteString hex(JsonFields file, String text) throws FileFormatException {
            try {
                ByteString bytes = ByteString.copyFrom(HexFormat.of().parseHex(text));
                if (!bytes.isEmpty()) {
                    return bytes;
                }
            } catch (IllegalArgumentException _) {
                throw badHex(file, text);
            }
            throw badHex(file, text);
        }

        private static FileFormatException badHex(JsonFields file, String text) {
            return file.bad(
                    "signbytes", "the text " + PrintableText.quote(text), "one or more pairs of hexadecimal digits");
        }

        @Override
        public FileKind kind() {
            return KIND;
        }

        /** The file as CometBFT writes it: same field order, indented by two spaces, no line break at the end. */
        public byte[] encode() {
            return encode("", HexFormat.of().withUpperCase()::formatHex);
        }

        /** The file in Amino JSON. */
        public byte[] encodeAmino() {
            return encode("\"", Base64.getEncoder()::encodeToString);
        }

        private byte[] encode(String roundQuote, Function<byte[], String> asText) {
            StringBuilder text = new StringBuilder();
            text.append("{\n  \"height\": \"").append(at.height()).append('"');
            text.append(",\n  \"round\": ").append(roundQuote + at.round() + roundQuote);
            text.append(",\n  \"step\": ").append(at.step().number());
            last.ifPresent(signed -> {
                String signature = Base64.getEncoder().encodeToString(signed.signature.toByteArray());
                String signBytes = asText.apply(signed.signBytes.toByteArray());
                text.append(",\n  \"signature\": \"").append(signature).append('"');
                text.append(",\n  \"signbytes\": \"").append(signBytes).append('"');
            });
            return text.append("\n}").toString().getBytes(StandardCharsets.US_ASCII);
        }
    }

    /**
     * A state file of Horcrux ({@code CHAIN_priv_validator_state.json} and {@code CHAIN_share_sign_state.json}, up to
     * v3.3): CometBFT's fields, but with a quoted round, as Go writes 64-bit numbers, and two fields of its own:
     * {@code nonce_public}, which is always present and was called {@code ephemeral_public} up to v3.0, and
     * {@code vote_ext_signature} since v3.3. Steps are numbered as in CometBFT. The signature in a share file is only a
     * signature share and does not verify under any key, but the file's position is valid. Both files have the same
     * fields, so only their names tell them apart.
     *
     * @param at the last signed position
     * @param last the last signature, if the file contains it
     */
    public record HorcruxStateFile(HeightRoundStep at, Optional<Signed> last) implements StateFile {
        private static final FileKind KIND = FileKind.HORCRUX_STATE;
        private static final String WHOLE_NAME = "priv_validator_state";
        private static final String SHARE_NAME = "share_sign_state";
        private static final String NONCE = "nonce_public";
        private static final String NONCE_UP_TO_3_0 = "ephemeral_public";
        private static final String EXTENSION = "vote_ext_signature";
        private static final List<String> FIELDS =
                List.of("height", "round", "step", NONCE, NONCE_UP_TO_3_0, "signature", "signbytes", EXTENSION);
        private static final int MAX_STEP = 3;

        /**
         * Reads the file strictly.
         *
         * @throws FileFormatException for anything that Horcrux does not write
         */
        public static HorcruxStateFile parse(byte[] content) throws FileFormatException {
            return read(JsonFields.parse(KIND, content));
        }

        /**
         * Checks whether the file belongs to a different key, which {@link ImportedState} cannot tell from the content
         * alone. Horcrux verifies a signature before it writes {@code CHAIN_priv_validator_state.json} (v2.1 to v3.3),
         * so only a share file may have a signature that does not verify. A file that was renamed may be a share file
         * if it comes together with a file that proves the key.
         *
         * @param name the file name, without its directory
         * @param keyProven whether another file in the same import contains a valid signature from the key
         * @return why the file is refused, as the end of a sentence; empty if the file may belong to the key
         */
        public Optional<String> whyForeign(String name, ConsensusPublicKey key, boolean keyProven) {
            boolean whole = name.contains(WHOLE_NAME);
            boolean mayBeShare = !whole && (name.contains(SHARE_NAME) || keyProven);
            return last.filter(signed ->
                            !mayBeShare && !SignatureVerifier.of(key).verifies(signed.signBytes(), signed.signature()))
                    .map(_ -> "the file's last signature was not created by key " + ConsensusAddress.of(key)
                            + ": the file belongs to a different validator or was modified"
                            + (whole
                                    ? ""
                                    : ". If this state file belongs to a Horcrux share, restore the file's original"
                                            + " name, CHAIN_" + SHARE_NAME + ".json"));
        }

        /** True if the file has a field that only Horcrux writes. */
        static boolean has(JsonFields file) {
            return file.has(NONCE) || file.has(NONCE_UP_TO_3_0) || file.has(EXTENSION);
        }

        static HorcruxStateFile read(JsonFields json) throws FileFormatException {
            JsonFields file = json.as(KIND).allowOnly(FIELDS);
            if (file.has(NONCE) && file.has(NONCE_UP_TO_3_0)) {
                throw file.error(
                        FileProblem.CONTRADICTION,
                        NONCE_UP_TO_3_0,
                        "this field together with \"" + NONCE + "\"",
                        "only one of them, because they are two names for the same field");
            }
            long height = file.quotedNumber("height", Long.MAX_VALUE);
            int round = (int) file.quotedNumber("round", Integer.MAX_VALUE);
            Step step = Step.ofNumber((int) file.plainNumber("step", MAX_STEP));
            for (String field : List.of(NONCE, NONCE_UP_TO_3_0, EXTENSION)) {
                if (!file.isNull(field)) {
                    file.text(field, "base64");
                }
            }
            // The Horcrux commands "state set" and "state import" write empty strings in both fields.
            boolean unsigned = isEmpty(file, "signature") && isEmpty(file, "signbytes");
            return new HorcruxStateFile(
                    new HeightRoundStep(height, round, step),
                    unsigned ? Optional.empty() : PrivValidatorStateFile.signed(file, height));
        }

        private static boolean isEmpty(JsonFields file, String field) throws FileFormatException {
            return file.isText(field) && file.text(field, "a string").isEmpty();
        }

        @Override
        public FileKind kind() {
            return KIND;
        }
    }

    /**
     * The state file of tmkms, which is a single line. The height and the round are quoted numbers. The step is one
     * lower than in CometBFT (0 proposal, 1 prevote, 2 precommit). The id of the signed block is empty for nil. Version
     * 0.15.0 writes {@code parts} inside the id, while other versions wrote {@code part_set_header}. Early versions
     * omitted the id or wrote null for nil, did not quote the round, and quoted the total. The file contains no sign
     * bytes.
     *
     * @param at the last signed position, or {@link HeightRoundStep#ZERO} for height 0, where the step has no meaning
     * @param block the block that was signed, or nil
     */
    public record TmkmsStateFile(HeightRoundStep at, BlockId block) implements StateFile {
        private static final FileKind KIND = FileKind.TMKMS_STATE;
        private static final List<String> FIELDS = List.of("height", "round", "step", "block_id");
        private static final long MAX_TOTAL = 0xffff_ffffL;
        private static final int MAX_STEP = 2;
        private static final int HASH_BYTES = 32;

        /**
         * Reads the file strictly.
         *
         * @throws FileFormatException for anything that tmkms does not write
         */
        public static TmkmsStateFile parse(byte[] content) throws FileFormatException {
            return read(JsonFields.parse(KIND, content));
        }

        static TmkmsStateFile read(JsonFields json) throws FileFormatException {
            JsonFields file = json.as(KIND).allowOnly(FIELDS);
            long height = file.quotedNumber("height", Long.MAX_VALUE);
            int round = (int) number(file, "round", Integer.MAX_VALUE);
            Step step = Step.ofNumber((int) file.plainNumber("step", MAX_STEP) + 1);
            BlockId block = file.isNull("block_id") ? BlockId.NIL : block(file.object("block_id"));
            HeightRoundStep at = height == 0 ? HeightRoundStep.ZERO : new HeightRoundStep(height, round, step);
            return new TmkmsStateFile(at, block);
        }

        private static BlockId block(JsonFields id) throws FileFormatException {
            id.allowOnly(List.of("hash", "parts", "part_set_header"));
            if (id.has("parts") && id.has("part_set_header")) {
                throw id.error(
                        FileProblem.CONTRADICTION,
                        "part_set_header",
                        "this field together with \"parts\"",
                        "only one of them, because they are two names for the same field");
            }
            JsonFields parts = id.object(id.has("part_set_header") ? "part_set_header" : "parts");
            parts.allowOnly(List.of("total", "hash"));
            return new BlockId(hash(id), number(parts, "total", MAX_TOTAL), hash(parts));
        }

        private static long number(JsonFields file, String field, long max) throws FileFormatException {
            return file.isText(field) ? file.quotedNumber(field, max) : file.plainNumber(field, max);
        }

        private static ByteString hash(JsonFields fields) throws FileFormatException {
            String expected = "64 hexadecimal digits, or an empty string for nil";
            String text = fields.text("hash", expected);
            if (text.isEmpty()) {
                return ByteString.EMPTY;
            }
            try {
                byte[] hash = HexFormat.of().parseHex(text);
                if (hash.length == HASH_BYTES) {
                    return ByteString.copyFrom(hash);
                }
            } catch (IllegalArgumentException _) {
                throw fields.bad("hash", "the text " + PrintableText.quote(text), expected);
            }
            throw fields.bad("hash", text.length() + " digits", expected);
        }

        @Override
        public FileKind kind() {
            return KIND;
        }

        /** Always empty: tmkms stores no sign bytes. */
        @Override
        public Optional<PrivValidatorStateFile.Signed> last() {
            return Optional.empty();
        }

        /**
         * The line that tmkms 0.15.0 writes for this state, without a line break. tmkms has no value for "nothing
         * signed in this round yet", so that becomes the next higher position, a proposal.
         */
        public byte[] encode() {
            return String.format(
                            Locale.ROOT,
                            "{\"height\":\"%d\",\"round\":\"%d\",\"step\":%d,\"block_id\":{\"hash\":\"%s\",\"parts\":{\"total\":%d,\"hash\":\"%s\"}}}",
                            at.height(),
                            at.round(),
                            Math.max(0, at.step().number() - 1),
                            upperHex(block.hash()),
                            block.partsTotal(),
                            upperHex(block.partsHash()))
                    .getBytes(StandardCharsets.US_ASCII);
        }

        private static String upperHex(ByteString bytes) {
            return HexFormat.of().withUpperCase().formatHex(bytes.toByteArray());
        }
    }
}
