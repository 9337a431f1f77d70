package forward

import (
	"math"
	"slices"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// Layout of a result between nodes: 2 bytes with a bit for each field that follows, then these fields
// in the order of the bits. Fields that are zero are not written, so equal results have equal bytes.
const (
	resultErr = 1 << iota
	resultEvent
	resultNumber
	resultToken
	resultVersion
	resultNow
	resultExpires
	resultCount
	resultMore
	resultReplayed
	resultConflicts
	resultVersions // the conflicts have versions
	resultGranted
	resultBundle
	resultJoined
	resultExtended // one more byte with a bit for each further field, then these fields in the order of its bits
)

// resultCheckout is a bit of the extension byte, whose highest bit is reserved for a further extension.
const resultCheckout = 1

const conflictUndecided = 0x80

// result is a command.Result as it is sent. Its error must be nil or have a number, see outcome.Number.
type result command.Result

func (r *result) present() uint16 {
	versions := slices.ContainsFunc(r.Conflicts, func(c inventory.Conflict) bool { return c.Version != 0 })

	// The arguments are in the order of the bits. Checkout is the only extended field.
	low := fields.Pack(r.Err != nil, r.Event != 0, r.Number != 0, r.Token != 0, r.Version != 0, r.Now != 0, r.Expires != 0, r.Count != 0)
	high := fields.Pack(r.More, r.Replayed, len(r.Conflicts) > 0, versions, r.Granted != nil, r.Bundle != 0, len(r.Joined) > 0, r.Checkout != 0)
	return uint16(high)<<8 | uint16(low)
}

func (r *result) Fields(f *fields.Fields) {
	bits := r.present()
	fields.Fixed16(f, &bits)
	r.errorAndNumberFields(f, bits)
	r.listAndStateFields(f, bits)

	// More and Replayed travel only as their bits. A result has only one valid encoding.
	if f.Reading() {
		r.More = bits&resultMore != 0
		r.Replayed = bits&resultReplayed != 0
		f.Require(r.present() == bits, "a field is zero, which is never sent")
	}
}

func (r *result) errorAndNumberFields(f *fields.Fields, bits uint16) {
	has := func(bit uint16) bool { return bits&bit != 0 }
	if has(resultErr) {
		errorField(f, &r.Err)
	}
	if has(resultEvent) {
		fields.Fixed32(f, &r.Event)
	}
	if has(resultNumber) {
		fields.Fixed32(f, &r.Number)
	}
	if has(resultToken) {
		fields.Fixed64(f, &r.Token)
	}
	if has(resultVersion) {
		fields.Fixed64(f, &r.Version)
	}
	if has(resultNow) {
		fields.Fixed64(f, &r.Now)
	}
	if has(resultExpires) {
		fields.Fixed64(f, &r.Expires)
	}
	if has(resultCount) {
		fields.Fixed32(f, &r.Count)
	}
}

// listAndStateFields precedes each list with its length.
func (r *result) listAndStateFields(f *fields.Fields, bits uint16) {
	has := func(bit uint16) bool { return bits&bit != 0 }
	if has(resultConflicts) {
		fields.FixedList(f, fields.Len16, &r.Conflicts, math.MaxUint16, func(f *fields.Fields, c *inventory.Conflict) {
			conflictFields(f, c)
			if has(resultVersions) {
				fields.Fixed64(f, &c.Version)
			}
		})
	}
	if has(resultGranted) {
		if f.Reading() {
			r.Granted = []inventory.Granted{} // nil would mean that the result is replayed
		}
		fields.FixedList(f, fields.Len8, &r.Granted, shard.MaxItems, grantedFields)
	}
	if has(resultBundle) {
		fields.Fixed8(f, &r.Bundle)
		f.Require(r.Bundle <= shard.BundleCancelled, "the bundle's state is unknown")
	}
	if has(resultJoined) {
		joinedFields(f, &r.Joined)
	}
	if has(resultExtended) {
		extension := uint8(resultCheckout)
		fields.Fixed8(f, &extension)
		fields.Fixed8(f, &r.Checkout)
		f.Require(extension == resultCheckout && r.Checkout <= shard.CheckoutUncollected, "a field, or the checkout's state, is unknown")
	}
}

func errorField(f *fields.Fields, err *error) {
	var number uint16
	if !f.Reading() {
		number = outcome.Number(*err)
	}
	fields.Fixed16(f, &number)
	if f.Reading() {
		*err = outcome.Numbered[number]
		if *err == nil {
			f.Fail("error %d is unknown to this release", number)
		}
	}
}

func conflictFields(f *fields.Fields, c *inventory.Conflict) {
	fields.Fixed32(f, &c.Seat)
	status := uint8(c.Status) | wire.Bit(c.Undecided, conflictUndecided)
	fields.Fixed8(f, &status)
	if f.Reading() {
		c.Status = inventory.Status(status &^ conflictUndecided)
		c.Undecided = status&conflictUndecided != 0
		f.Require(c.Status <= inventory.Blocked, "a seat's status is unknown")
	}
	fields.Fixed16(f, &c.Item)
}

func grantedFields(f *fields.Fields, g *inventory.Granted) {
	fields.Fixed32(f, &g.Event)
	fields.Fixed32(f, &g.Hold)
	fields.Fixed64(f, &g.Token)
	fields.Fixed64(f, &g.Version)
	f.Seats(&g.Seats, math.MaxUint16)
}

// joinedFields encodes or decodes the queue tickets, and then a bit for each that is set if the ticket is new.
func joinedFields(f *fields.Fields, joined *[]waitroom.Joined) {
	fields.FixedList(f, fields.Len16, joined, waitroom.MaxJoin, func(f *fields.Fields, j *waitroom.Joined) { fields.Fixed32(f, &j.Ticket) })
	for eight := range slices.Chunk(*joined, 8) {
		var isNew [8]*bool
		for i := range eight {
			isNew[i] = &eight[i].New
		}
		f.Flags(isNew[:len(eight)]...)
	}
}
