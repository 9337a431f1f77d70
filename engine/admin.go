package engine

import (
	"time"

	"github.com/usherhq/usher/engine/quota"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/machine"
)

// Admin has the calls for operators: the engine's health, the nodes of its cluster, and what needs a person's decision, such as a
// stuck payment or an erasure. Its methods are safe for concurrent use.
type Admin struct {
	eng *Engine
}

// Admin returns the calls for operators.
//
//go:noinline
func (eng *Engine) Admin() *Admin { return &Admin{eng} }

// Isolated reports whether the engine's data is a copy that contacts nobody: see RestoreOptions.Replace. A node that has just joined
// a cluster knows that once it is ready.
func (a *Admin) Isolated() bool {
	e := instanceOf(a.eng)
	if !e.isOpen() {
		return false
	}
	isolated, _, _ := e.isolation.Read()
	return isolated
}

// GroupStatus is the state of one replica of one group.
type GroupStatus struct {
	ReplicaStatus
	Replica int `json:"replica"` // its number in this process
}

// ReplicaStatus describes a replica and its view of the group.
type ReplicaStatus struct {
	Group   int    `json:"group"`             // 0 is the directory
	State   string `json:"state"`             // Leader, Follower, Candidate, Shutdown
	Leader  string `json:"leader"`            // a node's id; empty while the replica knows none
	Term    uint64 `json:"term"`              // grows with each election
	Commit  uint64 `json:"commit"`            // index of the last log entry that the replica knows to be committed
	Applied uint64 `json:"applied"`           // index of the last entry that was given to the state, and may still be in progress
	Last    uint64 `json:"last"`              // index of the log's last entry
	Ready   bool   `json:"ready"`             // it has applied all that was committed when it started
	Problem string `json:"problem,omitempty"` // why the replica cannot continue
	// Panic is set while the replica is halted because of a panic. See Admin.SkipCommand.
	Panic *GroupPanic `json:"panic,omitempty"`
	// Contact is how many milliseconds ago the replica heard from the leader; 0 for the leader, −1 for never.
	Contact int64 `json:"contact_ms"`
	// Voters and Others are the ids of the nodes that vote in the group, and of those that only follow.
	Voters []string `json:"voters"`
	Others []string `json:"others,omitempty"`
	// FSM is the index of the last entry in the replica's state. Lag is how many committed ones are not in it.
	FSM uint64 `json:"fsm_applied"`
	Lag uint64 `json:"lag"`
	// Checksum is the replica's latest; nil if it has recorded none since it started or received a snapshot.
	Checksum *StateChecksum `json:"checksum,omitempty"`
	// Settled is true if the replica leads and the group has the voters that it should have.
	Settled bool `json:"settled"`
}

// StateChecksum is a checksum of a replica's state right after the log entry Index. The replicas of a group
// have equal ones at equal indexes.
type StateChecksum struct {
	Index  uint64 `json:"index"`
	Digest Digest `json:"digest"`
}

// Digest is a checksum of 64 bits.
type Digest uint64

// String returns the digest as 16 hexadecimal digits.
func (d Digest) String() string { return machine.Digest(d).String() }

// MarshalText returns what String returns.
func (d Digest) MarshalText() ([]byte, error) { return machine.Digest(d).MarshalText() }

// UnmarshalText reads 16 hexadecimal digits.
func (d *Digest) UnmarshalText(text []byte) error { return (*machine.Digest)(d).UnmarshalText(text) }

func replicaStatus(s raftfsm.Status) ReplicaStatus {
	out := ReplicaStatus{
		Group: s.Group, State: s.State, Leader: s.Leader, Term: s.Term, Commit: s.Commit, Applied: s.Applied, Last: s.Last,
		Ready: s.Ready, Problem: s.Problem, Contact: s.Contact, Voters: s.Voters, Others: s.Others, FSM: s.FSM, Lag: s.Lag, Settled: s.Settled,
		Panic: groupPanic(s.Panic),
	}
	if c := s.Checksum; c != nil {
		out.Checksum = &StateChecksum{c.Index, Digest(c.Digest)}
	}
	return out
}

// Status returns the state of every replica of every group in this process; nil after Close.
func (a *Admin) Status() []GroupStatus {
	e := instanceOf(a.eng)
	if !e.isOpen() {
		return nil
	}
	var out []GroupStatus
	for i, n := range e.nodes() {
		for no := range n.Groups() {
			out = append(out, GroupStatus{replicaStatus(n.Group(no).Status()), i})
		}
	}
	return out
}

// Warnings returns problems that operators should solve although the engine still works, such as a nearly full disk. Each is a
// sentence that says what to do. There are none after Close.
func (a *Admin) Warnings() []string {
	e := instanceOf(a.eng)
	if !e.isOpen() {
		return nil
	}
	var all []string
	for _, n := range e.nodes() {
		all = append(all, n.Warnings()...)
	}
	return all
}

// SeenNode is a node of the cluster as this one sees it.
type SeenNode struct {
	NodeID  string    `json:"node_id"`
	Answers bool      `json:"answers"`
	Since   time.Time `json:"since"`             // when it last became reachable or unreachable; no earlier than this process's start
	Problem string    `json:"problem,omitempty"` // why it does not respond
	// Certificate is what the node last reported about its own certificate; nil if it has none.
	Certificate *Certificate `json:"certificate,omitempty"`
}

// Certificate is the validity of a node's peer TLS certificate.
type Certificate struct {
	NotAfter   time.Time        `json:"not_after"`
	CANotAfter time.Time        `json:"ca_not_after"` // when the issuing CA expires; after that, a new certificate from the same CA does not help
	State      CertificateState `json:"state"`        // at End, as of the time of the request
}

// CertificateState says how urgently a certificate must be replaced.
type CertificateState string

// The states of a certificate, in the order in which it passes through them.
const (
	CertificateGood    CertificateState = "good"
	CertificateSoon    CertificateState = "ends_soon" // in 14 days or less
	CertificateNow     CertificateState = "ends_now"  // in 2 days or less
	CertificateExpired CertificateState = "expired"   // open connections continue, but a restarted node cannot connect
)

func certificate(c *raftfsm.Certificate) *Certificate {
	if c == nil {
		return nil
	}
	return &Certificate{c.NotAfter, c.CANotAfter, CertificateState(c.State)}
}

// End returns the earlier of the two expiry times.
func (c *Certificate) End() time.Time {
	return (&raftfsm.Certificate{NotAfter: c.NotAfter, CANotAfter: c.CANotAfter}).End()
}

// Seen returns this node's view of all nodes of its cluster, itself included. It sends no requests. It
// returns nil without a cluster and after Close.
func (a *Admin) Seen() []SeenNode {
	e := instanceOf(a.eng)
	if !e.isOpen() || len(e.replicas.Nodes()) == 0 {
		return nil
	}
	return convert(e.node().ClusterHealth(), func(n raftfsm.NodeHealth) SeenNode {
		return SeenNode{n.NodeID, n.Answers, n.Since, n.Problem, certificate(n.Certificate)}
	})
}

// Voting returns nil once the engine is ready and this node votes in all groups in which it is meant to
// vote. In a rolling upgrade, wait for that before you stop the next node. After its first nil, Voting
// equals Ready.
func (a *Admin) Voting() error {
	if err := a.eng.Ready(); err != nil {
		return err
	}
	for _, n := range instanceOf(a.eng).nodes() {
		if err := n.CheckVotes(); err != nil {
			return ownError(err)
		}
	}
	return nil
}

// Quotas returns the quotas of the engine's venues.
//
//go:noinline
func (a *Admin) Quotas() *quota.Quotas {
	e := instanceOf(a.eng)
	if !e.wasOpened() {
		return nil
	}
	return quota.New(e.replicas, e.checkReady, callerVenues)
}

// GroupPanic describes a panic that has halted a replica of a group. It has no personal data.
type GroupPanic struct {
	Entry    uint64 `json:"entry"`    // index of the log entry; 0 if the panic was not in one
	Command  int    `json:"command"`  // position in the entry, from 1; 0 if the panic was not in a command
	Commands int    `json:"commands"` // in the entry
	Type     string `json:"type"`     // of the command, e.g. "boxoffice.CheckIn"
	Cause    string `json:"cause"`    // the kind of panic, and its function and line
	// Objection says why this replica refuses Admin.SkipCommand; empty if it agrees.
	Objection string `json:"objection,omitempty"`
}

func groupPanic(s *raftfsm.PanicStatus) *GroupPanic {
	if s == nil {
		return nil
	}
	return &GroupPanic{s.Index, int(s.Position), int(s.Commands), s.Command, s.Cause, s.Objection}
}
