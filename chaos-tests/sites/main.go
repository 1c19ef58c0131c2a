// Sites is what chaos-tests/distances and chaos-tests/outages run beside validator nodes: a network with distances, and an application that takes its time.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/cometbft/cometbft/abci/example/kvstore"
	"github.com/cometbft/cometbft/abci/server"
	"github.com/cometbft/cometbft/abci/types"
	"golang.org/x/sys/unix"
)

func main() {
	if len(os.Args) == 3 && os.Args[1] == "network" {
		network(os.Args[2])
	} else if len(os.Args) == 4 && os.Args[1] == "application" {
		application(os.Args[2], milliseconds(os.Args[3]))
	} else {
		log.Fatal("usage: sites network TABLE | sites application ADDRESS MS")
	}
	select {}
}

func milliseconds(text string) time.Duration {
	number, err := strconv.Atoi(text)
	check(err)
	return time.Duration(number) * time.Millisecond
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

type packet struct {
	due  time.Time
	data []byte
}

// What a table has for a way on which nothing arrives.
const cut = -1

// Reads a line for each sender, with the round trip in milliseconds to each receiver, or x.
func readTable(file string) *[][]time.Duration {
	text, err := os.ReadFile(file)
	check(err)
	var table [][]time.Duration
	for _, line := range strings.Split(strings.TrimSpace(string(text)), "\n") {
		var row []time.Duration
		for _, word := range strings.Fields(line) {
			if word == "x" {
				row = append(row, cut)
			} else {
				row = append(row, milliseconds(word))
			}
		}
		table = append(table, row)
	}
	return &table
}

// Makes a device for each line of the table, from host1 on, and carries IPv4 packets between them, by the last byte of their destination. Each
// takes half of the round trip. Reads the table again after SIGHUP.
func network(file string) {
	var table atomic.Pointer[[][]time.Duration]
	table.Store(readTable(file))
	changed := make(chan os.Signal, 1)
	signal.Notify(changed, unix.SIGHUP)
	devices := make([]int, len(*table.Load()))
	for i := range devices {
		device, err := unix.Open("/dev/net/tun", unix.O_RDWR, 0)
		check(err)
		request, err := unix.NewIfreq(fmt.Sprintf("host%d", i+1))
		check(err)
		request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
		check(unix.IoctlIfreq(device, unix.TUNSETIFF, request))
		devices[i] = device
	}
	for from := range devices {
		ways := make([]chan packet, len(devices))
		for to := range devices {
			ways[to] = make(chan packet, 10_000)
			go deliver(ways[to], devices[to])
		}
		go func() {
			buffer := make([]byte, 65_536)
			for {
				size, err := unix.Read(devices[from], buffer)
				if err != nil || size < 20 || buffer[0]>>4 != 4 || buffer[19] < 1 || int(buffer[19]) > len(devices) {
					continue
				}
				to := int(buffer[19]) - 1
				if distance := (*table.Load())[from][to]; distance != cut {
					ways[to] <- packet{time.Now().Add(distance / 2), append([]byte(nil), buffer[:size]...)}
				}
			}
		}()
	}
	for range changed {
		table.Store(readTable(file))
	}
}

// Go's own timers are up to a millisecond late; this one ends early when a signal comes.
func deliver(way chan packet, device int) {
	for next := range way {
		for early := time.Until(next.due); early > 0; early = time.Until(next.due) {
			wait := unix.NsecToTimespec(int64(early))
			_ = unix.Nanosleep(&wait, nil)
		}
		_, _ = unix.Write(device, next.data)
	}
}

// The key-value store of CometBFT, but each proposal takes a while to process.
type slow struct {
	*kvstore.Application
	processing time.Duration
}

func (app slow) ProcessProposal(ctx context.Context, proposal *types.RequestProcessProposal) (*types.ResponseProcessProposal, error) {
	time.Sleep(app.processing)
	return app.Application.ProcessProposal(ctx, proposal)
}

func application(address string, processing time.Duration) {
	served, err := server.NewServer(address, "socket", slow{kvstore.NewInMemoryApplication(), processing})
	check(err)
	check(served.Start())
}
