package main

import (
	"context"
	"fmt"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/heap"
	"github.com/usherhq/usher/cmd/usher/internal/server"
	"github.com/usherhq/usher/engine"
)

// recoverCmd makes the data directory of a new one-node cluster from one stopped node of a cluster that has lost its majority.
type recoverCmd struct {
	Data string `required:"" placeholder:"DIR" help:"Data directory of a stopped node of the old cluster. It is not modified."`
	Into string `required:"" placeholder:"DIR" help:"Data directory to create. It must be new or empty."`
	storeFlags
	cli.JSONFlag
	newNodeFlags
}

func (c *recoverCmd) Run(ctx context.Context, t *cli.Term) error {
	heap.SetSlack(heap.OfflineSlack)
	dirs, err := replicaDirs(c.Data)
	if err != nil {
		return err
	}
	if len(dirs) > 1 {
		return fmt.Errorf("--data %s has %d replicas: choose one, e.g. %s", c.Data, len(dirs), dirs[0])
	}

	// The node may have missed erasures and revocations of API keys, which are repeated from --erasures-from. Without that flag,
	// erasureSource.Store is nil.
	const noBackupToRestore = ""
	erasureSource, err := c.source(ctx, noBackupToRestore, t.In)
	if err != nil {
		return err
	}
	rep, err := engine.RecoverWith(ctx, dirs[0], c.Into, c.options(), erasureSource)
	if err != nil {
		return fmt.Errorf("%w%s", server.InFlags(err), c.remedy(err))
	}

	advice := aftermath{
		readStores: erasureSource.Store != nil, erasures: rep.Erasures, revokedKeys: rep.RevokedKeys, unfinished: rep.Unfinished, access: rep.Access,
		asked: c.options(),
	}
	if c.JSON {
		return advice.printJSON(t, rep)
	}
	t.Printf("%s: the data of %s, for one node in a new cluster.\n", c.Into, rep.From)
	totals := make([]engine.GroupTotals, len(rep.Groups))
	for i, g := range rep.Groups {
		totals[i] = g.GroupTotals
	}
	printTotals(t, totals)
	for _, w := range rep.Warnings {
		t.Printf("WARNING: %s\n", w)
	}
	advice.print(t)
	return nil
}
