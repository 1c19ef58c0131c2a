package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.Sha256;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.ServedCall;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Call;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Feeds any bytes to a member with a share, for the fuzz tests. Throws only if there is a finding. */
public final class ShareInputs {
    private final Path directory;
    private ShareHolders members;

    /** @param directory for the members' files */
    public ShareInputs(Path directory) {
        this.directory = directory;
    }

    private ShareHolders members() throws KeyFaultException, IOException {
        if (members == null) {
            members = new ShareHolders(directory, 2, 3);
        }
        return members;
    }

    /** As a call of another member. The key is added behind it, so that the call is not refused for that alone. */
    public synchronized void call(byte[] bytes) throws Exception {
        Network.all()
                .forEach(network ->
                        network.requestOf("chain", ByteString.copyFrom(bytes)).ifPresent(network::violation));
        Call key = Call.newBuilder()
                .setPublicKey(members().key.publicKey().bytes())
                .build();
        byte[] request = ShareHolders.MARKER
                .concat(ByteString.copyFrom(bytes))
                .concat(key.toByteString())
                .toByteArray();
        ServedCall.answer(
                        members().get("b").connected(),
                        ThresholdKeys.CALL,
                        members().get("b").keys,
                        members().get("a").id,
                        request)
                .get(ShareHolders.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    /** As a file in {@code data/given-shares/}, and in {@code data/share-holders/}. */
    public synchronized void record(byte[] bytes) throws Exception {
        KeyId key = members().key;
        Path records = Files.createDirectories(directory.resolve("records"));
        Files.write(
                records.resolve(Sha256.hex((key.publicKey().hex() + key.chainId()).getBytes(StandardCharsets.UTF_8))),
                bytes);
        Files.write(records.resolve(key.publicKey().hex()), bytes);
        new Rosters(records, key.publicKey()).requireWritable();
        try (GivenShares given = new GivenShares(records)) {
            given.takeOver(key, new GivenShares.Positions(HeightRoundStep.endOf(1), Map.of()));
        }
    }
}
