package io.raftkms.signer.fuzz;

import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.Bech32;
import io.raftkms.protocol.files.EncryptedKeyFile;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.HorcruxShardFile;
import io.raftkms.protocol.files.IdentityKeyText;
import io.raftkms.protocol.files.ImportedKey;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.protocol.files.PrivValidatorKeyFile;
import io.raftkms.protocol.files.PublicKeyText;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.SoftsignFormat;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.files.StateFile.HorcruxStateFile;
import io.raftkms.protocol.files.StateFile.PrivValidatorStateFile;
import io.raftkms.protocol.files.StateFile.TmkmsStateFile;
import io.raftkms.signer.signing.threshold.ShareInputs;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Decoders of state and key files, from this signer and from others. */
final class StateAndKeyDecoders {
    private StateAndKeyDecoders() {}

    static List<Decoder> all() {
        return List.of(
                file("filepvState", "priv_validator_state.json", PrivValidatorStateFile::parse, "StateFile"),
                file("tmkmsState", "state files of tmkms", TmkmsStateFile::parse, "StateFile"),
                Decoder.of(
                        "horcruxState",
                        "state files of Horcrux, and state files of unknown format",
                        StateAndKeyDecoders::horcruxState,
                        "protocol.files.StateFile",
                        "protocol.files.JsonFields"),
                file("filepvKey", "priv_validator_key.json", PrivValidatorKeyFile::parse, "PrivValidatorKeyFile"),
                Decoder.of(
                        "seedText",
                        "key files of raftkms and tmkms",
                        StateAndKeyDecoders::seed,
                        "protocol.files.KeyFiles",
                        "protocol.files.KeyText"),
                Decoder.of(
                        "encryptedKey",
                        "passphrase files and encrypted key files (the test does not decrypt them)",
                        StateAndKeyDecoders::encryptedKey,
                        "protocol.files.EncryptedKeyFile",
                        "protocol.files.Passphrase"),
                Decoder.of(
                        "shareFile",
                        "share files, and shards of Horcrux",
                        StateAndKeyDecoders::share,
                        "protocol.files.ShareFile",
                        "protocol.files.HorcruxShardFile"),
                Decoder.of(
                        "givenShares",
                        "`data/given-shares/`, `data/share-holders/`",
                        new ShareInputs(ScratchFile.DIRECTORY.resolve("share-records"))::record,
                        "signer.signing.threshold.GivenShares",
                        "signer.signing.threshold.Rosters"),
                Decoder.of(
                        "bech32",
                        "addresses and keys of tmkms",
                        StateAndKeyDecoders::publicKey,
                        "protocol.files.Bech32"));
    }

    private interface Parser {
        Object parse(byte[] bytes) throws FileFormatException;
    }

    private static Decoder file(String name, String from, Parser parser, String reader) {
        return Decoder.of(
                name,
                from,
                bytes -> Refusal.orResult(FileFormatException.class, () -> parser.parse(bytes)),
                "protocol.files." + reader);
    }

    private static void publicKey(byte[] bytes) throws Exception {
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        Bech32.decode(text);
        Refusal.orResult(IllegalArgumentException.class, () -> PublicKeyText.parse(text));
    }

    private static void horcruxState(byte[] bytes) throws Exception {
        Refusal.orResult(FileFormatException.class, () -> HorcruxStateFile.parse(bytes));
        Refusal.orResult(FileFormatException.class, () -> StateFile.parse(bytes));
    }

    private static void encryptedKey(byte[] bytes) throws Exception {
        Refusal.orResult(FileFormatException.class, () -> EncryptedKeyFile.parse(bytes));
        Refusal.orResult(FileFormatException.class, () -> Passphrase.ofFile(bytes));
    }

    private static void share(byte[] bytes) throws Exception {
        Refusal.orResult(FileFormatException.class, () -> HorcruxShardFile.parse(bytes.clone(), 2));
        Refusal.orResult(FileFormatException.class, () -> {
            ShareFile file = ShareFile.parse(bytes.clone());
            return file.salt().isEmpty() ? file.shares(Optional.empty()) : file;
        });
    }

    private static void seed(byte[] bytes) throws Exception {
        Refusal.orResult(FileFormatException.class, () -> IdentityKeyText.parse(bytes.clone()));
        Refusal.orResult(FileFormatException.class, () -> ImportedKey.parse(bytes.clone(), true));
        Refusal.orResult(FileFormatException.class, () -> ImportedKey.parse(bytes.clone(), KeyType.SECP256K1_ETH));
        for (SoftsignFormat format : SoftsignFormat.values()) {
            Refusal.orResult(FileFormatException.class, () -> SoftsignKey.parse(format, bytes.clone()));
        }
    }
}
