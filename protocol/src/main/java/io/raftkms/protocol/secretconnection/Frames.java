package io.raftkms.protocol.secretconnection;

import io.raftkms.protocol.secretconnection.SecretConnectionException.Reason;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** The encrypted frames of a connection. */
final class Frames {
    private Frames() {}

    /** Encrypts what this end sends into frames of 1044 bytes. Confined to one thread; unusable after a failure. */
    static final class FrameSealer {
        private final FrameCipher cipher;
        private final ByteBuffer frame =
                ByteBuffer.allocate(FrameCipher.OPEN_BYTES).order(ByteOrder.LITTLE_ENDIAN);

        /** Copies the key. */
        FrameSealer(byte[] key) {
            this(key, 0);
        }

        FrameSealer(byte[] key, long firstFrame) {
            cipher = FrameCipher.sealing(key, firstFrame);
        }

        /**
         * Encrypts the bytes into as few frames as possible. Empty input produces no frames. The padding is zero.
         * CometBFT instead leaves earlier plaintext there, which discloses more than necessary to the peer.
         */
        byte[] seal(byte[] plaintext) throws SecretConnectionException {
            int frames = -Math.floorDiv(-plaintext.length, FrameCipher.CHUNK_BYTES);
            byte[] sealed = new byte[Math.multiplyExact(frames, FrameCipher.SEALED_BYTES)];
            for (int i = 0; i < frames; i++) {
                int from = i * FrameCipher.CHUNK_BYTES;
                fill(plaintext, from, Math.min(FrameCipher.CHUNK_BYTES, plaintext.length - from));
                cipher.next(frame.array(), 0, sealed, i * FrameCipher.SEALED_BYTES);
            }
            return sealed;
        }

        void destroy() {
            cipher.destroy();
            Arrays.fill(frame.array(), (byte) 0);
        }

        private void fill(byte[] plaintext, int from, int length) {
            frame.clear().putInt(length).put(plaintext, from, length);
            Arrays.fill(frame.array(), frame.position(), frame.capacity(), (byte) 0);
        }
    }

    /**
     * Decrypts received frames, which may arrive in pieces of any size, into the byte stream that the peer wrote.
     * Buffers at most one frame and ignores padding. Confined to one thread; unusable after a failure.
     */
    static final class FrameOpener {
        private final FrameCipher cipher;
        private final byte[] partial = new byte[FrameCipher.SEALED_BYTES];
        private final ByteBuffer frame =
                ByteBuffer.allocate(FrameCipher.OPEN_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        private int partialBytes;

        /** Copies the key. */
        FrameOpener(byte[] key) {
            this(key, 0);
        }

        FrameOpener(byte[] key, long firstFrame) {
            cipher = FrameCipher.opening(key, firstFrame);
        }

        /**
         * Consumes received bytes from the offset on and returns the content of the frames that are now complete.
         *
         * @throws SecretConnectionException if a frame fails authentication or is malformed; content that the same call
         *     decrypted before it is lost
         */
        byte[] open(byte[] received, int offset) throws SecretConnectionException {
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            int at = offset;
            while (at < received.length) {
                int taken = Math.min(partial.length - partialBytes, received.length - at);
                System.arraycopy(received, at, partial, partialBytes, taken);
                partialBytes += taken;
                at += taken;
                if (partialBytes == partial.length) {
                    openFrame(content);
                }
            }
            return content.toByteArray();
        }

        void destroy() {
            cipher.destroy();
            Arrays.fill(frame.array(), (byte) 0);
        }

        private void openFrame(ByteArrayOutputStream content) throws SecretConnectionException {
            cipher.next(partial, 0, frame.array(), 0);
            partialBytes = 0;
            int length = frame.getInt(0);
            if (length < 0 || length > FrameCipher.CHUNK_BYTES) {
                destroy();
                throw new SecretConnectionException(
                        Reason.CHUNK_LENGTH,
                        "frame declares " + Integer.toUnsignedString(length) + " bytes, but at most "
                                + FrameCipher.CHUNK_BYTES + " are allowed");
            }
            content.write(frame.array(), FrameCipher.LENGTH_BYTES, length);
        }
    }

    /**
     * Encrypts or decrypts the frames of one direction with ChaCha20-Poly1305 (RFC 8439), without associated data. The
     * nonce is four zero bytes followed by the frame's number as 64 little-endian bits. After any failure it refuses
     * all further frames. Confined to one thread.
     *
     * <p>Uses the JDK's cipher, because its ChaCha20 is an intrinsic and takes half the time of Bouncy Castle's. The
     * JDK compares tags in constant time.
     */
    static final class FrameCipher {
        /** The maximum number of content bytes that one frame can hold. */
        static final int CHUNK_BYTES = 1024;
        /** The little-endian length before the content. */
        static final int LENGTH_BYTES = 4;
        /** The size of an unencrypted frame: length, content, padding. */
        static final int OPEN_BYTES = LENGTH_BYTES + CHUNK_BYTES;
        /** The size of every frame on the wire. */
        static final int SEALED_BYTES = OPEN_BYTES + 16;

        /** 2^64-1, after which the frame number would wrap to 0; CometBFT ends the connection there too. */
        private static final long NO_MORE_FRAMES = -1;

        private static final int NONCE_BYTES = 12;

        private final int mode;
        private final Cipher cipher;
        private SecretKey key;
        private long frameNumber;

        private FrameCipher(int mode, byte[] key, long firstFrame) {
            this.mode = mode;
            this.key = new SecretKeySpec(key, "ChaCha20");
            this.frameNumber = firstFrame;
            try {
                this.cipher = Cipher.getInstance("ChaCha20-Poly1305");
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("this Java platform does not provide ChaCha20-Poly1305", e);
            }
        }

        /** Creates a cipher for frames that this end sends; copies the key. */
        static FrameCipher sealing(byte[] key, long firstFrame) {
            return new FrameCipher(Cipher.ENCRYPT_MODE, key, firstFrame);
        }

        /** Creates a cipher for frames that this end receives; copies the key. */
        static FrameCipher opening(byte[] key, long firstFrame) {
            return new FrameCipher(Cipher.DECRYPT_MODE, key, firstFrame);
        }

        /** Encrypts or decrypts the next frame from one array into another. */
        void next(byte[] from, int fromOffset, byte[] to, int toOffset) throws SecretConnectionException {
            SecretKey usable = key;
            // Restored only if this frame succeeds.
            key = null;
            if (usable == null) {
                throw new SecretConnectionException(Reason.CLOSED, "no more frames can be processed after a failure");
            }
            if (frameNumber == NO_MORE_FRAMES) {
                throw new SecretConnectionException(Reason.FRAMES_EXHAUSTED, "the frame numbers are exhausted");
            }
            try {
                cipher.init(mode, usable, nonce(frameNumber));
                cipher.doFinal(from, fromOffset, mode == Cipher.ENCRYPT_MODE ? OPEN_BYTES : SEALED_BYTES, to, toOffset);
            } catch (AEADBadTagException e) {
                throw new SecretConnectionException(
                        Reason.FRAME_AUTHENTICATION,
                        "frame " + Long.toUnsignedString(frameNumber) + " failed authentication",
                        e);
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("the Java platform's cipher failed", e);
            }
            frameNumber++;
            key = usable;
        }

        /** Drops the key: no frame can be encrypted or decrypted after this. */
        void destroy() {
            key = null;
        }

        private static IvParameterSpec nonce(long frameNumber) {
            ByteBuffer nonce = ByteBuffer.allocate(NONCE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
            nonce.putLong(NONCE_BYTES - Long.BYTES, frameNumber);
            return new IvParameterSpec(nonce.array());
        }
    }
}
