package io.raftkms.signer.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.ShareFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A directory for commands with shares, in whose lines {@code @} stands for it. It has a key in {@code key}, a passphrase
 * in {@code pass}, and the homes {@code cosigner_1} to {@code cosigner_3} of a Horcrux 3.3.2 that has signed for a real
 * node with another key and was stopped in the regular way.
 */
public record ShareScene(Path directory) {
    public static final String HORCRUX_KEY = "TVyog91UBGtMDMCaPB6B/fGVGP/oXLd01S7IVkWUsgE=";
    public static final String HORCRUX_ADDRESS = "E3ACF55A3F6EA4347048C27786F79CDEE4B13A9C";

    public static ShareScene in(Path directory) throws IOException {
        ShareScene scene = new ShareScene(directory);
        scene.works("softsign keygen @/key");
        Home.write(scene.file("pass"), "open sesame");
        Home.mode(scene.file("pass"), "rw-------");
        for (int cosigner = 1; cosigner <= 3; cosigner++) {
            for (String name : List.of(
                    "horcrux-1_shard.json",
                    "state/horcrux-1_priv_validator_state.json",
                    "state/horcrux-1_share_sign_state.json")) {
                String path = "cosigner_" + cosigner + "/" + name;
                try (InputStream in = ShareScene.class.getResourceAsStream("/horcrux/" + path)) {
                    Home.write(scene.file(path), in.readAllBytes());
                }
                Home.mode(scene.file(path), "rw-------");
            }
        }
        return scene;
    }

    public static String shard(int cosigner) {
        return "@/cosigner_" + cosigner + "/horcrux-1_shard.json";
    }

    public CommandRun run(String line) {
        return CommandRun.line(directory, line.replace("@", directory.toString()));
    }

    /** Runs a command that must succeed, and returns its output. */
    public String works(String line) {
        CommandRun run = run(line);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    /** Runs a command that must fail with this exit code, and returns its errors. */
    public String fails(int exitCode, String line) {
        CommandRun run = run(line);
        assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(exitCode);
        return run.err();
    }

    public Path file(String name) {
        return directory.resolve(name);
    }

    public ShareFile share(String name) throws IOException, FileFormatException {
        return ShareFile.parse(Files.readAllBytes(file(name)));
    }
}
