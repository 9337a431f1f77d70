package commands

import (
	"context"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine/integration"
)

type originsCmd struct {
	List originsListCmd `cmd:"" help:"List the origins that a venue allows."`
	Set  originsSetCmd  `cmd:"" help:"Replace the origins that a venue allows."`
}

type originsListCmd struct {
	venueArg
	client.ReadFlags
}

func (c *originsListCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Get(c.path("/origins")), printOrigins)
}

type originsSetCmd struct {
	venueArg
	Origin []string `arg:"" optional:"" help:"Origins such as https://shop.example. Without any, the venue allows none."`
	client.WriteFlags
}

// Run is idempotent.
func (c *originsSetCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Put(c.path("/origins"), map[string][]string{"origins": append([]string{}, c.Origin...)}), printOrigins)
}

func printOrigins(t *cli.Term, o *integration.Origins) {
	table := cli.Table{Empty: "The venue allows no origins of its own.", Header: "ORIGIN"}
	for _, origin := range o.Origins {
		table.Add(origin)
	}
	table.Print(t)
}
