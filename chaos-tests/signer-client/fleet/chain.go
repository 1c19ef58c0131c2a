package main

import (
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cometbft/cometbft/crypto"
	"github.com/cometbft/cometbft/crypto/ed25519"
	"github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/privval"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
)

const absent = `{"block_id_flag":1,"validator_address":"","timestamp":"0001-01-01T00:00:00Z","signature":null}`

// The other 99 validators are rendered once. In their votes, @ stands for the time.
var proposer, otherValidators, otherVotes = func() (address crypto.Address, validators, votes string) {
	for range 99 {
		key := ed25519.GenPrivKey().PubKey()
		address = key.Address()
		validators += "," + validatorJSON(key)
		votes += "," + voteJSON(address, "@", crypto.CRandBytes(64))
	}
	return
}()

// A chain that does not wait for its node. A precommit counts if it is signed before the next height begins.
type chain struct {
	id      string
	port    int // for the signer; RPC has the next port
	key     ed25519.PrivKey
	address crypto.Address
	signer  types.PrivValidator
	stop    func() // closes the node's ports
	tally   *tally
	wake    chan struct{}
	copied  atomic.Bool // whether a second signer casts the precommits
	refused atomic.Bool
	stopped atomic.Bool

	lock   sync.Mutex
	open   int // the newest height that has begun
	blocks []block
	read   int // the highest commit that RPC has served
}

type block struct {
	time time.Time
	vote string
}

func newChain(index int, tally *tally) *chain {
	key := ed25519.GenPrivKey()
	return &chain{
		id: fmt.Sprint("fleet-", index), port: *basePort + 100 + 2*index, key: key, address: key.PubKey().Address(),
		tally: tally, wake: make(chan struct{}, 1),
	}
}

func (c *chain) listen() {
	endpoint := must(privval.NewSignerListener("tcp://"+loopback(c.port), log.NewNopLogger()))
	c.signer = privval.NewRetrySignerClient(must(privval.NewSignerClient(endpoint, c.id)), 50, 100*time.Millisecond)
	port := must(net.Listen("tcp", loopback(c.port+1)))
	server := &http.Server{Handler: c}
	go func() { _ = server.Serve(port) }()
	c.stop = func() {
		c.stopped.Store(true)
		check(errors.Join(server.Close(), endpoint.Stop()))
	}
	c.stopped.Store(false)
}

// The pace is the time between blocks, in nanoseconds.
func (c *chain) run(pace *atomic.Int64) {
	go c.runNode()
	due := time.Now().Add(time.Duration(rand.Int64N(pace.Load())))
	for height := 1; ; height++ {
		time.Sleep(time.Until(due))
		c.decide(height-1, absent)
		c.lock.Lock()
		c.open = height
		c.lock.Unlock()
		select {
		case c.wake <- struct{}{}:
		default:
		}
		due = due.Add(time.Duration(float64(pace.Load()) * (0.97 + 0.06*rand.Float64())))
	}
}

// Like a real node, it asks for the public key after each block, and skips the heights that were decided without it.
func (c *chain) runNode() {
	done := 0
	for range c.wake {
		c.lock.Lock()
		height := c.open
		c.lock.Unlock()
		if height == done || c.stopped.Load() {
			continue
		}
		done = height
		c.vote(cmtproto.PrevoteType, height)
		c.decide(height, c.vote(cmtproto.PrecommitType, height))
		began := time.Now()
		_, _ = c.signer.GetPubKey()
		c.tally.add(func(f *figures) { f.longest = max(f.longest, time.Since(began)) })
	}
}

func (c *chain) vote(kind cmtproto.SignedMsgType, height int) string {
	began := time.Now()
	id := cmtproto.BlockID{Hash: hash(height), PartSetHeader: cmtproto.PartSetHeader{Total: 1, Hash: hash(height)}}
	vote := &cmtproto.Vote{Type: kind, Height: int64(height), BlockID: id, Timestamp: began.UTC(), ValidatorAddress: c.address}
	if err := c.signer.SignVote(c.id, vote); err != nil {
		c.refused.Store(errors.As(err, new(*privval.RemoteSignerError)))
		return absent
	}
	wait := time.Since(began)
	c.tally.add(func(f *figures) { f.waits, f.longest = append(f.waits, wait), max(f.longest, wait) })
	if c.copied.Load() {
		vote.Timestamp = time.Now().UTC()
		vote.Signature = must(c.key.Sign(types.VoteSignBytes(c.id, vote)))
	}
	return voteJSON(c.address, stamp(vote.Timestamp), vote.Signature)
}

// Does nothing if the height has its block already.
func (c *chain) decide(height int, vote string) {
	c.lock.Lock()
	defer c.lock.Unlock()
	if height != len(c.blocks)+1 {
		return
	}
	c.blocks = append(c.blocks, block{time.Now(), vote})
	c.tally.add(func(f *figures) {
		f.blocks++
		if vote == absent && !c.copied.Load() {
			f.missed++
			f.lastMiss = time.Now()
		}
	})
}

// The age of the newest commit that was read, or else of the first block.
func (c *chain) age() time.Duration {
	c.lock.Lock()
	defer c.lock.Unlock()
	if len(c.blocks) == 0 {
		return 0
	}
	return time.Since(c.blocks[max(c.read, 1)-1].time)
}

func (c *chain) ServeHTTP(answer http.ResponseWriter, request *http.Request) {
	c.tally.add(func(f *figures) { f.calls[request.URL.Path]++ })
	height, _ := strconv.Atoi(request.URL.Query().Get("height"))
	status, body := http.StatusInternalServerError, `{"jsonrpc":"2.0","id":-1,"error":{"code":-32603,"message":"no such height"}}`
	if result := c.result(request.URL.Path, height); result != "" {
		status, body = http.StatusOK, `{"jsonrpc":"2.0","id":-1,"result":`+result+"}"
	}
	answer.Header().Set("Content-Type", "application/json")
	answer.Header().Set("Content-Length", strconv.Itoa(len(body)))
	answer.WriteHeader(status)
	_, _ = io.WriteString(answer, body)
}

// Returns nothing if there is no such path or height. Height 0 means the newest.
func (c *chain) result(path string, height int) string {
	c.lock.Lock()
	defer c.lock.Unlock()
	top := len(c.blocks)
	if height == 0 && path == "/validators" {
		height = top + 1
	} else if height == 0 {
		height = top
	}
	switch {
	case path == "/status":
		return fmt.Sprintf(`{"node_info":{"network":%q,"id":"%x","version":"0.38.26"},"sync_info":{"latest_block_height":"%d",`+
			`"latest_block_time":%q,"earliest_block_height":"%d","catching_up":false},"validator_info":%s}`,
			c.id, []byte(c.address), top, c.headerTime(top), min(top, 1), validatorJSON(c.key.PubKey()))
	case path == "/consensus_state":
		return fmt.Sprintf(`{"round_state":{"height/round/step":"%d/0/1","height_vote_set":[],"proposer":{"address":"%s"}}}`, top+1, proposer)
	case path == "/validators" && height <= top+1:
		return fmt.Sprintf(`{"block_height":"%d","validators":[%s%s],"count":"100","total":"100"}`,
			height, validatorJSON(c.key.PubKey()), otherValidators)
	case path == "/commit" && height >= 1 && height <= top:
		c.read = max(c.read, height)
		block := c.blocks[height-1]
		return fmt.Sprintf(`{"signed_header":{"header":{"chain_id":%q,"height":"%d","time":%q,"validators_hash":"%X",`+
			`"next_validators_hash":"%[4]X","proposer_address":"%s"},"commit":{"height":"%[2]d","round":0,`+
			`"block_id":{"hash":"%[6]X","parts":{"total":1,"hash":"%[6]X"}},"signatures":[%s%s]}},"canonical":%t}`,
			c.id, height, c.headerTime(height), hash(0), proposer, hash(height),
			block.vote, strings.ReplaceAll(otherVotes, "@", stamp(block.time)), height < top)
	}
	return ""
}

// A header has the time of the votes for the block before it.
func (c *chain) headerTime(height int) string {
	if height == 0 {
		return stamp(time.Unix(0, 0))
	}
	return stamp(c.blocks[max(height-2, 0)].time)
}

func validatorJSON(key crypto.PubKey) string {
	return fmt.Sprintf(`{"address":"%s","pub_key":{"type":"tendermint/PubKeyEd25519","value":%q},"voting_power":"100"}`,
		key.Address(), base64.StdEncoding.EncodeToString(key.Bytes()))
}

func voteJSON(address crypto.Address, time string, signature []byte) string {
	return fmt.Sprintf(`{"block_id_flag":2,"validator_address":"%s","timestamp":%q,"signature":%q}`,
		address, time, base64.StdEncoding.EncodeToString(signature))
}

func hash(height int) []byte {
	sum := sha256.Sum256(fmt.Append(nil, height))
	return sum[:]
}

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) }
