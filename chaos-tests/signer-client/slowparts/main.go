// The parts that chaos-tests/suites/missed slows down. Each argument starts one part on a loopback port, and names a file
// with its delay in milliseconds:
//
//	FILE:PORT         an empty application, whose ExtendVote takes that long
//	FILE:PORT:TARGET  a TCP proxy, which delays each direction by that much
package main

import (
	"context"
	"log"
	"net"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/cometbft/cometbft/abci/server"
	"github.com/cometbft/cometbft/abci/types"
)

func main() {
	for _, argument := range os.Args[1:] {
		words := strings.Split(argument, ":")
		if len(words) == 3 {
			go proxy(words[0], words[1], words[2])
		} else {
			check(server.NewSocketServer("tcp://127.0.0.1:"+words[1], application{file: words[0]}).Start())
		}
	}
	select {}
}

// Without the file, there is no delay.
func delay(file string) time.Duration {
	text, _ := os.ReadFile(file)
	milliseconds, _ := strconv.Atoi(strings.TrimSpace(string(text)))
	return time.Duration(milliseconds) * time.Millisecond
}

type application struct {
	types.BaseApplication
	file string
}

func (app application) ExtendVote(context.Context, *types.RequestExtendVote) (*types.ResponseExtendVote, error) {
	time.Sleep(delay(app.file))
	return &types.ResponseExtendVote{VoteExtension: []byte("a price")}, nil
}

// A node cannot replay a block whose result is empty.
func (application) FinalizeBlock(context.Context, *types.RequestFinalizeBlock) (*types.ResponseFinalizeBlock, error) {
	return &types.ResponseFinalizeBlock{AppHash: make([]byte, 32)}, nil
}

func proxy(file, port, target string) {
	listener, err := net.Listen("tcp", "127.0.0.1:"+port)
	check(err)
	for {
		near, err := listener.Accept()
		check(err)
		far, err := net.Dial("tcp", "127.0.0.1:"+target)
		if err != nil {
			near.Close()
			continue
		}
		go carry(file, near, far)
		go carry(file, far, near)
	}
}

func carry(file string, from, to net.Conn) {
	type packet struct {
		due   time.Time
		bytes []byte
	}
	underWay := make(chan packet, 1024)
	defer close(underWay)
	go func() {
		defer to.Close()
		for next := range underWay {
			time.Sleep(time.Until(next.due))
			_, _ = to.Write(next.bytes)
		}
	}()
	for {
		bytes := make([]byte, 16384)
		length, err := from.Read(bytes)
		if err != nil {
			return
		}
		underWay <- packet{time.Now().Add(delay(file)), bytes[:length]}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
