package io.raftkms.signer;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import io.raftkms.protocol.threshold.FrostSession;
import io.raftkms.signer.devices.KeyDevice;
import io.raftkms.signer.signing.keys.ConsensusKey;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Lists every class that can make a consensus key sign. A new caller could cause a double signature, so
 * have it reviewed, and explain it in docs/internals/threat-model.md.
 */
@Tag("slow")
class SigningCallersTest {
    @Test
    void onlyTheReleaseAndTheExportOfAMarkAskAVerifiedKey() {
        assertThat(callersOf(VerifiedKey.class, "sign")).containsExactly("ExportSignatures", "Release");
        assertThat(callersOf(VerifiedKey.class, "askAhead")).containsExactly("Release");
        assertThat(callersOf(VerifiedKey.class, "signAhead")).containsExactly("Release");
    }

    @Test
    void onlyAVerifiedKeyAsksAKey() {
        assertThat(callersOf(ConsensusKey.class, "sign")).containsExactly("VerifiedKey");
    }

    @Test
    void onlyTheKeyOfADeviceAsksTheDevice() {
        assertThat(callersOf(KeyDevice.class, "sign")).containsExactly("DeviceConsensusKey");
    }

    @Test
    void onlyTheLeaderAndItsPartnersSignWithAShare() {
        assertThat(callersOf(FrostSession.class, "sign")).containsExactly("JointSignature", "ShareGiving");
    }

    /** Returns the top-level classes that use this method of the type or a subtype, except the subtypes themselves. */
    private static Set<String> callersOf(Class<?> type, String method) {
        Set<String> callers = new TreeSet<>();
        ProductClasses.ALL.stream()
                .filter(caller -> !ProductClasses.outermost(caller).isAssignableTo(type))
                .flatMap(caller -> Stream.<JavaCodeUnitAccess<?>>concat(
                        caller.getMethodCallsFromSelf().stream(), caller.getMethodReferencesFromSelf().stream()))
                .filter(call ->
                        call.getName().equals(method) && call.getTargetOwner().isAssignableTo(type))
                .forEach(call -> callers.add(
                        ProductClasses.outermost(call.getOriginOwner()).getSimpleName()));
        return callers;
    }
}
