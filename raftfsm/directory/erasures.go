package directory

import (
	"math"
	"slices"
	"strings"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// Limits of erasures.
const (
	MaxErasures        = 50_000 // the oldest finished one makes room for a new one
	MaxOpenErasures    = 1_000
	MaxErasurePayments = 1_000
)

// ErasureKind says whose data is erased.
type ErasureKind uint8

// The kinds of erasures. The numbers are stored.
const (
	OfHolder ErasureKind = 1
	OfEmail  ErasureKind = 2
	OfEvent  ErasureKind = 3
)

// ErasureSpec says what to erase, and never changes. It identifies a person only by a keyed hash.
type ErasureSpec struct {
	ID      [16]byte
	KeyID   [8]byte // identifies the erasure key
	Kind    ErasureKind
	Subject [16]byte // keyed hash of the holder id or e-mail address
	// Guest, for OfEmail, is the keyed hash from which the holder ids of a guest with this confirmed address are derived. It is
	// zero if the cluster has no guests.
	Guest   [32]byte
	EventID string // for OfEvent
	Venues  Scope  // where data is erased; empty means all

	At, Deadline int64 // unix ms of the directory's time
	// Until has a time for each group, in unix ms of its clock. What the group creates later is not erased.
	Until []int64
}

// PutErasure adds an erasure. It is idempotent; the error is
// inventory.ErrIdempotencyMismatch if the ID belongs to another request, and ErrConflict if MaxOpenErasures are in progress.
type PutErasure ErasureSpec

var opPutErasure = opcode.Define[PutErasure](opcode.Op{Number: 107, Since: shard.RecoveryVersion})

func (*PutErasure) Op() *opcode.Op { return opPutErasure }

// Fields encodes or decodes the command.
func (c *PutErasure) Fields(f *fields.Fields) {
	f.Array(c.ID[:])
	f.Array(c.KeyID[:])

	// The highest bit of the kind's byte says whether Guest follows.
	const withGuest = 0x80
	kind := c.Kind
	if c.Guest != [32]byte{} {
		kind |= withGuest
	}
	fields.Fixed8(f, &kind)
	if f.Reading() {
		c.Kind = kind &^ withGuest
		c.Guest = [32]byte{}
	}
	if kind&withGuest != 0 {
		f.Array(c.Guest[:])
		f.Require(c.Guest != [32]byte{}, "the guest's hash is all zeros")
	}

	f.Array(c.Subject[:])
	fields.Blob(f, fields.Len8, &c.EventID, math.MaxUint8)
	c.Venues.list(f)
	fields.Fixed64(f, &c.At)
	fields.Fixed64(f, &c.Deadline)
	fields.FixedList(f, fields.Len8, &c.Until, shard.MaxGroups+1, fields.Fixed64)
	f.Require(OfHolder <= c.Kind && c.Kind <= OfEvent, "the kind of erasure is unknown")
}

// PurgeAt returns when nodes begin to purge, in unix ms: halfway to the deadline, to leave time for retries.
func (c *ErasureSpec) PurgeAt() int64 { return c.At + (c.Deadline-c.At)/2 }

func (c *PutErasure) apply(d *Directory, _ int64, out *shard.Result) {
	state := &d.erasures
	if was := d.Erasure(c.ID); was != nil {
		out.Replayed = true
		if !c.erasesSameAs(was) {
			out.Err = inventory.ErrIdempotencyMismatch
		}
		return
	}

	switch {
	case len(c.Until) != d.groups+1:
		out.Err = inventory.ErrBadRequest
		return
	case state.open >= MaxOpenErasures:
		out.Err = ErrConflict
		return
	case len(state.list) >= MaxErasures:
		oldest := slices.IndexFunc(state.list, func(e *Erasure) bool { return e.Sequence != 0 })
		state.list = slices.Concat(state.list[:oldest], state.list[oldest+1:])
	}
	d.RestoreErasure(Erasure{ErasureSpec: ErasureSpec(*c), Number: d.ErasureCount() + 1})
}

func (c *PutErasure) erasesSameAs(e *Erasure) bool {
	return e.Kind == c.Kind && e.Subject == c.Subject && e.EventID == c.EventID && slices.Equal(e.Venues, c.Venues)
}

// Erasure is an erasure with its progress. It is open until the directory's leader has removed the data from the state of all
// groups. Each node then purges the data from its own files. An Erasure is replaced, never changed.
type Erasure struct {
	ErasureSpec
	Number uint32 // counts from 1
	Found  Found
	Erased bool // the state has nothing more to erase, except for the options of Payments
	// Payments are the checkouts that were in progress. Their payment options stay until they end, as the provider may need them.
	Payments []CheckoutAt
	// Sequence is 0 while the erasure is open. It then counts from 1, in the order of finishing.
	Sequence   uint32
	FinishedAt int64 // when Sequence was set, unix ms
	// Notes lists the records that were found. In a snapshot they follow the erasure.
	Notes []*NoteErased
}

// Found counts the records that an erasure has changed.
type Found struct{ Bookings, Holds, Parties, Invitations, AuditEntries uint32 }

// each returns the counts in their stored order.
func (n *Found) each() [5]*uint32 {
	return [...]*uint32{&n.Bookings, &n.Holds, &n.Parties, &n.Invitations, &n.AuditEntries}
}

// CheckoutAt identifies a checkout in the cluster.
type CheckoutAt struct {
	Group  uint16
	Number uint32
}

func listProgress(f *fields.Fields, found *Found, payments *[]CheckoutAt) {
	for _, n := range found.each() {
		fields.Fixed32(f, n)
	}
	fields.FixedList(f, fields.Len16, payments, MaxErasurePayments, func(f *fields.Fields, c *CheckoutAt) {
		fields.Fixed16(f, &c.Group)
		fields.Fixed32(f, &c.Number)
	})
}

var opErasure = opcode.Define[Erasure](opcode.Op{Number: 108, Since: shard.RecoveryVersion, SnapshotOnly: true})

func (*Erasure) Op() *opcode.Op { return opErasure }

func (e *Erasure) Fields(f *fields.Fields) {
	(*PutErasure)(&e.ErasureSpec).Fields(f)
	fields.Fixed32(f, &e.Number)
	f.Flags(&e.Erased)
	listProgress(f, &e.Found, &e.Payments)
	fields.Fixed32(f, &e.Sequence)
	fields.Fixed64(f, &e.FinishedAt)
}

// AdvanceErasure records the progress of an erasure. It is idempotent, and does nothing once the erasure has a sequence number.
type AdvanceErasure struct {
	ID       [16]byte
	Erased   bool
	Found    Found        // the totals so far; a count never decreases
	Payments []CheckoutAt // replace the earlier ones; with none, Erased finishes the erasure
}

var opAdvanceErasure = opcode.Define[AdvanceErasure](opcode.Op{Number: 109, Since: shard.RecoveryVersion})

func (*AdvanceErasure) Op() *opcode.Op { return opAdvanceErasure }

func (c *AdvanceErasure) Fields(f *fields.Fields) {
	f.Array(c.ID[:])
	f.Flags(&c.Erased)
	listProgress(f, &c.Found, &c.Payments)
}

func (c *AdvanceErasure) apply(d *Directory, now int64, _ *shard.Result) {
	state := &d.erasures
	at := state.find(c.ID)
	if at < 0 || state.list[at].Sequence != 0 {
		return
	}

	// A snapshot in progress may still read the erasure.
	erasure := *state.list[at]
	erasure.Erased = erasure.Erased || c.Erased
	erasure.Payments = slices.Clone(c.Payments)
	for i, total := range erasure.Found.each() {
		*total = max(*total, *c.Found.each()[i])
	}

	if c.Erased && len(c.Payments) == 0 {
		state.open--
		state.finished++
		erasure.Sequence = state.finished
		erasure.FinishedAt = now
	}
	state.list = slices.Clone(state.list)
	state.list[at] = &erasure
}

// SetErasureKey sets the key for the hashes of erasures, unless there is one.
type SetErasureKey struct{ Key [32]byte }

var opSetErasureKey = opcode.Define[SetErasureKey](opcode.Op{Number: 110, Since: shard.RecoveryVersion})

func (*SetErasureKey) Op() *opcode.Op            { return opSetErasureKey }
func (c *SetErasureKey) Fields(f *fields.Fields) { f.Array(c.Key[:]) }

func (c *SetErasureKey) apply(d *Directory, _ int64, _ *shard.Result) {
	if d.erasures.key == [32]byte{} {
		d.erasures.key = c.Key
	}
}

// NotePurged replaces a node's record of what it has purged.
type NotePurged struct {
	NodeID string
	Groups []Purged // by number
}

// Purged says which erased data is gone from the files of one replica.
type Purged struct {
	Erasures uint32 // the erasures up to this sequence number are purged
	// Removals is a value of shard.State.Removals. What the group had removed by then is purged too.
	Removals uint64
}

var opNotePurged = opcode.Define[NotePurged](opcode.Op{Number: 112, Since: shard.RecoveryVersion})

func (*NotePurged) Op() *opcode.Op { return opNotePurged }

func (c *NotePurged) Fields(f *fields.Fields) {
	fields.Blob(f, fields.Len8, &c.NodeID, math.MaxUint8)
	fields.FixedList(f, fields.Len8, &c.Groups, shard.MaxGroups+1, func(f *fields.Fields, p *Purged) {
		fields.Fixed32(f, &p.Erasures)
		fields.Fixed64(f, &p.Removals)
	})
}

func (c *NotePurged) apply(d *Directory, _ int64, out *shard.Result) {
	if len(c.Groups) != d.groups+1 {
		out.Err = inventory.ErrBadRequest
		return
	}
	state := &d.erasures
	at, known := state.findNode(c.NodeID)
	state.purged = slices.Clone(state.purged)
	if !known {
		state.purged = slices.Insert(state.purged, at, nil)
	}
	state.purged[at] = &NotePurged{c.NodeID, slices.Clone(c.Groups)}
}

// erasures can be copied: later changes do not affect the copy.
type erasures struct {
	key      [32]byte
	list     []*Erasure    // by Number; only appended to, or replaced
	purged   []*NotePurged // by node id; replaced, never changed
	open     int           // how many of list have no Sequence; derived
	finished uint32        // the highest Sequence; derived
}

func (x *erasures) find(id [16]byte) int {
	for at, e := range slices.Backward(x.list) {
		if e.ID == id {
			return at
		}
	}
	return -1
}

func (x *erasures) findNode(id string) (at int, known bool) {
	return slices.BinarySearchFunc(x.purged, id, func(p *NotePurged, id string) int { return strings.Compare(p.NodeID, id) })
}

// RestoreErasure adds an erasure from a snapshot.
func (d *Directory) RestoreErasure(e Erasure) {
	state := &d.erasures
	e.Venues = slices.Clone(e.Venues)
	e.Until = slices.Clone(e.Until)
	e.Payments = slices.Clone(e.Payments)
	state.list = append(state.list, &e)
	state.finished = max(state.finished, e.Sequence)
	if e.Sequence == 0 {
		state.open++
	}
}

// ErasureCommands returns the erasures' commands for a snapshot.
func (z *Frozen) ErasureCommands() (all []opcode.Command) {
	if z.erasures.key != [32]byte{} {
		all = append(all, &SetErasureKey{z.erasures.key})
	}
	for _, e := range z.erasures.list {
		all = append(all, e)
		for _, n := range e.Notes {
			all = append(all, n)
		}
	}
	for _, p := range z.erasures.purged {
		all = append(all, p)
	}
	return all
}

// ErasureKey returns the key for the hashes of erasures, or zero.
func (d *Directory) ErasureKey() [32]byte { return d.erasures.key }

// Erasure returns the erasure with this id, or nil. The caller must not change it.
func (d *Directory) Erasure(id [16]byte) *Erasure {
	if at := d.erasures.find(id); at >= 0 {
		return d.erasures.list[at]
	}
	return nil
}

// Erasures returns the erasures, the oldest first. They can be read while the directory changes, and must not be written to.
func (d *Directory) Erasures() []*Erasure { return slices.Clip(d.erasures.list) }

// ErasureCount returns how many erasures there ever were.
func (d *Directory) ErasureCount() uint32 {
	if n := len(d.erasures.list); n > 0 {
		return d.erasures.list[n-1].Number
	}
	return 0
}

// OpenErasures returns how many erasures are open.
func (d *Directory) OpenErasures() int { return d.erasures.open }

// FinishedErasures returns the highest sequence number of an erasure.
func (d *Directory) FinishedErasures() uint32 { return d.erasures.finished }

// PurgedBy returns a copy of what a node has last reported, by group.
func (d *Directory) PurgedBy(nodeID string) []Purged {
	if at, known := d.erasures.findNode(nodeID); known {
		return slices.Clone(d.erasures.purged[at].Groups)
	}
	return make([]Purged, d.groups+1)
}

// Unpurged returns the nodes whose files may still have data of an erasure. A node that has joined since is left out, because it
// purges before it is ready. voters names the nodes if the directory belongs to no cluster.
func (d *Directory) Unpurged(e *Erasure, voters []string) (nodes []string) {
	if d.nodes.Cluster.IsZero() {
		nodes = slices.Clone(voters)
	}
	for _, m := range d.nodes.Members {
		joinedAfterwards := e.Sequence != 0 && m.Since > e.FinishedAt
		if m.State != MemberRemoved && !joinedAfterwards {
			nodes = append(nodes, m.NodeID)
		}
	}

	return slices.DeleteFunc(nodes, func(id string) bool {
		at, known := d.erasures.findNode(id)
		lagsBehind := func(p Purged) bool { return p.Erasures < e.Sequence }
		return known && e.Sequence != 0 && !slices.ContainsFunc(d.erasures.purged[at].Groups, lagsBehind)
	})
}
