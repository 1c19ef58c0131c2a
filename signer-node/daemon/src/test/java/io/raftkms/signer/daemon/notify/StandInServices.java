package io.raftkms.signer.daemon.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * One server on 127.0.0.1 that stands in for {@code telegram}, {@code discord}, {@code slack}, {@code pagerduty}, {@code
 * webhook} and {@code heartbeat}. It shares no code with the senders.
 *
 * <p>A request is refused, and noted as a {@linkplain #violations violation}, if it breaks a documented rule of its
 * service, or if the service would turn its text into a mention, markup or a preview. Telegram and Slack allow one message
 * a second and "short bursts", which are five messages here. The heartbeat has no limit, because Healthchecks.io answers 200
 * above its limit too.
 */
public final class StandInServices implements AutoCloseable {
    /**
     * A request that was accepted. For a heartbeat, only its time is set.
     *
     * @param resolved for a chat service, whether the title begins with {@code RESOLVED}
     * @param incident empty for a chat service
     * @param text the title and the text, as a reader sees them
     */
    public record Received(Instant at, boolean resolved, String incident, String text) {}

    private record Rate(int messages, Duration window) {}

    private record Reply(int status, String body, Map<String, String> headers) {
        Reply(int status, String body) {
            this(status, body, Map.of());
        }
    }

    private static final class Violation extends Exception {
        private static final long serialVersionUID = 1L;
        private final int status;

        Violation(int status, String rule) {
            super(rule);
            this.status = status;
        }
    }

    private static final class Service {
        final String name;
        final String path;
        final Reply success;
        final List<Rate> rates;
        final List<Received> received = new ArrayList<>();
        CountDownLatch healed = new CountDownLatch(0);
        int failure;

        Service(String name, String path, Reply success, Rate... rates) {
            this.name = name;
            this.path = path;
            this.success = success;
            this.rates = List.of(rates);
        }
    }

    private static final String BOT_SECRET = "AAStandInBotToken_4f1c9e7b2d8a6053x";
    private static final String DISCORD_SECRET = "StandInDiscordToken-91b7c3e5a0d24f68";
    private static final String SLACK_SECRET = "StandInSlackToken7d3e91b5";
    private static final String ROUTING_KEY = "StandInRoutingKey0a1b2c3d4e5f607";
    private static final String WEBHOOK_SECRET = "StandInWebhookPath5c8e2a71";
    private static final String BEARER_TOKEN = "StandInBearerToken.b6d40f93";
    private static final String HEARTBEAT_SECRET = "5bf0a1c2-77d4-4e19-9c3b-0d6e8f2a4b71";
    private static final String BOT_TOKEN = "7000000001:" + BOT_SECRET;
    private static final String CHAT = "424242";
    private static final ObjectMapper JSON = new ObjectMapper();

    private final List<Service> services = List.of(
            new Service(
                    "telegram",
                    "/telegram/bot" + BOT_TOKEN + "/sendMessage",
                    new Reply(200, "{\"ok\":true,\"result\":{\"message_id\":1}}"),
                    new Rate(5, Duration.ofSeconds(5))),
            new Service(
                    "discord",
                    "/discord/api/webhooks/1000/" + DISCORD_SECRET,
                    new Reply(200, "{\"id\":\"1\"}"),
                    new Rate(5, Duration.ofSeconds(2)),
                    new Rate(30, Duration.ofMinutes(1))),
            new Service(
                    "slack",
                    "/slack/services/T0/B0/" + SLACK_SECRET,
                    new Reply(200, "ok"),
                    new Rate(5, Duration.ofSeconds(5))),
            new Service(
                    "pagerduty",
                    "/pagerduty/v2/enqueue",
                    new Reply(202, "{\"status\":\"success\"}"),
                    new Rate(120, Duration.ofMinutes(1))),
            new Service("webhook", "/webhook/" + WEBHOOK_SECRET, new Reply(200, "")),
            new Service("heartbeat", "/heartbeat/" + HEARTBEAT_SECRET, new Reply(200, "OK")));

    private final List<String> violations = new ArrayList<>();
    private final Map<String, String> identityOfIncident = new HashMap<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final InstantSource clock;
    private final HttpServer server;

    /** Starts the server on a free port. */
    public StandInServices() {
        this(InstantSource.system());
    }

    StandInServices(InstantSource clock) {
        this.clock = clock;
        try {
            server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    /** One target of each kind, each for every severity. The file must have mode 0600. */
    public String notifyToml() {
        return """
                [[telegram]]
                token = "%s"
                chat_id = %s
                api_url = "%s/telegram"
                min_severity = "degraded"

                [[discord]]
                url = "%s"
                min_severity = "degraded"

                [[slack]]
                url = "%s"
                min_severity = "degraded"

                [[pagerduty]]
                routing_key = "%s"
                url = "%s"
                min_severity = "degraded"

                [[webhook]]
                url = "%s"
                bearer_token = "%s"
                min_severity = "degraded"

                [[heartbeat]]
                url = "%s"
                """.formatted(
                        BOT_TOKEN,
                        CHAT,
                        root(),
                        url("discord"),
                        url("slack"),
                        ROUTING_KEY,
                        url("pagerduty"),
                        url("webhook"),
                        BEARER_TOKEN,
                        url("heartbeat"));
    }

    /** The secret parts of {@link #notifyToml}. No encoding of URLs or JSON changes them. */
    public List<String> secrets() {
        return List.of(
                BOT_SECRET, DISCORD_SECRET, SLACK_SECRET, ROUTING_KEY, WEBHOOK_SECRET, BEARER_TOKEN, HEARTBEAT_SECRET);
    }

    /** In the order of arrival. A request is listed before it is answered. */
    public synchronized List<Received> received(String service) {
        return List.copyOf(service(service).received);
    }

    /** Each begins with the name of its service. A planted failure is no violation. */
    public synchronized List<String> violations() {
        return List.copyOf(violations);
    }

    /** Answers no request until {@link #heal}, which then closes the waiting connections. Those requests are lost. */
    public synchronized void hang(String service) {
        heal(service);
        service(service).healed = new CountDownLatch(1);
    }

    /** Answers with this status until {@link #heal}. The answer repeats all secrets, as a careless server might. */
    public synchronized void failWith(String service, int status) {
        heal(service);
        service(service).failure = status;
    }

    public synchronized void heal(String service) {
        service(service).healed.countDown();
        service(service).failure = 0;
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    private String root() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private String url(String service) {
        return root() + service(service).path;
    }

    private Service service(String name) {
        return find(name).orElseThrow(() -> new IllegalArgumentException("no such service: " + name));
    }

    private Optional<Service> find(String name) {
        return services.stream().filter(service -> service.name.equals(name)).findFirst();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            Optional<Service> service = find(exchange.getRequestURI().getPath().split("/", -1)[1]);
            Optional<CountDownLatch> hanging = service.map(this::healed).filter(healed -> healed.getCount() > 0);
            if (hanging.isPresent()) {
                hanging.get().await();
                return;
            }
            Reply reply = service.isPresent() ? reply(service.get(), exchange, body) : unknownAddress();
            byte[] answer = reply.body().getBytes(UTF_8);
            reply.headers().forEach(exchange.getResponseHeaders()::set);
            exchange.sendResponseHeaders(reply.status(), answer.length == 0 ? -1 : answer.length);
            exchange.getResponseBody().write(answer);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized CountDownLatch healed(Service service) {
        return service.healed;
    }

    private synchronized Reply unknownAddress() {
        violations.add("server: a request for no service, or a redirect was followed");
        return new Reply(404, "");
    }

    private synchronized Reply reply(Service service, HttpExchange exchange, byte[] body) {
        if (service.failure == 429) {
            return tooMany(service, 1);
        }
        if (service.failure != 0) {
            return new Reply(service.failure, secrets().toString(), Map.of("Location", root() + "/moved"));
        }
        try {
            Received message = read(service, exchange, body);
            long wait = secondsToWait(service, message.at());
            if (wait > 0) {
                violations.add(service.name + ": too many messages");
                return tooMany(service, wait);
            }
            service.received.add(message);
            return service.success;
        } catch (Violation e) {
            violations.add(service.name + ": " + e.getMessage());
            return new Reply(e.status, "{\"ok\":false}");
        }
    }

    private static long secondsToWait(Service service, Instant now) {
        long wait = 0;
        for (Rate rate : service.rates) {
            int oldest = service.received.size() - rate.messages();
            if (oldest >= 0) {
                Instant free = service.received.get(oldest).at().plus(rate.window());
                wait = Math.max(wait, Math.ceilDiv(Duration.between(now, free).toMillis(), 1000));
            }
        }
        return wait;
    }

    private static Reply tooMany(Service service, long seconds) {
        Map<String, String> header = Map.of("Retry-After", Long.toString(seconds));
        return switch (service.name) {
            case "telegram" -> new Reply(429, "{\"ok\":false,\"parameters\":{\"retry_after\":" + seconds + "}}");
            case "discord" -> new Reply(429, "{\"retry_after\":" + seconds + ".0,\"global\":false}", header);
            case "pagerduty" -> new Reply(429, "");
            default -> new Reply(429, "rate_limited", header);
        };
    }

    private Received read(Service service, HttpExchange exchange, byte[] body) throws Violation {
        if (!exchange.getRequestURI().getRawPath().equals(service.path)) {
            throw new Violation(Set.of("telegram", "discord").contains(service.name) ? 401 : 404, "unknown token");
        }
        if (service.name.equals("heartbeat")) {
            require(exchange.getRequestMethod().equals("GET"), "Uptime Kuma takes only GET");
            return new Received(clock.instant(), false, "", "");
        }
        require(exchange.getRequestMethod().equals("POST"), "not a POST");
        require("application/json".equals(exchange.getRequestHeaders().getFirst("Content-Type")), "wrong content type");
        require(body.length <= 512_000, "the body is larger than 512 KB");
        JsonNode json = json(body);
        return switch (service.name) {
            case "telegram" -> chat(telegram(json));
            case "discord" -> chat(discord(json, exchange.getRequestURI().getRawQuery()));
            case "slack" -> chat(slack(json));
            case "pagerduty" -> pagerDuty(json);
            default -> webhook(json, exchange.getRequestHeaders().getFirst("Authorization"));
        };
    }

    private Received chat(String text) {
        return new Received(clock.instant(), text.startsWith("RESOLVED"), "", text);
    }

    private static String telegram(JsonNode message) throws Violation {
        require(message.path("chat_id").asString().equals(CHAT), "chat not found");
        String text = text(message, "/text", 4096);
        require(!message.has("parse_mode"), "the text is parsed as markup");
        require(message.at("/link_preview_options/is_disabled").booleanValue(), "a link gets a preview");
        JsonNode entity = message.at("/entities/0");
        require(
                message.path("entities").size() == 1
                        && entity.path("type").asString().equals("pre")
                        && entity.path("offset").asInt(-1) == 0
                        && entity.path("length").intValue() == text.length(),
                "text outside of a pre entity can become a mention, a command or a link");
        return text;
    }

    private static String discord(JsonNode message, String query) throws Violation {
        require("wait=true".equals(query), "without wait=true, a lost message looks sent");
        String content = text(message, "/content", 2000);
        JsonNode mentions = message.at("/allowed_mentions/parse");
        require(mentions.isArray() && mentions.isEmpty(), "mentions are allowed");
        require(message.path("flags").intValue() == 4, "a link gets a preview");
        require(
                content.startsWith("```\n")
                        && content.endsWith("\n```")
                        && content.indexOf("```", 3) == content.length() - 3,
                "text outside of a code block is parsed as markup");
        return content.substring(3, content.length() - 3).strip();
    }

    private static String slack(JsonNode message) throws Violation {
        String notification = text(message, "/text", 4000);
        require(!notification.replaceAll("&(amp|lt|gt);", "").matches("(?s).*[&<>].*"), "the text is not escaped");
        for (String option : List.of("mrkdwn", "unfurl_links", "unfurl_media")) {
            require(!message.path(option).asBoolean(true), option + " is on");
        }
        require(!message.path("link_names").asBoolean(), "link_names is on");
        require(!message.path("blocks").isEmpty() && message.path("blocks").size() <= 50, "not 1 to 50 blocks");
        List<String> lines = new ArrayList<>();
        for (JsonNode block : message.path("blocks")) {
            require(block.path("type").asString().equals("rich_text"), "a block may be parsed as markup");
            for (JsonNode part : block.path("elements")) {
                require(part.path("type").asString().matches("rich_text_(section|preformatted)"), "invalid_blocks");
                for (JsonNode element : part.path("elements")) {
                    require(element.path("type").asString().equals("text"), "an element is a mention or a link");
                    lines.add(text(element, "/text", 3000));
                }
            }
        }
        return String.join("\n", lines);
    }

    private Received pagerDuty(JsonNode event) throws Violation {
        require(event.path("routing_key").asString().equals(ROUTING_KEY), "unknown token");
        String action = event.path("event_action").asString();
        require(Set.of("trigger", "resolve").contains(action), "wrong event_action");
        String summary = text(event, "/payload/summary", 1024);
        require(summary.getBytes(UTF_8).length <= 1024, "the summary has more than 1024 bytes");
        text(event, "/payload/source", Integer.MAX_VALUE);
        require(event.at("/payload/severity").asString().matches("critical|error|warning|info"), "wrong severity");
        time(event, "/payload/timestamp");
        String text =
                summary + "\n" + event.at("/payload/custom_details/description").asString();
        return new Received(clock.instant(), action.equals("resolve"), text(event, "/dedup_key", 255), text.strip());
    }

    private Received webhook(JsonNode group, String authorization) throws Violation {
        if (!("Bearer " + BEARER_TOKEN).equals(authorization)) {
            throw new Violation(401, "unknown token");
        }
        require("4".equals(group.path("version").stringValue(null)), "wrong version");
        require(group.path("truncatedAlerts").isInt() && group.path("alerts").size() == 1, "not one alert");
        for (String field : List.of("/groupKey", "/receiver", "/externalURL", "/alerts/0/generatorURL")) {
            require(group.at(field).isString(), field + " is not text");
        }
        for (String field : List.of(
                "/groupLabels", "/commonLabels", "/commonAnnotations", "/alerts/0/labels", "/alerts/0/annotations")) {
            require(
                    group.at(field).isObject() && group.at(field).valueStream().allMatch(JsonNode::isString),
                    field + " is not an object of texts");
        }
        JsonNode alert = group.at("/alerts/0");
        String status = group.path("status").asString();
        require(
                status.matches("firing|resolved")
                        && alert.path("status").asString().equals(status),
                "wrong status");
        boolean resolved = status.equals("resolved");
        require(time(alert, "/endsAt").isBefore(time(alert, "/startsAt")) != resolved, "endsAt contradicts the status");
        text(alert, "/labels/alertname", Integer.MAX_VALUE);
        require(alert.path("fingerprint").asString().matches("[0-9a-f]{16}"), "wrong fingerprint");
        String incident = text(alert, "/labels/incident", Integer.MAX_VALUE);
        String identity = group.path("groupKey") + " " + alert.path("labels") + " " + alert.path("fingerprint");
        require(identityOfIncident.computeIfAbsent(incident, _ -> identity).equals(identity), "the labels changed");
        String text = text(alert, "/annotations/summary", Integer.MAX_VALUE) + "\n"
                + alert.at("/annotations/description").asString();
        return new Received(clock.instant(), resolved, incident, text.strip());
    }

    private static JsonNode json(byte[] body) throws Violation {
        try {
            return JSON.readTree(body);
        } catch (JacksonException _) {
            throw new Violation(400, "the body is not JSON");
        }
    }

    /** A required text. Its length is in UTF-16 units, which is the stricter reading of "characters". */
    private static String text(JsonNode parent, String field, int limit) throws Violation {
        JsonNode text = parent.at(field);
        require(text.isString() && !text.asString().isBlank(), field + " is missing");
        require(text.asString().length() <= limit, field + " is longer than " + limit);
        require(UTF_8.newEncoder().canEncode(text.asString()), field + " has half of a surrogate pair");
        return text.asString();
    }

    private static Instant time(JsonNode parent, String field) throws Violation {
        try {
            return OffsetDateTime.parse(parent.at(field).asString()).toInstant();
        } catch (DateTimeParseException _) {
            throw new Violation(400, field + " is not a time");
        }
    }

    private static void require(boolean kept, String rule) throws Violation {
        if (!kept) {
            throw new Violation(400, rule);
        }
    }
}
