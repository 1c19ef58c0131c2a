package io.raftkms.protocol.secretconnection;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A Merlin v1.0 transcript: a running hash of labeled messages from which challenges are drawn. Confined to one thread;
 * {@link #wipe()} it after the last challenge.
 *
 * @see <a href="https://merlin.cool/">Merlin transcripts</a>
 */
final class MerlinTranscript {
    private static final byte[] MERLIN = ascii("Merlin v1.0");

    private final Strobe128 strobe = new Strobe128(MERLIN);

    MerlinTranscript(String applicationLabel) {
        append("dom-sep", ascii(applicationLabel));
    }

    void append(String label, byte[] message) {
        begin(label, message.length);
        strobe.ad(message);
    }

    /** Draws a challenge of this length under a label; it depends on everything absorbed before. */
    byte[] extract(String label, int length) {
        begin(label, length);
        byte[] challenge = new byte[length];
        strobe.prf(challenge);
        return challenge;
    }

    /** Wipes the state. */
    void wipe() {
        strobe.wipe();
    }

    private void begin(String label, int length) {
        strobe.metaAd(ascii(label));
        strobe.continueMetaAd(ByteBuffer.allocate(Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(length)
                .array());
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * The three operations of STROBE v1.0.2 at 128 bits that Merlin needs: meta-AD, AD and PRF. A message may be passed
     * in several pieces; the later ones are marked as its continuation. Confined to one thread.
     *
     * @see <a href="https://strobe.sourceforge.io/specs/">STROBE protocol framework</a>
     */
    static final class Strobe128 {
        /**
         * The number of state bytes that input and output use: 200, minus twice the security strength, minus two for
         * padding.
         */
        private static final int RATE = 166;

        private static final int FLAG_INBOUND = 1;
        private static final int FLAG_APPLICATION = 1 << 1;
        private static final int FLAG_CIPHER = 1 << 2;
        private static final int FLAG_META = 1 << 4;

        private static final int META_AD = FLAG_META | FLAG_APPLICATION;
        private static final int AD = FLAG_APPLICATION;
        private static final int PRF = FLAG_INBOUND | FLAG_APPLICATION | FLAG_CIPHER;

        private static final byte[] VERSION = "STROBEv1.0.2".getBytes(StandardCharsets.US_ASCII);

        private final byte[] state = new byte[KeccakF1600.STATE_BYTES];
        private int position;
        private int operationStart;

        Strobe128(byte[] protocolLabel) {
            byte[] header = {1, (byte) (RATE + 2), 1, 0, 1, 96};
            System.arraycopy(header, 0, state, 0, header.length);
            System.arraycopy(VERSION, 0, state, header.length, VERSION.length);
            KeccakF1600.permute(state);
            metaAd(protocolLabel);
        }

        void metaAd(byte[] message) {
            begin(META_AD);
            absorb(message);
        }

        /** Absorbs more of the message that the last {@link #metaAd} began. */
        void continueMetaAd(byte[] message) {
            absorb(message);
        }

        void ad(byte[] message) {
            begin(AD);
            absorb(message);
        }

        /** Fills the array with pseudorandom bytes that depend on everything absorbed. */
        void prf(byte[] output) {
            begin(PRF);
            for (int i = 0; i < output.length; i++) {
                output[i] = state[position];
                state[position] = 0;
                advance();
            }
        }

        /** Wipes the state, which is as secret as the absorbed data. */
        void wipe() {
            Arrays.fill(state, (byte) 0);
        }

        private void begin(int flags) {
            byte previousStart = (byte) operationStart;
            operationStart = position + 1;
            absorb(previousStart);
            absorb((byte) flags);
            if ((flags & FLAG_CIPHER) != 0 && position != 0) {
                runF();
            }
        }

        private void absorb(byte[] message) {
            for (byte value : message) {
                absorb(value);
            }
        }

        private void absorb(byte value) {
            state[position] ^= value;
            advance();
        }

        private void advance() {
            position++;
            if (position == RATE) {
                runF();
            }
        }

        private void runF() {
            state[position] ^= (byte) operationStart;
            state[position + 1] ^= 0x04;
            state[RATE + 1] ^= (byte) 0x80;
            KeccakF1600.permute(state);
            position = 0;
            operationStart = 0;
        }
    }

    /**
     * The permutation Keccak-f[1600] of FIPS 202 over a state of 200 bytes, 24 rounds. Implemented here because none of
     * our libraries offers the bare permutation, which STROBE needs. Runs in constant time: no branch and no index
     * depends on the state.
     */
    static final class KeccakF1600 {
        static final int STATE_BYTES = 200;

        private static final int LANES = 25;
        private static final VarHandle LANE =
                MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

        /** FIPS 202, section 3.2.5. */
        private static final long[] ROUND_CONSTANTS = {
            0x0000000000000001L, 0x0000000000008082L, 0x800000000000808AL, 0x8000000080008000L,
            0x000000000000808BL, 0x0000000080000001L, 0x8000000080008081L, 0x8000000000008009L,
            0x000000000000008AL, 0x0000000000000088L, 0x0000000080008009L, 0x000000008000000AL,
            0x000000008000808BL, 0x800000000000008BL, 0x8000000000008089L, 0x8000000000008003L,
            0x8000000000008002L, 0x8000000000000080L, 0x000000000000800AL, 0x800000008000000AL,
            0x8000000080008081L, 0x8000000000008080L, 0x0000000080000001L, 0x8000000080008008L,
        };

        /**
         * For lane (x, y), at index x + 5y, the combined effect of rho and pi: how far it is rotated, and where it
         * moves.
         */
        private static final int[] ROTATION = new int[LANES];

        private static final int[] PLACE = new int[LANES];

        static {
            // FIPS 202, sections 3.2.2 and 3.2.3: the walk (x, y) -> (y, 2x + 3y) visits every lane but (0, 0).
            int x = 1;
            int y = 0;
            for (int t = 0; t < LANES - 1; t++) {
                int nextX = y;
                int nextY = (2 * x + 3 * y) % 5;
                ROTATION[x + 5 * y] = (t + 1) * (t + 2) / 2 % Long.SIZE;
                PLACE[x + 5 * y] = nextX + 5 * nextY;
                x = nextX;
                y = nextY;
            }
        }

        private KeccakF1600() {}

        /** Permutes the 200 bytes in place; working memory is wiped. */
        static void permute(byte[] state) {
            long[] lanes = new long[LANES];
            long[] moved = new long[LANES];
            long[] parity = new long[5];
            for (int i = 0; i < LANES; i++) {
                lanes[i] = (long) LANE.get(state, i * Long.BYTES);
            }
            for (long roundConstant : ROUND_CONSTANTS) {
                theta(lanes, parity);
                for (int i = 0; i < LANES; i++) {
                    moved[PLACE[i]] = Long.rotateLeft(lanes[i], ROTATION[i]);
                }
                chi(moved, lanes);
                lanes[0] ^= roundConstant;
            }
            for (int i = 0; i < LANES; i++) {
                LANE.set(state, i * Long.BYTES, lanes[i]);
            }
            Arrays.fill(lanes, 0);
            Arrays.fill(moved, 0);
            Arrays.fill(parity, 0);
        }

        private static void theta(long[] lanes, long[] parity) {
            for (int x = 0; x < 5; x++) {
                parity[x] = lanes[x] ^ lanes[x + 5] ^ lanes[x + 10] ^ lanes[x + 15] ^ lanes[x + 20];
            }
            for (int x = 0; x < 5; x++) {
                long mix = parity[(x + 4) % 5] ^ Long.rotateLeft(parity[(x + 1) % 5], 1);
                for (int row = 0; row < LANES; row += 5) {
                    lanes[x + row] ^= mix;
                }
            }
        }

        private static void chi(long[] from, long[] to) {
            for (int row = 0; row < LANES; row += 5) {
                for (int x = 0; x < 5; x++) {
                    to[row + x] = from[row + x] ^ (~from[row + (x + 1) % 5] & from[row + (x + 2) % 5]);
                }
            }
        }
    }
}
