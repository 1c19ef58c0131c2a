// Measures a remote signer with CometBFT's own signer client, for chaos-tests/benchmarks/versus.
//
// It asks for a proposal, a prevote and a precommit at each height: first at a fixed rate, then back to back. It verifies
// every signature, and prints p50 and p99 of one kind of vote in both loads, in milliseconds.
package main

import (
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"slices"
	"time"

	"github.com/cometbft/cometbft/crypto"
	"github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/privval"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
)

var (
	listen  = flag.String("listen", "", "address for the signer, as tcp://HOST:PORT")
	rpc     = flag.String("rpc", "", "address for RPC, as HOST:PORT")
	chainID = flag.String("chain-id", "", "chain id")
	heights = flag.Int64("heights", 400, "heights at the fixed rate; 2.5 times as many follow back to back")
	rate    = flag.Int("rate", 20, "requests per second in the first load")
	vote    = flag.String("vote", "prevote", "the vote to report: prevote or precommit")
)

func main() {
	flag.Parse()
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "signer-client:", err)
		os.Exit(1)
	}
}

func run() error {
	endpoint, err := privval.NewSignerListener(*listen, log.NewNopLogger())
	if err != nil {
		return err
	}
	client, err := privval.NewSignerClient(endpoint, *chainID)
	if err != nil {
		return err
	}
	// A node wraps its client in the same way.
	signer := privval.NewRetrySignerClient(client, 50, 100*time.Millisecond)
	key, err := signer.GetPubKey()
	if err != nil {
		return err
	}
	port, err := net.Listen("tcp", *rpc)
	if err != nil {
		return err
	}
	load := load{signer: signer, key: key, chain: &chain{key: key}}
	go func() { _ = http.Serve(port, load.chain.routes()) }()

	paced, err := load.run(1, *heights, time.Second/time.Duration(*rate))
	if err != nil {
		return err
	}
	backToBack, err := load.run(*heights+1, *heights*5/2, 0)
	if err != nil {
		return err
	}
	fmt.Println(percentile(paced, 50), percentile(paced, 99), percentile(backToBack, 50), percentile(backToBack, 99))
	return nil
}

type load struct {
	signer types.PrivValidator
	key    crypto.PubKey
	chain  *chain
}

// Returns the latencies of the reported vote.
func (l load) run(first, count int64, interval time.Duration) ([]time.Duration, error) {
	var latencies []time.Duration
	due := time.Now()
	wait := func() {
		due = due.Add(interval)
		time.Sleep(time.Until(due))
	}
	for height := first; height < first+count; height++ {
		hash := sha256.Sum256(fmt.Append(nil, height))
		block := types.BlockID{Hash: hash[:], PartSetHeader: types.PartSetHeader{Total: 1, Hash: hash[:]}}
		wait()
		if err := l.propose(height, block); err != nil {
			return nil, fmt.Errorf("proposal at height %d: %w", height, err)
		}
		for _, kind := range []cmtproto.SignedMsgType{cmtproto.PrevoteType, cmtproto.PrecommitType} {
			wait()
			signed, took, err := l.vote(kind, height, block)
			if err != nil {
				return nil, fmt.Errorf("%s at height %d: %w", kind, height, err)
			}
			if types.SignedMsgTypeToShortString(kind) == *vote {
				latencies = append(latencies, took)
			}
			if kind == cmtproto.PrecommitType {
				l.chain.add(block, signed)
			}
		}
	}
	if len(latencies) == 0 {
		return nil, fmt.Errorf("no %s was signed", *vote)
	}
	return latencies, nil
}

func (l load) propose(height int64, block types.BlockID) error {
	proposal := types.NewProposal(height, 0, -1, block).ToProto()
	if err := l.signer.SignProposal(*chainID, proposal); err != nil {
		return err
	}
	return l.verify(types.ProposalSignBytes(*chainID, proposal), proposal.Signature)
}

func (l load) vote(kind cmtproto.SignedMsgType, height int64, block types.BlockID) (*cmtproto.Vote, time.Duration, error) {
	asked := &cmtproto.Vote{
		Type: kind, Height: height, BlockID: block.ToProto(), Timestamp: time.Now().UTC(), ValidatorAddress: l.key.Address(),
	}
	began := time.Now()
	if err := l.signer.SignVote(*chainID, asked); err != nil {
		return nil, 0, err
	}
	took := time.Since(began)
	return asked, took, l.verify(types.VoteSignBytes(*chainID, asked), asked.Signature)
}

func (l load) verify(message, signature []byte) error {
	if !l.key.VerifySignature(message, signature) {
		return errors.New("the signature is invalid")
	}
	return nil
}

func percentile(latencies []time.Duration, rank int) float64 {
	slices.Sort(latencies)
	return float64(latencies[(len(latencies)-1)*rank/100].Microseconds()) / 1000
}
