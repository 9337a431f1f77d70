package engine

import (
	"github.com/usherhq/usher/raftfsm/directory"
)

// This file lets clusters tell each other apart after a restore. A restored cluster is either a copy of the original, or replaces
// it. A cluster that learns that it was replaced must stop selling, or both could sell the same seat.

// Lineage names a cluster and those that it replaces. It has no secrets, and its JSON is meant for other nodes and gateways.
type Lineage directory.Lineage

// Replaces reports whether l is a cluster that was restored to replace the other one.
func (l Lineage) Replaces(other Lineage) bool {
	return directory.Lineage(l).Replaces(directory.Lineage(other))
}

// IsCopyOf reports whether l was restored from the other cluster's data, without replacing it.
func (l Lineage) IsCopyOf(other Lineage) bool {
	return directory.Lineage(l).IsCopyOf(directory.Lineage(other))
}

// Differs reports whether the two are known to be different clusters.
func (l Lineage) Differs(other Lineage) bool {
	return directory.Lineage(l).Differs(directory.Lineage(other))
}

// Meet exchanges lineages, and returns the engine's own. If one of the others replaces it, the engine first stops selling permanently.
// Package transport calls it for gateways. The gateways need not be trusted, because only somebody who has this cluster's backup can
// make a lineage that replaces it.
func (eng *Engine) Meet(others ...Lineage) Lineage {
	e := instanceOf(eng)
	if !e.isOpen() {
		return Lineage{}
	}
	for _, n := range e.replicas.Nodes() {
		for _, other := range others {
			n.YieldTo(directory.Lineage(other))
		}
	}
	return Lineage(e.replicas.Node().Lineage())
}
