package io.raftkms.signer.operator.recovery;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.operator.homes.HomeLayout;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The home of a member that outlived its cluster. Its settings and keys go into the new homes. */
public record Survivor(Configuration configuration) {

    /** @param given the home, or its configuration file */
    public static Survivor at(Path given) {
        Path file = Files.isDirectory(given) ? given.resolve(HomeLayout.CONFIGURATION) : given;
        return switch (ConfigurationFile.read(file)) {
            case ConfigurationReading.Valid valid -> new Survivor(valid.configuration());
            case ConfigurationReading.Invalid invalid ->
                throw new CommandException(ConfigurationReading.Problem.failures(file, invalid.problems()));
            case ConfigurationReading.OfRelay _, ConfigurationReading.OfChains _, ConfigurationReading.OfTmkms _ ->
                throw new CommandException(
                        MessageCode.RECOVERY_SOURCE_UNUSABLE, given + " is not the home of a member");
        };
    }

    Path home() {
        return configuration.home();
    }

    /** This home and one member that comes back would be a majority of the lost cluster. The key files stay. */
    void retire() {
        DataDirectory data = new DataDirectory(configuration.dataDirectory());
        try {
            Identity.retire(data);
        } catch (MemberFaultException e) {
            throw new CommandException(e.fault(), e.getMessage(), e);
        } catch (IOException e) {
            throw Text.notWritten(data.identity(), e);
        }
    }
}
