// Measures a new cluster with a relay and many simulated chains. chaos-tests/benchmarks/fleet describes the phases.
package main

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

var (
	size      = flag.Int("chains", 40, "number of chains")
	blockTime = flag.Duration("block", time.Second, "time between blocks")
	length    = flag.Duration("time", time.Minute, "length of the phase steady")
	noRPC     = flag.Bool("no-rpc", false, "do not watch the chains")
	basePort  = flag.Int("port", 21000, "the lowest port to use")

	aloneOptions = flag.String("alone-options", "-XX:TieredStopAtLevel=4", "RAFTKMS_JAVA_OPTS of the member in the phase alone")
)

var phases = map[string]func(*fleet){
	"steady":        func(f *fleet) { f.missNothing("steady", func() { time.Sleep(*length) }) },
	"update":        func(f *fleet) { f.missNothing("relay update", func() { f.updateRelay(); settle() }) },
	"restart":       (*fleet).restartAll,
	"overload":      (*fleet).overload,
	"failover":      (*fleet).failover,
	"alone":         (*fleet).alone,
	"second-signer": (*fleet).secondSigner,
	"showcase":      (*fleet).showcase,
	"commands":      (*fleet).commands,
	"notify":        (*fleet).notify,
	"audit":         (*fleet).audit,
}

// What the nodes have seen during one measurement.
type figures struct {
	began, lastMiss time.Time
	took, longest   time.Duration
	blocks, missed  int
	waits, ages     []time.Duration
	calls           map[string]int
}

func (f figures) rate() float64 { return float64(len(f.waits)) / f.took.Seconds() }

type tally struct {
	lock    sync.Mutex
	figures figures
}

func (t *tally) add(change func(*figures)) {
	t.lock.Lock()
	defer t.lock.Unlock()
	change(&t.figures)
}

// Returns the figures since the last call, so no block falls between two measurements.
func (t *tally) take() (taken figures) {
	t.add(func(f *figures) { taken, *f = *f, figures{began: time.Now(), calls: map[string]int{}} })
	taken.took = time.Since(taken.began)
	return taken
}

type fleet struct {
	*site
	chains   []*chain
	tally    tally
	pace     atomic.Int64
	counters map[string]float64
	failed   bool
}

func main() {
	flag.Parse()
	chosen := flag.Args()
	if len(chosen) == 0 {
		chosen = []string{"steady", "update", "restart", "overload", "second-signer"}
	}
	if slices.ContainsFunc(chosen, func(name string) bool { return phases[name] == nil }) {
		fmt.Fprintln(os.Stderr, "fleet: give the options first, and then some of", slices.Sorted(maps.Keys(phases)))
		os.Exit(2)
	}
	if !run(chosen) {
		os.Exit(1)
	}
}

func run(chosen []string) bool {
	f := &fleet{site: newSite(), counters: map[string]float64{}}
	defer f.kill()
	ended := make(chan os.Signal, 1)
	signal.Notify(ended, syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	go func() { <-ended; f.kill(); os.Exit(1) }()

	f.tally.take()
	for i := range *size {
		f.chains = append(f.chains, newChain(i, &f.tally))
	}
	f.start()
	if slices.Contains(chosen, "showcase") || slices.Contains(chosen, "commands") {
		f.prepareShowcase()
	}
	f.add(f.chains)
	for _, c := range f.chains {
		c.listen()
	}
	for _, c := range f.chains {
		await("the signer of "+c.id, func() bool { _, err := c.signer.GetPubKey(); return err == nil })
	}
	f.usage(time.Second)
	fmt.Printf("%d chains with blocks of %v, set up in %.0f s\n", *size, *blockTime, f.tally.take().took.Seconds())
	f.pace.Store(int64(*blockTime))
	for _, c := range f.chains {
		go c.run(&f.pace)
	}
	go f.sampleAges()
	for _, name := range chosen {
		phases[name](f)
	}
	return !f.failed
}

func (f *fleet) sampleAges() {
	for range time.Tick(time.Second) {
		for _, c := range f.chains {
			age := c.age()
			f.tally.add(func(f *figures) { f.ages = append(f.ages, age) })
		}
	}
}

func (f *fleet) restartAll() {
	leader := f.leader()
	f.missNothing("restart of the followers", func() {
		for _, member := range f.members {
			if member != leader {
				f.restart(member, syscall.SIGTERM)
			}
		}
	})
	f.missNothing("restart of the leader", func() { f.restart(f.leader(), syscall.SIGTERM); settle() })
}

// Stands for a member on a host of its own, although such a host has a second processor for C2.
func (f *fleet) alone() {
	member := f.members[0]
	if member == f.leader() {
		member = f.members[1]
	}
	for _, p := range append(f.processes(), &process{pid: os.Getpid()}) {
		check(exec.Command("taskset", "--all-tasks", "--cpu-list", "--pid", "0", strconv.Itoa(p.pid)).Run())
	}
	member.under = []string{"taskset", "--cpu-list", "1", "env", "RAFTKMS_JAVA_OPTS=" + *aloneOptions}
	f.missNothing("restart of a follower on a processor of its own", func() { f.restart(member, syscall.SIGTERM) })
	f.missNothing("that member leads", func() {
		onMember("cluster", "transfer", "--to", member.name)
		time.Sleep(*length)
	})
}

func (f *fleet) failover() {
	f.measure("frozen leader", func() {
		leader := f.leader()
		leader.signal(syscall.SIGSTOP)
		settle()
		leader.signal(syscall.SIGCONT)
		settle()
	})
	f.measure("killed leader", func() { f.restart(f.leader(), syscall.SIGKILL) })
}

// Makes the blocks faster until the cluster falls behind, and then offers twice the highest rate that was signed.
func (f *fleet) overload() {
	votesPerBlock := float64(2 * *size)
	offer := func(rate float64) { f.pace.Store(int64(votesPerBlock / rate * float64(time.Second))) }
	signed := func() (votes int) {
		f.tally.add(func(f *figures) { votes = len(f.waits) })
		return votes
	}
	peak := 1.0
	f.measure("rising load", func() {
		const step = 3 * time.Second
		for rate := 1.5 * votesPerBlock / blockTime.Seconds(); ; rate *= 1.5 {
			previous := time.Duration(f.pace.Load())
			offer(rate)
			time.Sleep(previous)
			before := signed()
			time.Sleep(step)
			if peak = max(peak, float64(signed()-before)/step.Seconds()); peak < 0.85*rate {
				return
			}
		}
	})
	offer(2 * peak)
	loaded := f.measure("twice the peak", func() { time.Sleep(10 * time.Second); f.pace.Store(int64(*blockTime)) })
	after := f.measure("after the load", func() { time.Sleep(12 * time.Second) })
	recovery := max(0, after.lastMiss.Sub(after.began))
	f.judge(loaded.rate() >= 0.8*peak && recovery <= 10*time.Second,
		"%.0f votes a second at the peak, and %.0f (%.0f %%) under twice that load; the last block was missed %.1f s after the load",
		peak, loaded.rate(), 100*loaded.rate()/peak, recovery.Seconds())
}

func (f *fleet) secondSigner() {
	if *noRPC {
		return
	}
	c, began := f.chains[len(f.chains)-1], time.Now()
	c.copied.Store(true)
	noticed := within(70*time.Second, func() bool {
		return c.refused.Load() && sum(f.members[0].get("/metrics"), "raftkms_key_second_signer") == 1
	})
	f.judge(noticed, "second signer noticed: %t, after %.0f s", noticed, time.Since(began).Seconds())
}

func (f *fleet) missNothing(title string, work func()) {
	missed := f.measure(title, work).missed
	f.judge(missed == 0, "%s: %d blocks missed", title, missed)
}

func (f *fleet) judge(ok bool, format string, values ...any) {
	f.failed = f.failed || !ok
	fmt.Printf(map[bool]string{true: "ok      ", false: "FAILED  "}[ok]+format+"\n", values...)
}

func (f *fleet) measure(title string, work func()) figures {
	work()
	seen := f.tally.take()
	fmt.Printf("\n%s, %.0f s from %s: %d of %d blocks missed, %.0f votes a second\n",
		title, seen.took.Seconds(), seen.began.Format(time.TimeOnly), seen.missed, seen.blocks, seen.rate())
	if seen.missed > 0 {
		fmt.Printf("  last missed block after %.1f s\n", seen.lastMiss.Sub(seen.began).Seconds())
	}
	fmt.Printf("  wait for a vote: p50 %.1f ms, p99 %.0f ms; longest request %d ms\n",
		1000*percentile(seen.waits, 50), 1000*percentile(seen.waits, 99), seen.longest.Milliseconds())
	if !*noRPC {
		total, parts := 0.0, ""
		for _, path := range slices.Sorted(maps.Keys(seen.calls)) {
			calls := float64(seen.calls[path]) / float64(seen.blocks)
			total, parts = total+calls, parts+fmt.Sprintf(", %s %.2f", path, calls)
		}
		fmt.Printf("  RPC calls for a block: %.2f%s\n", total, parts)
		fmt.Printf("  age of a chain's newest commit that was read: p50 %.1f s, at most %.1f s\n", percentile(seen.ages, 50), percentile(seen.ages, 100))
	}
	fmt.Print(f.usage(seen.took))
	return seen
}

// Describes what the processes have done since the last call. A process that was replaced counts from its start.
func (f *fleet) usage(took time.Duration) (text string) {
	growth := func(name string, pid int, now float64) float64 {
		key := fmt.Sprint(name, pid)
		before := f.counters[key]
		f.counters[key] = max(before, now)
		return f.counters[key] - before
	}
	var term, checked, copied float64
	for _, p := range append(f.processes(), &process{name: "nodes", pid: os.Getpid()}) {
		name, metrics := p.name, ""
		if p.http != 0 {
			metrics = p.get("/metrics")
		}
		if sum(metrics, "raftkms_leader") == 1 {
			name += ", leader"
		}
		term = max(term, sum(metrics, "raftkms_term"))
		checked += growth("checked", p.pid, sum(metrics, "raftkms_commits_total"))
		copied += growth("copied", p.pid, sum(metrics, "raftkms_relay_second_asks_total"))
		text += fmt.Sprintf("  %-10s %3.0f %% of a core, %3s threads, PSS %3d MB\n", name, growth("ticks", p.pid, p.ticks())/took.Seconds(),
			find(`Threads:\s+(\d+)`, p.proc("status")), must(strconv.Atoi(find(`Pss:\s+(\d+)`, p.proc("smaps_rollup"))))/1024)
	}
	return text + fmt.Sprintf("  %.0f elections, %.0f commits checked, %.0f requests sent to several members\n", growth("term", 0, term), checked, copied)
}

// Waits until the requests that a step has delayed are counted.
func settle() { time.Sleep(*blockTime + 2*time.Second) }

// In seconds.
func percentile(times []time.Duration, rank int) float64 {
	if len(times) == 0 {
		return 0
	}
	slices.Sort(times)
	return times[(len(times)-1)*rank/100].Seconds()
}
