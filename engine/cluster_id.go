package engine

import (
	"time"

	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/directory"
)

// This file defines the id of a cluster, and the error of an engine that has met a cluster with another id. Both are the exported
// forms of types in package raftfsm, and convert to those types for their text.

// OtherClusterError explains why an engine has stepped down in favour of another cluster. Either the addresses in its Cluster.Join
// lead to a separate cluster that has priority, or a cluster that was restored from a backup has replaced its own. The engine serves
// no requests until an operator decides which of the two to keep. Ready returns this error.
type OtherClusterError struct {
	Cluster ClusterID `json:"cluster"` // the engine's own
	Other   ClusterID `json:"other"`   // the one that has priority
	NodeID  string    `json:"node_id"` // a node of the other cluster
	Addr    string    `json:"addr"`    // the address in Cluster.Join at which that node responded
	Empty   bool      `json:"empty"`   // the engine's own cluster has neither charts nor events
	// ReplacedAt is set if the other cluster was restored with RestoreOptions.Replace, at that time. The engine has then stopped selling
	// permanently. Other, NodeID and Addr are empty unless it has met one of that cluster's nodes.
	ReplacedAt time.Time `json:"replaced_at,omitzero"`
}

func (e *OtherClusterError) internal() *raftfsm.OtherClusterError {
	inner := &raftfsm.OtherClusterError{Cluster: directory.ID128(e.Cluster), Other: directory.ID128(e.Other), NodeID: e.NodeID, Addr: e.Addr, Empty: e.Empty}
	if !e.ReplacedAt.IsZero() {
		inner.ReplacedBy = &directory.Lineage{At: e.ReplacedAt.UnixMilli()}
	}
	return inner
}

func otherClusterError(e *raftfsm.OtherClusterError) *OtherClusterError {
	own := &OtherClusterError{Cluster: ClusterID(e.Cluster), Other: ClusterID(e.Other), NodeID: e.NodeID, Addr: e.Addr, Empty: e.Empty}
	if e.ReplacedBy != nil {
		own.ReplacedAt = unixMilli(e.ReplacedBy.At)
	}
	return own
}

// Error also says what an operator can do.
func (e *OtherClusterError) Error() string { return e.internal().Error() }

// Is makes errors.Is(err, ErrOtherCluster) and errors.Is(err, ErrStarting) true.
func (e *OtherClusterError) Is(target error) bool { return e.internal().Is(target) }

// ClusterID is the random id that a cluster gets when it is bootstrapped. It is zero without a cluster.
type ClusterID [16]byte

// String returns the id as 32 hexadecimal digits.
func (id ClusterID) String() string { return directory.ID128(id).String() }

// IsZero reports whether there is no id.
func (id ClusterID) IsZero() bool { return id == ClusterID{} }

// MarshalText returns what String returns.
func (id ClusterID) MarshalText() ([]byte, error) { return directory.ID128(id).MarshalText() }

// UnmarshalText reads 32 hexadecimal digits, or nothing for the zero id.
func (id *ClusterID) UnmarshalText(text []byte) error {
	return (*directory.ID128)(id).UnmarshalText(text)
}
