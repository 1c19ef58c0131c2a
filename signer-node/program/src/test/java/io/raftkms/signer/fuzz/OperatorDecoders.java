package io.raftkms.signer.fuzz;

import io.raftkms.signer.admin.api.AddMemberRequest;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.EnrolRequest;
import io.raftkms.signer.admin.api.ExportReport;
import io.raftkms.signer.admin.api.ExportRequest;
import io.raftkms.signer.admin.api.FailureReport;
import io.raftkms.signer.admin.api.ImportRequest;
import io.raftkms.signer.admin.api.LowerRequest;
import io.raftkms.signer.admin.api.PauseRequest;
import io.raftkms.signer.admin.api.RaiseRequest;
import io.raftkms.signer.admin.api.RecoverRequest;
import io.raftkms.signer.admin.api.RecoveryFile;
import io.raftkms.signer.admin.api.RemoveMemberRequest;
import io.raftkms.signer.admin.api.ResumeRequest;
import io.raftkms.signer.admin.api.SubmitRequest;
import io.raftkms.signer.admin.api.TransferRequest;
import io.raftkms.signer.admin.api.UpgradeRequest;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.marks.export.BundleDoor;
import java.nio.file.Path;
import java.util.List;

/** Decoders of input from an operator: configuration, calls of the admin socket, bundles, recovery files. */
final class OperatorDecoders {
    private static final List<Class<?>> BODIES = List.of(
            EnrolRequest.class,
            AddMemberRequest.class,
            ExportRequest.class,
            ImportRequest.class,
            LowerRequest.class,
            PauseRequest.class,
            RaiseRequest.class,
            RecoverRequest.class,
            RemoveMemberRequest.class,
            ResumeRequest.class,
            SubmitRequest.class,
            TransferRequest.class,
            UpgradeRequest.class,
            ExportReport.class,
            FailureReport.class);

    private OperatorDecoders() {}

    static List<Decoder> all() {
        return List.of(
                Decoder.of(
                                "configuration",
                                "raftkms.toml, tmkms.toml, relay.toml",
                                bytes -> ScratchFile.with("raftkms.toml", bytes, OperatorDecoders::configuration),
                                "signer.config.ConfigurationFile")
                        .readTimes(2)
                        // tomlj allocates about 5 KiB for each byte of a file that consists of syntax errors.
                        .allocatingPerByte(8 << 10),
                Decoder.of(
                        "adminBody",
                        "requests and replies on the admin socket",
                        OperatorDecoders::adminBody,
                        "signer.admin.api.AdminJson"),
                Decoder.of(
                        "bundle",
                        "signed bundles",
                        SignedBundles::verify,
                        "signer.marks.export.SignedStatement",
                        "signer.home.definitions.SignedDefinition",
                        "signer.operator.recovery.RecoverySource"),
                Decoder.of(
                        "bundleStatement",
                        "the content of a bundle, after the signature check",
                        BundleDoor::statement,
                        "signer.marks.export.Bundle"),
                Decoder.of(
                        "recoveryFile",
                        "recovery.json",
                        bytes -> Refusal.orResult(IllegalArgumentException.class, () -> RecoveryFile.decode(bytes)),
                        "signer.admin.api.RecoveryFile"));
    }

    private static void configuration(Path file) {
        ConfigurationFile.read(file);
        ConfigurationFile.readRelay(file);
    }

    private static void adminBody(byte[] bytes) throws Exception {
        for (Class<?> body : BODIES) {
            Refusal.orResult(IllegalArgumentException.class, () -> AdminJson.read(bytes, body));
        }
    }
}
