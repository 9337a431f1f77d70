package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/heap"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/inspect"
)

// checkCmd replays the logs of stopped nodes, checks checksums and invariants, and compares the replicas.
type checkCmd struct {
	Data []string `required:"" sep:"none" placeholder:"DIR" help:"Data directory of serve, demo or bench. It is not modified. Repeat the flag to compare the directories of several nodes of one cluster."`
	cli.JSONFlag
}

func (c *checkCmd) Run(ctx context.Context, t *cli.Term) error {
	heap.SetSlack(heap.OfflineSlack)

	c.Data = cli.PathList(c.Data)
	var dirs []string
	for _, data := range c.Data {
		if err := disk.CheckReadable(data); err != nil {
			return err
		}
		replicas, err := replicaDirs(data)
		if err != nil {
			return err
		}
		dirs = append(dirs, replicas...)
	}

	// An error means that a directory could not be read. Faults in the data are in rep.Problems.
	rep, err := inspect.Folders(ctx, dirs...)
	if err != nil {
		return err
	}
	if c.JSON {
		err = t.JSON(struct {
			OK bool `json:"ok"`
			*inspect.Report
		}{len(rep.Problems) == 0, rep})
	} else {
		printReport(t, rep)
	}
	if err == nil && len(rep.Problems) > 0 {
		err = fmt.Errorf("%s: %s found, first: %s", strings.Join(c.Data, ", "), cli.Counted(len(rep.Problems), "problem"), rep.Problems[0])
	}
	return err
}

// replicaDirs returns dir itself or, if several replicas ran in one process, their directories below it.
func replicaDirs(dir string) ([]string, error) {
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s does not exist", dir)
	}

	// An engine with Config.Replicas makes the directories replica-N, and engine.SplitReplicas makes node-N.
	for _, pattern := range []string{"replica-*", "node-[1-5]"} {
		dirs, err := filepath.Glob(filepath.Join(dir, pattern))
		if err != nil {
			return nil, fmt.Errorf("--data %q: %w", dir, err)
		}
		if len(dirs) > 0 {
			slices.Sort(dirs)
			return dirs, nil
		}
	}
	return []string{dir}, nil
}

func printReport(t *cli.Term, rep *inspect.Report) {
	for _, r := range rep.Replicas {
		t.Printf("%s\n", r.Dir)
		table := cli.Table{Indent: "  ", Header: "group\tlog\tentries\tsnapshot\tat entry\tlog time\tdigest\t" + totalsHeader}
		for i := range r.Groups {
			table.Add(groupRow(&r.Groups[i])...)
		}
		table.Print(t)
		for i := range r.Groups {
			printRooms(t, r.Groups[i].Group, (*engine.Totals)(&r.Groups[i].Totals))
		}
		printTails(t, r.Groups)
	}
	if n := len(rep.Compared); n > 0 && len(rep.Problems) == 0 {
		t.Printf("%s of %d replicas compared, each at an entry that all have: equal.\n", cli.Counted(n, "group"), len(rep.Replicas))
	}
	for _, p := range rep.Problems {
		t.Printf("PROBLEM: %s\n", p)
	}
	if len(rep.Problems) == 0 {
		t.Printf("Every checksum and every invariant holds.\n")
	}
}

func groupRow(g *inspect.GroupReport) []any {
	snapshot := "-"
	if g.Snapshot != nil {
		snapshot = fmt.Sprintf("at %d", g.Snapshot.Index)
	}
	row := []any{cli.GroupName(g.Group), g.LogStore, g.Entries, snapshot, g.Applied}
	if g.Digest == "" {
		return append(row, "-", "-") // the group could not be replayed; a listed problem has the reason
	}
	return slices.Concat(row, []any{time.UnixMilli(g.Time), g.Digest}, totalsRow((*engine.Totals)(&g.Totals)))
}

// printTails prints how many replayed entries may never have been committed.
func printTails(t *cli.Term, groups []inspect.GroupReport) {
	var tails []string
	for _, g := range groups {
		if g.Applied > g.Known {
			tails = append(tails, fmt.Sprintf("%d in group %d", g.Applied-g.Known, g.Group))
		}
	}
	if len(tails) > 0 {
		t.Printf("  The log was replayed to its end. Some entries after the last one known to be committed may never have been acknowledged: %s.\n", strings.Join(tails, ", "))
	}
}
