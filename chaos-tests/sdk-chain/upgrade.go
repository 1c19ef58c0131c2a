package main

// Without x/gov no proposal can schedule an upgrade, so flags of `start` do. The rest is x/upgrade's own work.
//
//	simd start --plan-name v2 --plan-height 50 --plan-block 5                         the old binary, which stops before it executes block 50
//	simd start --plan-name v2 --plan-height 50 --plan-block 5 --upgrade-handler v2    the new binary
//
// The plan is part of the state, so all nodes need the same --plan flags whenever they execute that block. As on any chain, the new binary
// refuses the blocks between the two heights: start it only after the node has stopped.

import (
	"context"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cosmos/cosmos-sdk/runtime"
	servertypes "github.com/cosmos/cosmos-sdk/server/types"
	sdk "github.com/cosmos/cosmos-sdk/types"
	"github.com/cosmos/cosmos-sdk/types/module"
	_ "github.com/cosmos/cosmos-sdk/x/upgrade"
	upgradekeeper "github.com/cosmos/cosmos-sdk/x/upgrade/keeper"
	upgradetypes "github.com/cosmos/cosmos-sdk/x/upgrade/types"
	"github.com/spf13/cast"
	"github.com/spf13/cobra"
)

func addUpgradeFlags(start *cobra.Command) {
	start.Flags().String("plan-name", "", "Schedule an upgrade with this name")
	start.Flags().Int64("plan-height", 0, "Height of the upgrade")
	start.Flags().Int64("plan-block", 1, "Block in which the upgrade is scheduled")
	start.Flags().StringSlice("upgrade-handler", nil, "Act as the binary that has the handlers of these upgrades")
	start.MarkFlagsRequiredTogether("plan-name", "plan-height")
}

// prepareUpgrades applies the flags. Call it before the application is loaded.
func prepareUpgrades(app *runtime.App, keeper *upgradekeeper.Keeper, options servertypes.AppOptions) {
	for _, name := range cast.ToStringSlice(options.Get("upgrade-handler")) {
		keeper.SetUpgradeHandler(name, func(ctx context.Context, _ upgradetypes.Plan, from module.VersionMap) (module.VersionMap, error) {
			return app.ModuleManager.RunMigrations(ctx, app.Configurator(), from)
		})
	}
	plan := upgradetypes.Plan{Name: cast.ToString(options.Get("plan-name")), Height: cast.ToInt64(options.Get("plan-height"))}
	block := cast.ToInt64(options.Get("plan-block"))
	app.SetPreBlocker(func(ctx sdk.Context, request *abci.RequestFinalizeBlock) (*sdk.ResponsePreBlock, error) {
		if plan.Name != "" && request.Height == block {
			if err := keeper.ScheduleUpgrade(ctx, plan); err != nil {
				return nil, err
			}
		}
		return app.PreBlocker(ctx, request)
	})
}
