package main

// The queries and transactions that the suites use, under their usual names. Production chains generate most of them with
// cosmossdk.io/client/v2, which this chain does without. `tx staking` is the SDK's own command there as here.

import (
	"github.com/cosmos/cosmos-sdk/client"
	"github.com/cosmos/cosmos-sdk/client/flags"
	"github.com/cosmos/cosmos-sdk/client/tx"
	"github.com/cosmos/cosmos-sdk/server"
	sdk "github.com/cosmos/cosmos-sdk/types"
	authcli "github.com/cosmos/cosmos-sdk/x/auth/client/cli"
	evidence "github.com/cosmos/cosmos-sdk/x/evidence/types"
	slashing "github.com/cosmos/cosmos-sdk/x/slashing/types"
	stakingcli "github.com/cosmos/cosmos-sdk/x/staking/client/cli"
	staking "github.com/cosmos/cosmos-sdk/x/staking/types"
	"github.com/cosmos/gogoproto/proto"
	"github.com/spf13/cobra"
)

func group(name string, commands ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{Use: name, RunE: client.ValidateCmd}
	cmd.AddCommand(commands...)
	return cmd
}

// query returns a command that calls a gRPC method through the node's RPC and prints the answer.
func query(name, method string, request, answer proto.Message) *cobra.Command {
	cmd := &cobra.Command{Use: name, Args: cobra.NoArgs, RunE: func(cmd *cobra.Command, _ []string) error {
		ctx, err := client.GetClientQueryContext(cmd)
		if err == nil {
			err = ctx.Invoke(cmd.Context(), method, request, answer)
		}
		if err != nil {
			return err
		}
		return ctx.PrintProto(answer)
	}}
	flags.AddQueryFlagsToCmd(cmd)
	return cmd
}

func queries() *cobra.Command {
	return group("query", server.QueryBlockCmd(), authcli.QueryTxCmd(),
		group("evidence", query("list", "/cosmos.evidence.v1beta1.Query/AllEvidence",
			&evidence.QueryAllEvidenceRequest{}, &evidence.QueryAllEvidenceResponse{})),
		group("slashing", query("signing-infos", "/cosmos.slashing.v1beta1.Query/SigningInfos",
			&slashing.QuerySigningInfosRequest{}, &slashing.QuerySigningInfosResponse{})),
		group("staking", query("params", "/cosmos.staking.v1beta1.Query/Params",
			&staking.QueryParamsRequest{}, &staking.QueryParamsResponse{})))
}

func transactions(base client.Context) *cobra.Command {
	unjail := &cobra.Command{Use: "unjail", Args: cobra.NoArgs, RunE: func(cmd *cobra.Command, _ []string) error {
		ctx, err := client.GetClientTxContext(cmd)
		if err != nil {
			return err
		}
		return tx.GenerateOrBroadcastTxCLI(ctx, cmd.Flags(), slashing.NewMsgUnjail(sdk.ValAddress(ctx.GetFromAddress()).String()))
	}}
	flags.AddTxFlagsToCmd(unjail)
	signing := base.InterfaceRegistry.SigningContext()
	return group("tx", group("slashing", unjail), stakingcli.NewTxCmd(signing.ValidatorAddressCodec(), signing.AddressCodec()))
}
