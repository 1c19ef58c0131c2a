package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.files.ConsensusAddress;
import org.jspecify.annotations.NullMarked;

/** Where {@code cluster grow} leaves the marks of the old member, and how the new cluster gets them. */
@NullMarked
public final class HandedOverMarks {

    private HandedOverMarks() {}

    /** The command that enrols a key which {@code cluster grow} has handed over. */
    public static Advice afterGrowth(KeyId key) {
        return Advice.of(
                Remedy.run("state import").chain(key.chainId()).with(handedOverFile(key)),
                ", using the state directory that cluster grow wrote next to the home directories");
    }

    /** Path of the key's state file, relative to the directory that {@code cluster grow} wrote. */
    public static String handedOverFile(KeyId key) {
        return "state/"
                + stateFile(key.chainId(), ConsensusAddress.of(key.publicKey()).hex()) + ".json";
    }

    /**
     * Name, without {@code .json}, of the file with which {@code cluster grow} hands a key over.
     *
     * @param address of the key, upper-case hex
     */
    public static String stateFile(String chainId, String address) {
        return chainId.replaceAll("[^A-Za-z0-9_.-]", "_") + "-" + address;
    }
}
