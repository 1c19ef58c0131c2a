package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// Beyond the times in the manual: for the status to notice a fault or its end, and for a busy machine.
const slack = 45 * time.Second

// An incident is over after this long without its problem.
const quiet = 30 * time.Second

var services = []string{"telegram", "discord", "slack", "pagerduty", "webhook"}

type message struct {
	Resolved bool
	Incident string
	Text     string
}

// The operator's side: stand-ins for the five services, and Prometheus with the shipped alerts.
type pager struct {
	*fleet
	requests io.Writer
	answers  *bufio.Reader
	expected int
}

// Plants faults, each of which must cause one message and one resolution at every service.
func (f *fleet) notify() {
	standIns := exec.Command("sh", "-c", os.Getenv("STAND_INS"))
	standIns.Stderr = os.Stderr
	p := &pager{fleet: f, requests: must(standIns.StdinPipe()), answers: bufio.NewReader(must(standIns.StdoutPipe()))}
	check(standIns.Start())
	prometheus := p.startPrometheus()
	defer func() { _ = prometheus.Process.Kill() }()

	p.configure()
	p.maintain()
	p.stoppedNode()
	p.deadRelay()
	p.lostMajority()
	p.stoppedMember()
	p.copiedKey()
	violations := ask[[]string](p, "violations")
	p.judge(len(violations) == 0, "the services' limits were kept %v", violations)
	p.searchSecrets()
}

func ask[T any](p *pager, request string) (answer T) {
	must(fmt.Fprintln(p.requests, request))
	check(json.Unmarshal(must(p.answers.ReadBytes('\n')), &answer))
	return answer
}

func (p *pager) received(service string) []message { return ask[[]message](p, "received "+service) }

// The messages since the test messages.
func (p *pager) incidents(service string) []message {
	return slices.DeleteFunc(p.received(service), func(m message) bool { return strings.Contains(m.Text, "a test message") })
}

func (p *pager) configure() {
	for i, member := range p.members {
		home := "m/" + member.name
		write(home+"/notify.toml", ask[string](p, "file"))
		command("reload", "-c", home+"/raftkms.toml")
		if i == 0 {
			named := within(slack, func() bool { return strings.Contains(member.get("/api/status"), `"notification"`) })
			p.judge(named, "the status names the members that lack the targets")
			printed, err := exec.Command(os.Getenv("RAFTKMS"), "notify", "test", "-c", home+"/raftkms.toml").Output()
			p.judge(err != nil && strings.Count(string(printed), "FAILED") == 2, "the test fails on those two members")
			// The stand-ins allow five messages in five seconds.
			time.Sleep(5 * time.Second)
		}
	}
	printed := onMember("notify", "test")
	p.judge(strings.Count(printed, ": sent") == 3*(len(services)+1), "every member sends a test message to every target")
	p.judge(within(3*time.Minute, func() bool { return p.members[0].get("/healthz/verdict?fail=degraded") != "" }), "the verdict is OK")
}

func (p *pager) maintain() {
	p.updateRelay()
	for _, member := range p.members {
		p.restart(member, syscall.SIGTERM)
	}
	// Exit code 25 only says that a vote was late.
	drill := exec.Command(os.Getenv("RAFTKMS"), "drill", "failover", "--rounds", "2", "--yes", "--report", "drill.json", "-c", "m/a/raftkms.toml")
	printed, _ := drill.CombinedOutput()
	write("drill.log", string(printed))
	p.judge(slices.Contains([]int{0, 25}, drill.ProcessState.ExitCode()), "a drill has run")
	p.silent(quiet, "a relay update, a rolling restart and a drill")
}

// The leader is killed during this incident, and one service hangs at its beginning.
func (p *pager) stoppedNode() {
	c := p.chains[1]
	ask[bool](p, "hang slack")
	before := c.missedBlocks()
	c.stop()
	within(time.Minute+slack, func() bool { return len(p.incidents("webhook")) > p.expected })
	time.Sleep(5 * time.Second)
	ask[bool](p, "heal slack")
	p.told("a stopped node", 0, "DOWN", c.id+":")
	p.restart(p.leader(), syscall.SIGKILL)
	p.silent(quiet+10*time.Second, "a killed leader")
	c.listen()
	cost := find(`cost (?:at least )?(\d+) block`, p.resolved("a stopped node")+" cost 0 blocks")
	missed := c.missedBlocks() - before
	counted := must(strconv.Atoi(cost))
	p.judge(counted <= missed && counted >= missed*8/10, "the resolution counts %d of the chain's %d missed blocks", counted, missed)
}

func (p *pager) deadRelay() {
	p.relay.signal(syscall.SIGKILL)
	p.told("a dead relay", time.Minute, "DOWN", fmt.Sprint(len(p.chains)-1, " more chains"))
	p.relay.start()
	p.resolved("a dead relay")
}

func (p *pager) lostMajority() {
	lost := p.members[:2]
	for _, member := range lost {
		member.signal(syscall.SIGKILL)
	}
	p.told("a lost majority", 30*time.Second, "DOWN", "no leader")
	beats := len(p.received("heartbeat"))
	p.silent(quiet+5*time.Second, "the same lost majority")
	p.judge(len(p.received("heartbeat")) == beats, "there is no heartbeat without a leader")
	for _, member := range lost {
		member.start()
	}
	p.resolved("a lost majority")
	p.judge(len(p.received("heartbeat")) > beats, "the heartbeat is back")
}

func (p *pager) stoppedMember() {
	p.members[0].signal(syscall.SIGTERM)
	p.told("a stopped member", 2*time.Minute, "DEGRADED", "member a")
	p.members[0].start()
	p.resolved("a stopped member")
}

func (p *pager) copiedKey() {
	c := p.chains[len(p.chains)-1]
	c.copied.Store(true)
	p.told("a second signer", 0, "DOWN", c.id+":")
	c.copied.Store(false)
	onMember("resume", "--chain-id", c.id)
	p.resolved("a second signer")
}

// Waits for one more message at every service, and compares the severity with the status and with Prometheus.
func (p *pager) told(fault string, patience time.Duration, verdict, words string) {
	began := time.Now()
	last := p.next(fault, patience+slack)
	p.judge(!last.Resolved && strings.Contains(last.Text, verdict+": ") && strings.Contains(last.Text, words) && time.Since(began) >= patience-5*time.Second,
		"%s is %s after %.0f s:\n%s", fault, verdict, time.Since(began).Seconds(), last.Text)
	down := p.members[2].get("/healthz/verdict") == ""
	p.judge(down == (verdict == "DOWN") && p.members[2].get("/healthz/verdict?fail=degraded") == "", "the health route agrees")
	wanted := map[string]string{"DOWN": "critical", "DEGRADED": "warning"}[verdict]
	var alerts []string
	agrees := within(slack, func() bool { var worst string; worst, alerts = p.alerts(); return worst == wanted })
	p.judge(agrees, "the worst alert is %s: %v", wanted, alerts)
}

func (p *pager) resolved(fault string) string {
	began := time.Now()
	last := p.next(fault, quiet+2*slack)
	all := p.incidents("pagerduty")
	same := len(all) >= 2 && all[len(all)-1].Incident == all[len(all)-2].Incident
	p.judge(last.Resolved && same, "%s is resolved after %.0f s:\n%s", fault, time.Since(began).Seconds(), last.Text)
	return last.Text
}

func (p *pager) next(fault string, limit time.Duration) message {
	p.expected++
	within(limit, func() bool {
		return !slices.ContainsFunc(services, func(service string) bool { return len(p.incidents(service)) < p.expected })
	})
	p.count(fault)
	all := p.incidents("telegram")
	p.expected = len(all)
	if len(all) == 0 {
		return message{}
	}
	return all[len(all)-1]
}

func (p *pager) silent(length time.Duration, event string) {
	time.Sleep(length)
	p.count(event)
}

func (p *pager) count(event string) {
	var counts []int
	for _, service := range services {
		counts = append(counts, len(p.incidents(service)))
	}
	p.judge(slices.Min(counts) == p.expected && slices.Max(counts) == p.expected, "after %s, each service has %d messages: %v", event, p.expected, counts)
}

func (p *pager) startPrometheus() *exec.Cmd {
	var members []string
	for _, member := range p.members {
		members = append(members, loopback(member.http))
	}
	write("prometheus.yml", fmt.Sprintf(`{global: {scrape_interval: 10s, evaluation_interval: 10s}, rule_files: [%q], scrape_configs: [
  {job_name: raftkms, static_configs: [{targets: %s}]}, {job_name: relay, static_configs: [{targets: [%q]}]}]}`,
		os.Getenv("ALERT_RULES"), must(json.Marshal(members)), loopback(p.relay.http)))
	prometheus := exec.Command("prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=tsdb", "--web.listen-address="+loopback(*basePort+40))
	check(prometheus.Start())
	return prometheus
}

// Returns the worst severity among the alerts. Pending alerts count, but not those about blocks of earlier faults.
func (p *pager) alerts() (worst string, names []string) {
	var answer struct {
		Data struct {
			Alerts []struct{ Labels map[string]string }
		}
	}
	_ = json.Unmarshal([]byte(body(http.Get("http://"+loopback(*basePort+40)+"/api/v1/alerts"))), &answer)
	for _, alert := range answer.Data.Alerts {
		name, severity := alert.Labels["alertname"], alert.Labels["severity"]
		if name == "RaftkmsMissingBlocks" {
			continue
		}
		if names = append(names, name+":"+severity); worst != "critical" {
			worst = severity
		}
	}
	slices.Sort(names)
	return worst, slices.Compact(names)
}

// Searches all that the members have written or show, except notify.toml itself.
func (p *pager) searchSecrets() {
	texts := map[string]string{"config check": command("config", "check", "m/a/raftkms.toml")}
	for _, member := range p.members {
		texts["the HTTP port of "+member.name] = member.get("/api/status") + member.get("/metrics")
	}
	check(filepath.WalkDir(".", func(path string, file fs.DirEntry, err error) error {
		if err == nil && file.Type().IsRegular() && file.Name() != "notify.toml" {
			// A member may have deleted the file meanwhile.
			content, _ := os.ReadFile(path)
			texts[path] = string(content)
		}
		return nil
	}))
	var leaks []string
	secrets := ask[[]string](p, "secrets")
	for place, text := range texts {
		if slices.ContainsFunc(secrets, func(secret string) bool { return strings.Contains(text, secret) }) {
			leaks = append(leaks, place)
		}
	}
	p.judge(len(secrets) > 0 && len(leaks) == 0, "none of %d secrets is in %d files and answers %v", len(secrets), len(texts), leaks)
}

func (c *chain) missedBlocks() (count int) {
	c.lock.Lock()
	defer c.lock.Unlock()
	for _, block := range c.blocks {
		if block.vote == absent {
			count++
		}
	}
	return count
}
