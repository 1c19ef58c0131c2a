package io.raftkms.signer.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.config.ConfigurationReading.Problem;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every kind of mistake, each in a file that is otherwise correct. */
class ConfigurationProblemsTest {
    private static final Path FILE = Path.of("/home/kms/raftkms.toml");

    private static final String CHAIN = "[[chain]]\nid = \"c-1\"\n";
    private static final String KEY = "[[providers.softsign]]\nchain_ids = [\"c-1\"]\npath = \"k\"\n";
    private static final String VALIDATOR = "[[validator]]\nchain_id = \"c-1\"\naddr = \"tcp://h:1\"\n";
    private static final String CLUSTER = "[cluster]\nid = \"x\"\nself = \"a\"\n";

    private static String member(String name, int number, String rest) {
        return "[[cluster.member]]\nname = \"" + name + "\"\nnonce = \"000000000000000" + number
                + "\"\nhost = \"10.0.0." + number + "\"\n" + rest;
    }

    static Stream<Arguments> mistakes() {
        String deep = "/x".repeat(60) + "/s";
        return Stream.of(
                mistake("no TOML", "[[chain]]\nid = \n", "2:6", MessageCode.CONFIGURATION_SYNTAX, "expected"),
                mistake(
                        "curly quotes",
                        "[[chain]]\nid = \u201Cc-1\u201D\n",
                        "2:6",
                        MessageCode.CONFIGURATION_SYNTAX,
                        "a curly quote (U+201C)"),
                mistake(
                        "curly quote only at the end",
                        "[[chain]]\nid = \"c-1\u201D\n",
                        "2:11",
                        MessageCode.CONFIGURATION_SYNTAX,
                        "a curly quote (U+201D)"),
                mistake(
                        "no-break space",
                        "[[chain]]\nid =\u00A0\"c-1\"\n",
                        "2:5",
                        MessageCode.CONFIGURATION_SYNTAX,
                        "a no-break or other special space (U+00A0)"),
                mistake(
                        "dash of a word processor in a key",
                        "[[chain]]\nchain\u2013id = \"c-1\"\n",
                        "2:6",
                        MessageCode.CONFIGURATION_SYNTAX,
                        "a long dash (U+2013)"),
                mistake(
                        "dash of a word processor in a value",
                        "[[chain]]\nid = \"c\u20111\"\n",
                        "2:1",
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        "a long dash (U+2011)"),
                mistake(
                        "invisible character",
                        "[log]\nlevel = \"info\u200B\"\n",
                        "2:1",
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        "an invisible character (U+200B)"),
                mistake(
                        "address that is none",
                        CHAIN + KEY + VALIDATOR.replace("h:1", "10.0.0.256:26658"),
                        "8:1",
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        "10.0.0.256 is not a valid IP"),
                mistake(
                        "address that lacks a part",
                        "[http]\nlisten = \"10.0.1:26680\"\n",
                        "2:1",
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        "10.0.1 is not a valid IP"),
                mistake(
                        "address to bind to that is none",
                        CLUSTER + "bind = \"10.0.0.256\"\n" + member("a", 1, ""),
                        "4:1",
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        "is not a valid IP"),
                mistake(
                        "space in an address",
                        CHAIN + KEY + VALIDATOR.replace("tcp://", "tcp: //"),
                        "8:1",
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        "contains a space"),
                mistake(
                        "space in the address of a server",
                        CHAIN + "rpc = \"http: //127.0.0.1:26657\"\n",
                        "3:1",
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        "contains a space"),
                mistake(
                        "unknown table",
                        "[[chian]]\nid = \"c\"\n",
                        "1:1",
                        MessageCode.CONFIGURATION_UNKNOWN_KEY,
                        "mean \"chain\"?"),
                mistake(
                        "unknown setting",
                        CHAIN + "keyformat = 1\n",
                        "3:1",
                        MessageCode.CONFIGURATION_UNKNOWN_KEY,
                        "mean \"key_format\"?"),
                mistake(
                        "stray key",
                        "foo = 1\n",
                        "1:1",
                        MessageCode.CONFIGURATION_UNKNOWN_KEY,
                        "valid settings are cluster"),
                mistake(
                        "dashes",
                        "[http]\nListen = \"127.0.0.1:1\"\n",
                        "2:1",
                        MessageCode.CONFIGURATION_UNKNOWN_KEY,
                        "\"listen\"?"),
                mistake("missing key", "[[chain]]\n", "1:1", MessageCode.CONFIGURATION_MISSING_KEY, "missing id"),
                mistake(
                        "one bracket",
                        "[chain]\nid = \"c-1\"\n",
                        "1:1",
                        MessageCode.CONFIGURATION_WRONG_TYPE,
                        "[[chain]]"),
                mistake(
                        "number for text",
                        "[[chain]]\nid = 7\n",
                        "2:1",
                        MessageCode.CONFIGURATION_WRONG_TYPE,
                        "is a number"),
                mistake(
                        "text for boolean",
                        CHAIN + "shared_key = \"yes\"\n",
                        "3:1",
                        MessageCode.CONFIGURATION_WRONG_TYPE,
                        "true or false"),
                mistake(
                        "RPC over another protocol",
                        CHAIN + "rpc = \"tcp://127.0.0.1:26657\"\n",
                        "3:1",
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        "http://127.0.0.1:26657"),
                mistake(
                        "password in an address",
                        CHAIN + "rpc = \"http://me:word@127.0.0.1:26657\"\n",
                        "3:1",
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        "user name or query"),
                mistake(
                        "stop without RPC",
                        CHAIN + "stop_on_foreign_signature = true\n",
                        "3:1",
                        MessageCode.CONFIGURATION_CONFLICT,
                        "needs rpc"),
                mistake("chain id", "[[chain]]\nid = \"c 1\"\n", "2:1", MessageCode.CONFIGURATION_BAD_VALUE, "1-50"),
                mistake(
                        "chain twice",
                        CHAIN + CHAIN,
                        "4:1",
                        MessageCode.CONFIGURATION_CONFLICT,
                        "already configured at 2:1"),
                mistake(
                        "enum",
                        "[log]\nlevel = \"inf\"\n",
                        "2:1",
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        "mean \"info\"?"),
                mistake(
                        "listen",
                        "[http]\nlisten = \"26680\"\n",
                        "2:1",
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        "host:port"),
                mistake(
                        "host with an underscore",
                        CLUSTER
                                + member("a", 1, "")
                                + member("b", 2, "").replace("10.0.0.2", "signer_b")
                                + member("c", 3, ""),
                        "11:1",
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        "such as signer-b"),
                mistake(
                        "own Raft port for HTTP",
                        CLUSTER + member("a", 1, "") + "[http]\nlisten = \"10.0.0.1:26670\"\n",
                        "8:1",
                        MessageCode.CONFIGURATION_CONFLICT,
                        "port 26670 is this member's Raft port"),
                mistake(
                        "root as anchor",
                        "[audit]\nanchor = \"/\"\n",
                        "2:1",
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        "directory"),
                mistake(
                        "root as socket",
                        "[admin]\nsocket = \"/\"\n",
                        "2:1",
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        "directory"),
                mistake(
                        "listen port",
                        "[http]\nlisten = \"h:70000\"\n",
                        "2:1",
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        "host:port"),
                mistake(
                        "key format",
                        CHAIN + "key_format = { type = \"bech23\" }\n",
                        "3:16",
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        "\"bech32\"?"),
                mistake(
                        "prefixes",
                        CHAIN + "key_format = { type = \"bech32\", account_key_prefix = \"a\" }\n",
                        "3:1",
                        MessageCode.CONFIGURATION_MISSING_KEY,
                        "consensus_key_prefix"),
                mistake(
                        "state hook",
                        CHAIN + "state_hook = { cmd = [\"x\"], fail_closed = true }\n",
                        "3:1",
                        MessageCode.STATE_HOOK_UNSUPPORTED,
                        "not supported"),
                mistake(
                        "password of a YubiHSM",
                        CHAIN
                                + "[[providers.yubihsm]]\nadapter = { type = \"usb\" }\nauth = { key = 1 }\n"
                                + "keys = [{ key = 1, chain_ids = [\"c-1\"] }]\n",
                        "5:1",
                        MessageCode.CONFIGURATION_MISSING_KEY,
                        "password_file"),
                mistake(
                        "Vault without TLS",
                        CHAIN
                                + "[[providers.vault]]\nchain_ids = [\"c-1\"]\naddress = \"http://10.0.0.9:8200\"\n"
                                + "key = \"k\"\ntoken_file = \"t\"\n",
                        "5:1",
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        "https"),
                mistake(
                        "client certificate without its key",
                        CHAIN
                                + "[[providers.vault]]\nchain_ids = [\"c-1\"]\naddress = \"https://10.0.0.9:8200\"\n"
                                + "key = \"k\"\ntoken_file = \"t\"\nclient_cert = \"c\"\n",
                        "8:1",
                        MessageCode.CONFIGURATION_MISSING_KEY,
                        "client_cert and client_key"),
                mistake(
                        "name twice",
                        CHAIN + KEY + "name = \"a\"\n" + KEY + "name = \"a\"\n",
                        "10:1",
                        MessageCode.CONFIGURATION_CONFLICT,
                        "set name in its table"),
                mistake(
                        "PKCS#11 without label and id",
                        CHAIN
                                + "[[providers.pkcs11]]\nchain_ids = [\"c-1\"]\nmodule = \"m.so\"\ntoken = \"t\"\n"
                                + "pin_file = \"p\"\n",
                        "3:1",
                        MessageCode.CONFIGURATION_MISSING_KEY,
                        "label"),
                mistake(
                        "fortanixdsm",
                        "[[providers.fortanixdsm]]\napi_key = \"s\"\n",
                        "1:1",
                        MessageCode.UNSUPPORTED_PROVIDER,
                        "fortanixdsm"),
                mistake(
                        "address",
                        CHAIN + KEY + "[[validator]]\nchain_id = \"c-1\"\naddr = \"http://h:1\"\n",
                        "8:1",
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        "tcp://[id@]host:port"),
                mistake(
                        "quoted height",
                        CHAIN + KEY + VALIDATOR + "max_height = 5\n",
                        "9:1",
                        MessageCode.CONFIGURATION_WRONG_TYPE,
                        "max_height = \"5\""),
                mistake(
                        "height",
                        CHAIN + KEY + VALIDATOR + "max_height = \"5k\"\n",
                        "9:1",
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        "integer"),
                mistake(
                        "height bound",
                        CHAIN + KEY + VALIDATOR + "max_height = \"9999999999999999999\"\n",
                        "9:1",
                        MessageCode.CONFIGURATION_OUT_OF_RANGE,
                        "9223372036854775807"),
                mistake(
                        "unused but wrong",
                        CHAIN + KEY + VALIDATOR + "timeout = 70000\n",
                        "9:1",
                        MessageCode.CONFIGURATION_OUT_OF_RANGE,
                        "0 to 65535"),
                mistake(
                        "unknown chain",
                        CHAIN + KEY + "[[validator]]\nchain_id = \"c-2\"\naddr = \"h:1\"\n",
                        "7:1",
                        MessageCode.CONFIGURATION_UNKNOWN_CHAIN,
                        "mean \"c-1\"?"),
                mistake("no key", CHAIN + VALIDATOR, "4:1", MessageCode.CONFIGURATION_NO_KEY, "chain_ids"),
                mistake(
                        "two keys",
                        CHAIN + KEY + KEY.replace("\"k\"", "\"l\"") + VALIDATOR,
                        "9:1",
                        MessageCode.CONFIGURATION_AMBIGUOUS_KEY,
                        "/home/kms/k, /home/kms/l"),
                mistake(
                        "wrong key",
                        CHAIN + KEY + VALIDATOR + "key = \"l\"\n",
                        "9:1",
                        MessageCode.CONFIGURATION_NO_KEY,
                        "/home/kms/l is not"),
                mistake(
                        "not shared",
                        CHAIN + KEY + VALIDATOR + VALIDATOR.replace("h:1", "h:2"),
                        "10:1",
                        MessageCode.CONFIGURATION_KEY_NOT_SHARED,
                        "shared_key = true"),
                mistake(
                        "validator twice",
                        CHAIN + "shared_key = true\n" + KEY + VALIDATOR + VALIDATOR,
                        "12:1",
                        MessageCode.CONFIGURATION_CONFLICT,
                        "already configured at 9:1"),
                mistake(
                        "admin socket",
                        "[admin]\nsocket = \"" + deep + "\"\n",
                        "2:1",
                        MessageCode.SOCKET_PATH_TOO_LONG,
                        "/run/raftkms/admin.sock"),
                mistake(
                        "validator socket",
                        CHAIN + KEY + VALIDATOR.replace("tcp://h:1", "unix://" + deep),
                        "8:1",
                        MessageCode.SOCKET_PATH_TOO_LONG,
                        "bytes"),
                mistake(
                        "own name",
                        CLUSTER.replace("\"a\"", "\"node-x\"") + member("node-a", 1, ""),
                        "3:1",
                        MessageCode.CONFIGURATION_UNKNOWN_MEMBER,
                        "mean \"node-a\"?"),
                mistake(
                        "even",
                        CLUSTER + member("a", 1, "") + member("b", 2, ""),
                        "4:1",
                        MessageCode.EVEN_CLUSTER,
                        "allow_even = true"),
                mistake("no members", CLUSTER, "1:1", MessageCode.CONFIGURATION_MISSING_KEY, "missing member"),
                mistake(
                        "port",
                        CLUSTER + member("a", 1, "raft_port = 0\n"),
                        "8:1",
                        MessageCode.CONFIGURATION_OUT_OF_RANGE,
                        "1 to 65535"),
                mistake(
                        "port clash",
                        CLUSTER + member("a", 1, "peer_port = 26670\n"),
                        "8:1",
                        MessageCode.CONFIGURATION_CONFLICT,
                        "10.0.0.1:26670"),
                mistake(
                        "nonce",
                        CLUSTER + member("a", 1, "").replace("000000000000000", "x"),
                        "6:1",
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        "16 lower-case hex"),
                mistake(
                        "profile",
                        CLUSTER + "profile = \"wan\"\n" + member("a", 1, ""),
                        "4:1",
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        "mean \"lan\"?"),
                mistake(
                        "profile and timeouts",
                        CLUSTER + "profile = \"lan\"\ntimeout_min_ms = 100\ntimeout_max_ms = 200\n"
                                + member("a", 1, ""),
                        "4:1",
                        MessageCode.CONFIGURATION_CONFLICT,
                        "delete the lines timeout_min_ms and timeout_max_ms"),
                mistake(
                        "one timeout",
                        CLUSTER + "timeout_min_ms = 100\n" + member("a", 1, ""),
                        "4:1",
                        MessageCode.CONFIGURATION_MISSING_KEY,
                        "timeout_max_ms"),
                mistake(
                        "timeouts reversed",
                        CLUSTER + "timeout_min_ms = 200\ntimeout_max_ms = 100\n" + member("a", 1, ""),
                        "5:1",
                        MessageCode.CONFIGURATION_OUT_OF_RANGE,
                        "greater than timeout_min_ms"));
    }

    private static Arguments mistake(String name, String toml, String spot, MessageCode fault, String text) {
        return Arguments.of(name, toml, spot, fault, text);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mistakes")
    void namesPlaceKindAndWayOut(String name, String toml, String spot, MessageCode fault, String text) {
        List<Problem> problems = problems(toml);

        assertThat(problems).as(name).hasSize(1);
        assertThat(problems.get(0).spot()).hasToString(spot);
        assertThat(problems.get(0).fault()).isEqualTo(fault);
        assertThat(problems.get(0).text()).contains(text);
    }

    @Test
    void everyKindOfFaultHasAMistake() {
        assertThat(mistakes().map(mistake -> mistake.get()[3]))
                .containsOnly(
                        MessageCode.CONFIGURATION_SYNTAX,
                        MessageCode.CONFIGURATION_UNKNOWN_KEY,
                        MessageCode.CONFIGURATION_MISSING_KEY,
                        MessageCode.CONFIGURATION_WRONG_TYPE,
                        MessageCode.CONFIGURATION_OUT_OF_RANGE,
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        MessageCode.CONFIGURATION_CONFLICT,
                        MessageCode.CONFIGURATION_UNKNOWN_CHAIN,
                        MessageCode.CONFIGURATION_NO_KEY,
                        MessageCode.CONFIGURATION_AMBIGUOUS_KEY,
                        MessageCode.CONFIGURATION_KEY_NOT_SHARED,
                        MessageCode.CONFIGURATION_UNKNOWN_MEMBER,
                        MessageCode.EVEN_CLUSTER,
                        MessageCode.SOCKET_PATH_TOO_LONG,
                        MessageCode.UNSUPPORTED_PROVIDER,
                        MessageCode.STATE_HOOK_UNSUPPORTED);
    }

    @Test
    void showsAllMistakesAtOnceInTheOrderOfTheFile() {
        String toml = "[[validator]]\nadr = \"h:1\"\nmax_height = 3\n[[chain]]\nid = \"\"\n[log]\nformat = \"xml\"\n";

        assertThat(problems(toml))
                .extracting(problem -> problem.spot() + " " + problem.fault().name())
                .containsExactly(
                        "1:1 CONFIGURATION_MISSING_KEY",
                        "1:1 CONFIGURATION_MISSING_KEY",
                        "2:1 CONFIGURATION_UNKNOWN_KEY",
                        "3:1 CONFIGURATION_WRONG_TYPE",
                        "5:1 CONFIGURATION_BAD_VALUE",
                        "7:1 CONFIGURATION_BAD_VALUE");
    }

    @Test
    void neverShowsValuesOfProvidersThatItDoesNotKnow() {
        String toml = "[[providers.fortanixdsm]]\napi_key = \"hunter2\"\n[[providers.yubihsm]]\n"
                + "auth = { key = 1, password = \"hunter2\" }\n";

        assertThat(problems(toml))
                .hasSize(2)
                .noneMatch(problem -> problem.text().contains("hunter2"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"%s\"",
                "\"hunter2\"%s\"",
                "1hunter2",
                "'it's-hunter2'",
                "\"\"\"a\"\"\" hunter2",
                "[\"hunter2\"]",
                "{ hunter2 = 1 }"
            })
    void neverShowsAPassword(String value) {
        String password = value.formatted("hunter2".repeat(200));

        assertThat(problems("[[providers.yubihsm]]\nadapter = { type = \"usb\" }\nauth = { key = 1, password = "
                        + password + " }\n"))
                .isNotEmpty()
                .noneMatch(problem -> problem.text().contains("hunter2"));
        assertThat(problems(CHAIN + "rpc = \"http://me:hunter2@127.0.0.1/" + "x".repeat(2000) + "\"\n"))
                .noneMatch(problem -> problem.text().contains("hunter2"));
    }

    private static List<Problem> problems(String toml) {
        ConfigurationReading reading = ConfigurationFile.parse(toml, FILE);
        assertThat(reading).isInstanceOf(ConfigurationReading.Invalid.class);
        return ((ConfigurationReading.Invalid) reading).problems();
    }
}
