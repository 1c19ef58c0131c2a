package io.raftkms.consensus.reach;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Remedy;
import org.jspecify.annotations.NullMarked;

/**
 * What one caller saw when it dialed one port of a member. This is the only place that words it: {@link #sentence}
 * holds the observation, and {@link #advice} holds the guesses.
 *
 * @param from the caller, as a message names it: {@code a}, {@code relay r1} or {@code this host}
 * @param detail what else was seen, such as the name in a certificate; may be empty. It can come from another machine,
 *     so it is cut and reduced to printable ASCII. It stays the same as long as the fault does
 */
@NullMarked
public record ConnectionDiagnosis(String from, MemberPort to, ConnectionStage stage, String detail) {
    private static final int LONGEST_DETAIL = 200;

    public ConnectionDiagnosis {
        detail = detail.substring(0, Math.min(detail.length(), LONGEST_DETAIL)).replaceAll("[^ -~]", "?");
    }

    public boolean connected() {
        return stage == ConnectionStage.CONNECTED;
    }

    /** The diagnosis for a caller whose call has failed for this reason. A fault of the connection explains the call. */
    public ConnectionDiagnosis afterFailedCall(String why) {
        return connected() ? new ConnectionDiagnosis(from, to, ConnectionStage.NOT_READY, why) : this;
    }

    /** What was seen, without the two ends. */
    public String seen() {
        return stage.seen() + (detail.isEmpty() ? "" : " (" + detail + ")");
    }

    /** Who cannot reach whom, on which port, and what was seen. It has no final period. */
    public String sentence() {
        boolean reached = connected() || stage == ConnectionStage.NOT_READY;
        return from + (reached ? " reaches " : " cannot reach ") + to + ": " + seen();
    }

    /**
     * The likely causes and their cures, without a final period.
     *
     * @param running whether the member is known to run, because it answers on another port or to another caller
     */
    public Advice advice(boolean running) {
        return advice(running, String.valueOf(to.address().port()));
    }

    /**
     * Like {@link #advice(boolean)}, for several ports that look the same.
     *
     * @param ports their numbers, such as {@code 7000 and 7001}
     */
    public Advice advice(boolean running, String ports) {
        String host = to.address().host();
        String member = to.member().orElse("the member");
        String port = (ports.equals(String.valueOf(to.address().port())) ? "port " : "ports ") + ports;
        String open = "allow TCP from " + from + " to " + port + " on " + host + " in every firewall between them";
        String address = "check that " + host + " is the right address of " + member;
        return switch (stage) {
            case UNRESOLVED ->
                Advice.of("add " + host + " to DNS or to /etc/hosts for " + from + ", or correct the name");
            case NO_ROUTE, SILENT ->
                running
                        ? Advice.of(member + " is running, so a firewall or a route is the likely cause: " + open
                                + ", and " + address)
                        : orStart("the host is down, a firewall blocks the connection, or the address is wrong."
                                + " If the host is up, " + open + ", and " + address);
            case REFUSED ->
                running
                        ? Advice.of(member + " is running, so a firewall probably rejects the connection, or " + member
                                + " listens elsewhere: " + open + ", and " + address)
                        : orStart(member + " is stopped, a firewall rejects the connection, or the address is wrong."
                                + " If " + member + " runs, " + open + ", and " + address);
            case CLOSED -> {
                String forwarded = "check which program has " + port + " on " + host
                        + ", and that any proxy or published container port leads to " + member;
                yield running ? Advice.of(forwarded) : orStart(forwarded);
            }
            case STALLED ->
                running
                        ? Advice.of(member + " is running, so the path is the likely cause: check any proxy or"
                                + " firewall between " + from + " and " + port + " on " + host + ", and " + address)
                        : Advice.of("the process on " + port + " of " + host + " is frozen or overloaded, or is not "
                                + member + ". Check whether " + member + " is suspended, out of memory or waiting for"
                                + " its disk, and restart it if it does not recover");
            case LARGE_PACKETS_LOST ->
                Advice.of("the path between " + from + " and " + host + " probably drops large packets: lower the MTU"
                        + " on both hosts to that of the path (often a tunnel or VPN), or let ICMP \"packet too big\""
                        + " messages pass");
            case OTHER_PROGRAM ->
                Advice.of("another program has " + port + " on " + host + ", or the address is wrong: find the program"
                        + " there with `ss -ltnp` and free the port for " + member + ", or correct the address");
            case OTHER_CLUSTER ->
                Advice.of(host + " probably still runs an earlier cluster, or the address is wrong. If that cluster is"
                        + " no longer in use, stop its member on " + host + ", and install this cluster's home of "
                        + member + " there. Otherwise, correct the address");
            case OTHER_CA ->
                Advice.of("the two ends trust different CAs: compare their tls/ca.pem. If the CA is being replaced,"
                        + " finish that; see docs/members.md#renew-the-certificates");
            case OTHER_MEMBER ->
                Advice.of("the address of " + member + " is wrong, or " + host + " has the wrong home: " + address
                        + ", and that each host runs its own home");
            case OTHER_ADDRESS ->
                Advice.of("use the address that the certificate of " + member + " names. If " + member
                        + " has moved, renew its certificate for the new address");
            case EXPIRED ->
                Advice.of("check the clock of " + from + ". If it is right, renew the certificate of " + member
                        + "; see docs/members.md#renew-the-certificates");
            case NOT_YET_VALID ->
                Advice.of("the clock of " + from + " is probably behind, or the clock of the machine with the CA was"
                        + " ahead: correct it");
            case REVOKED ->
                Advice.of("if " + member + " was removed, stop it. Otherwise, renew its certificate; see"
                        + " docs/members.md#renew-the-certificates");
            case CERTIFICATE_REFUSED ->
                Advice.of("the certificate of " + from + " is expired, revoked, not admitted or from a CA that "
                        + member
                        + " does not trust, or the clock on " + host + " is wrong. Check that clock, and read the"
                        + " reason in the log of " + member);
            case NOT_READY ->
                Advice.of(member + " is starting or overloaded, or the path drops its large replies. If this lasts,"
                        + " read the log of " + member + ", and check the MTU between " + from + " and " + host);
            case CONNECTED -> Advice.NONE;
        };
    }

    private Advice orStart(String otherwise) {
        Advice advice = Advice.of(otherwise + ". If " + to.member().orElse("the member")
                + " is stopped, start it on its host with systemctl start raftkms");
        return to.member().map(name -> advice.then(Remedy.startMember(name))).orElse(advice);
    }
}
