package forward

import (
	"encoding/binary"
	"fmt"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// resultReader decodes results that appendResult wrote.
type resultReader struct{ wire.Reader }

// result decodes a result into out. It reuses the slice out.Conflicts.
func (r *resultReader) result(out *command.Result) {
	bits := r.U16()
	has := func(bit uint16) bool { return bits&bit != 0 && r.Err == nil }
	*out = command.Result{Result: shard.Result{Outcome: inventory.Outcome{Conflicts: out.Conflicts[:0], Replayed: has(resultReplayed)}, More: has(resultMore)}}
	if has(resultErr) {
		out.Err = r.Numbered()
	}
	for _, f := range [...]struct {
		to  *uint32
		bit uint16
	}{{&out.Event, resultEvent}, {&out.Number, resultNumber}} {
		if has(f.bit) {
			*f.to = uint32(r.nonZero(uint64(r.U32())))
		}
	}
	for _, f := range [...]struct {
		to  *uint64
		bit uint16
	}{{&out.Token, resultToken}, {&out.Version, resultVersion}} {
		if has(f.bit) {
			*f.to = r.nonZero(r.U64())
		}
	}
	for _, f := range [...]struct {
		to  *int64
		bit uint16
	}{{&out.Now, resultNow}, {&out.Expires, resultExpires}} {
		if has(f.bit) {
			*f.to = int64(r.nonZero(r.U64()))
		}
	}
	if has(resultCount) {
		out.Count = uint32(r.nonZero(uint64(r.U32())))
	}
	if has(resultConflicts) {
		out.Conflicts = r.conflicts(out.Conflicts, has(resultVersions))
	} else if has(resultVersions) {
		r.Fail("the result has versions but no conflicts")
	}
	if has(resultGranted) {
		out.Granted = r.granted()
	}
	if has(resultBundle) {
		if out.Bundle = shard.BundleState(r.nonZero(uint64(r.U8()))); out.Bundle > shard.BundleCancelled {
			r.Fail("invalid bundle state %d", out.Bundle)
		}
	}
	if has(resultJoined) {
		out.Joined = r.joined()
	}
	if has(resultExtended) {
		r.extended(out)
	}
}

// extended decodes the fields for which the first two bytes have no bit left.
func (r *resultReader) extended(out *command.Result) {
	bits := r.nonZero(uint64(r.U8()))
	if bits&^resultMoreBits != 0 {
		r.Fail("the result has unknown fields: %02x", bits)
	}
	if r.Err == nil && bits&resultCheckout != 0 {
		if out.Checkout = shard.CheckoutState(r.nonZero(uint64(r.U8()))); out.Checkout > shard.CheckoutUncollected {
			r.Fail("invalid checkout state %d", out.Checkout)
		}
	}
}

// nonZero returns v, the value of an encoded field. Zero is an error: such fields are not encoded.
func (r *resultReader) nonZero(v uint64) uint64 {
	if v == 0 {
		r.Fail("a field of the result is zero, which is never sent")
	}
	return v
}

func (r *resultReader) Numbered() error {
	no := r.U16()
	err := outcome.Numbered[no]
	if err == nil {
		r.Fail("error %d is unknown to this release", no)
		return fmt.Errorf("%w: error %d", wire.ErrBadEntry, no)
	}
	return err
}

func (r *resultReader) conflicts(room []inventory.Conflict, versions bool) []inventory.Conflict {
	n := r.nonZero(uint64(r.U16()))
	for ; n > 0 && r.Err == nil; n-- {
		c := inventory.Conflict{Seat: r.U32()}
		status := r.U8()
		c.Status, c.Undecided = inventory.Status(status&^conflictUndecided), status&conflictUndecided != 0
		if c.Status > inventory.Blocked {
			r.Fail("invalid seat status %d", c.Status)
		}
		c.Item = r.U16()
		if versions {
			c.Version = r.U64()
		}
		room = append(room, c)
	}
	if versions && !versioned(room) {
		r.Fail("the versions of all conflicts are zero")
	}
	return room
}

func (r *resultReader) granted() []inventory.Granted {
	n := r.U8()
	if n > shard.MaxItems {
		r.Fail("%d items were granted", n)
	}
	gs := make([]inventory.Granted, 0, min(n, shard.MaxItems))
	for ; n > 0 && r.Err == nil; n-- {
		g := inventory.Granted{Event: r.U32(), Hold: r.U32(), Token: r.U64(), Version: r.U64()}
		g.Seats = append([]uint32(nil), r.U32s()...)
		gs = append(gs, g)
	}
	return gs
}

func (r *resultReader) joined() []waitroom.Joined {
	n := int(r.nonZero(uint64(r.U16())))
	if n > waitroom.MaxJoin {
		r.Fail("%d entrants have joined", n)
	}
	tickets, news := r.Take(4*n), r.Take((n+7)/8)
	if r.Err != nil {
		return nil
	}
	js := make([]waitroom.Joined, n)
	for i := range js {
		js[i] = waitroom.Joined{Ticket: binary.LittleEndian.Uint32(tickets[4*i:]), New: news[i/8]>>(i%8)&1 != 0}
	}
	if n%8 != 0 && news[n/8]>>(n%8) != 0 {
		r.Fail("there are more new tickets than entrants")
	}
	return js
}
