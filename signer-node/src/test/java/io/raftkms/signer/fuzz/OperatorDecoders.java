package io.raftkms.signer.fuzz;

import io.raftkms.signer.command.growth.Growth;
import io.raftkms.signer.command.growth.Handover;
import io.raftkms.signer.command.recovery.RecoveryRecord.RecoveryFile;
import io.raftkms.signer.common.config.ConfigurationFile;
import io.raftkms.signer.common.export.BundleDoor;
import io.raftkms.signer.member.admin.AdminApi.AddMemberRequest;
import io.raftkms.signer.member.admin.AdminApi.AdminJson;
import io.raftkms.signer.member.admin.AdminApi.EnrolRequest;
import io.raftkms.signer.member.admin.AdminApi.ExportReport;
import io.raftkms.signer.member.admin.AdminApi.ExportRequest;
import io.raftkms.signer.member.admin.AdminApi.FailureReport;
import io.raftkms.signer.member.admin.AdminApi.ImportRequest;
import io.raftkms.signer.member.admin.AdminApi.LowerRequest;
import io.raftkms.signer.member.admin.AdminApi.PauseRequest;
import io.raftkms.signer.member.admin.AdminApi.RaiseRequest;
import io.raftkms.signer.member.admin.AdminApi.RecoverRequest;
import io.raftkms.signer.member.admin.AdminApi.RemoveMemberRequest;
import io.raftkms.signer.member.admin.AdminApi.ResumeRequest;
import io.raftkms.signer.member.admin.AdminApi.TransferRequest;
import io.raftkms.signer.member.admin.AdminApi.UpgradeRequest;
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
            Handover.Keys.class);

    private OperatorDecoders() {}

    static List<Decoder> all() {
        return List.of(
                Decoder.of(
                        "configuration",
                        "raftkms.toml, tmkms.toml, relay.toml",
                        bytes -> ScratchFile.with("raftkms.toml", bytes, OperatorDecoders::configuration),
                        "signer.common.config.ConfigurationFile"),
                Decoder.of(
                        "adminBody",
                        "the admin socket, in either direction",
                        OperatorDecoders::adminBody,
                        "signer.member.admin.AdminApi"),
                Decoder.of(
                        "bundle",
                        "signed bundles",
                        SignedBundles::verify,
                        "signer.common.export.SignedBundle",
                        "signer.command.recovery.RecoverySource"),
                Decoder.of(
                        "bundleStatement",
                        "bundles, behind their signature",
                        BundleDoor::statement,
                        "signer.common.export.SignedBundle"),
                Decoder.of(
                        "recoveryFile",
                        "recovery.json",
                        bytes -> Refusal.orResult(IllegalArgumentException.class, () -> RecoveryFile.decode(bytes)),
                        "signer.command.recovery.RecoveryRecord"));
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
