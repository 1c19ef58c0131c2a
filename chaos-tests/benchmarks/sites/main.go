// The application of the validator nodes in chaos-tests/benchmarks/distances: the key-value store of CometBFT, but each proposal takes a while to process.
package main

import (
	"context"
	"log"
	"os"
	"strconv"
	"time"

	"github.com/cometbft/cometbft/abci/example/kvstore"
	"github.com/cometbft/cometbft/abci/server"
	"github.com/cometbft/cometbft/abci/types"
)

func main() {
	if len(os.Args) != 3 {
		log.Fatal("usage: application ADDRESS MS")
	}
	milliseconds, err := strconv.Atoi(os.Args[2])
	check(err)
	served, err := server.NewServer(os.Args[1], "socket", slow{kvstore.NewInMemoryApplication(), time.Duration(milliseconds) * time.Millisecond})
	check(err)
	check(served.Start())
	select {}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

type slow struct {
	*kvstore.Application
	processing time.Duration
}

func (app slow) ProcessProposal(ctx context.Context, proposal *types.RequestProcessProposal) (*types.ResponseProcessProposal, error) {
	time.Sleep(app.processing)
	return app.Application.ProcessProposal(ctx, proposal)
}
