package io.raftkms.chaos.judge;

import io.raftkms.chaos.judge.Canonical.MalformedException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** The protobuf wire format, as far as these messages need it: https://protobuf.dev/programming-guides/encoding/. */
final class Proto {
    private static final int VARINT = 0;
    private static final int FIXED64 = 1;
    private static final int DELIMITED = 2;
    private static final int FIXED32 = 5;
    private static final int MAX_VARINT_BYTES = 10;

    private Proto() {}

    /**
     * One field of a message, as it stands on the wire.
     *
     * @param wireType 0 varint, 1 fixed64, 2 length-delimited, 5 fixed32
     * @param value of wire types 0, 1 and 5; the length of 2
     * @param bytes of wire type 2, else empty; not copied
     */
    @SuppressWarnings("ArrayRecordComponent") // a view for parsers, never compared
    private record Field(int number, int wireType, long value, byte[] bytes) {
        private Field expect(int type) throws MalformedException {
            if (wireType != type) {
                throw new MalformedException("field " + number + " has wire type " + wireType + " instead of " + type);
            }
            return this;
        }
    }

    /** The fields of a message. One that is absent has its default value; of one that comes twice, the last one counts. */
    record Message(List<Field> fields) {
        static Message read(byte[] message) throws MalformedException {
            ByteBuffer bytes = ByteBuffer.wrap(message).order(ByteOrder.LITTLE_ENDIAN);
            List<Field> fields = new ArrayList<>();
            while (bytes.hasRemaining()) {
                fields.add(field(bytes));
            }
            return new Message(fields);
        }

        /** Reads a message behind its length; nothing may follow. */
        static Message readDelimited(byte[] framed) throws MalformedException {
            ByteBuffer bytes = ByteBuffer.wrap(framed);
            byte[] body = take(bytes, readVarint(bytes));
            if (bytes.hasRemaining()) {
                throw new MalformedException(bytes.remaining() + " bytes after the message");
            }
            return read(body);
        }

        private static Field field(ByteBuffer bytes) throws MalformedException {
            long tag = readVarint(bytes);
            int wireType = (int) (tag & 7);
            long number = tag >>> 3;
            if (number < 1 || number > 536_870_911) {
                throw new MalformedException("field number " + number);
            }
            byte[] none = new byte[0];
            return switch (wireType) {
                case VARINT -> new Field((int) number, wireType, readVarint(bytes), none);
                case FIXED64 -> new Field((int) number, wireType, need(bytes, 8).getLong(), none);
                case FIXED32 -> new Field((int) number, wireType, need(bytes, 4).getInt(), none);
                case DELIMITED -> {
                    long length = readVarint(bytes);
                    yield new Field((int) number, wireType, length, take(bytes, length));
                }
                default -> throw new MalformedException("wire type " + wireType);
            };
        }

        static long readVarint(ByteBuffer bytes) throws MalformedException {
            long value = 0;
            for (int i = 0; i < MAX_VARINT_BYTES; i++) {
                byte next = need(bytes, 1).get();
                value |= (next & 0x7fL) << (7 * i);
                if (next >= 0) {
                    return value;
                }
            }
            throw new MalformedException("varint longer than ten bytes");
        }

        private static byte[] take(ByteBuffer bytes, long length) throws MalformedException {
            if (length < 0 || length > bytes.remaining()) {
                throw new MalformedException("length " + length + " with " + bytes.remaining() + " bytes left");
            }
            byte[] taken = new byte[(int) length];
            bytes.get(taken);
            return taken;
        }

        private static ByteBuffer need(ByteBuffer bytes, int count) throws MalformedException {
            if (bytes.remaining() < count) {
                throw new MalformedException("ends in the middle of a field");
            }
            return bytes;
        }

        /**
         * Refuses a message with other fields than the first ones.
         *
         * @param what names it in the error
         */
        Message upTo(int last, String what) throws MalformedException {
            for (Field field : fields) {
                if (field.number > last) {
                    throw new MalformedException(what + " with field " + field.number);
                }
            }
            return this;
        }

        /** The number of the only field. */
        int only() throws MalformedException {
            if (fields.size() != 1) {
                throw new MalformedException("message with " + fields.size() + " members");
            }
            return fields.get(0).number;
        }

        boolean isEmpty() {
            return fields.isEmpty();
        }

        boolean has(int number) {
            return fields.stream().anyMatch(field -> field.number == number);
        }

        long varint(int number) throws MalformedException {
            return last(number, VARINT).value;
        }

        long fixed64(int number) throws MalformedException {
            return last(number, FIXED64).value;
        }

        byte[] bytes(int number) throws MalformedException {
            return last(number, DELIMITED).bytes;
        }

        String text(int number) throws MalformedException {
            return new String(bytes(number), StandardCharsets.UTF_8);
        }

        String hex(int number) throws MalformedException {
            return HexFormat.of().formatHex(bytes(number));
        }

        Message message(int number) throws MalformedException {
            return read(bytes(number));
        }

        /** Every occurrence of a repeated field. */
        List<Message> messages(int number) throws MalformedException {
            List<Message> all = new ArrayList<>();
            for (Field field : fields) {
                if (field.number == number) {
                    all.add(read(field.expect(DELIMITED).bytes));
                }
            }
            return all;
        }

        private Field last(int number, int wireType) throws MalformedException {
            Field last = new Field(number, wireType, 0, new byte[0]);
            for (Field field : fields) {
                last = field.number == number ? field.expect(wireType) : last;
            }
            return last;
        }
    }

    /** Writes a message. As in proto3, scalars and byte strings with their default value are left out. */
    static final class Writer {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();

        Writer varint(int number, long value) {
            if (value != 0) {
                tag(number, VARINT);
                raw(value);
            }
            return this;
        }

        Writer fixed64(int number, long value) {
            if (value != 0) {
                tag(number, FIXED64);
                out.writeBytes(ByteBuffer.allocate(Long.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putLong(value)
                        .array());
            }
            return this;
        }

        Writer bytes(int number, byte[] value) {
            return value.length == 0 ? this : message(number, value);
        }

        Writer hex(int number, String value) {
            return bytes(number, HexFormat.of().parseHex(value));
        }

        Writer text(int number, String value) {
            return bytes(number, value.getBytes(StandardCharsets.UTF_8));
        }

        /** A sub-message, which is written even if it is empty. */
        Writer message(int number, byte[] body) {
            tag(number, DELIMITED);
            raw(body.length);
            out.writeBytes(body);
            return this;
        }

        byte[] toBytes() {
            return out.toByteArray();
        }

        /** The length of the message, followed by the message. */
        byte[] toDelimited() {
            return delimited(toBytes());
        }

        private void tag(int number, int wireType) {
            raw(((long) number << 3) | wireType);
        }

        private void raw(long value) {
            long rest = value;
            while ((rest & ~0x7fL) != 0) {
                out.write((int) ((rest & 0x7f) | 0x80));
                rest >>>= 7;
            }
            out.write((int) rest);
        }
    }

    /** The length of a message, followed by the message. */
    static byte[] delimited(byte[] body) {
        Writer writer = new Writer();
        writer.raw(body.length);
        writer.out.writeBytes(body);
        return writer.toBytes();
    }
}
