package directory

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/usherhq/usher/raftfsm/peertls"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// Membership is what the directory knows about nodes. Its slices are replaced, never changed.
type Membership struct {
	Cluster ID128
	PerVote int // how many voters a group should have
	Members []*Member
	Voters  [][]string // by group: the ids of the nodes that should vote
	Version uint32     // the cluster version
}

var opMembership = opcode.Define[Membership](opcode.Op{Number: 41, Since: 2, SnapshotOnly: true})

func (*Membership) Op() *opcode.Op { return opMembership }

// Fields encodes or decodes the command.
func (n *Membership) Fields(f *fields.Fields) {
	f.Array(n.Cluster[:])
	fields.Fixed16(f, &n.PerVote)
	fields.Fixed32(f, &n.Version)
	fields.FixedList(f, fields.Len16, &n.Members, math.MaxUint16, func(f *fields.Fields, m **Member) {
		if f.Reading() {
			*m = new(Member)
		}
		memberFields(f, *m)
	})
	fields.FixedList(f, fields.Len16, &n.Voters, math.MaxUint16, nameFields)
}

// Cluster returns the cluster's id. It is zero for a directory that belongs to no cluster.
func (d *Directory) Cluster() ID128 { return d.nodes.Cluster }

// Members returns all nodes that ever joined, in that order. The slice must not be written to.
func (d *Directory) Members() []*Member { return slices.Clip(d.nodes.Members) }

// Member finds a node; nil when there is none.
func (d *Directory) Member(id string) *Member { return d.nodes.Member(id) }

// Member finds a node; nil when there is none.
func (n *Membership) Member(id string) *Member {
	if i := n.at(id); i >= 0 {
		return n.Members[i]
	}
	return nil
}

// Membership returns everything about nodes. It must not be written to.
func (d *Directory) Membership() Membership { return d.nodes }

// Voters returns the nodes that are to vote in a group. The slice must not be written to.
func (d *Directory) Voters(group int) []string {
	if group >= len(d.nodes.Voters) {
		return nil
	}
	return d.nodes.Voters[group]
}

// VotersWanted returns how many voters a group should have.
func (d *Directory) VotersWanted() int { return d.nodes.PerVote }

// ClusterVersion returns the version that every node can read.
func (d *Directory) ClusterVersion() uint32 { return d.nodes.Version }

func (n *Membership) at(id string) int {
	return slices.IndexFunc(n.Members, func(m *Member) bool { return m.NodeID == id })
}

// CreateCluster is the cluster's first entry. It is idempotent, because a new leader may retry it.
type CreateCluster struct {
	Cluster ID128
	Voters  uint16 // per group
	Members []Member
}

var opCreateCluster = opcode.Define[CreateCluster](opcode.Op{Number: 36, Since: 2, LeaderOnly: true})

func (*CreateCluster) Op() *opcode.Op { return opCreateCluster }

func (c *CreateCluster) Fields(f *fields.Fields) {
	f.Array(c.Cluster[:])
	fields.Fixed16(f, &c.Voters)
	fields.FixedList(f, fields.Len16, &c.Members, math.MaxUint16, memberFields)
	f.Limit(len(c.Members) <= MaxMembers)
}

func (c *CreateCluster) apply(d *Directory, now int64, out *shard.Result) {
	if !d.nodes.Cluster.IsZero() {
		if d.nodes.Cluster != c.Cluster {
			out.Err = ErrConflict
		}
		return
	}
	membersInRange := 1 <= len(c.Members) && len(c.Members) <= MaxMembers
	votersInRange := 1 <= c.Voters && c.Voters <= MaxVoters
	if c.Cluster.IsZero() || !membersInRange || !votersInRange {
		out.Err = inventory.ErrBadRequest
		return
	}
	for i := range c.Members {
		if !c.Members[i].valid() {
			out.Err = inventory.ErrBadRequest
			return
		}
	}

	d.nodes.Cluster = c.Cluster
	d.nodes.PerVote = int(c.Voters)
	for i := range c.Members {
		m := c.Members[i]
		m.State = MemberActive
		m.Urgent = false
		m.Since = now
		d.nodes.Members = append(d.nodes.Members, &m)
	}
	d.nodes.Voters = InitialVoters(c.Members, d.groups+1, d.nodes.PerVote)
}

// InitialVoters returns the voters of each group of a new cluster. All bootstrap nodes compute the same result.
func InitialVoters(members []Member, groups, voters int) [][]string {
	nodes := make([]PlacedNode, len(members))
	for i := range members {
		nodes[i] = PlacedNode{ID: members[i].NodeID, Zone: members[i].Zone, Eligible: !members[i].ReadReplica, Answers: true}
	}
	return initialPlacement(nodes, groups, voters)
}

// PutMember adds a node or updates its entry. The node itself asks for it, so it does not change the node's
// state.
type PutMember struct{ Member Member }

var opPutMember = opcode.Define[PutMember](opcode.Op{Number: 37, Since: 2})

func (*PutMember) Op() *opcode.Op            { return opPutMember }
func (c *PutMember) Fields(f *fields.Fields) { memberFields(f, &c.Member) }

func (c *PutMember) apply(d *Directory, now int64, out *shard.Result) {
	m := c.Member
	if !m.valid() || d.nodes.Cluster.IsZero() {
		out.Err = inventory.ErrBadRequest
		return
	}

	at := d.nodes.at(m.NodeID)
	if at < 0 {
		if len(d.nodes.Members) >= MaxMembers {
			out.Err = inventory.ErrBadRequest
			return
		}
		m.State = MemberActive
		m.Urgent = false
		m.Since = now
		d.nodes.Members = append(slices.Clip(d.nodes.Members), &m)
		out.Count = 1 // tells the caller that the node is new
		return
	}

	old := d.nodes.Members[at]
	switch {
	case old.State == MemberRemoved:
		out.Err = ErrNodeRemoved
		return
	case old.Incarnation != m.Incarnation:
		out.Err = ErrNodeWiped
		return
	}
	m.State = old.State
	m.Urgent = old.Urgent
	m.Since = old.Since
	d.replaceMember(at, m)
}

// SetMember is an operator's change of a node's state.
type SetMember struct {
	NodeID string
	State  MemberState
	Urgent bool // see Member.Urgent
}

var opSetMember = opcode.Define[SetMember](opcode.Op{Number: 38, Since: 2})

func (*SetMember) Op() *opcode.Op { return opSetMember }

func (c *SetMember) Fields(f *fields.Fields) {
	fields.Blob(f, fields.Len8, &c.NodeID, math.MaxUint8)
	fields.Fixed8(f, &c.State)
	f.Flags(&c.Urgent)
}

func (c *SetMember) apply(d *Directory, _ int64, out *shard.Result) {
	at := d.nodes.at(c.NodeID)
	switch {
	case at < 0:
		out.Err = ErrUnknownNode
		return
	case d.nodes.Members[at].State == MemberRemoved:
		if c.State != MemberRemoved {
			out.Err = ErrNodeRemoved
		}
		return
	case c.State < MemberActive || c.State > MemberRemoved:
		out.Err = inventory.ErrBadRequest
		return
	}
	m := *d.nodes.Members[at]
	m.State = c.State
	m.Urgent = c.Urgent
	d.replaceMember(at, m)
	if m.State == MemberRemoved {
		d.forgetVoter(m.NodeID)
	}
}

// replaceMember copies the slice, because a snapshot in progress may still read it.
func (d *Directory) replaceMember(at int, m Member) {
	d.nodes.Members = slices.Clone(d.nodes.Members)
	d.nodes.Members[at] = &m
}

func (d *Directory) forgetVoter(id string) {
	voters := slices.Clone(d.nodes.Voters)
	for g, v := range voters {
		if at := slices.Index(v, id); at >= 0 {
			voters[g] = slices.Delete(slices.Clone(v), at, at+1)
		}
	}
	d.nodes.Voters = voters
}

// PlaceVoters sets the nodes that are to vote in a group. It fails with ErrConflict if the present ones are not Was.
type PlaceVoters struct {
	Group  uint16
	Voters []string
	Was    []string
}

var opPlaceVoters = opcode.Define[PlaceVoters](opcode.Op{Number: 39, Since: 2})

func (*PlaceVoters) Op() *opcode.Op { return opPlaceVoters }

func (c *PlaceVoters) Fields(f *fields.Fields) {
	fields.Fixed16(f, &c.Group)
	nameFields(f, &c.Voters)
	nameFields(f, &c.Was)
}

func (c *PlaceVoters) apply(d *Directory, _ int64, out *shard.Result) {
	g := int(c.Group)
	if g >= len(d.nodes.Voters) || len(c.Voters) == 0 || len(c.Voters) > MaxVoters {
		out.Err = inventory.ErrBadRequest
		return
	}
	if !slices.Equal(d.nodes.Voters[g], c.Was) {
		out.Err = ErrConflict
		return
	}
	for i, id := range c.Voters {
		isDuplicate := slices.Contains(c.Voters[:i], id)
		if isDuplicate || !d.mayVote(id) {
			out.Err = ErrUnknownNode
			return
		}
	}
	d.nodes.Voters = slices.Clone(d.nodes.Voters)
	d.nodes.Voters[g] = slices.Clone(c.Voters)
}

func (d *Directory) mayVote(id string) bool {
	m := d.Member(id)
	return m != nil && m.State != MemberRemoved && !m.ReadReplica
}

// RaiseVersion sets the cluster version, unless a member cannot read it. Entries may then use that version's formats.
type RaiseVersion struct{ Version uint32 }

var opRaiseVersion = opcode.Define[RaiseVersion](opcode.Op{Number: 40, Since: 2})

func (*RaiseVersion) Op() *opcode.Op            { return opRaiseVersion }
func (c *RaiseVersion) Fields(f *fields.Fields) { fields.Fixed32(f, &c.Version) }

func (c *RaiseVersion) apply(d *Directory, _ int64, out *shard.Result) {
	if c.Version <= d.nodes.Version {
		return
	}
	for _, m := range d.nodes.Members {
		if m.State != MemberRemoved && m.Version < c.Version {
			out.Err = ErrConflict
			return
		}
	}
	d.nodes.Version = c.Version
}

func (d *Directory) forgetCluster() { d.nodes = Membership{Version: d.nodes.Version} }

func (d *Directory) checkMembers() error {
	hasNodes := len(d.nodes.Members) > 0 || len(d.nodes.Voters) > 0
	if hasNodes && d.nodes.Cluster.IsZero() {
		return errors.New("there are members, but no cluster")
	}
	for i, m := range d.nodes.Members {
		hasKnownState := MemberActive <= m.State && m.State <= MemberRemoved
		isDuplicate := d.nodes.at(m.NodeID) != i
		if !m.valid() || !hasKnownState || isDuplicate {
			return errors.New("member " + m.NodeID + " is invalid or listed twice")
		}
	}
	for _, v := range d.nodes.Voters {
		for _, id := range v {
			if m := d.Member(id); m == nil || m.State == MemberRemoved {
				return errors.New("voter " + id + " is not a member")
			}
		}
	}
	return nil
}

// JoinedAs returns the ids under which a node is a present member: its own, or replacement ids that it got after losing its data.
func (d *Directory) JoinedAs(nodeID string) (ids []string) {
	for _, m := range d.nodes.Members {
		if m.State == MemberRemoved {
			continue
		}
		if m.NodeID == nodeID || peertls.ReplacementNumber(m.NodeID, nodeID) > 0 {
			ids = append(ids, m.NodeID)
		}
	}
	return ids
}

// Replacement returns a new id for a node that lost its data. A node that asks again gets the same id.
func (d *Directory) Replacement(node *Member) string {
	next := peertls.FirstReplacement
	for _, m := range d.nodes.Members {
		number := peertls.ReplacementNumber(m.NodeID, node.NodeID) // 0 unless m is a replacement of the node
		if number > 0 && m.Incarnation == node.Incarnation && m.State != MemberRemoved {
			return m.NodeID
		}
		next = max(next, number+1)
	}
	return peertls.Replacement(node.NodeID, next)
}

// VoteMissing returns what a node waits for before it votes in all its groups, or "". That includes groups with too few voters,
// since the node may be chosen for them. votes reports whether it can already vote in a group.
func (n *Membership) VoteMissing(node string, votes func(group int) bool) string {
	m := n.Member(node)
	if m == nil {
		return "the node is not in the directory yet"
	}
	if m.State != MemberActive || m.ReadReplica {
		return ""
	}
	for g, wanted := range n.Voters {
		switch {
		case slices.Contains(wanted, node):
			if !votes(g) {
				return fmt.Sprintf("the node does not vote in group %d yet", g)
			}
		case len(wanted) < n.PerVote:
			return fmt.Sprintf("group %d has too few voters, and the node can be one", g)
		}
	}
	return ""
}
