// A node of Polygon's fork of CometBFT, for chaos-tests/suites/interop. It has the fork's own commands "init" and "start". Its application is the
// fork's kvstore, which here also asks for the second vote extension in both forms that Heimdall, Polygon's application, uses.
package main

import (
	"context"
	"encoding/binary"
	"os"

	"github.com/cometbft/cometbft/abci/example/kvstore"
	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/cmd/cometbft/commands"
	"github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/libs/cli"
	"github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/privval"
	"github.com/cometbft/cometbft/proxy"
)

const checkpointEvery = 5

// The node reads replies of at most 10,240 bytes. A signer can echo the first two extensions, and must leave out the last.
var extensionBytes = []int{8, 9_600, 20_000}

type application struct {
	*kvstore.Application
	chainID string
}

func (a application) ExtendVote(_ context.Context, vote *abci.RequestExtendVote) (*abci.ResponseExtendVote, error) {
	second := binary.BigEndian.AppendUint64([]byte("\t\r\n#HEIMDALL-VOTE-EXTENSION#\r\n\t|"), uint64(vote.Height))
	second = append(second, "|"+a.chainID...)
	if vote.Height%checkpointEvery == 0 {
		// Byte 1 and six words: the proposer's address, two block numbers, two hashes and a chain id.
		second = append(append([]byte{1}, make([]byte, 12)...), vote.ProposerAddress...)
		second = append(second, word(vote.Height-checkpointEvery)...)
		second = append(second, word(vote.Height)...)
		second = append(append(second, vote.Hash...), vote.NextValidatorsHash...)
		second = append(second, word(137)...)
	}
	first := make([]byte, extensionBytes[vote.Height%int64(len(extensionBytes))])
	binary.BigEndian.PutUint64(first, uint64(vote.Height))
	return &abci.ResponseExtendVote{VoteExtension: first, NonRpExtension: second}, nil
}

func word(number int64) []byte {
	return binary.BigEndian.AppendUint64(make([]byte, 24), uint64(number))
}

func newNode(settings *config.Config, logger log.Logger) (*node.Node, error) {
	nodeKey, err := p2p.LoadOrGenNodeKey(settings.NodeKeyFile())
	if err != nil {
		return nil, err
	}
	readGenesis := node.DefaultGenesisDocProviderFunc(settings)
	genesis, err := readGenesis()
	if err != nil {
		return nil, err
	}
	key := privval.LoadOrGenFilePV(settings.PrivValidatorKeyFile(), settings.PrivValidatorStateFile())
	app := proxy.NewLocalClientCreator(application{kvstore.NewInMemoryApplication(), genesis.ChainID})
	metrics := node.DefaultMetricsProvider(settings.Instrumentation)
	return node.NewNode(settings, key, nodeKey, app, readGenesis, config.DefaultDBProvider, metrics, logger)
}

func main() {
	commands.RootCmd.AddCommand(commands.InitFilesCmd, commands.NewRunNodeCmd(newNode))
	if cli.PrepareBaseCmd(commands.RootCmd, "CMT", ".").Execute() != nil {
		os.Exit(1)
	}
}
