package io.raftkms.signer.devices.pkcs11;

import io.raftkms.consensus.message.ShellWord;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.signer.devices.DeviceNotes;
import io.raftkms.signer.devices.pkcs11.Cryptoki.Attribute;
import io.raftkms.signer.devices.pkcs11.Cryptoki.CryptokiException;
import io.raftkms.signer.devices.pkcs11.Cryptoki.ReturnValue;
import io.raftkms.signer.devices.pkcs11.Cryptoki.Token;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * A PKCS#11 module, of which a process has one for all of its keys: initialising and shutting it down concern every
 * session. So it is shut down when its last session ends. A module that has lost its device then starts afresh.
 */
final class Pkcs11Module {
    private static final Map<Path, Pkcs11Module> MODULES = new ConcurrentHashMap<>();

    private final Loader loader;
    private final Logins logins = new Logins();
    /** Null until somebody needs it. */
    private Cryptoki functions;

    private int users;

    /** Loads the library. */
    interface Loader {
        Cryptoki load() throws KeyUnusableException;
    }

    Pkcs11Module(Loader loader) {
        this.loader = loader;
    }

    static Pkcs11Module at(Path library) throws KeyUnusableException {
        try {
            return MODULES.computeIfAbsent(
                    library.toRealPath(), file -> new Pkcs11Module(() -> NativeCryptoki.load(file)));
        } catch (IOException e) {
            throw new KeyUnusableException(
                    "the PKCS#11 module " + library
                            + " does not exist or cannot be read: install the vendor's library, or correct `module`",
                    e);
        }
    }

    /** Initialises the module unless it is in use. Each call needs one of {@link #release}. */
    synchronized Cryptoki acquire() throws KeyUnusableException, CryptokiException {
        if (functions == null) {
            functions = loader.load();
        }
        try {
            // Also while others use it: something else in this process may have shut it down.
            functions.initialize();
        } catch (CryptokiException e) {
            if (e.value() != ReturnValue.CRYPTOKI_ALREADY_INITIALIZED) {
                throw e;
            }
        }
        users++;
        return functions;
    }

    /** Shuts the module down after its last user. */
    synchronized void release() {
        users--;
        if (users > 0) {
            return;
        }
        try {
            functions.finish();
        } catch (CryptokiException _) {
            // What is broken is initialised again in any case.
        }
    }

    /** Logs in to the module's tokens. */
    Logins logins() {
        return logins;
    }

    /** A session with one token. While it is open, its module stays initialised. */
    static final class Pkcs11Session implements AutoCloseable {
        private final Pkcs11Module module;
        private final Cryptoki functions;
        private final Token token;
        private final long handle;

        private Pkcs11Session(Pkcs11Module module, Cryptoki functions, Token token, long handle) {
            this.module = module;
            this.functions = functions;
            this.token = token;
            this.handle = handle;
        }

        /**
         * Opens one.
         *
         * @param label of the token
         * @throws KeyUnusableException if there is no such token, or more than one
         */
        static Pkcs11Session open(Pkcs11Module module, String label) throws KeyUnusableException, CryptokiException {
            Cryptoki functions = module.acquire();
            try {
                Token token = token(functions.tokens(), label);
                return new Pkcs11Session(module, functions, token, functions.openSession(token.slot()));
            } catch (KeyUnusableException | CryptokiException | RuntimeException e) {
                module.release();
                throw e;
            }
        }

        private static Token token(List<Token> present, String label) throws KeyUnusableException {
            List<Token> fitting = present.stream()
                    .filter(token -> token.label().equals(label))
                    .toList();
            if (fitting.size() == 1) {
                return fitting.getFirst();
            }
            if (fitting.size() > 1) {
                throw new KeyUnusableException("several tokens have this label: " + names(fitting)
                        + ". Give the correct token a unique label, or unplug the others");
            }
            String there = names(present.stream().filter(Token::isInitialized).toList());
            throw new KeyUnusableException(
                    there.isEmpty()
                            ? "no token was found. Plug the token in, and check that the module can find its"
                                    + " configuration. Also check that the systemd unit allows access to the device"
                                    + " (see docs/keys.md)"
                            : "there is no such token, only " + there + ": correct the `token` setting, or plug the"
                                    + " token in");
        }

        private static String names(List<Token> tokens) {
            return tokens.stream().map(Token::toString).collect(Collectors.joining(", "));
        }

        /** Logs in as {@link Logins#login} does. */
        void login(Path library, Path pinFile, SecretFile secrets, DeviceNotes notes)
                throws KeyUnusableException, CryptokiException {
            module.logins().login(functions, handle, token, library, pinFile, secrets, notes);
        }

        List<Long> find(List<Attribute> attributes) throws CryptokiException {
            return functions.find(handle, attributes);
        }

        Optional<byte[]> attribute(long object, long type) throws CryptokiException {
            return functions.attribute(handle, object, type);
        }

        byte[] sign(long mechanism, long key, byte[] message) throws CryptokiException {
            return functions.sign(handle, mechanism, key, message);
        }

        /** Also for a session that the device has forgotten. */
        @Override
        public void close() {
            try {
                functions.closeSession(handle);
            } catch (CryptokiException _) {
                // Then it is gone already.
            } finally {
                module.release();
            }
        }
    }

    /**
     * Logs in to the tokens of a module. A token locks itself after a few wrong PINs, keys are opened again and again, and
     * supervisors restart members. So a refused PIN is tried again only after its file has changed, also by later processes
     * with the same notes; and a try that the token calls its last is left to people.
     */
    static final class Logins {
        /** With what the token said. */
        private final Map<Pin, String> refused = new HashMap<>();

        /** The PIN that a file had at some time, for one token. */
        private record Pin(String token, Path file, FileTime written) {
            /** What a note about it begins with. */
            String time() {
                return "refused as of " + written + "\n";
            }

            String subject() {
                return "PIN in " + file + " for token " + token;
            }
        }

        /**
         * Logs this process in, unless it is.
         *
         * @param library the module's path, for messages
         * @param pinFile has the PIN
         * @param notes of refused PINs
         * @throws KeyUnusableException if the PIN cannot be read, or is or was refused
         */
        synchronized void login(
                Cryptoki functions,
                long session,
                Token token,
                Path library,
                Path pinFile,
                SecretFile secrets,
                DeviceNotes notes)
                throws KeyUnusableException, CryptokiException {
            if (Files.notExists(pinFile)) {
                throw new KeyUnusableException(
                        pinFile + " does not exist: save the PIN in that file (mode 0600), or correct `pin_file`");
            }
            Pin pin;
            Passphrase secret;
            try {
                // Before reading: if the file changes in between, the new PIN is tried once more, never the old one.
                pin = new Pin(token.serial(), pinFile, Files.getLastModifiedTime(pinFile));
                secret = secrets.readForDevice(pinFile);
            } catch (IOException e) {
                throw new KeyUnusableException(pinFile + " cannot be read: " + e.getMessage(), e);
            }
            try (secret) {
                Optional<String> refusal = refusal(pin, notes);
                if (refusal.isPresent()) {
                    throw new KeyUnusableException(refusal.get());
                }
                if (token.isPinLocked()) {
                    throw new KeyUnusableException(ReturnValue.PIN_LOCKED.meaning());
                }
                if (token.hasOneTryLeft()) {
                    throw new KeyUnusableException("one more wrong PIN would lock the token, so the PIN in "
                            + pinFile + " was not tried. To reset the retry counter, log in manually with the"
                            + " correct PIN (pkcs11-tool --module " + ShellWord.of(library) + " --token-label "
                            + ShellWord.of(token.label()) + " --login --list-objects)");
                }
                login(functions, session, token, pin, secret, notes);
            }
        }

        private Optional<String> refusal(Pin pin, DeviceNotes notes) {
            return Optional.ofNullable(refused.get(pin))
                    .or(() -> notes.read(pin.subject())
                            .filter(note -> note.startsWith(pin.time()))
                            .map(note -> note.substring(pin.time().length())));
        }

        private void login(Cryptoki functions, long session, Token token, Pin pin, Passphrase secret, DeviceNotes notes)
                throws KeyUnusableException, CryptokiException {
            byte[] digits = secret.copy();
            try {
                functions.login(session, digits);
            } catch (CryptokiException e) {
                if (e.value() == ReturnValue.USER_ALREADY_LOGGED_IN) {
                    return;
                }
                if (!e.value().blamesPin()) {
                    throw e;
                }
                String reason = e.getMessage() + triesLeft(functions, token) + ". Correct " + pin.file()
                        + blanks(digits) + "; raftkms will not try again until that file changes";
                refused.put(pin, reason);
                notes.write(pin.subject(), pin.time() + reason);
                throw new KeyUnusableException(reason, e);
            } finally {
                Arrays.fill(digits, (byte) 0);
            }
        }

        /** What no editor shows, and can still be a part of the PIN. */
        private static String blanks(byte[] pin) {
            return pin[0] == ' ' || pin[pin.length - 1] == ' ' ? ", which has a space before or after the PIN" : "";
        }

        private static String triesLeft(Cryptoki functions, Token token) {
            try {
                return functions.tokens().stream()
                        .filter(now -> now.slot() == token.slot())
                        .findFirst()
                        .map(Token::triesLeft)
                        .orElse("");
            } catch (CryptokiException _) {
                return "";
            }
        }
    }
}
