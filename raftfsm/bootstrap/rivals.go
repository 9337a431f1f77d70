package bootstrap

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/usherhq/usher/raftfsm/directory"
)

// The addresses in Config.Join may lead to several clusters: new nodes bootstrapped a cluster while the one with the data was
// down, a machine came back with another one's volume, or a backup was restored twice. Only one may serve requests, because the
// others would deny holds and bookings that exist. Every node decides by the same rule which cluster takes precedence:
//
//  1. A cluster that was restored to replace the other. Likewise, an original precedes a copy that was restored from its
//     backup, provided that a majority of the original's nodes is up. A staging copy therefore cannot take it out of service.
//  2. A cluster that has charts or events, then one for which this is unknown, then an empty one. Nodes without data
//     therefore never serve in place of those that have it.
//  3. The cluster with more reachable nodes. A single stray node, whatever its data, therefore cannot take a cluster
//     out of service.
//  4. The cluster that already serves requests.
//  5. The older cluster.

// Standing is what a node knows of its cluster, as far as the rule needs it.
type Standing struct {
	Data    Data    `json:",omitempty"`
	Serving Serving `json:",omitempty"`
	// Since is when the cluster was bootstrapped, in unix ms of log time, or 0 if unknown.
	Since int64 `json:",omitempty"`
	// Suspended is true if the node serves no requests because another cluster takes precedence.
	Suspended bool `json:"StandsBack,omitempty"`
	// Lineage names the cluster and its ancestors.
	Lineage directory.Lineage `json:",omitzero"`
	// ReplacedBy is the restored cluster known to have replaced the node's, if any.
	ReplacedBy directory.Lineage `json:",omitzero"`
}

// Data says whether a cluster has charts or events.
type Data uint8

// The values of Data.
const (
	DataUnknown Data = 0
	DataNone    Data = 1
	DataThere   Data = 2
)

// Serving says how far a node's startup has progressed.
type Serving uint8

// The values of Serving.
const (
	ServingNot  Serving = 0 // still starting, or without a majority
	ServingSoon Serving = 1 // it has all that was committed, and is still checking for rivals
	ServingYes  Serving = 2
)

// Answer is the Hello of the node at an address.
type Answer struct {
	Addr string
	Hello
}

func (s Answer) String() string { return fmt.Sprintf("node %q at %s", s.Self.NodeID, s.Addr) }

// Rival is one of the clusters found at the addresses, combined from its nodes' responses.
type Rival struct {
	Cluster   directory.ID128
	Nodes     []Answer // one for each node id
	Data      Data     // the highest value that any of its nodes reports
	serving   Serving
	since     int64 // unix ms; 0 if unknown
	lineage   directory.Lineage
	Suspended bool // one of its nodes is suspended
}

// Rivals groups the responses by cluster, in order of first appearance, and leaves out nodes without one.
func Rivals(seen []Answer) (all []*Rival) {
	for _, s := range seen {
		if s.Cluster.IsZero() {
			continue
		}
		at := slices.IndexFunc(all, func(r *Rival) bool { return r.Cluster == s.Cluster })
		if at < 0 {
			at = len(all)
			all = append(all, &Rival{Cluster: s.Cluster, lineage: directory.Lineage{Names: []string{s.Cluster.String()}}})
		}
		all[at].add(s)
	}
	return all
}

func (r *Rival) add(answer Answer) {
	if slices.ContainsFunc(r.Nodes, func(o Answer) bool { return o.Self.NodeID == answer.Self.NodeID }) {
		return // the same node at a second address
	}
	r.Nodes = append(r.Nodes, answer)
	r.Data = max(r.Data, min(answer.Standing.Data, DataThere)) // min keeps an unknown value within range
	r.serving = max(r.serving, answer.Standing.Serving)
	r.Suspended = r.Suspended || answer.Standing.Suspended
	if l := answer.Standing.Lineage; len(l.Names) > len(r.lineage.Names) { // a node that has yet to get the directory knows less
		r.lineage = l
	}

	if since := answer.Standing.Since; since != 0 {
		if r.since == 0 || since < r.since {
			r.since = since
		}
	}
}

// outranks applies rule 1. Any value of serving other than ServingNot shows that r has a majority.
func (r *Rival) outranks(o *Rival) bool {
	isServingOriginal := r.serving != ServingNot && o.lineage.IsCopyOf(r.lineage)
	return r.lineage.Replaces(o.lineage) || isServingOriginal
}

// outweighs applies rules 1 to 3. The result is positive if r takes precedence.
func (r *Rival) outweighs(o *Rival) int {
	switch {
	case r.outranks(o):
		return 1
	case o.outranks(r):
		return -1
	}
	rank := [...]int{DataNone: 0, DataUnknown: 1, DataThere: 2}
	return cmp.Or(cmp.Compare(rank[r.Data], rank[o.Data]), cmp.Compare(len(r.Nodes), len(o.Nodes)))
}

// Precedes reports whether r takes precedence over o by the whole rule. If all points are equal, the
// clusters' ids decide.
func (r *Rival) Precedes(o *Rival) bool {
	return cmp.Or(
		r.outweighs(o),                    // rules 1 to 3
		cmp.Compare(r.serving, o.serving), // rule 4
		r.compareAge(o),                   // rule 5
		bytes.Compare(o.Cluster[:], r.Cluster[:]),
	) > 0
}

// compareAge is positive if r is older. A cluster of known age counts as older than one of unknown age.
func (r *Rival) compareAge(o *Rival) int {
	if r.since == 0 || o.since == 0 {
		return cmp.Compare(r.since, o.since)
	}
	return cmp.Compare(o.since, r.since)
}
