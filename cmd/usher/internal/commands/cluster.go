package commands

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

// ClusterCmd groups the commands that operate a cluster through any of its nodes.
type ClusterCmd struct {
	Status   clusterStatusCmd   `cmd:"" help:"Show the nodes, and the leader and the voters of each group."`
	Add      clusterAddCmd      `cmd:"" help:"Assign voters to a node that has joined or was drained."`
	Drain    clusterDrainCmd    `cmd:"" help:"Move a node's voters and leaderships to other nodes. The node still serves reads."`
	Remove   clusterRemoveCmd   `cmd:"" help:"Drain a node, wait until that is done, and remove it permanently. Its id cannot be reused."`
	Transfer clusterTransferCmd `cmd:"" help:"Make another node the leader of a group, or of all groups that a node leads."`
	Spread   clusterSpreadCmd   `cmd:"" help:"Spread the leaders evenly over the nodes, e.g. after a restart."`
	Skip     clusterSkipCmd     `cmd:"" help:"Resume a group that a panic has halted, by skipping the command on all replicas. Refused if any may have applied it."`
}

type clusterStatusCmd struct {
	client.AdminRead
}

// Run asks one node, which collects the state of all others.
func (c *clusterStatusCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Get("/cluster"), printCluster)
}

func printCluster(t *cli.Term, view *engine.ClusterView) {
	switch {
	case !view.Cluster.IsZero():
		t.Printf("Cluster %s, version %d, seen by %s.\n\n", view.Cluster, view.Version, view.SeenBy)
	case len(view.Nodes) > 1:
		t.Printf("%d replicas of one process, seen by %s.\n\n", len(view.Nodes), view.SeenBy)
	case view.Problem != "":
		t.Printf("Node %s is waiting for its cluster.\n\n", view.SeenBy)
	default:
		t.Printf("Node %s is not part of a cluster.\n\n", view.SeenBy)
	}

	nodes := cli.Table{Header: "NODE\tSTATE\tHEALTH\tLEADS\tVOTES\tZONE\tVERSION\tCERTIFICATE UNTIL\tRAFT ADDRESS\tAPI"}
	for _, node := range view.Nodes {
		state := node.State
		if node.ReadReplica {
			state += ", read replica"
		}
		health := node.Health
		if len(node.Warnings) > 0 {
			health += ", see below"
		}
		nodes.Add(node.NodeID, state, health, node.Leads, node.Votes, node.Zone, node.Version, expiryDate(node.Certificate), node.Addr, node.API)
	}
	nodes.Print(t)
	t.Printf("\n")

	// Lag has an entry for each replica of a group, and Panics for each replica that a panic has stopped.
	groups := cli.Table{Header: "GROUP\tLEADER\tTERM\tVOTERS\tPLANNED VOTERS\tREAD REPLICAS\tCOMMITTED\tBEHIND\tSELLING"}
	for _, group := range view.Groups {
		leader := group.Leader
		if !group.Quorum {
			leader = strings.TrimSpace(leader + " NO QUORUM")
		}
		if allReplicasPanicked := len(group.Panics) > 0 && len(group.Panics) == len(group.Lag); allReplicasPanicked {
			leader = strings.TrimSpace(leader + " HALTED")
		}
		groups.Add(cli.GroupName(group.Group), leader, group.Term, joinNames(group.Voters), joinNames(group.Wanted), joinNames(group.Others), group.Commit, listBehind(group.Lag), yesOrNo(group.Selling))
	}
	groups.Print(t)

	if view.Problem != "" {
		t.Printf("\n%s\n", view.Problem)
	}
	for _, node := range view.Nodes {
		for _, w := range node.Warnings {
			t.Printf("\nNode %s: %s\n", node.NodeID, w)
		}
	}
}

// expiryDate returns the date on which a node's certificate or its CA expires.
func expiryDate(c *engine.Certificate) string {
	if c == nil {
		return "-"
	}
	return c.End().UTC().Format(time.DateOnly)
}

func joinNames(ids []string) string { return strings.Join(ids, " ") }

func yesOrNo(b bool) string {
	if b {
		return "yes"
	}
	return "-"
}

func listBehind(lag map[string]uint64) string {
	var out []string
	for id, n := range lag {
		if n > 0 {
			out = append(out, fmt.Sprintf("%s:%d", id, n))
		}
	}
	slices.Sort(out)
	return joinNames(out)
}

type nodeChange struct {
	Node        string `arg:"" name:"node" help:"The node's id."`
	DuringSales bool   `help:"Also move voters of groups that are selling: their writes wait for a moment."`
	client.AdminWrite
}

// run applies verb to the node. done completes the sentence "Node n1 …".
func (c *nodeChange) run(ctx context.Context, t *cli.Term, verb, done string, force bool) error {
	q := client.Query{"during_sales": client.IfSet(c.DuringSales), "force": client.IfSet(force)}
	request := client.Post(q.On("/cluster/nodes/"+url.PathEscape(c.Node)+"/"+verb), nil)
	return client.Show(ctx, t, c, request, func(t *cli.Term, _ *struct{}) { t.Printf("Node %s %s.\n", c.Node, done) })
}

const unforced = false

type clusterAddCmd struct{ nodeChange }

func (c *clusterAddCmd) Run(ctx context.Context, t *cli.Term) error {
	return c.run(ctx, t, "add", "is active; its share of the voters moves to it, group by group (see usher cluster status)", unforced)
}

type clusterDrainCmd struct{ nodeChange }

func (c *clusterDrainCmd) Run(ctx context.Context, t *cli.Term) error {
	return c.run(ctx, t, "drain", "is draining; its voters move to other nodes, group by group (see usher cluster status)", unforced)
}

type clusterRemoveCmd struct {
	Force bool `help:"Remove the node at once, even if its groups are left with fewer voters. For a lost node that no other node can replace."`
	nodeChange
}

func (c *clusterRemoveCmd) Run(ctx context.Context, t *cli.Term) error {
	return c.run(ctx, t, "remove", "is removed; its process exits, and its data directory cannot be reused", c.Force)
}

type clusterTransferCmd struct {
	Group int    `default:"-1" placeholder:"N" help:"The group to move."`
	From  string `placeholder:"NODE" help:"Move all groups that this node leads."`
	To    string `placeholder:"NODE" help:"The new leader. Default: a voter that is up to date."`
	client.AdminWrite
}

func (c *clusterTransferCmd) Run(ctx context.Context, t *cli.Term) error {
	hasGroup := c.Group >= 0 // the default of --group is negative, because 0 is a valid group
	hasFrom := c.From != ""
	if hasGroup == hasFrom {
		return errors.New("give either --group or --from")
	}
	q := client.Query{"to": c.To, "from": c.From}
	if hasGroup {
		q["group"] = fmt.Sprint(c.Group)
	}
	return client.Show(ctx, t, c, client.Post(q.On("/cluster/transfer"), nil), func(t *cli.Term, moved *struct{ Groups []int }) {
		t.Printf("%s moved: %v\n", cli.Counted(len(moved.Groups), "group"), moved.Groups)
	})
}

type clusterSpreadCmd struct {
	client.AdminWrite
}

func (c *clusterSpreadCmd) Run(ctx context.Context, t *cli.Term) error {
	s, err := client.ShowAndReturn(ctx, t, c, client.Post("/cluster/spread", nil), printSpread)
	if err == nil && len(s.NotMoved) > 0 {
		err = fmt.Errorf("%s could not be moved: try again", cli.Counted(len(s.NotMoved), "group"))
	}
	return err
}

func printSpread(t *cli.Term, spread *engine.LeadSpread) {
	for _, m := range spread.Moved {
		t.Printf("Group %s: %s is the leader instead of %s.\n", cli.GroupName(m.Group), m.To, m.From)
	}
	for _, m := range spread.NotMoved {
		t.Printf("Group %s stays with %s, as it could not move to %s: %s\n", cli.GroupName(m.Group), m.From, m.To, m.Problem)
	}
	for _, n := range spread.LeftOut {
		t.Printf("Node %s was left out: %s\n", n.NodeID, n.Why)
	}
	var leads []string
	for _, id := range slices.Sorted(maps.Keys(spread.Leads)) {
		leads = append(leads, fmt.Sprintf("%s leads %d", id, spread.Leads[id]))
	}
	t.Printf("%s moved. Now %s.\n", cli.Counted(len(spread.Moved), "group"), strings.Join(leads, ", "))
}

type clusterSkipCmd struct {
	Group   int    `required:"" placeholder:"N" help:"The group that has halted. usher cluster status shows the values of all three flags."`
	Entry   uint64 `required:"" placeholder:"INDEX" help:"The log entry at which it has halted."`
	Command int    `required:"" placeholder:"N" help:"The position of the command in that entry, from 1."`
	client.AdminWrite
}

// Run fails if the group halts again at a later command.
func (c *clusterSkipCmd) Run(ctx context.Context, t *cli.Term) error {
	q := client.Query{"group": fmt.Sprint(c.Group), "entry": fmt.Sprint(c.Entry), "command": fmt.Sprint(c.Command)}
	skipped, err := client.ShowAndReturn(ctx, t, c, client.Post(q.On("/cluster/skip"), nil), func(t *cli.Term, skipped *engine.SkippedCommand) {
		t.Printf("Command %d of entry %d (%s) was skipped.\n", skipped.Command, skipped.Entry, skipped.Type)
		if skipped.Next == nil {
			t.Printf("Group %d has resumed.\n", skipped.Group)
		}
	})
	if err == nil && skipped.Next != nil {
		err = fmt.Errorf("group %d has halted again, at entry %d, command %d (%s): see usher cluster status", skipped.Group, skipped.Next.Entry, skipped.Next.Command, skipped.Next.Type)
	}
	return err
}
