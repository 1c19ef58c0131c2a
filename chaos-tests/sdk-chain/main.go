// Command simd is a node of a test chain that jails and slashes as production chains do: it consists of the Cosmos SDK's own auth, bank,
// staking, distribution, slashing, evidence and upgrade modules. It has no x/gov: upgrade.go shows how to schedule an upgrade.
// .ci/nodes builds it, and the suites year, chains and rotation in chaos-tests/suites run it.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"cosmossdk.io/core/appconfig"
	"cosmossdk.io/depinject"
	"cosmossdk.io/log/v2"
	cmtcfg "github.com/cometbft/cometbft/config"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	dbm "github.com/cosmos/cosmos-db"
	"github.com/cosmos/cosmos-sdk/client"
	clientconfig "github.com/cosmos/cosmos-sdk/client/config"
	"github.com/cosmos/cosmos-sdk/client/keys"
	"github.com/cosmos/cosmos-sdk/codec"
	codectypes "github.com/cosmos/cosmos-sdk/codec/types"
	"github.com/cosmos/cosmos-sdk/runtime"
	"github.com/cosmos/cosmos-sdk/server"
	svrcmd "github.com/cosmos/cosmos-sdk/server/cmd"
	servertypes "github.com/cosmos/cosmos-sdk/server/types"
	"github.com/cosmos/cosmos-sdk/types/module"
	_ "github.com/cosmos/cosmos-sdk/x/auth"
	_ "github.com/cosmos/cosmos-sdk/x/auth/tx/config"
	authtypes "github.com/cosmos/cosmos-sdk/x/auth/types"
	_ "github.com/cosmos/cosmos-sdk/x/bank"
	_ "github.com/cosmos/cosmos-sdk/x/consensus"
	_ "github.com/cosmos/cosmos-sdk/x/distribution"
	_ "github.com/cosmos/cosmos-sdk/x/evidence"
	"github.com/cosmos/cosmos-sdk/x/genutil"
	genutilcli "github.com/cosmos/cosmos-sdk/x/genutil/client/cli"
	genutiltypes "github.com/cosmos/cosmos-sdk/x/genutil/types"
	_ "github.com/cosmos/cosmos-sdk/x/slashing"
	"github.com/cosmos/cosmos-sdk/x/staking"
	stakingkeeper "github.com/cosmos/cosmos-sdk/x/staking/keeper"
	upgradekeeper "github.com/cosmos/cosmos-sdk/x/upgrade/keeper"
	"github.com/spf13/cobra"
)

const wiring = `
modules:
  - name: runtime
    config:
      "@type": cosmos.app.runtime.v1alpha1.Module
      app_name: simd
      pre_blockers: [upgrade, auth]
      begin_blockers: [distribution, slashing, evidence, staking]
      end_blockers: [staking, bank]
      init_genesis: [auth, bank, distribution, staking, slashing, genutil, evidence, upgrade, consensus]
      override_store_keys: [{module_name: auth, kv_store_key: acc}]
  - name: auth
    config:
      "@type": cosmos.auth.module.v1.Module
      bech32_prefix: cosmos
      module_account_permissions:
        - {account: fee_collector}
        - {account: distribution}
        - {account: bonded_tokens_pool, permissions: [burner, staking]}
        - {account: not_bonded_tokens_pool, permissions: [burner, staking]}
        - {account: key_rotation_fee_pool, permissions: [burner]}
  - {name: bank, config: {"@type": cosmos.bank.module.v1.Module}}
  - {name: staking, config: {"@type": cosmos.staking.module.v1.Module}}
  - {name: distribution, config: {"@type": cosmos.distribution.module.v1.Module}}
  - {name: slashing, config: {"@type": cosmos.slashing.module.v1.Module}}
  - {name: evidence, config: {"@type": cosmos.evidence.module.v1.Module}}
  - {name: upgrade, config: {"@type": cosmos.upgrade.module.v1.Module}}
  - {name: genutil, config: {"@type": cosmos.genutil.module.v1.Module}}
  - {name: consensus, config: {"@type": cosmos.consensus.module.v1.Module}}
  - {name: tx, config: {"@type": cosmos.tx.config.v1.Config}}
`

func must(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func modules(logger log.Logger) depinject.Config {
	basics := map[string]module.AppModuleBasic{"genutil": genutil.NewAppModuleBasic(genutiltypes.DefaultMessageValidator)}
	return depinject.Configs(appconfig.LoadYAML([]byte(wiring)), depinject.Supply(logger, basics))
}

// load opens the application at its newest height.
func load(logger log.Logger, db dbm.DB, options servertypes.AppOptions) (*runtime.App, codec.Codec, *stakingkeeper.Keeper) {
	var (
		builder  *runtime.AppBuilder
		cdc      codec.Codec
		keeper   *stakingkeeper.Keeper
		upgrades *upgradekeeper.Keeper
	)
	must(depinject.Inject(depinject.Configs(modules(logger), depinject.Supply(options)), &builder, &cdc, &keeper, &upgrades))
	app := builder.Build(db, server.DefaultBaseappOptions(options)...)
	prepareUpgrades(app, upgrades, options)
	must(app.Load(true))
	return app, cdc, keeper
}

func newApp(logger log.Logger, db dbm.DB, options servertypes.AppOptions) servertypes.Application {
	app, _, _ := load(logger, db, options)
	return app
}

// export returns the newest state as the genesis of a chain that continues at the next height.
func export(logger log.Logger, db dbm.DB, height int64, forZeroHeight bool, _ []string, options servertypes.AppOptions,
	names []string) (servertypes.ExportedApp, error) {
	if height != -1 || forZeroHeight {
		return servertypes.ExportedApp{}, errors.New("this chain supports neither --height nor --for-zero-height")
	}
	app, cdc, keeper := load(logger, db, options)
	ctx := app.NewContextLegacy(true, cmtproto.Header{Height: app.LastBlockHeight()})
	state, err := app.ModuleManager.ExportGenesisForModules(ctx, cdc, names)
	if err != nil {
		return servertypes.ExportedApp{}, err
	}
	exported := servertypes.ExportedApp{Height: app.LastBlockHeight() + 1, ConsensusParams: app.GetConsensusParams(ctx)}
	if exported.AppState, err = json.Marshal(state); err != nil {
		return exported, err
	}
	exported.Validators, err = staking.WriteValidators(ctx, keeper)
	return exported, err
}

// ProvideClient is exported because depinject asks for that.
func ProvideClient(cdc codec.Codec, registry codectypes.InterfaceRegistry, tx client.TxConfig, amino *codec.LegacyAmino) client.Context {
	return client.Context{}.WithCodec(cdc).WithInterfaceRegistry(registry).WithTxConfig(tx).WithLegacyAmino(amino).
		WithInput(os.Stdin).WithAccountRetriever(authtypes.AccountRetriever{}).WithHomeDir(home).WithViper("")
}

var home = os.ExpandEnv("$HOME/.simapp")

func main() {
	var (
		basics module.BasicManager
		base   client.Context
	)
	must(depinject.Inject(depinject.Configs(modules(log.NewNopLogger()), depinject.Provide(ProvideClient)), &basics, &base))
	root := &cobra.Command{Use: "simd", SilenceUsage: true, SilenceErrors: true, PersistentPreRunE: func(cmd *cobra.Command, _ []string) error {
		cmd.SetOut(cmd.OutOrStdout())
		ctx, err := client.ReadPersistentCommandFlags(base.WithCmdContext(cmd.Context()), cmd.Flags())
		if err == nil {
			ctx, err = clientconfig.ReadFromClientConfig(ctx)
		}
		if err == nil {
			err = client.SetCmdClientContextHandler(ctx, cmd)
		}
		if err != nil {
			return err
		}
		return server.InterceptConfigsPreRunHandler(cmd, "", nil, cmtcfg.DefaultConfig())
	}}
	root.AddCommand(genutilcli.InitCmd(basics, home), genutilcli.Commands(base.TxConfig, basics, home), keys.Commands(),
		server.StatusCommand(), queries(), transactions(base))
	server.AddCommands(root, home, newApp, export, addUpgradeFlags)
	must(svrcmd.Execute(root, "", home))
}
