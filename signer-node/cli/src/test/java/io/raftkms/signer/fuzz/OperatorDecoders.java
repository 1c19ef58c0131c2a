package io.raftkms.signer.fuzz;

import io.raftkms.signer.cli.growth.Growth;
import io.raftkms.signer.cli.growth.HandoverKeys;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.service.api.AddMemberRequest;
import io.raftkms.signer.service.api.AdminJson;
import io.raftkms.signer.service.api.EnrolRequest;
import io.raftkms.signer.service.api.ExportReport;
import io.raftkms.signer.service.api.ExportRequest;
import io.raftkms.signer.service.api.FailureReport;
import io.raftkms.signer.service.api.ImportRequest;
import io.raftkms.signer.service.api.LowerRequest;
import io.raftkms.signer.service.api.PauseRequest;
import io.raftkms.signer.service.api.RaiseRequest;
import io.raftkms.signer.service.api.RecoverRequest;
import io.raftkms.signer.service.api.RecoveryFile;
import io.raftkms.signer.service.api.RemoveMemberRequest;
import io.raftkms.signer.service.api.ResumeRequest;
import io.raftkms.signer.service.api.TransferRequest;
import io.raftkms.signer.service.api.UpgradeRequest;
import io.raftkms.signer.service.export.BundleDoor;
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
            TransferRequest.class,
            UpgradeRequest.class,
            ExportReport.class,
            FailureReport.class,
            Growth.class,
            HandoverKeys.class);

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
                        "signer.service.api.AdminJson"),
                Decoder.of(
                        "bundle",
                        "signed bundles",
                        SignedBundles::verify,
                        "signer.service.export.SignedStatement",
                        "signer.service.definitions.SignedDefinition",
                        "signer.cli.recovery.RecoverySource"),
                Decoder.of(
                        "bundleStatement",
                        "the content of a bundle, after the signature check",
                        BundleDoor::statement,
                        "signer.service.export.Bundle"),
                Decoder.of(
                        "recoveryFile",
                        "recovery.json",
                        bytes -> Refusal.orResult(IllegalArgumentException.class, () -> RecoveryFile.decode(bytes)),
                        "signer.service.api.RecoveryFile"));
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
