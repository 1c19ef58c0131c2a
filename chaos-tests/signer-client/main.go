// Measures a remote signer with CometBFT's own signer client, for chaos-tests/benchmarks/versus.
//
// Each line of input is a load: the number of requests, and the requests per second, or 0 for back to back. The client asks
// for a proposal, a prevote and a precommit at each height, and verifies every signature. After each load it prints p50, p90
// and p99 of one kind of vote, and the longest time of any request, in milliseconds.
package main

import (
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"io"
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

	for {
		var requests, rate int64
		if _, err := fmt.Scan(&requests, &rate); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		var interval time.Duration
		if rate > 0 {
			interval = time.Second / time.Duration(rate)
		}
		latencies, longest, err := load.run(requests/3, interval)
		if err != nil {
			return err
		}
		slices.Sort(latencies)
		fmt.Println(percentile(latencies, 50), percentile(latencies, 90), percentile(latencies, 99), milliseconds(longest))
	}
}

type load struct {
	signer types.PrivValidator
	key    crypto.PubKey
	chain  *chain
	height int64
}

// Returns the latencies of the reported vote, and the longest time of any request.
func (l *load) run(heights int64, interval time.Duration) (latencies []time.Duration, longest time.Duration, err error) {
	due := time.Now()
	wait := func() {
		due = due.Add(interval)
		time.Sleep(time.Until(due))
	}
	for last := l.height + heights; l.height < last; {
		l.height++
		hash := sha256.Sum256(fmt.Append(nil, l.height))
		block := types.BlockID{Hash: hash[:], PartSetHeader: types.PartSetHeader{Total: 1, Hash: hash[:]}}
		wait()
		began := time.Now()
		if err := l.propose(l.height, block); err != nil {
			return nil, 0, fmt.Errorf("proposal at height %d: %w", l.height, err)
		}
		longest = max(longest, time.Since(began))
		for _, kind := range []cmtproto.SignedMsgType{cmtproto.PrevoteType, cmtproto.PrecommitType} {
			wait()
			signed, took, err := l.vote(kind, l.height, block)
			if err != nil {
				return nil, 0, fmt.Errorf("%s at height %d: %w", kind, l.height, err)
			}
			longest = max(longest, took)
			if types.SignedMsgTypeToShortString(kind) == *vote {
				latencies = append(latencies, took)
			}
			if kind == cmtproto.PrecommitType {
				l.chain.add(block, signed)
			}
		}
	}
	if len(latencies) == 0 {
		return nil, 0, fmt.Errorf("no %s was signed", *vote)
	}
	return latencies, longest, nil
}

func (l *load) propose(height int64, block types.BlockID) error {
	proposal := types.NewProposal(height, 0, -1, block).ToProto()
	answer := *proposal
	if err := l.signer.SignProposal(*chainID, &answer); err != nil {
		return err
	}
	// A node takes only these fields from the answer, and Horcrux returns no others.
	proposal.Timestamp, proposal.Signature = answer.Timestamp, answer.Signature
	return l.verify(types.ProposalSignBytes(*chainID, proposal), proposal.Signature)
}

func (l *load) vote(kind cmtproto.SignedMsgType, height int64, block types.BlockID) (*cmtproto.Vote, time.Duration, error) {
	asked := &cmtproto.Vote{
		Type: kind, Height: height, BlockID: block.ToProto(), Timestamp: time.Now().UTC(), ValidatorAddress: l.key.Address(),
	}
	answer := *asked
	began := time.Now()
	if err := l.signer.SignVote(*chainID, &answer); err != nil {
		return nil, 0, err
	}
	took := time.Since(began)
	asked.Timestamp, asked.Signature = answer.Timestamp, answer.Signature
	return asked, took, l.verify(types.VoteSignBytes(*chainID, asked), asked.Signature)
}

func (l *load) verify(message, signature []byte) error {
	if !l.key.VerifySignature(message, signature) {
		return errors.New("the signature is invalid")
	}
	return nil
}

// The nearest rank, so that p99 of a short load is its slowest vote.
func percentile(sorted []time.Duration, rank int) float64 {
	return milliseconds(sorted[(len(sorted)*rank+99)/100-1])
}

func milliseconds(duration time.Duration) float64 {
	return float64(duration.Microseconds()) / 1000
}
