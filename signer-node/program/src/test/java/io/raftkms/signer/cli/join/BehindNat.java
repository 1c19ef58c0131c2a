package io.raftkms.signer.cli.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.operator.homes.Invitation;
import io.raftkms.signer.operator.homes.InvitationText;
import io.raftkms.signer.operator.join.HostJoin;
import io.raftkms.signer.operator.join.MemberService;
import io.raftkms.signer.program.TestEnvironment;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A host with the member's service, but without the member's address. */
public final class BehindNat {
    /** Reserved for documentation. The tests only try to bind it. */
    public static final String ADDRESS = "192.0.2.7";

    private BehindNat() {}

    /** Lets {@code join} fail, and returns the command that it advises, with this directory of the CA. */
    public static String advice(Path invitationFile, Clock clock, String ca) throws IOException {
        Path home = invitationFile.resolveSibling("refused-home");
        try (InputStream in = Files.newInputStream(invitationFile);
                Invitation invitation = InvitationText.read(in, "the file").forMember()) {
            HostJoin join = new HostJoin(
                    invitation,
                    home,
                    TestEnvironment.of(clock, new SecureRandom(), Map.of(), invitationFile.getParent()),
                    new PrintWriter(new StringWriter()));
            Optional<MemberService> service = Optional.of(new MemberService("raftkms", List.of(), Duration.ZERO));
            CommandException.Failure failure = catchThrowableOfType(
                            CommandException.class, () -> join.run(service, null, (report, self) -> {}))
                    .failures()
                    .get(0);

            assertThat(failure.code()).isEqualTo(MessageCode.ADDRESS_UNUSABLE);
            assertThat(home).doesNotExist();
            return String.join(" ", failure.advice().remedies().get(0).words()).replace("DIR", ca);
        }
    }
}
