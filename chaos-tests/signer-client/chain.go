package main

import (
	"encoding/json"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/cometbft/cometbft/crypto"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
)

type object = map[string]any

// The RPC of a chain whose only validator is the measured signer. It makes raftkms compare every commit during the measurement.
type chain struct {
	key     crypto.PubKey
	lock    sync.Mutex
	commits []commit
}

type commit struct {
	block     types.BlockID
	precommit *cmtproto.Vote
}

func (c *chain) add(block types.BlockID, precommit *cmtproto.Vote) {
	c.lock.Lock()
	defer c.lock.Unlock()
	c.commits = append(c.commits, commit{block, precommit})
}

func (c *chain) routes() http.Handler {
	routes := http.NewServeMux()
	routes.HandleFunc("/status", c.serve(c.status))
	routes.HandleFunc("/commit", c.serve(c.commit))
	routes.HandleFunc("/validators", c.serve(c.validators))
	return routes
}

// The result is for the height in the request, or for the newest height.
func (c *chain) serve(result func(height int) object) http.HandlerFunc {
	return func(answer http.ResponseWriter, request *http.Request) {
		c.lock.Lock()
		defer c.lock.Unlock()
		height, err := strconv.Atoi(request.URL.Query().Get("height"))
		if err != nil {
			height = len(c.commits)
		}
		if height < 1 || height > len(c.commits) {
			http.Error(answer, `{"error": {"message": "no such height"}}`, http.StatusInternalServerError)
			return
		}
		_ = json.NewEncoder(answer).Encode(object{"result": result(height)})
	}
}

func (c *chain) status(height int) object {
	return object{
		"node_info":      object{"network": *chainID},
		"validator_info": object{"address": c.key.Address()},
		"sync_info":      object{"latest_block_height": strconv.Itoa(height), "latest_block_time": c.time(height), "catching_up": false},
	}
}

func (c *chain) commit(height int) object {
	signed := c.commits[height-1]
	signature := object{
		"block_id_flag":     types.BlockIDFlagCommit,
		"validator_address": c.key.Address(),
		"timestamp":         c.time(height),
		"signature":         signed.precommit.Signature,
	}
	return object{
		"canonical": height < len(c.commits),
		"signed_header": object{
			"header": object{"chain_id": *chainID, "time": c.time(height), "validators_hash": c.key.Address()},
			"commit": object{"height": strconv.Itoa(height), "round": 0, "block_id": signed.block, "signatures": []object{signature}},
		},
	}
}

func (c *chain) validators(height int) object {
	validator := object{"address": c.key.Address(), "voting_power": "10"}
	return object{"block_height": strconv.Itoa(height), "total": "1", "validators": []object{validator}}
}

func (c *chain) time(height int) time.Time {
	return c.commits[height-1].precommit.Timestamp
}
