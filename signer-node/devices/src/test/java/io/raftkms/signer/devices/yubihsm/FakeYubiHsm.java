package io.raftkms.signer.devices.yubihsm;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** A yubihsm-connector with a device that speaks the real protocol, and fails when a test wants it to. */
public final class FakeYubiHsm implements AutoCloseable {
    public static final String FACTORY_PASSWORD = "password";
    public static final int AUTH_KEY = 2;
    public static final int ASYMMETRIC_KEY = 3;
    public static final int WRAP_KEY = 4;
    public static final long SIGN = 1L << 8;

    private static final int ED25519 = 46;
    private static final int SESSIONS = 16;

    /**
     * What the device stores.
     *
     * @param content of an authentication key both AES keys, of an Ed25519 key its seed
     */
    public record Stored(
            int type, int id, String label, int domains, long capabilities, int algorithm, byte[] content) {}

    private record Session(CardChannel channel, int authKey) {}

    /** A command cannot be carried out. */
    private static final class Refused extends Exception {
        private static final long serialVersionUID = 1L;

        private final int code;

        Refused(int code) {
            this.code = code;
        }
    }

    public volatile String serial = "0007550054";
    public volatile byte[] firmware = {2, 4, 1};
    public volatile boolean noDevice;
    public volatile boolean busy;
    public volatile boolean wrongMac;
    public volatile int refuseSignatures;
    public volatile CountDownLatch hanging = new CountDownLatch(0);
    public volatile int opened;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<Integer, Session> sessions = new TreeMap<>();
    private final Map<String, Stored> objects = new TreeMap<>();
    private HttpServer server;
    private int port;

    /** With the factory's authentication key only. */
    public FakeYubiHsm() {
        store(new Stored(AUTH_KEY, 1, "DEFAULT AUTHKEY", 0xffff, -1, 38, CardChannel.authKey(FACTORY_PASSWORD)));
        back();
    }

    public URI address() {
        return URI.create("http://127.0.0.1:" + port);
    }

    public synchronized void store(Stored object) {
        objects.put(object.type() + ":" + object.id(), object);
    }

    /** An Ed25519 key that can sign. */
    public void storeKey(int id, byte[] seed) {
        store(new Stored(ASYMMETRIC_KEY, id, "validator", 1, SIGN, ED25519, seed));
    }

    public synchronized boolean has(int type, int id) {
        return objects.containsKey(type + ":" + id);
    }

    public synchronized Stored stored(int type, int id) {
        return objects.get(type + ":" + id);
    }

    public synchronized void remove(int type, int id) {
        objects.remove(type + ":" + id);
    }

    /** As after 30 s, or after the device was plugged in again. */
    public synchronized void forgetSessions() {
        sessions.clear();
    }

    public synchronized int sessions() {
        return sessions.size();
    }

    /** The connector ends. */
    public void away() {
        server.stop(0);
    }

    /** The connector starts again, at the same address. */
    public void back() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        port = server.getAddress().getPort();
        server.setExecutor(threads);
        server.createContext("/connector/api", this::api);
        server.createContext(
                "/connector/status",
                exchange -> respond(exchange, 200, ("status=" + (noDevice ? "NO_DEVICE" : "OK") + "\n").getBytes()));
        server.start();
    }

    private void api(HttpExchange exchange) throws IOException {
        byte[] command = exchange.getRequestBody().readAllBytes();
        try {
            hanging.await();
        } catch (InterruptedException e) {
            return;
        }
        if (noDevice || busy) {
            respond(exchange, 500, "Internal Server Error\n".getBytes());
        } else {
            respond(exchange, 200, outer(command));
        }
    }

    private static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private synchronized byte[] outer(byte[] command) {
        ByteBuffer fields = ByteBuffer.wrap(command, 3, command.length - 3);
        try {
            return switch (command[0]) {
                case 0x03 -> createSession(fields);
                case 0x04 -> authenticate(command, fields.get());
                case 0x05 -> inSession(command, fields.get());
                case 0x06 -> message(0x86, info());
                default -> throw new Refused(1);
            };
        } catch (Refused e) {
            return message(0x7f, new byte[] {(byte) e.code});
        }
    }

    private byte[] createSession(ByteBuffer fields) throws Refused {
        int authKey = fields.getShort();
        Stored key = object(AUTH_KEY, authKey);
        int id = 0;
        while (sessions.containsKey(id)) {
            id++;
        }
        if (id == SESSIONS) {
            throw new Refused(5);
        }
        byte[] challenges = ByteBuffer.allocate(16)
                .put(fields)
                .put("card-".getBytes())
                .put((byte) ++opened)
                .array();
        CardChannel channel = new CardChannel(key.content(), challenges);
        sessions.put(id, new Session(channel, authKey));
        return message(
                0x83,
                ByteBuffer.allocate(17)
                        .put((byte) id)
                        .put(challenges, 8, 8)
                        .put(channel.cardCryptogram())
                        .array());
    }

    private Session session(int id) throws Refused {
        if (!sessions.containsKey(id)) {
            throw new Refused(3);
        }
        return sessions.get(id);
    }

    private byte[] authenticate(byte[] command, int id) throws Refused {
        CardChannel channel = session(id).channel();
        if (!channel.accepts(command) || !Arrays.equals(channel.hostCryptogram(), Arrays.copyOfRange(command, 4, 12))) {
            sessions.remove(id);
            throw new Refused(4);
        }
        return message(0x84, new byte[0]);
    }

    private byte[] inSession(byte[] command, int id) throws Refused {
        Session session = session(id);
        if (!session.channel().accepts(command)) {
            throw new Refused(4);
        }
        byte[] plain = session.channel().decrypt(Arrays.copyOfRange(command, 4, command.length - 8));
        ByteBuffer fields = ByteBuffer.wrap(plain, 3, plain.length - 3);
        byte[] answer;
        try {
            answer = message(plain[0] + 0x80, inner(plain[0], fields, object(AUTH_KEY, session.authKey())));
        } catch (Refused e) {
            answer = message(0x7f, new byte[] {(byte) e.code});
        }
        if (plain[0] == 0x40) {
            sessions.remove(id);
        }
        byte[] sent = session.channel().answer(id, answer);
        if (wrongMac) {
            sent[sent.length - 1] ^= 1;
        }
        return sent;
    }

    private byte[] inner(int code, ByteBuffer fields, Stored user) throws Refused {
        return switch (code) {
            case 0x06 -> info();
            case 0x40 -> new byte[0];
            case 0x44 -> putSecret(AUTH_KEY, fields, user, 1L << 2);
            case 0x45 -> putKey(fields, user, 1L << 3, true);
            case 0x46 -> putKey(fields, user, 1L << 4, false);
            case 0x48 -> list();
            case 0x4a -> export(fields, user);
            case 0x4b -> restore(fields, user);
            case 0x4c -> putSecret(WRAP_KEY, fields, user, 1L << 14);
            case 0x4e -> describe(fields);
            case 0x54 -> publicKey(object(ASYMMETRIC_KEY, fields.getShort()));
            case 0x58 -> delete(fields, user);
            case 0x6a -> sign(fields, user);
            default -> throw new Refused(1);
        };
    }

    private byte[] info() {
        return ByteBuffer.allocate(10)
                .put(firmware)
                .putInt((int) Long.parseLong(serial))
                .put((byte) 62)
                .put((byte) 0)
                .put((byte) ED25519)
                .array();
    }

    private Stored object(int type, int id) throws Refused {
        if (!has(type, id)) {
            throw new Refused(11);
        }
        return stored(type, id);
    }

    private static void require(Stored object, long capability) throws Refused {
        if ((object.capabilities() & capability) == 0) {
            throw new Refused(9);
        }
    }

    private void add(Stored object) throws Refused {
        if (has(object.type(), object.id())) {
            throw new Refused(17);
        }
        store(object);
    }

    private static byte[] rest(ByteBuffer fields) {
        byte[] rest = new byte[fields.remaining()];
        fields.get(rest);
        return rest;
    }

    private static String label(ByteBuffer fields) {
        byte[] label = new byte[40];
        fields.get(label);
        return new String(label, StandardCharsets.UTF_8).replace("\0", "");
    }

    private byte[] putSecret(int type, ByteBuffer fields, Stored user, long capability) throws Refused {
        require(user, capability);
        int id = fields.getShort();
        String label = label(fields);
        int domains = fields.getShort();
        long capabilities = fields.getLong();
        int algorithm = fields.get();
        fields.getLong();
        byte[] content = rest(fields);
        if (content.length != 32) {
            throw new Refused(8);
        }
        add(new Stored(type, id, label, domains, capabilities, algorithm, content));
        return YubiHsm.id(id);
    }

    private byte[] putKey(ByteBuffer fields, Stored user, long capability, boolean given) throws Refused {
        require(user, capability);
        int id = fields.getShort();
        String label = label(fields);
        int domains = fields.getShort();
        long capabilities = fields.getLong();
        int algorithm = fields.get();
        byte[] seed = given ? rest(fields) : Arrays.copyOf(("generated " + id).getBytes(), 32);
        add(new Stored(ASYMMETRIC_KEY, id, label, domains, capabilities, algorithm, seed));
        return YubiHsm.id(id);
    }

    private byte[] list() {
        ByteBuffer all = ByteBuffer.allocate(4 * objects.size());
        objects.values()
                .forEach(object -> all.putShort((short) object.id())
                        .put((byte) object.type())
                        .put((byte) 0));
        return all.array();
    }

    private byte[] describe(ByteBuffer fields) throws Refused {
        int id = fields.getShort();
        Stored object = object(fields.get(), id);
        return ByteBuffer.allocate(66)
                .putLong(object.capabilities())
                .putShort((short) id)
                .putShort((short) object.content().length)
                .putShort((short) object.domains())
                .put((byte) object.type())
                .put((byte) object.algorithm())
                .put((byte) 0)
                .put((byte) 1)
                .put(Arrays.copyOf(object.label().getBytes(), 40))
                .array();
    }

    /** Not encrypted: the wrap key only has to be the same. */
    private byte[] export(ByteBuffer fields, Stored user) throws Refused {
        require(user, 1L << 12);
        Stored wrapKey = object(WRAP_KEY, fields.getShort());
        require(wrapKey, 1L << 12);
        int type = fields.get();
        Stored object = object(type, fields.getShort());
        require(object, 1L << 16);
        return ByteBuffer.allocate(117)
                .put(wrapKey.content())
                .put((byte) type)
                .putShort((short) object.id())
                .put(Arrays.copyOf(object.label().getBytes(), 40))
                .putShort((short) object.domains())
                .putLong(object.capabilities())
                .put(object.content())
                .array();
    }

    private byte[] restore(ByteBuffer fields, Stored user) throws Refused {
        require(user, 1L << 13);
        byte[] wrapKey = object(WRAP_KEY, fields.getShort()).content();
        byte[] theirs = new byte[32];
        fields.get(theirs);
        if (!Arrays.equals(theirs, wrapKey)) {
            throw new Refused(2);
        }
        int type = fields.get();
        int id = fields.getShort();
        add(new Stored(type, id, label(fields), fields.getShort(), fields.getLong(), ED25519, rest(fields)));
        return ByteBuffer.allocate(3).put((byte) type).putShort((short) id).array();
    }

    private byte[] delete(ByteBuffer fields, Stored user) throws Refused {
        int id = fields.getShort();
        int type = fields.get();
        require(user, 1L << 40);
        object(type, id);
        remove(type, id);
        return new byte[0];
    }

    private static byte[] publicKey(Stored key) {
        byte[] answer = new byte[33];
        answer[0] = (byte) key.algorithm();
        Ed25519.generatePublicKey(key.content(), 0, answer, 1);
        return answer;
    }

    private byte[] sign(ByteBuffer fields, Stored user) throws Refused {
        if (refuseSignatures != 0) {
            throw new Refused(refuseSignatures);
        }
        Stored key = object(ASYMMETRIC_KEY, fields.getShort());
        require(user, SIGN);
        require(key, SIGN);
        byte[] bytes = rest(fields);
        byte[] signature = new byte[64];
        Ed25519.sign(key.content(), 0, bytes, 0, bytes.length, signature, 0);
        return signature;
    }

    private static byte[] message(int code, byte[] data) {
        return ByteBuffer.allocate(3 + data.length)
                .put((byte) code)
                .putShort((short) data.length)
                .put(data)
                .array();
    }

    @Override
    public void close() {
        hanging.countDown();
        server.stop(0);
        threads.shutdownNow();
    }
}
