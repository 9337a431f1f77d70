package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
	"github.com/usherhq/usher/waitroom"
)

// Envelope is a command with the optional prefixes that precede it in the log.
type Envelope struct {
	Cmd opcode.Command
	// Admission is the one that a claim with Admitted presents. The zero value means none.
	Admission waitroom.TicketRef
	// FormerKey is the hash of the idempotency key under which the same request may have been made before. It then gets its
	// first result. nil: none.
	FormerKey *[16]byte
	// Terms say what the seats of a claim are to cost. nil: the usual prices.
	Terms *boxoffice.Terms
	// APIKey is the key of the caller. The command is rejected if that is revoked.
	APIKey apikey.ID
}

// The cluster versions that introduced the prefixes.
const (
	admissionSince = 3
	formerKeySince = 7
	termsSince     = 8
)

// Since returns the cluster version that all nodes must have before the command is proposed.
func (e *Envelope) Since() uint32 {
	since := opcode.Since(e.Cmd)
	if e.HasAdmission() {
		since = max(since, admissionSince)
	}
	if e.FormerKey != nil {
		since = max(since, formerKeySince)
	}
	if e.Terms != nil {
		since = max(since, termsSince, e.Terms.MinVersion())
	}
	if e.APIKey != 0 {
		since = max(since, apikey.Since)
	}
	return since
}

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
	case opcode.Costly:
		return c.Work()
	}
	return 1
}

// IsClaim reports whether the command is a shard.Hold or a shard.Claim. The methods below are for those only.
func (e *Envelope) IsClaim() bool {
	switch e.Cmd.(type) {
	case *shard.Hold, *shard.Claim:
		return true
	}
	return false
}

// ClaimedItems returns the number of items in a claim.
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

// NeededSeats returns the seats without which a claim's item i is rejected. There are none if the claim can do with other
// seats, or without the item.
func (e *Envelope) NeededSeats(i int) (seats []uint32) {
	switch c := e.Cmd.(type) {
	case *shard.Hold:
		seats = c.Seats
	case *shard.Claim:
		if !c.Any && c.Items[i].IfGone == inventory.GoneRefuse {
			seats = c.Items[i].Seats
		}
	}
	for len(seats) > 0 && seats[len(seats)-1] >= seating.MaxSeats { // places in areas come last
		seats = seats[:len(seats)-1]
	}
	return seats
}

// claimedBefore reports whether an item before i is of this event.
func (e *Envelope) claimedBefore(i int, event uint32) bool {
	for i--; i >= 0; i-- {
		if e.ClaimedEvent(i) == event {
			return true
		}
	}
	return false
}
