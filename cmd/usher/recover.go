package main

import (
	"context"
	"fmt"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/heap"
	"github.com/usherhq/usher/cmd/usher/internal/server"
	"github.com/usherhq/usher/engine"
)

// recoverCmd is usher cluster recover, the last resort for a cluster that has lost its majority. It makes the data directory of a
// new one-node cluster from the data of one stopped node.
type recoverCmd struct {
	Data       string `required:"" placeholder:"DIR" help:"Data directory of a stopped node of the old cluster. It is not modified."`
	Into       string `required:"" placeholder:"DIR" help:"Data directory to create. It must be new or empty."`
	storeFlags        // how to read the continuous backups of --erasures-from
	cli.JSONFlag
	newNodeFlags // the new node's id, and whether it replaces the old cluster or is a copy
}

// Run recovers the data, and warns about what may be missing.
func (c *recoverCmd) Run(ctx context.Context, t *cli.Term) error {
	heap.SetSlack(heap.OfflineSlack) // tunes the garbage collector for a command that loads all data
	dirs, err := replicaDirs(c.Data)
	if err != nil {
		return err
	}
	if len(dirs) > 1 {
		return fmt.Errorf("--data %s has %d replicas: choose one, e.g. %s", c.Data, len(dirs), dirs[0])
	}

	// The node may have missed erasures of personal data and revocations of API keys. --erasures-from names continuous backups from
	// which they are repeated. c.source, from storeFlags, opens those backups. Without the flag, erasureSource.Store is nil.
	const noBackupToRestore = ""
	erasureSource, err := c.source(ctx, noBackupToRestore, t.In)
	if err != nil {
		return err
	}
	rep, err := engine.RecoverWith(ctx, dirs[0], c.Into, c.options(), erasureSource)
	if err != nil {
		// InFlags rewords the engine's settings as flags, and remedy names a flag that would help, if there is one.
		return fmt.Errorf("%w%s", server.InFlags(err), c.remedy(err))
	}

	// Report what was recovered. An aftermath prints which erasures and revocations were repeated, which sales were in flight, and
	// what the operator must do next.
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
