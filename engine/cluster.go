package engine

import (
	"cmp"
	"net"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/directory"
)

// Cluster makes an engine one node of a cluster. All nodes may have the same Join and BootstrapExpect, at
// every start: a data directory that belongs to a cluster stays in it.
type Cluster struct {
	// NodeID is the node's permanent name, 1–64 of A-Z a-z 0-9 . _ -. Empty means a random name, kept in
	// the data directory: after the loss of the directory the node gets another one.
	NodeID string
	// Listen is the HOST:PORT on which other nodes connect. Listener, if not nil, is used in its place; the
	// engine closes it.
	Listen   string
	Listener net.Listener
	// Advertise is the HOST:PORT under which other nodes reach this one; empty means Listen. Names are
	// resolved again for every connection.
	Advertise string
	// API is the address of the node's HTTP API, shown to operators; may be empty.
	API string
	// Join are the addresses of the cluster's nodes; this node's own may be among them.
	Join []string
	// BootstrapExpect is the number of nodes that bootstrap a new cluster: those at the alphabetically first addresses of Join.
	// They wait until all of them are reachable, and bootstrap only if none belongs to a cluster already. 0 means that this node
	// only joins or, if Join is empty too, bootstraps a cluster alone (a read replica never does).
	BootstrapExpect int
	// Zone names a failure domain, e.g. a data centre. A group's voters are in different zones if possible.
	Zone string
	// ReadReplica makes a node that serves reads, seat maps and websockets, but never votes.
	ReadReplica bool
	// TLS has the certificates for Listen. Insecure means plaintext, allowed only on loopback.
	TLS      PeerTLS
	Insecure bool
	// Voters is the number of voting nodes in each group, 1, 3 or 5; 0 means 3. Fixed when the cluster is
	// bootstrapped.
	Voters int
	// ReplaceAfter is how long a voter may be unreachable before another node takes its place; 0 means 10
	// min.
	ReplaceAfter time.Duration
	// ReplaceLost allows an empty data directory under a NodeID that the cluster knows, which is otherwise rejected with
	// ErrNodeWiped. The cluster removes the old node permanently, and this node joins under a new name: n1.2 after n1, then n1.3.
	// It is rejected anyway while the old node still responds.
	ReplaceLost bool

	beforeLogs func() // set by tests: called once the port is open, before the logs are opened
	reads      uint32 // set by tests: the cluster version that the node claims to read; 0 means this release's
}

// PeerTLS names PEM files. They are read again when they change.
type PeerTLS struct{ CertFile, KeyFile, CAFile string }

func (c *Cluster) check() error {
	switch {
	case c.NodeID != "" && !chart.IsID(c.NodeID):
		return input.CheckID("Cluster.NodeID", c.NodeID)
	case c.Listen == "" && c.Listener == nil:
		return input.Invalid("Cluster.Listen", "is required: other nodes connect to it")
	case c.Zone != "" && !chart.IsID(c.Zone):
		return input.CheckID("Cluster.Zone", c.Zone)
	case !slices.Contains([]int{0, 1, 3, 5}, c.Voters):
		return input.Invalid("Cluster.Voters", "%d is not 1, 3 or 5", c.Voters)
	case c.ReadReplica && c.BootstrapExpect > 0 && len(c.Join) == 0:
		return input.Invalid("Cluster.Join", "is required: a read replica cannot bootstrap a cluster")
	}
	if err := c.checkTLS(); err != nil {
		return err
	}
	if c.ReplaceAfter < 0 {
		return input.Invalid("Cluster.ReplaceAfter", "%v is negative", c.ReplaceAfter)
	}
	return cmp.Or(c.checkAdvertise(), c.checkJoin())
}

func (c *Cluster) checkTLS() error {
	hasAnyFile := c.TLS != PeerTLS{}
	hasAllFiles := c.TLS.CertFile != "" && c.TLS.KeyFile != "" && c.TLS.CAFile != ""
	switch {
	case c.Insecure && hasAnyFile:
		return input.Invalid("Cluster.Insecure", "cannot be combined with certificates")
	case !c.Insecure && !hasAllFiles:
		return input.Invalid("Cluster.TLS", "needs a certificate, a key and a CA; on loopback, Insecure is possible instead")
	}
	return nil
}

func (c *Cluster) checkAdvertise() error {
	if c.Advertise != "" {
		if port, ok := portOfPeer(c.Advertise); !ok || port == "0" {
			return input.Invalid("Cluster.Advertise", "%q is not a HOST:PORT that other nodes can reach", c.Advertise)
		}
		return nil
	}
	if c.Listener != nil || c.Insecure { // A Listener replaces Listen, and Insecure is allowed only on loopback anyway.
		return nil
	}

	// Listen is advertised, so its host cannot be a wildcard.
	host, _, err := net.SplitHostPort(c.Listen)
	isWildcard := host == "" || net.ParseIP(host).IsUnspecified()
	if err == nil && isWildcard {
		return input.Invalid("Cluster.Advertise", "is required, because other nodes cannot reach %s", c.Listen)
	}
	return nil
}

func (c *Cluster) checkJoin() error {
	for _, addr := range c.Join {
		if _, ok := portOfPeer(addr); !ok {
			return input.Invalid("Cluster.Join", "%q is not HOST:PORT", addr)
		}
	}
	return nil
}

func portOfPeer(addr string) (port string, ok bool) {
	host, port, err := net.SplitHostPort(addr)
	return port, err == nil && host != "" && port != ""
}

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
