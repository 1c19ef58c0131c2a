package main

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"
)

var auditSize = flag.Int("audit-mib", 2048, "size of the log in the phase audit")

// Prints the median time of some runs.
func timed(title string, runs int, work func()) {
	var times []time.Duration
	for range runs {
		began := time.Now()
		work()
		times = append(times, time.Since(began))
	}
	fmt.Printf("  %-36s %6.2f s\n", title, percentile(times, 50))
}

// Runs a command once, and drops its output. The verdicts of status and doctor are no failures here.
func attempt(allowed []int, words ...string) {
	var said bytes.Buffer
	run := exec.Command(os.Getenv("RAFTKMS"), words...)
	run.Stderr = &said
	_ = run.Run()
	if code := run.ProcessState.ExitCode(); code != 0 && !slices.Contains(allowed, code) {
		panic(fmt.Sprintf("%v exited with %d: %s", words, code, &said))
	}
}

// Times what an operator asks of member a, which has the record of a full week.
func (f *fleet) commands() {
	a := f.members[0]
	on := func(words ...string) func() {
		return func() { attempt([]int{25, 26}, append(words, "-c", "m/a/raftkms.toml")...) }
	}
	time.Sleep(*length)
	fmt.Printf("\ncommands with %d chains\n", *size)
	timed("status", 3, on("status"))
	timed("doctor", 1, on("doctor"))
	timed("chain list", 3, on("chain", "list"))
	timed("/metrics", 5, func() { a.get("/metrics") })
	timed("/api/status and /api/live", 5, func() { a.get("/api/status"); a.get("/api/live") })
	timed("chain missed, the first time", 1, on("chain", "missed"))
	timed("chain missed, again", 1, on("chain", "missed"))
	write("chains.toml", strings.ReplaceAll(onMember("chain", "export"), "\nid = ", "\nmax_height = \"900000000\"\nid = "))
	timed("chain apply, which changes all", 1, on("chain", "apply", "chains.toml", "--yes"))
	timed("chain apply, which changes none", 1, on("chain", "apply", "chains.toml", "--yes"))
	if f.leader() == a {
		onMember("cluster", "transfer")
	}
	a.signal(syscall.SIGTERM)
	await("the exit of "+a.name, func() bool { return syscall.Kill(a.pid, 0) != nil })
	timed("a follower's start, until healthy", 1, func() {
		a.start()
		await("the start of "+a.name, func() bool { return strings.HasPrefix(a.get("/healthz/member"), "healthy") })
	})
	timed("chain missed, after that start", 1, on("chain", "missed"))
	f.tally.take()
}

// Repeats the leader's lines until they fill an audit log, and times its readers.
func (f *fleet) audit() {
	const fileBytes = 64 << 20
	own := regexp.MustCompile(`(?m)^\{"seq":\d+,"prev":"\w+"(,.*),"hash":"\w+"}$`)
	real := own.FindAllStringSubmatch(read(must(filepath.Glob("m/" + f.leader().name + "/data/audit/*.jsonl"))[0]), -1)
	check(os.Mkdir("audit", 0o700))
	seq, prev := 0, strings.Repeat("0", 64)
	for range *auditSize << 20 / fileBytes {
		file := must(os.Create(fmt.Sprintf("audit/audit-%012d.jsonl", seq+1)))
		out := bufio.NewWriter(file)
		for written := 0; written < fileBytes; seq++ {
			line := fmt.Appendf(nil, `{"seq":%d,"prev":"%s"%s`, seq+1, prev, real[seq%len(real)][1])
			prev = fmt.Sprintf("%x", sha256.Sum256(line))
			written += must(fmt.Fprintf(out, "%s,\"hash\":\"%s\"}\n", line, prev))
		}
		check(out.Flush())
		check(file.Close())
	}
	fmt.Printf("\nan audit log of %d MiB, with %d lines\n", *auditSize, seq)
	timed("audit verify", 1, func() { attempt(nil, "audit", "verify", "audit", "--head", fmt.Sprint(seq, ":", prev)) })
	timed("audit export --kind release --json", 1, func() { attempt(nil, "audit", "export", "audit", "--kind", "release", "--json") })
	f.tally.take()
}
