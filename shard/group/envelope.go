package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/audit"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
	"github.com/usherhq/usher/waitroom"
)

// Envelope is a command together with the optional prefixes that precede it in the log.
type Envelope struct {
	Cmd opcode.Command
	// Admission identifies the queue ticket with which a waiting room has admitted the claim's buyer. The zero value means none.
	Admission waitroom.TicketRef
	// FormerKey, if not nil, is another hash of the idempotency key, under which the same request may have been made before.
	// The request then gets its first result.
	FormerKey *[16]byte
	// Terms say what the seats of a claim are to cost. If Terms is nil, the usual prices apply.
	Terms *boxoffice.Terms
	// APIKey identifies the key of the caller, or is 0. The command is rejected if that key is revoked.
	APIKey apikey.ID
	// Audit, if not nil, goes into the group's outbox, whatever the command's result is.
	Audit *audit.Entry
}

// Result is the result of a command of any kind.
type Result struct {
	shard.Result
	// Joined is set by a command that joins a waiting room. It has one element for each entrant, in order, in memory that the
	// caller owns.
	Joined []waitroom.Joined
}

// Applies reports whether a shard group can apply c.
func Applies(c opcode.Command) bool {
	switch c.(type) {
	case shard.Command, waitroom.Command, boxoffice.Command, *apikey.Revoke, *apikey.RevokeExpiring, *audit.Trim,
		*Accept, *TakeOver, *IndexHolders, *Erase, *Filler:
		return true
	}
	return false
}

// Since returns the cluster version that all nodes must have before the command is proposed.
func (e *Envelope) Since() uint32 { return opcode.Since(e.Cmd) }

// HasAdmission reports whether the command presents an admission.
func (e *Envelope) HasAdmission() bool { return e.Admission != waitroom.TicketRef{} }

// RequestKey returns the command's idempotency key, and the event that remembers the result. The key is nil for commands
// that cannot have a former key.
func (e *Envelope) RequestKey() (event uint32, key *inventory.Key) {
	if c, ok := e.Cmd.(shard.Keyed); ok {
		return c.RequestKey()
	}
	return 0, nil
}

// Work returns the cost of applying the command, in units of one shard.Hold.
func (e *Envelope) Work() int {
	switch c := e.Cmd.(type) {
	case *shard.Hold: // spares most commands the slower test for an interface
		return c.Work()
	case opcode.Costly:
		return c.Work()
	}
	return 1
}

// IsClaim reports whether the command is a request for seats: a shard.Hold or a shard.Claim. The methods below may be called only
// for claims.
func (e *Envelope) IsClaim() bool {
	switch e.Cmd.(type) {
	case *shard.Hold, *shard.Claim:
		return true
	}
	return false
}

// ClaimedItems returns the number of items in a claim. A shard.Hold counts as one item.
func (e *Envelope) ClaimedItems() int {
	if c, ok := e.Cmd.(*shard.Claim); ok {
		return len(c.Items)
	}
	return 1
}

// ClaimedEvent returns the event of a claim's item i.
func (e *Envelope) ClaimedEvent(i int) uint32 {
	if h, ok := e.Cmd.(*shard.Hold); ok {
		return h.Event
	}
	return e.Cmd.(*shard.Claim).Items[i].Event
}

// NeededSeats returns the seats without which a claim's item i is rejected. There are none if other seats or items will do.
func (e *Envelope) NeededSeats(i int) (seats []uint32) {
	switch claim := e.Cmd.(type) {
	case *shard.Hold:
		seats = claim.Seats
	case *shard.Claim:
		if !claim.Any && claim.Items[i].IfGone == inventory.GoneRefuse {
			seats = claim.Items[i].Seats
		}
	}

	// Numbers from MaxSeats on are places in areas, which are interchangeable. They come last.
	for len(seats) > 0 && seats[len(seats)-1] >= seating.MaxSeats {
		seats = seats[:len(seats)-1]
	}
	return seats
}

func (e *Envelope) claimedBefore(item int, event uint32) bool {
	for earlier := range item {
		if e.ClaimedEvent(earlier) == event {
			return true
		}
	}
	return false
}
