package io.raftkms.chaos.history;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.Workplace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * How the members reach the nodes: directly, or through one admitted relay on each node's host. Chains in raftkms.toml
 * have a relay of their own, with a certificate from the CA.
 */
final class NodeLinks implements AutoCloseable {
    private static final String RELAY_NEEDS_RESTART = "RK-1714";
    private static final String CERTIFIED = "certified";

    private final Site site;
    private final Shell shell;
    private final List<String> admitted = new ArrayList<>();
    private final Map<String, Path> homes = new HashMap<>();
    private final Map<String, ChildProcess> processes = new ConcurrentHashMap<>();

    NodeLinks(Site site, Shell shell) {
        this.site = site;
        this.shell = shell;
        if (site.has(Trait.RELAY)) {
            admitted.addAll(site.has(Trait.TWO_NODES) ? List.of("first", "second") : List.of("first"));
        }
    }

    /** The options of {@code chain add} and {@code chain set} for a validator's nodes. */
    String options(Validator validator) {
        List<Integer> ports = validator.chain.signerPorts();
        StringBuilder options = new StringBuilder(ports.size() > 1 ? " --shared-key" : "");
        for (int node = 0; node < ports.size(); node++) {
            options.append(
                    admitted.isEmpty()
                            ? " --validator tcp://127.0.0.1:" + ports.get(node)
                            : " --relay %s:%d,rpc=%d"
                                    .formatted(admitted.get(node), ports.get(node), validator.chain.rpcPort(node)));
        }
        return options + (admitted.isEmpty() ? " --rpc " + String.join(" --rpc ", validator.rpcSetting(site)) : "");
    }

    /** The admitted relay on a node's host; empty if the chain does not use one. */
    Optional<String> relayOf(Validator validator, int node) {
        return admitted.isEmpty() || validator.inFile ? Optional.empty() : Optional.of(admitted.get(node));
    }

    /** Whether RPC ends when the validator's nodes stop. */
    boolean readsOwnNodes(Validator validator) {
        return site.has(Trait.OWN_RPC) || relayOf(validator, 0).isPresent();
    }

    /** The home of each admitted relay, by name. A new key means a new home. */
    Map<String, Path> admittedHomes() {
        return admitted.stream().collect(Collectors.toMap(name -> name, homes::get));
    }

    void setUp(Operator operator) throws Exception {
        for (String name : admitted) {
            admit(operator, name, "");
        }
        if (site.has(Trait.RELAY) && site.has(Trait.CHAINS_IN_FILE)) {
            Path home = site.newPath(CERTIFIED);
            String members = site.members().stream()
                    .map(member ->
                            " --member 127.0.0.1:" + site.place(member).ports().peer())
                    .collect(Collectors.joining());
            Validator any = operator.validators().get(0);
            shell.run("cluster relay add " + CERTIFIED + " --ca " + site.ca + " --out " + home + members
                            + " --chain-id " + any.id() + " --validator tcp://127.0.0.1:"
                            + any.chain.signerPorts().get(0))
                    .required();
            homes.put(CERTIFIED, home);
            writeFileChains(operator);
            renewCertified(operator);
        }
    }

    /**
     * Moves the relays to a recovered cluster, with the command that the recovery has printed.
     *
     * @param known the {@link #admittedHomes} that the old data has
     */
    void move(Operator operator, Reply recovery, Map<String, Path> known) throws Exception {
        for (String name : admitted) {
            if (known.containsKey(name)) {
                shell.run(recovery.first("relay init " + name + " .*--move.*") + " --out " + homes.get(name))
                        .required();
            }
        }
        if (homes.containsKey(CERTIFIED)) {
            String command =
                    recovery.first("relay init \\S+ .*--move.*").replaceFirst("init \\S+", "init " + CERTIFIED);
            shell.run(command + " --out " + homes.get(CERTIFIED) + " --tls " + issueCertificate(operator))
                    .required();
        }
    }

    /** Brings in the first node's relay, if the old data has another name or another key for it. */
    boolean bringInUnknown(Operator operator, Map<String, Path> known) throws Exception {
        if (known.equals(admittedHomes())) {
            return false;
        }
        String name = admitted.get(0);
        operator.journal().count("relays that the bundle does not know");
        admit(operator, name, known.containsKey(name) ? " --replace" : "");
        for (String old : known.keySet()) {
            if (!admitted.contains(old)) {
                for (Validator validator : operator.validators()) {
                    if (!validator.inFile && validator.custody != Custody.OUTSIDE) {
                        operator.change("chain set " + validator.id() + options(validator))
                                .required();
                    }
                }
                operator.change("cluster relay revoke " + old).required();
            }
        }
        return true;
    }

    /** Moves the first node's chains to a relay with a new name, and revokes the old relay. */
    void replaceFirst(Operator operator) throws Exception {
        String old = admitted.set(0, "relay-" + homes.size());
        admit(operator, admitted.get(0), "");
        if (operator.validators().stream().anyMatch(one -> !one.inFile && one.custody != Custody.OUTSIDE)) {
            operator.change("cluster relay standby " + admitted.get(0) + " --for " + old)
                    .required();
        }
        // Both relays dial the same nodes here, and a node serves the new one only when the old one has gone.
        processes.remove(old).close();
        String retire = "cluster relay retire " + old;
        Patience.within(
                Patience.LONG,
                () -> shell.run(site.leader(), retire + " --dry-run").ok());
        operator.change(retire).required();
        operator.change("cluster relay revoke " + old).required();
    }

    /** Gives the first relay a new key under its old name. */
    void rekeyFirst(Operator operator) throws Exception {
        admit(operator, admitted.get(0), " --replace");
    }

    /** Makes every relay trust the CAs that the members trust now. */
    void followCa(Operator operator) throws Exception {
        for (String name : admitted) {
            init(name, homes.get(name));
            restart(name);
        }
        if (homes.containsKey(CERTIFIED)) {
            renewCertified(operator);
        }
    }

    /** Runs a command on the host of each relay that is in use. */
    void runOnEach(String command, String redirection) throws IOException, InterruptedException {
        for (String name : List.copyOf(processes.keySet())) {
            shell.run(command + configurationOf(name) + redirection).required();
        }
    }

    /** Renews the relay that has a certificate from the CA, if there is one. */
    void renewThroughPipe(Operator operator) throws IOException, InterruptedException {
        if (homes.containsKey(CERTIFIED)) {
            shell.run(Shell.pipe(
                            "cluster cert request --print" + configurationOf(CERTIFIED),
                            "cluster cert renew --ca " + site.ca + " --relay " + CERTIFIED
                                    + ofFileChains(operator, validator -> " --chain-id " + validator.id()),
                            "cluster cert install" + configurationOf(CERTIFIED)))
                    .required();
        }
    }

    private String configurationOf(String name) {
        return " -c " + homes.get(name).resolve("relay.toml");
    }

    void writeFileChains(Operator operator) throws IOException, InterruptedException {
        if (homes.containsKey(CERTIFIED)) {
            FileChains.replaceTables(
                    homes.get(CERTIFIED).resolve("relay.toml"), ofFileChains(operator, FileChains::nodeTables));
            if (processes.containsKey(CERTIFIED)) {
                processes.get(CERTIFIED).hangUp();
            }
        }
    }

    /** Updates the relays, and restarts those of a release that cannot do that. */
    void updateAll() throws Exception {
        for (String name : List.copyOf(processes.keySet())) {

            Reply reply = shell.run("relay update" + configurationOf(name));
            if (reply.text().contains(RELAY_NEEDS_RESTART)) {
                restart(name);
            } else {
                processes.get(name).followUpdate(reply.required().text());
            }
        }
    }

    private void renewCertified(Operator operator) throws IOException, InterruptedException {
        Workplace.copy(
                issueCertificate(operator).resolve("tls"), homes.get(CERTIFIED).resolve("tls"));
        restart(CERTIFIED);
    }

    private Path issueCertificate(Operator operator) throws IOException, InterruptedException {
        Path renewed = site.newPath("renewed");
        shell.run("cluster relay add " + CERTIFIED + " --ca " + site.ca + " --out " + renewed + " --member 127.0.0.1"
                        + ofFileChains(
                                operator,
                                validator -> " --chain-id " + validator.id() + " --validator tcp://127.0.0.1:"
                                        + validator.chain.signerPorts().get(0)))
                .required();
        return renewed;
    }

    private static String ofFileChains(Operator operator, Function<Validator, String> text) {
        return operator.validators().stream()
                .filter(validator -> validator.inFile)
                .map(text)
                .collect(Collectors.joining());
    }

    private void admit(Operator operator, String name, String options) throws Exception {
        Path home = site.newPath(name);
        String admission = init(name, home).first("cluster relay admit .*");
        homes.put(name, home);
        operator.change(admission + options).required();
        restart(name);
    }

    private Reply init(String name, Path home) throws IOException, InterruptedException {
        String invitation = shell.run(site.leader(), "cluster relay invite " + name)
                .required()
                .first("relay init .*--ca-fingerprint.*");
        return shell.run(invitation + " --out " + home).required();
    }

    private void restart(String name) throws IOException {
        Optional.ofNullable(processes.remove(name)).ifPresent(ChildProcess::close);
        List<String> command = shell.program.serving(
                "relay", "-c", homes.get(name).resolve("relay.toml").toString());
        processes.put(name, ChildProcess.start(name, command, site.directory().resolve(name + ".log")));
    }

    @Override
    public void close() {
        processes.values().forEach(ChildProcess::close);
    }
}
