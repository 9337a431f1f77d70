package directory

import (
	"encoding/hex"
	"errors"
	"math"

	"github.com/usherhq/usher/shard/fields"
)

// The errors of commands about nodes.
var (
	// ErrNodeWiped means that the id belongs to another data directory. A node that lost its data may have lost acknowledged
	// entries, so it needs another id.
	ErrNodeWiped = errors.New("usher: the node id belongs to another data directory: give this node a new id")
	// ErrNodeRemoved is permanent.
	ErrNodeRemoved = errors.New("usher: the node was removed from the cluster")
	// ErrOldProgram means that the logs may have entries that this release cannot apply.
	ErrOldProgram  = errors.New("usher: the cluster needs a newer version of Usher than this node has")
	ErrUnknownNode = errors.New("usher: no such node")
	// ErrConflict means that the state on which a change was based has changed. Read it again.
	ErrConflict = errors.New("usher: the cluster has changed since the request was made")
)

// ID128 is the random id of a cluster or of a node's data directory.
type ID128 [16]byte

func (id ID128) String() string { return hex.EncodeToString(id[:]) }

// IsZero reports whether the id was never set.
func (id ID128) IsZero() bool { return id == ID128{} }

func (id ID128) MarshalText() ([]byte, error) { return []byte(id.String()), nil }

func (id *ID128) UnmarshalText(text []byte) error {
	b, err := hex.DecodeString(string(text))
	hasValidLength := len(b) == len(id) || len(b) == 0 // an empty text leaves the id as it is
	if err != nil || !hasValidLength {
		return errors.New("an id has 32 hexadecimal digits")
	}
	copy(id[:], b)
	return nil
}

// MemberState only goes forward, except that a draining node can become active again.
type MemberState uint8

// The states of a member.
const (
	MemberActive   MemberState = 1
	MemberDraining MemberState = 2 // serves, but no longer votes or leads
	MemberRemoved  MemberState = 3 // permanent: its id is never used again
)

func (s MemberState) String() string {
	switch s {
	case MemberActive:
		return "active"
	case MemberDraining:
		return "draining"
	case MemberRemoved:
		return "removed"
	}
	return "unknown"
}

// Member is a node's entry. It is replaced, never changed.
type Member struct {
	NodeID      string
	Incarnation ID128  // the id of its data directory
	Addr        string // where other nodes reach it: HOST:PORT
	API         string // where clients reach it, only for display; may be empty
	Zone        string // nodes in one zone may fail together; may be empty
	ReadReplica bool   // never votes
	Version     uint32 // the highest cluster version that its release supports
	State       MemberState
	// Urgent lets votes move to or from the node even in groups that have an event on sale.
	Urgent bool
	Since  int64 // unix ms of log time: when it joined
}

func memberFields(f *fields.Fields, m *Member) {
	fields.Blob(f, fields.Len8, &m.NodeID, math.MaxUint8)
	f.Array(m.Incarnation[:])
	fields.Blob(f, fields.Len8, &m.Addr, math.MaxUint8)
	fields.Blob(f, fields.Len8, &m.API, math.MaxUint8)
	fields.Blob(f, fields.Len8, &m.Zone, math.MaxUint8)
	f.Flags(&m.ReadReplica)
	fields.Fixed32(f, &m.Version)
	fields.Fixed8(f, &m.State)
	f.Flags(&m.Urgent)
	fields.Fixed64(f, &m.Since)
}

func nameFields(f *fields.Fields, names *[]string) {
	fields.FixedList(f, fields.Len8, names, math.MaxUint8, func(f *fields.Fields, name *string) {
		fields.Blob(f, fields.Len8, name, math.MaxUint8)
	})
}

// The limits of members.
const (
	MaxMembers  = 256
	maxAddrLen  = 255
	MaxVoters   = 9
	MaxNodeName = 64
)

func (m *Member) valid() bool {
	namesFit := len(m.NodeID) <= MaxNodeName && len(m.Zone) <= MaxNodeName
	addressesFit := len(m.Addr) <= maxAddrLen && len(m.API) <= maxAddrLen
	return m.NodeID != "" && namesFit && addressesFit
}
