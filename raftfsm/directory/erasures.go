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

// The directory lists the erasures of personal data, and how far each node has purged its files. An erasure is first applied to
// the state of all groups, by the directory's leader. It then gets a sequence number, and each node purges for itself.

// Limits of erasures.
const (
	MaxErasures        = 50_000 // the oldest finished one makes room for a new one
	MaxOpenErasures    = 1_000  // erasures that have no sequence number yet
	MaxErasurePayments = 1_000  // the length of Erasure.Payments
)

// ErasureKind says whose data is erased.
type ErasureKind uint8

// The kinds of erasures. The numbers are stored.
const (
	OfHolder ErasureKind = 1
	OfEmail  ErasureKind = 2
	OfEvent  ErasureKind = 3
)

// ErasureSpec says what to erase. It identifies a person only by a keyed hash, and never changes.
type ErasureSpec struct {
	ID      [16]byte
	KeyID   [8]byte // identifies the erasure key
	Kind    ErasureKind
	Subject [16]byte // keyed hash of the holder id or e-mail address
	Guest   [32]byte // for OfEmail: the keyed hash from which the holder ids of a confirmed guest follow; zero if there are no guests
	EventID string   // for OfEvent
	Venues  Scope    // the only venues in which data is erased; empty means all

	At, Deadline int64 // unix ms of the directory's time
	// Until holds a time for each group, in unix ms of that group's clock. What the group creates later is not erased.
	Until []int64
}

// PutErasure adds an erasure. It is idempotent; the error is
// inventory.ErrIdempotencyMismatch if the ID belongs to another request, and ErrConflict if MaxOpenErasures are in progress.
type PutErasure ErasureSpec

var opPutErasure = opcode.Define[PutErasure](opcode.Op{Number: 107, Since: shard.RecoveryVersion})

func (*PutErasure) Op() *opcode.Op { return opPutErasure }

// Fields encodes the command for the log, or decodes it, depending on f.
func (c *PutErasure) Fields(f *fields.Fields) {
	f.Array(c.ID[:])
	f.Array(c.KeyID[:])
	const withGuest = 0x80 // a flag in the kind's byte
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

// MinVersion implements [opcode.Versioned].
func (c *PutErasure) MinVersion() uint32 {
	if c.Guest != [32]byte{} {
		return shard.GuestVersion
	}
	return 0
}

// PurgeAt returns when nodes begin to purge, in unix ms. Half the time is left for retries.
func (c *ErasureSpec) PurgeAt() int64 { return c.At + (c.Deadline-c.At)/2 }

func (c *PutErasure) apply(d *Directory, _ int64, out *shard.Result) {
	x := &d.erasures
	if was := d.Erasure(c.ID); was != nil {
		out.Replayed = true
		if was.Kind != c.Kind || was.Subject != c.Subject || was.EventID != c.EventID || !slices.Equal(was.Venues, c.Venues) {
			out.Err = inventory.ErrIdempotencyMismatch
		}
		return
	}

	// Check the limits. A full list drops its oldest finished erasure.
	switch {
	case len(c.Until) != d.groups+1:
		out.Err = inventory.ErrBadRequest
		return
	case x.open >= MaxOpenErasures:
		out.Err = ErrConflict
		return
	case len(x.list) >= MaxErasures:
		oldest := slices.IndexFunc(x.list, func(e *Erasure) bool { return e.Sequence != 0 })
		x.list = slices.Concat(x.list[:oldest], x.list[oldest+1:])
	}
	d.RestoreErasure(Erasure{ErasureSpec: ErasureSpec(*c), Number: d.ErasureCount() + 1})
}

// Erasure is an erasure with its progress. It is replaced, never changed.
type Erasure struct {
	ErasureSpec
	Number uint32 // counts from 1
	Found  Found
	Erased bool // the state has nothing more to erase, except for the options of Payments
	// Payments are the checkouts that were in progress. Their payment options stay until they end, as the provider may need them.
	Payments []CheckoutAt
	// Sequence is 0 until nothing is left in the state. It then numbers the erasures from 1, in the order in which they finished.
	Sequence   uint32
	FinishedAt int64 // when Sequence was set, unix ms
	// Notes lists the records that the erasure has found. In a snapshot they follow the erasure.
	Notes []*NoteErased
}

// Found counts the records that an erasure has changed.
type Found struct{ Bookings, Holds, Parties, Invitations, AuditEntries uint32 }

func (n *Found) each() [5]*uint32 {
	return [...]*uint32{&n.Bookings, &n.Holds, &n.Parties, &n.Invitations, &n.AuditEntries}
}

// CheckoutAt identifies a checkout in the cluster.
type CheckoutAt struct {
	Group  uint16
	Number uint32
}

// listProgress encodes or decodes the fields that Erasure and AdvanceErasure have in common.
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
	Payments []CheckoutAt // replace the earlier ones. If there are none and Erased is set, the erasure gets its sequence number
}

var opAdvanceErasure = opcode.Define[AdvanceErasure](opcode.Op{Number: 109, Since: shard.RecoveryVersion})

func (*AdvanceErasure) Op() *opcode.Op { return opAdvanceErasure }

func (c *AdvanceErasure) Fields(f *fields.Fields) {
	f.Array(c.ID[:])
	f.Flags(&c.Erased)
	listProgress(f, &c.Found, &c.Payments)
}

func (c *AdvanceErasure) apply(d *Directory, now int64, _ *shard.Result) {
	x := &d.erasures
	at := x.find(c.ID)
	if at < 0 || x.list[at].Sequence != 0 {
		return
	}

	// Update a copy, because a snapshot in progress may still read the erasure.
	e := *x.list[at]
	e.Erased = e.Erased || c.Erased
	e.Payments = slices.Clone(c.Payments)
	for i, n := range e.Found.each() {
		*n = max(*n, *c.Found.each()[i])
	}

	// With nothing left in the state, the erasure is finished.
	if c.Erased && len(c.Payments) == 0 {
		x.open--
		x.finished++
		e.Sequence = x.finished
		e.FinishedAt = now
	}
	x.list = slices.Clone(x.list)
	x.list[at] = &e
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

// NotePurged records which erased data a node has purged from its files. It replaces the node's earlier record.
type NotePurged struct {
	NodeID string
	Groups []Purged // by number
}

// Purged says which erased data is gone from the files of one replica.
type Purged struct {
	Erasures uint32 // all up to this Erasure.Sequence
	Removals uint64 // all up to this shard.State.Removals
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
	x := &d.erasures
	at, known := x.findNode(c.NodeID)
	x.purged = slices.Clone(x.purged)
	if !known {
		x.purged = slices.Insert(x.purged, at, nil)
	}
	x.purged[at] = &NotePurged{c.NodeID, slices.Clone(c.Groups)}
}

// erasures is the directory's state about erasures. A copy is not affected by later changes.
type erasures struct {
	key      [32]byte
	list     []*Erasure    // by Number; only appended to, or replaced
	purged   []*NotePurged // by node id; replaced, never changed
	open     int           // how many of list have no Sequence; derived
	finished uint32        // the highest Sequence; derived
}

// find returns the index in list of the erasure with this id, or -1.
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
	x := &d.erasures
	e.Venues = slices.Clone(e.Venues)
	e.Until = slices.Clone(e.Until)
	e.Payments = slices.Clone(e.Payments)
	x.list = append(x.list, &e)
	x.finished = max(x.finished, e.Sequence)
	if e.Sequence == 0 {
		x.open++
	}
}

// ErasureCommands returns the commands that restore the state about erasures from a snapshot.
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

// ErasureKey returns the key for the hashes of erasures. It is zero until one has been set.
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

// OpenErasures returns how many erasures have no sequence number yet.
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

// Unpurged returns the nodes whose files may still have data of an erasure. A node that has joined since is not among them,
// because it purges before it is ready. voters are the nodes of a directory without a cluster.
func (d *Directory) Unpurged(e *Erasure, voters []string) (nodes []string) {
	// Begin with every node that may have had the data.
	if d.nodes.Cluster.IsZero() {
		nodes = slices.Clone(voters)
	}
	for _, m := range d.nodes.Members {
		if m.State != MemberRemoved && (e.Sequence == 0 || m.Since <= e.FinishedAt) {
			nodes = append(nodes, m.NodeID)
		}
	}

	// Leave out those that have purged it in all groups.
	return slices.DeleteFunc(nodes, func(id string) bool {
		at, known := d.erasures.findNode(id)
		lagsBehind := func(p Purged) bool { return p.Erasures < e.Sequence }
		return known && e.Sequence != 0 && !slices.ContainsFunc(d.erasures.purged[at].Groups, lagsBehind)
	})
}
