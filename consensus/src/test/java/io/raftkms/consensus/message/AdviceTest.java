package io.raftkms.consensus.message;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AdviceTest {
    @Test
    void pathAndQuotesAreAddedLast() {
        Advice advice = Advice.of("run: ", Remedy.run("chain set").with("a;b", "--rpc", Placeholder.URL));

        assertThat(advice.sentence()).isEqualTo("run: raftkms chain set 'a;b' -c FILE --rpc URL");
        assertThat(advice.at("/my home/r.toml").sentence())
                .isEqualTo("run: raftkms chain set 'a;b' -c '/my home/r.toml' --rpc URL");
        assertThat(advice.remedies().get(0).arguments()).containsExactly("a;b", "--rpc", "URL");
        assertThat(advice.remedies().get(0).placeholders()).containsExactly(Placeholder.URL);
    }

    @Test
    void ownPathIsNotGivenToACommandForAnotherHost() {
        Advice advice = Advice.of(
                Remedy.run("reload").onMember("b"),
                Remedy.local("softsign show"),
                Remedy.run("doctor").at("c.toml"));

        assertThat(advice.at("a.toml")).isEqualTo(advice);
    }

    @Test
    void stepsThatAreNotPrintedKeepTheirOrder() {
        Remedy resume = Remedy.run("resume").chain("one");
        Advice advice = Advice.of(resume).then(Remedy.restartNode("one")).after(Remedy.stopOtherSigner("one"));

        assertThat(advice.sentence()).isEqualTo(resume.toString());
        assertThat(advice.remedies()).containsExactly(Remedy.stopOtherSigner("one"), resume, Remedy.restartNode("one"));
    }
}
