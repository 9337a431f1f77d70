package commands

import (
	"context"
	"net/url"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine/guest"
)

type eventNetworksCmd struct {
	Event  string `arg:"" placeholder:"ID" help:"The event."`
	Remove string `env:"-" placeholder:"NETWORK" help:"End this network's unpaid holds, and its places in line and on the waiting list."`
	client.WriteFlags
}

// Run is safe to retry.
func (c *eventNetworksCmd) Run(ctx context.Context, t *cli.Term) error {
	path := client.EventPath(c.Event) + "/networks"
	if c.Remove == "" {
		return client.Show(ctx, t, c, client.Get(path), printNetworks)
	}
	return client.Show(ctx, t, c, client.Delete(path+"/"+url.PathEscape(c.Remove)), func(t *cli.Term, r *guest.RemovedNetwork) {
		t.Line("removed %s: %s, %s in the waiting room, %d on the waiting list", c.Remove, cli.Counted(r.Holds, "hold"), cli.Counted(r.Queued, "place"), r.Waitlisted)
		if r.HoldsKept > 0 {
			t.Line("kept %s with a payment or a claim in flight", cli.Counted(r.HoldsKept, "hold"))
		}
	})
}

func printNetworks(t *cli.Term, list *guest.NetworkList) {
	table := cli.Table{Empty: "No known network holds places or crowds the line.", Header: "NETWORK\tHELD PLACES\tIN LINE\tINSIDE\tDEFERRED\tWAITING LIST"}
	for _, n := range list.Items {
		table.Add(n.NetworkID, n.HeldPlaces, n.Queued, n.Inside, n.Deferred, n.Waitlisted)
	}
	table.Print(t)
}
