package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"syscall"
	"time"
)

var showcaseNames = strings.Fields(`agoric-3 akashnet-2 archway-1 axelar-dojo-1 axelar-testnet-lisbon-3 bbn-1 cataclysm-1
	cheqd-mainnet-1 chihuahua-1 columbus-5 core-1 coreum-mainnet-1 cosmoshub-4 crypto-org-chain-mainnet-1 dydx-mainnet-1
	dymension_1100-1 fetchhub-4 gravity-bridge-3 injective-1 interchain-security-provider-rehearsal-testnet-11
	interchain-security-provider-rehearsal-testnet-12 interwoven-1 irishub-1 juno-1 kaiyo-1 kava_2222-10 laozi-mainnet
	lava-mainnet-1 mantra-1 neutron-1 noble-1 osmosis-1 phoenix-1 pio-mainnet-1 regen-1 secret-4 sentinelhub-2 stargaze-1
	stride-1 zetachain_7000-1`)

// Names the chains, and invents a past week in the record of member a. To the members, each chain then restarts at height 1.
func (f *fleet) prepareShowcase() {
	const pageBlocks, pagesInAnHour = 30, 120
	now, random := time.Now().UTC(), rand.New(rand.NewPCG(1, 1))
	for i, c := range f.chains {
		if i < len(showcaseNames) {
			c.id = showcaseNames[i]
		}
		days := map[string][]byte{}
		for left := 175 * pagesInAnHour; left > 0; left-- {
			during := func(hoursAgo, pages int) bool {
				return left <= hoursAgo*pagesInAnHour && left > hoursAgo*pagesInAnHour-pages
			}
			missed, cause, reason, misses := 0, "node", "node_down", ""
			switch {
			case i == 28 && left > 70*pagesInAnHour:
				continue
			case i == 18 && during(31, 47), i == 19 && during(122, 15):
				missed = pageBlocks
			case i%7 == 3 && during(79, 1):
				missed, cause, reason = 21, "relay", "relay_silent"
			case i%11 == 4 && random.IntN(2500) == 0:
				missed, cause, reason = 1, "not_included", "signed_in_time"
			}
			from, end := 1_000_000-left*pageBlocks, now.Add(-time.Duration(left*pageBlocks)*time.Second)
			if missed > 0 {
				misses = fmt.Sprintf(`{"kind":"block","from":%d,"to":%d,"cause":%q,"reasons":[%q]}`, from, from+missed-1, cause, reason)
			}
			day := "m/a/data/missed/" + end.Format(time.DateOnly)
			days[day] = fmt.Appendf(days[day], "\n"+`{"chain_id":%q,"from":%d,"marks":"%s%s","time_ms":%d,"misses":[%s]}`,
				c.id, from, strings.Repeat("X", missed), strings.Repeat(".", pageBlocks-missed), end.UnixMilli(), misses)
		}
		for day, lines := range days {
			check(os.MkdirAll(day, 0o700))
			write(day+"/"+c.id+".jsonl", string(lines))
		}
	}
}

// Causes two outages, and then signs until the file "ready" is deleted.
func (f *fleet) showcase() {
	f.measure("outages", func() {
		time.Sleep(35 * time.Second)
		f.relay.signal(syscall.SIGSTOP)
		time.Sleep(12 * time.Second)
		f.relay.signal(syscall.SIGCONT)
		time.Sleep(10 * time.Second)
		paused := f.chains[len(f.chains)*7/12].id
		onMember("pause", "--chain-id", paused)
		onMember("resume", "--chain-id", paused)
		time.Sleep(*length)
	})
	f.measure("while somebody looks", func() {
		write("ready", "")
		await("the deletion of the file ready", func() bool { _, err := os.Stat("ready"); return err != nil })
	})
}
