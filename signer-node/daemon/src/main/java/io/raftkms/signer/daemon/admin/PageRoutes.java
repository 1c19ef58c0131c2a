package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.admin.api.LiveReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.daemon.chain.ClusterBlocks;
import io.raftkms.signer.daemon.status.AnswersView;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The page of the cluster, for a browser: {@code /}, its files below {@code /page/}, and {@code /api/live}, a
 * {@link LiveReport}. All of them take only GET and HEAD.
 */
public final class PageRoutes implements RouteGroup {
    /** Nothing but the page's own files, and no text of a member ever becomes a script. */
    static final String CONTENT_SECURITY_POLICY = "default-src 'none'; script-src 'self'; style-src 'self';"
            + " img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'";

    /** Where the webjar has its files; the version is the one in pom.xml. */
    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";

    private static final String HTML = "text/html; charset=utf-8";
    private static final String STYLE = "text/css; charset=utf-8";
    private static final String SCRIPT = "text/javascript; charset=utf-8";

    static final List<PageFile> FILES = List.of(
            new PageFile("/", "page/index.html", HTML),
            new PageFile("/page/icon.svg", "page/icon.svg", "image/svg+xml"),
            new PageFile("/page/page.css", "page/page.css", STYLE),
            new PageFile("/page/page.js", "page/page.js", SCRIPT),
            new PageFile("/page/chains.js", "page/chains.js", SCRIPT),
            new PageFile("/page/tables.js", "page/tables.js", SCRIPT),
            new PageFile("/page/problems.js", "page/problems.js", SCRIPT),
            new PageFile("/page/blocks.js", "page/blocks.js", SCRIPT),
            new PageFile("/page/week.js", "page/week.js", SCRIPT),
            new PageFile("/page/incidents.js", "page/incidents.js", SCRIPT),
            new PageFile("/page/latency.js", "page/latency.js", SCRIPT),
            new PageFile("/page/leaders.js", "page/leaders.js", SCRIPT),
            new PageFile("/page/reports.js", "page/reports.js", SCRIPT),
            new PageFile("/page/text.js", "page/text.js", SCRIPT),
            new PageFile("/page/dom.js", "page/dom.js", SCRIPT),
            new PageFile("/page/uplot.js", UPLOT + "uPlot.iife.min.js", SCRIPT),
            new PageFile("/page/uplot.css", UPLOT + "uPlot.min.css", STYLE));

    private final AnswersView answers;
    private final LeaderHistory leaders;
    private final ClusterBlocks blocks;

    /** @param resource on the class path, from this package or absolute */
    record PageFile(String path, String resource, String contentType) {
        byte[] content() {
            try (InputStream file = PageRoutes.class.getResourceAsStream(resource)) {
                if (file == null) {
                    throw new IOException(resource + " is not on the class path");
                }
                return file.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    public PageRoutes(ClusterMember member, AnswersView answers) {
        this.answers = answers;
        this.leaders = LeaderHistory.of(member, System::nanoTime);
        this.blocks = new ClusterBlocks(member, System::nanoTime);
    }

    @Override
    public boolean readOnly() {
        return true;
    }

    @Override
    public void addTo(Router router) {
        FILES.forEach(file -> AdminRoutes.read(router, file.path()).handler(context -> send(context, file)));
        AdminRoutes.read(router, AdminRoute.LIVE).handler(context -> {
            harden(context.response());
            AdminRoutes.answer(
                    context,
                    answers.lastMinutes()
                            .thenApply(members -> LiveReport.of(members, leaders.latest(), blocks.join(members))));
        });
    }

    private static void send(RoutingContext context, PageFile file) {
        byte[] content = file.content();
        HttpServerResponse response = harden(context.response())
                .putHeader("content-type", file.contentType())
                .putHeader("content-length", String.valueOf(content.length));
        if (context.request().method().equals(HttpMethod.HEAD)) {
            response.end();
        } else {
            response.end(Buffer.buffer(content));
        }
    }

    private static HttpServerResponse harden(HttpServerResponse response) {
        // After an upgrade the browser must not mix files of two versions.
        return response.putHeader("cache-control", "no-store")
                .putHeader("content-security-policy", CONTENT_SECURITY_POLICY)
                .putHeader("x-content-type-options", "nosniff")
                .putHeader("referrer-policy", "no-referrer");
    }

    /** The latest changes of leadership that this member has seen since its start. */
    static final class LeaderHistory {
        static final int KEPT = 50;

        private final LongSupplier nanoTime;
        private final Deque<Change> changes = new ArrayDeque<>();

        private record Change(long atNanos, long term, Optional<String> leader) {
            /** Elections without a winner also have terms of their own, but change nothing. */
            boolean sameLeaderAs(Change other) {
                return leader.equals(other.leader) && (leader.isEmpty() || term == other.term);
            }
        }

        /** @param nanoTime a monotonic clock */
        LeaderHistory(LongSupplier nanoTime) {
            this.nanoTime = nanoTime;
        }

        /** Records from now on what this member sees. */
        static LeaderHistory of(ClusterMember member, LongSupplier nanoTime) {
            LeaderHistory history = new LeaderHistory(nanoTime);
            member.onLeadership(history::add);
            history.add(member.leadership());
            return history;
        }

        synchronized void add(Leadership leadership) {
            Optional<String> leader = leadership.leader().map(MemberId::name);
            Change change = new Change(nanoTime.getAsLong(), leadership.term(), leader);
            boolean news = changes.isEmpty() ? change.leader().isPresent() : !change.sameLeaderAs(changes.getLast());
            if (news) {
                changes.addLast(change);
            }
            if (changes.size() > KEPT) {
                changes.removeFirst();
            }
        }

        synchronized List<LiveReport.LeaderChange> latest() {
            long now = nanoTime.getAsLong();
            return changes.stream()
                    .map(one -> new LiveReport.LeaderChange(
                            TimeUnit.NANOSECONDS.toMillis(now - one.atNanos()),
                            one.term(),
                            one.leader().orElse(null)))
                    .toList();
        }
    }
}
