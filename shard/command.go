package shard

import (
	"errors"
	"math"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// Command changes a group's seats, bundles, checkouts or feed. Package opcode says how to write one, and Tick is the simplest example.
type Command interface {
	opcode.Command
	// apply overwrites out. It checks everything before it changes anything.
	apply(s *State, now int64, out *Result)
}

// Apply applies a command at the time now, which Advance has returned, and writes the result to out.
func (s *State) Apply(now int64, c Command, out *Result) { c.apply(s, now, out) }

// Tick only advances the group's time. Its commit also proves leadership. The directory applies it too.
type Tick struct{}

var opTick = opcode.Define[Tick](opcode.Op{Number: 10, Since: 1, LeaderOnly: true})

func (*Tick) Op() *opcode.Op        { return opTick }
func (*Tick) Fields(*fields.Fields) {}

func (*Tick) apply(_ *State, now int64, out *Result) { out.Reset(now) }

// Checksum makes each replica record its digest at this log entry, so that replicas can be compared. The directory applies it too.
type Checksum struct{}

var opChecksum = opcode.Define[Checksum](opcode.Op{Number: 20, Since: 2, LeaderOnly: true})

func (*Checksum) Op() *opcode.Op        { return opChecksum }
func (*Checksum) Fields(*fields.Fields) {}

func (*Checksum) apply(_ *State, now int64, out *Result) { out.Reset(now) }

// Result is the result of a command. The meaning of Count depends on the command, and Result's methods name the meanings.
//
// A Result holds no reference into the state, so the caller may keep it. Reusing one saves the allocation of Conflicts.
type Result struct {
	inventory.Outcome
	More   bool        // set by Expire if it has reached its limit, and there may be more to do
	Bundle BundleState // set by Begin, Decide, Resolve and Ack: the bundle's new state
	// Checkout is the checkout's state after Pay, Settle, EndPayment or CancelSeats. Number is the checkout's number after Pay, and
	// the booking's number after the others.
	Checkout CheckoutState
}

// Changed returns how many things a command changed: seats and places for Block, Allot and Restrict, holds for Expire,
// invitations for waitroom.Invite, and dead letters for SetAside. It is 1 or 0 for EndPayment, and for the directory's commands
// that can be retried.
func (r *Result) Changed() int { return int(r.Count) }

// GrantedItem returns the index of the item that a Claim with Any was granted.
func (r *Result) GrantedItem() int { return int(r.Count) }

// PricedAtSettings returns the version of the event's settings when a claim on a single event was granted. The engine compares it
// with that of its cached prices.
func (r *Result) PricedAtSettings() uint32 { return r.Count + 1 }

// HolderSeats returns how many seats the holder already has, if the error is inventory.ErrLimitExceeded.
func (r *Result) HolderSeats() int { return int(r.Count) }

// HoldLife returns the hold's maximum lifetime in seconds, if the error is inventory.ErrNotExtendable. It is 0 for an offer from a
// waiting list.
func (r *Result) HoldLife() int { return int(r.Count) }

// Declined reports whether the idempotency key of a Pay or Book belongs to a payment that was declined.
func (r *Result) Declined() bool { return r.Count == 1 }

// Late reports whether Confirm has booked a new hold in place of an expired one.
func (r *Result) Late() bool { return r.Count == 1 }

// PendingMove returns the number of the move that waits for its payment after a boxoffice.MoveBooking, or 0 if the move is complete.
func (r *Result) PendingMove() uint32 { return r.Count }

// Reset makes r the empty result of a command at the time now. It keeps the memory of Conflicts.
func (r *Result) Reset(now int64) {
	conflicts := r.Conflicts[:0]
	*r = Result{} // in place: a literal with fields would be built elsewhere, and copied
	r.Now = now
	r.Conflicts = conflicts
}

// Errors of a group's commands, besides those of package inventory. Higher packages export both under the
// same names.
var (
	ErrUnknownEvent    = errors.New("usher: no such event")
	ErrEventExists     = errors.New("usher: the event already exists")
	ErrUnknownChart    = errors.New("usher: the event's chart has not arrived in its group")
	ErrUnknownBundle   = errors.New("usher: no such bundle")
	ErrBundleEnded     = errors.New("usher: the bundle was aborted")
	ErrPaymentOpen     = errors.New("usher: another payment for the hold is in progress")
	ErrUnknownCheckout = errors.New("usher: no such checkout")
	ErrOtherPayment    = errors.New("usher: the checkout has another payment")
	ErrMoneyWanted     = errors.New("usher: the payment is still needed for seats")
	ErrRefundTooHigh   = errors.New("usher: the refund exceeds the remaining amount")
)

// Limits that every command of a group must keep. The limits of a single event are in package inventory.
const (
	MaxEvents       = 1 << 20  // events in a group
	MaxItems        = 64       // events in a claim
	MaxGroups       = 64       // groups with events, numbered 1…MaxGroups
	MaxChartBytes   = 64 << 20 // bytes of a chart's packed document
	MaxByLen        = 128      // bytes of the name of the operator who ends a payment
	MaxMethodLen    = 32       // bytes of a payment provider's name, which contains no colon
	MaxPaymentIDLen = inventory.MaxPaymentLen - MaxMethodLen - 1
	MaxOptionsLen   = 2048  // bytes of the provider's own fields of a payment
	MaxSubscribers  = 16    // subscribers of a group's feed
	MaxAside        = 1_000 // dead letters of one subscriber of a group's feed

	// MaxVenueSubscribers is how many webhooks of venues may subscribe besides MaxSubscribers, once the feed has a FeedKey.
	MaxVenueSubscribers = 5_000

	// never is the time of something that is not scheduled.
	never = math.MaxInt64
	// maxStamp is the end of the year 9999, in unix milliseconds. Later times have no RFC 3339 form,
	// and sums with a time near the largest int64 would overflow.
	maxStamp = 253_402_300_799_999
)
