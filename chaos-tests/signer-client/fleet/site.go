package main

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

// A member or the relay. Its home and its log are in the current directory.
type process struct {
	name  string
	words []string
	under []string // the command that runs the launcher, if any
	http  int
	pid   int
}

type site struct {
	members []*process
	relay   *process
}

func newSite() *site {
	s := &site{relay: &process{name: "relay", words: []string{"relay", "-c", "relay/relay.toml"}, http: *basePort + 30}}
	for i, name := range []string{"a", "b", "c"} {
		words := []string{"start", "-c", "m/" + name + "/raftkms.toml"}
		s.members = append(s.members, &process{name: name, words: words, http: *basePort + 10*i + 2})
	}
	return s
}

func (s *site) processes() []*process { return append(slices.Clone(s.members), s.relay) }

func (s *site) start() {
	words := []string{"cluster", "init", "--out", "m"}
	for _, member := range s.members {
		words = append(words, "--member", fmt.Sprintf("%s=%s,http=%d", member.name, loopback(member.http-2), member.http))
	}
	command(words...)
	for _, member := range s.members {
		member.start()
	}
	s.awaitAllMembers()
	invitation := find(`(relay init .*--ca-fingerprint.*)`, onMember("cluster", "relay", "invite", "r"))
	created := command(append(strings.Fields(invitation), "--out", "relay")...)
	onMember("cluster", "relay", "admit", "r", "--fingerprint", find(`--fingerprint (\S+)`, created))
	write("relay/relay.toml", strings.Replace(read("relay/relay.toml"), "[relay]\n", fmt.Sprintf("[relay]\nhttp = %q\n", loopback(s.relay.http)), 1))
	s.relay.start()
}

// Imports the chains from one tmkms.toml, sets their ports through the exported file, and enrolls their keys.
func (s *site) add(chains []*chain) {
	check(os.Mkdir("old", 0o700))
	tables := ""
	for _, c := range chains {
		key := must(os.Getwd()) + "/old/" + c.id
		write(key, base64.StdEncoding.EncodeToString(c.key[:32]))
		tables += fmt.Sprintf("[[chain]]\nid = %q\n[[validator]]\nchain_id = %[1]q\naddr = \"tcp://%s\"\n"+
			"[[providers.softsign]]\nchain_ids = [%[1]q]\npath = %[3]q\n", c.id, loopback(c.port+2*len(chains)), key)
	}
	write("old/tmkms.toml", tables)
	onMember("chain", "add", "--from", "old/tmkms.toml", "--relay", "r", "--no-relay-rpc", "--yes")
	exported := regexp.MustCompile(`(?m)^(relays|relay_rpc|stop_on_foreign_signature) = .*\n`).ReplaceAllString(onMember("chain", "export"), "")
	for _, c := range chains {
		id, settings := fmt.Sprintf("\nid = %q\n", c.id), fmt.Sprintf("relays = [\"r:%d,rpc=off\"]\n", c.port)
		if !*noRPC {
			settings = fmt.Sprintf("relays = [\"r:%d,rpc=%d\"]\nstop_on_foreign_signature = true\n", c.port, c.port+1)
		}
		exported = strings.Replace(exported, id, id+settings, 1)
	}
	write("chains.toml", exported)
	onMember("chain", "apply", "chains.toml", "--yes")
	admin := http.Client{Timeout: time.Minute, Transport: &http.Transport{
		MaxConnsPerHost: 8,
		DialContext: func(context.Context, string, string) (net.Conn, error) {
			return net.Dial("unix", "m/a/data/admin.sock")
		},
	}}
	var enrolled sync.Map
	await("the enrolment of all keys", func() bool {
		var calls sync.WaitGroup
		done := true
		for _, c := range chains {
			if _, known := enrolled.Load(c); known {
				continue
			}
			done = false
			calls.Add(1)
			go func() {
				defer calls.Done()
				request := strings.NewReader(fmt.Sprintf(`{"chain_id":%q,"initial_height":1}`, c.id))
				var reply struct{ Done any }
				_ = json.Unmarshal([]byte(body(admin.Post("http://localhost/v1/state/init", "application/json", request))), &reply)
				if reply.Done != nil && reply.Done != false {
					enrolled.Store(c, true)
				}
			}()
		}
		calls.Wait()
		return done
	})
}

func (s *site) leader() (leader *process) {
	await("a leader", func() bool {
		return slices.ContainsFunc(s.members, func(member *process) bool {
			leader = member
			return sum(member.get("/metrics"), "raftkms_leader") == 1
		})
	})
	return leader
}

func (s *site) awaitAllMembers() {
	leader := s.leader()
	await("all members", func() bool {
		metrics := leader.get("/metrics")
		if sum(metrics, "raftkms_leader") == 0 {
			leader = s.leader()
		}
		return sum(metrics, "raftkms_failures_tolerated") == 1
	})
}

func (s *site) restart(member *process, signal syscall.Signal) {
	member.signal(signal)
	await("the exit of "+member.name, func() bool { return syscall.Kill(member.pid, 0) != nil })
	member.start()
	await("the start of "+member.name, func() bool { return member.get("/readyz") != "" })
	s.awaitAllMembers()
}

func (s *site) updateRelay() {
	s.relay.pid = must(strconv.Atoi(find(`process (\d+) has taken over`, command("relay", "update", "-c", "relay/relay.toml"))))
}

func (s *site) kill() {
	for _, p := range s.processes() {
		p.signal(syscall.SIGKILL)
	}
}

func (p *process) start() {
	log := must(os.OpenFile(p.name+".log", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600))
	defer log.Close()
	line := slices.Concat(p.under, []string{os.Getenv("RAFTKMS")}, p.words)
	child := exec.Command(line[0], line[1:]...)
	child.Stdout, child.Stderr = log, log
	check(child.Start())
	p.pid = child.Process.Pid
	go func() { _ = child.Wait() }()
}

func (p *process) signal(signal syscall.Signal) {
	if p.pid != 0 {
		_ = syscall.Kill(p.pid, signal)
	}
}

func (p *process) get(path string) string {
	return body((&http.Client{Timeout: 20 * time.Second}).Get("http://" + loopback(p.http) + path))
}

func (p *process) proc(file string) string { return read(fmt.Sprintf("/proc/%d/%s", p.pid, file)) }

// The processor time so far, in hundredths of a second.
func (p *process) ticks() float64 {
	fields := strings.Fields(find(`.*\) (.*)`, p.proc("stat")))
	return must(strconv.ParseFloat(fields[11], 64)) + must(strconv.ParseFloat(fields[12], 64))
}

// Returns nothing unless the call has succeeded.
func body(response *http.Response, err error) string {
	if err != nil {
		return ""
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		return ""
	}
	return string(text)
}

// Adds up all series of a metric.
func sum(metrics, name string) (total float64) {
	for _, line := range strings.Split(metrics, "\n") {
		if strings.HasPrefix(line, name+" ") || strings.HasPrefix(line, name+"{") {
			total += must(strconv.ParseFloat(line[strings.LastIndex(line, " ")+1:], 64))
		}
	}
	return total
}

func onMember(words ...string) string { return command(append(words, "-c", "m/a/raftkms.toml")...) }

// Runs a command, and repeats it while it reports that there is no leader.
func command(words ...string) (output string) {
	await(strings.Join(words, " "), func() bool {
		var complaint strings.Builder
		child := exec.Command(os.Getenv("RAFTKMS"), words...)
		child.Stderr = &complaint
		printed, err := child.Output()
		if err != nil && (child.ProcessState.ExitCode() != 32 || words[0] == "relay") {
			panic(fmt.Sprintf("%v: %v\n%s%s", words, err, printed, &complaint))
		}
		output = string(printed)
		return err == nil
	})
	return output
}

func await(what string, done func() bool) {
	if !within(3*time.Minute, done) {
		panic("timed out waiting for " + what)
	}
}

func within(limit time.Duration, done func() bool) bool {
	for began := time.Now(); !done(); time.Sleep(500 * time.Millisecond) {
		if time.Since(began) > limit {
			return false
		}
	}
	return true
}

func find(pattern, text string) string {
	match := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if match == nil {
		panic("no " + pattern + " in " + text)
	}
	return match[1]
}

func loopback(port int) string { return fmt.Sprint("127.0.0.1:", port) }
func read(file string) string  { return string(must(os.ReadFile(file))) }
func write(file, text string)  { check(os.WriteFile(file, []byte(text), 0o600)) }

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
