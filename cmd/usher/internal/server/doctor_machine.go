package server

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/system"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport"
)

func (f *nodeFacts) voters() (all []engine.ClusterNode) {
	for _, n := range f.Cluster.Nodes {
		if n.State != "removed" && !n.ReadReplica {
			all = append(all, n)
		}
	}
	return all
}

func checkCluster(f *nodeFacts) transport.Finding {
	const id, addNodes = "cluster", "Run three nodes: docs/operations/cluster.md says how."
	if f.Cluster == nil {
		return cannotTell(id, fmt.Sprintf("The cluster's state could not be read: %v", f.Unknown[id]), "usher cluster status")
	}
	nodes := f.voters()
	notReady := slices.DeleteFunc(slices.Clone(nodes), func(n engine.ClusterNode) bool { return n.Health == "ready" })
	tooFewVoters := f.Cluster.Voters < 3 // the setting --voters
	switch {
	case len(notReady) > 0:
		return shouldDo(id, fmt.Sprintf("Node %s is not ready: %s.", notReady[0].NodeID, notReady[0].Health), "usher cluster status")
	case len(nodes) == 1:
		return shouldDo(id, "There is one node. While it is down nothing is sold, and its disk has the only copy of everything since the last backup.",
			addNodes+" This node keeps its data: run it with --raft-listen, and let the others --join it.")
	case len(nodes) == 2 || tooFewVoters:
		return shouldDo(id, "If one node fails, events are not sold until it is back.", addNodes)
	}
	return checkPassed(id, fmt.Sprintf("There are %d voting nodes, and all are ready.", len(nodes)))
}

func checkPanics(f *nodeFacts) transport.Finding {
	if f.Cluster == nil {
		return noFinding
	}
	var halted []string
	for _, g := range f.Cluster.Groups {
		if nodes := slices.Sorted(maps.Keys(g.Panics)); len(nodes) > 0 {
			p := g.Panics[nodes[0]]
			halted = append(halted, fmt.Sprintf("Group %d has halted on %s: it panicked at entry %d, command %d (%s).",
				g.Group, strings.Join(nodes, ", "), p.Entry, p.Command, cmp.Or(p.Type, "none")))
		}
	}
	if len(halted) == 0 {
		return noFinding
	}
	return mustDo("panics", strings.Join(halted, " "), "usher cluster status, and then docs/operations/troubleshooting.md")
}

func checkZones(f *nodeFacts) transport.Finding {
	const id, nameZones = "zones", "Start each node with --zone and the name of its failure domain, such as its rack."
	if f.Cluster == nil || len(f.voters()) < 3 {
		return noFinding
	}
	zoneOf := map[string]string{}
	for _, n := range f.voters() {
		if n.Zone == "" {
			return cannotTell(id, "Nodes have no --zone, so they may all be on one machine.", nameZones)
		}
		zoneOf[n.NodeID] = n.Zone
	}
	for _, g := range f.Cluster.Groups {
		votes := map[string]int{}
		for _, voter := range g.Voters {
			zone := zoneOf[voter]
			votes[zone]++
			if 2*votes[zone] > len(g.Voters) {
				return shouldDo(id, fmt.Sprintf("A majority of the voters of group %d is in zone %s. If that fails, the group has no leader, and its events are not sold.", g.Group, zone), "Put the nodes into three zones.")
			}
		}
	}
	return checkPassed(id, "No zone has a majority of a group's voters.")
}

func checkPeers(f *nodeFacts) transport.Finding {
	const id = "peers"
	switch {
	case f.Cluster == nil || f.Cluster.Cluster.IsZero(): // a single node has no cluster id
		return noFinding
	case f.PeersInsecure:
		return shouldDo(id, "The nodes communicate without TLS, and are all on this machine.", "usher cert creates the files for --peer-cert, --peer-key and --peer-ca. Start the nodes with them, on machines of their own.")
	}
	return checkPassed(id, "The nodes communicate over mutual TLS.")
}

func checkDisk(f *nodeFacts) transport.Finding {
	const id = "disk"
	if f.Cluster == nil {
		return noFinding
	}
	var least *engine.DiskSpace
	for _, n := range f.Cluster.Nodes {
		switch d := n.Disk; {
		case d == nil:
		case d.Problem != "":
			return shouldDo(id, fmt.Sprintf("Node %s: %s", n.NodeID, d.Problem), "Delete other files, or move the data directory to a larger disk.")
		case least == nil || d.Free < least.Free:
			least = d
		}
	}
	if least == nil {
		return cannotTell(id, "The free disk space could not be read.", "")
	}
	return checkPassed(id, fmt.Sprintf("At least %.1f GiB are free for the data directory.", float64(least.Free)/(1<<30)))
}

func checkFiles(f *nodeFacts) transport.Finding {
	const id = "open_files"
	switch {
	case f.Files == 0:
		return cannotTell(id, "The limit on open files could not be read.", "")
	case f.Files < filesWanted:
		return shouldDo(id, fmt.Sprintf("The node may open %d files, so fewer than 50000 callers can be connected.", f.Files), fmt.Sprintf("Raise the limit to %d (%s).", filesWanted, system.FileLimitSettings))
	}
	return checkPassed(id, fmt.Sprintf("The node may open %d files.", f.Files))
}

// clockMayBeOff is the greatest error at which tokens and provider webhooks, which are valid for minutes, are still judged correctly.
const clockMayBeOff = 10 * time.Second

func checkClock(f *nodeFacts) transport.Finding {
	const id, runTimeService = "clock", "Run a time service, such as chrony. The start of sales, provider webhooks and buyers' tokens depend on this clock."
	switch {
	case errors.Is(f.Unknown[id], errors.ErrUnsupported):
		return cannotTell(id, "Only on Linux does the node know whether the system clock is synchronized.", "Check that the system sets its time automatically.")
	case f.Unknown[id] != nil:
		return cannotTell(id, fmt.Sprintf("The system does not report whether its clock is synchronized: %v.", f.Unknown[id]), runTimeService)
	case !f.Clock.Kept:
		return shouldDo(id, "The system clock is not synchronized.", runTimeService)
	case f.Clock.Error > clockMayBeOff:
		return shouldDo(id, fmt.Sprintf("The system's clock may be off by %v.", f.Clock.Error.Round(time.Second)), runTimeService)
	}
	return checkPassed(id, "The system clock is synchronized.")
}

func checkWarnings(f *nodeFacts) transport.Finding {
	const id = "warnings"
	if len(f.Warnings) > 0 {
		return shouldDo(id, strings.Join(f.Warnings, " "), "/readyz?verbose shows this until it is fixed.")
	}
	return checkPassed(id, "The node has no warnings.")
}
