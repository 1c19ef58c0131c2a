package io.raftkms.chaos.year;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.chaos.cluster.HttpPage.HttpGet;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** A real Prometheus with unchanged rules, and with the jobs and intervals of {@code deploy/prometheus/prometheus.yml}. */
final class Prometheus implements AutoCloseable {
    private final HttpClient http = HttpClient.newHttpClient();
    private final String address = "127.0.0.1:" + FreePorts.take();
    private final Path directory;
    private final Path rules;
    private volatile ChildProcess process;

    Prometheus(Path directory, Path rules) {
        this.directory = directory;
        this.rules = rules;
    }

    /** Starts it for these HTTP ports, and waits until it has scraped all of them and has evaluated the rules. */
    void start(List<Integer> members, List<Integer> relays) throws IOException {
        Path configuration = directory.resolve("prometheus.yml");
        Files.writeString(configuration, """
                global: {scrape_interval: 15s, evaluation_interval: 15s}
                rule_files: ["%s"]
                scrape_configs:
                  - {job_name: raftkms, static_configs: [{targets: [%s]}]}
                  - {job_name: relay, static_configs: [{targets: [%s]}]}
                """.formatted(rules, targets(members), targets(relays)));
        process = ChildProcess.start(
                "prometheus",
                List.of(
                        "prometheus",
                        "--config.file=" + configuration,
                        "--storage.tsdb.path=" + directory.resolve("prometheus"),
                        "--web.listen-address=" + address),
                directory.resolve("prometheus.log"));
        Waiting.until("a scrape of every target", () -> series("up == 1").size() == members.size() + relays.size());
        Waiting.until(
                "an evaluation of the rules",
                () -> !series("raftkms:chain_in_use").isEmpty());
    }

    private static String targets(List<Integer> ports) {
        return ports.stream().map(port -> "\"127.0.0.1:" + port + "\"").collect(Collectors.joining(", "));
    }

    /** The labels of each alert that has fired at any time since the start. */
    List<String> fired() throws IOException, InterruptedException {
        return series("max_over_time(ALERTS{alertstate=\"firing\"}[1d])");
    }

    /** The labels of each alert whose condition holds now, but not yet for long enough. */
    List<String> pending() throws IOException, InterruptedException {
        return series("ALERTS{alertstate=\"pending\"}");
    }

    private List<String> series(String query) throws IOException, InterruptedException {
        URI uri = URI.create(
                "http://" + address + "/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8));
        JsonNode answer =
                TestChain.JSON.readTree(HttpGet.of(http, uri, Waiting.LIMIT).body());
        if (!answer.path("status").asString().equals("success")) {
            throw new IOException(query + ": " + answer);
        }
        List<String> labels = new ArrayList<>();
        answer.at("/data/result").forEach(one -> labels.add(one.path("metric").toString()));
        return labels;
    }

    @Override
    public void close() {
        if (process != null) {
            process.close();
        }
    }
}
