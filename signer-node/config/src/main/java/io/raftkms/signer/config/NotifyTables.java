package io.raftkms.signer.config;

import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_BAD_VALUE;
import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_CONFLICT;
import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_OUT_OF_RANGE;

import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.config.Section.Entry;
import io.raftkms.signer.config.Section.Key;
import io.raftkms.signer.config.Section.Table;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** The tables of {@link NotifyFile}, one for each service. */
@NullMarked
final class NotifyTables {
    /** Each target costs a queue, and a request for each message. */
    static final int MAX_TARGETS = 32;

    private static final Key<Verdict> FROM_DEGRADED = minSeverity(Verdict.DEGRADED);
    private static final Key<Verdict> FROM_DOWN = minSeverity(Verdict.DOWN);

    private static final Key<String> TOKEN =
            Key.required("token", NotifyValues.BOT_TOKEN, "Token of the bot, from @BotFather.");
    private static final Key<String> CHAT_ID = Key.required(
            "chat_id", NotifyValues.CHAT_ID, "Chat that gets the messages. The id of a group is negative.");
    private static final Key<URI> API_URL = Key.optional(
            "api_url", NotifyValues.BOT_API, URI.create("https://api.telegram.org"), "Address of the Bot API server.");
    private static final Table TELEGRAM = new Table(
            "[[telegram]]",
            "Sends messages through a Telegram bot. Start a chat with the bot, or add the bot to the group.",
            List.of(TOKEN, CHAT_ID, API_URL, FROM_DEGRADED));

    private static final Key<URI> DISCORD_URL =
            Key.required("url", NotifyValues.DISCORD_URL, "Webhook URL, from the channel's integrations.");
    private static final Table DISCORD =
            new Table("[[discord]]", "Sends messages to a Discord channel.", List.of(DISCORD_URL, FROM_DEGRADED));

    private static final Key<URI> SLACK_URL =
            Key.required("url", NotifyValues.HTTPS_URL, "URL of an incoming webhook.");
    private static final Table SLACK =
            new Table("[[slack]]", "Sends messages to a Slack channel.", List.of(SLACK_URL, FROM_DEGRADED));

    private static final Key<String> ROUTING_KEY =
            Key.required("routing_key", NotifyValues.ROUTING_KEY, "Integration key of an Events API v2 integration.");
    private static final Key<URI> EVENTS_URL = Key.optional(
            "url",
            NotifyValues.HTTPS_URL,
            URI.create("https://events.pagerduty.com/v2/enqueue"),
            "Address of the Events API. For an account in the EU, use `https://events.eu.pagerduty.com/v2/enqueue`.");
    private static final Table PAGERDUTY = new Table(
            "[[pagerduty]]",
            "Triggers and resolves PagerDuty alerts. `DOWN` is `critical`, and `DEGRADED` is `warning`.",
            List.of(ROUTING_KEY, EVENTS_URL, FROM_DOWN));

    private static final Key<URI> WEBHOOK_URL = Key.required("url", NotifyValues.URL, "Address of the receiver.");
    private static final Key<String> BEARER_TOKEN =
            Key.unset("bearer_token", NotifyValues.BEARER_TOKEN, "none", "Token for the `Authorization` header.");
    private static final Table WEBHOOK = new Table(
            "[[webhook]]",
            "Posts the body of Alertmanager's webhook, version 4. The labels are `alertname`, `severity` (`critical` or"
                    + " `warning`), `concern`, `cluster` and `incident`. The annotations are `summary`, `description`,"
                    + " `member` and `chains`.",
            List.of(WEBHOOK_URL, BEARER_TOKEN, FROM_DEGRADED));

    private static final Key<URI> HEARTBEAT_URL =
            Key.required("url", NotifyValues.URL, "Ping URL of Healthchecks.io, or push URL of Uptime Kuma.");
    private static final Table HEARTBEAT = new Table(
            "[[heartbeat]]",
            "The leader requests this URL with `GET` every 30 s. The service alerts you when the requests stop.",
            List.of(HEARTBEAT_URL));

    /** In the order of the documentation. */
    static final List<Table> ALL = List.of(TELEGRAM, DISCORD, SLACK, PAGERDUTY, WEBHOOK, HEARTBEAT);

    private static final List<Key<List<Entry<Unnamed>>>> SERVICES = List.of(
            service("telegram", TELEGRAM, NotifyTables::telegram),
            service("discord", DISCORD, NotifyTables::discord),
            service("slack", SLACK, NotifyTables::slack),
            service("pagerduty", PAGERDUTY, NotifyTables::pagerDuty),
            service("webhook", WEBHOOK, NotifyTables::webhook),
            service("heartbeat", HEARTBEAT, NotifyTables::heartbeat));

    static final Table FILE = new Table(NotifyFile.NAME, "", List.copyOf(SERVICES));

    /** A target without its name, which depends on the tables before it. */
    private interface Unnamed {
        NotifyTarget named(String name);
    }

    private NotifyTables() {}

    /** The targets, service by service. They are complete only if the reading has no problem afterward. */
    static List<NotifyTarget> read(Section file) {
        List<NotifyTarget> targets = new ArrayList<>();
        Set<String> fingerprints = new HashSet<>();
        for (Key<List<Entry<Unnamed>>> service : SERVICES) {
            int number = 0;
            for (Entry<Unnamed> entry : file.read(service).orElse(List.of())) {
                number++;
                NotifyTarget target = entry.value().named(service.name() + (number == 1 ? "" : " #" + number));
                targets.add(target);
                if (!fingerprints.add(target.fingerprint())) {
                    String text = "this [[" + service.name() + "]] table repeats an earlier table";
                    file.reading().problem(entry.section().start(), CONFIGURATION_CONFLICT, text);
                }
            }
        }
        if (targets.size() > MAX_TARGETS) {
            String text = "the file has " + targets.size() + " targets; the limit is " + MAX_TARGETS;
            file.reading().problem(file.start(), CONFIGURATION_OUT_OF_RANGE, text);
        }
        return List.copyOf(targets);
    }

    private static Unnamed telegram(Section table) {
        Optional<String> botId = table.read(TOKEN).map(token -> token.substring(0, token.indexOf(':')));
        if (botId.isPresent() && botId.equals(table.read(CHAT_ID))) {
            table.problem(
                    CHAT_ID, CONFIGURATION_BAD_VALUE, "is the id of the bot itself; give the id of your chat or group");
        }
        return name -> new NotifyTarget.Telegram(
                name, table.value(FROM_DEGRADED), table.value(API_URL), table.value(TOKEN), table.value(CHAT_ID));
    }

    private static Unnamed discord(Section table) {
        return name -> new NotifyTarget.Discord(name, table.value(FROM_DEGRADED), table.value(DISCORD_URL));
    }

    private static Unnamed slack(Section table) {
        return name -> new NotifyTarget.Slack(name, table.value(FROM_DEGRADED), table.value(SLACK_URL));
    }

    private static Unnamed pagerDuty(Section table) {
        return name -> new NotifyTarget.PagerDuty(
                name, table.value(FROM_DOWN), table.value(EVENTS_URL), table.value(ROUTING_KEY));
    }

    private static Unnamed webhook(Section table) {
        return name -> new NotifyTarget.Webhook(
                name, table.value(FROM_DEGRADED), table.value(WEBHOOK_URL), table.read(BEARER_TOKEN));
    }

    private static Unnamed heartbeat(Section table) {
        return name -> new NotifyTarget.Heartbeat(name, table.value(HEARTBEAT_URL));
    }

    private static Key<List<Entry<Unnamed>>> service(String name, Table table, Function<Section, Unnamed> read) {
        Function<Section, Optional<Unnamed>> ifSound = section -> {
            Unnamed target = read.apply(section);
            return section.ifSound(() -> target);
        };
        return Key.unset(name, ValueTypes.tables(table, ifSound), "none", "");
    }

    private static Key<Verdict> minSeverity(Verdict byDefault) {
        return Key.optional("min_severity", NotifyValues.SEVERITY, byDefault, "Lowest severity that is sent.");
    }
}
