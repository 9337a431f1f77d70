package engine

import (
	"encoding/json"
	"errors"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/boxoffice/events"
	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/backup"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// Most sentinels are aliases of a lower layer's, so that errors.Is works at every layer.

// Consensus errors. Every method can return them; reads return ErrNoQuorum only above the level Stale. Compare them
// with errors.Is, like all errors here. OutcomeOf reports whether a write took effect despite the error.
var (
	// ErrStarting means that the engine is still applying what was committed before it started. Ready also returns it while
	// the large charts of events on sale are being indexed. Retry.
	ErrStarting = outcome.ErrStarting
	// ErrOldNodes matches an ErrStarting whose cause is that the request needs a cluster version which not all nodes support yet.
	ErrOldNodes = replicas.ErrOldNodes
	// ErrNoQuorum means that no leader or quorum was available before the timeout. Retry.
	ErrNoQuorum = outcome.ErrNoQuorum
	// ErrOverloaded means that the engine cannot take the request now, usually because more requests are in flight than
	// Config.MaxInFlight allows. There are other causes: for example, Backup returns it while another backup runs, and Confirm
	// while the places of an expired hold cannot be claimed again yet. Retry later.
	ErrOverloaded = outcome.ErrOverload
	// ErrClosed means that Close was called.
	ErrClosed = outcome.ErrClosed
	// ErrForbidden means that the request reaches beyond the venues or events of the caller's Identity, or that the default sandbox does
	// not serve the caller: see WithCaller. Package transport also uses it for a permission that the caller lacks.
	ErrForbidden = access.ErrForbidden
	// ErrHalted means that this replica of a group cannot continue. Another node's may. After a panic, which usually halts all
	// replicas of the group, the engine serves the other groups: see Admin.SkipCommand. An error that stops the whole
	// engine, such as a failed write to its disk, matches ErrHalted too.
	ErrHalted = outcome.ErrHalted
	// ErrSkipRefused means that a replica may have applied the command, or has not halted at it. The text says which and why.
	ErrSkipRefused = outcome.ErrSkipRefused
	// ErrDamaged means that something in the data directory is missing or does not match its
	// checksum.
	ErrDamaged = disk.ErrDamaged
)

// Idempotency errors. Every method whose request has an IdempotencyKey can return them.
var (
	// ErrIdempotencyMismatch means that the key was used for another request.
	ErrIdempotencyMismatch = inventory.ErrIdempotencyMismatch
	// ErrIdempotencyFull means that the event's idempotency key store is full. It has room again as its keys become 24 hours
	// old. Retry later with the same key.
	ErrIdempotencyFull = inventory.ErrIdempotencyFull
	// ErrIdempotencyShare means that a buyer has used up its own share of that store. It is also an ErrIdempotencyFull.
	ErrIdempotencyShare = inventory.ErrKeyShare
	// ErrRemembered marks a rejection as final: the log has it as the result for the request's idempotency key, or for the hold
	// of a [Engine.Confirm]. No attempt of the request has taken effect or will, however late it arrives. So refund any money, or
	// try again with a new key or hold. The error also matches its reason, such as ErrSeatsUnavailable. A claim's rejection is not
	// remembered, and one that should have been but found no room has OutcomeUnknown.
	ErrRemembered = inventory.ErrRemembered
)

// Errors about events and charts.
var (
	ErrUnknownEvent = shard.ErrUnknownEvent
	ErrEventExists  = shard.ErrEventExists // an event with this venue, date and time already exists
	ErrUnknownChart = directory.ErrUnknownChart
	ErrUnknownSeat  = inventory.ErrUnknownSeat // *invalid.UnknownSeatError has the seats
	ErrUnknownArea  = inventory.ErrUnknownArea
	// ErrUnknownSection means that the event's chart has no such section.
	ErrUnknownSection = input.ErrUnknownSection
	// ErrEpochChanged means that a position in the event's changes is from before a restore.
	ErrEpochChanged = errors.New("usher: the event was restored from a backup; read its seat map again")
)

// Errors about holds and bookings.
var (
	// ErrUnknownHold is also returned for a forged id, and for a hold that ended more than 24 hours ago.
	ErrUnknownHold   = inventory.ErrUnknownHold
	ErrHoldExpired   = inventory.ErrHoldExpired
	ErrHoldReleased  = inventory.ErrHoldReleased
	ErrAlreadyBooked = inventory.ErrAlreadyBooked
	// ErrStaleFencingToken means that the token is not the hold's, or that one of its seats has been granted
	// to somebody else since.
	ErrStaleFencingToken = inventory.ErrStaleFencingToken
	ErrTokenRequired     = inventory.ErrTokenRequired // a lease needs its fencing token
	ErrUnknownBooking    = inventory.ErrUnknownBooking
	ErrNotOfBooking      = inventory.ErrNotOfBooking // a seat to cancel does not belong to the booking
	// ErrFeedReset means that a position in the feed is from before a restore: read it from the beginning.
	ErrFeedReset = webhooks.ErrReset
)

// Payment errors.
var (
	ErrPaymentPending  = errors.New("usher: the checkout is still in progress") // *PaymentPendingError has what the buyer must do next
	ErrPaymentDeclined = errors.New("usher: payment declined")                  // *PaymentDeclinedError has the reason
	ErrPaymentFailed   = errors.New("usher: the payment could not be made")     // *PaymentFailedError has the reason
	ErrPaymentOpen     = shard.ErrPaymentOpen                                   // another payment of the hold is in flight
	ErrRefundTooHigh   = shard.ErrRefundTooHigh                                 // the refund would exceed what is left of the payment
	ErrMoneyWanted     = shard.ErrMoneyWanted                                   // the payment cannot be resolved manually while it may still result in a booking
)

// Waiting room errors.
var (
	ErrNoWaitingRoom = events.ErrNoWaitingRoom
	ErrUnknownTicket = waitroom.ErrUnknownTicket   // no such queue ticket
	ErrRoomClosed    = waitroom.ErrRoomClosed      // it no longer accepts new holders
	ErrRoomFull      = waitroom.ErrRoomFull        // it has no more queue tickets
	ErrNotWaiting    = waitroom.ErrNotWaiting      // its turn has come, or it has left
	ErrTooManyLines  = waitroom.ErrTooManyChannels // it has lines for 15 channels
	// ErrHoldNotAccepted means that the hold of a Place must first be given its holder, with Engine.AcceptHold.
	ErrHoldNotAccepted = inventory.ErrNotAccepted
	ErrDrawNotDone     = queue.ErrDrawNotDone

	// Errors of invitation-only waiting rooms.
	ErrInvitationRequired = waitroom.ErrInvitationRequired // the request to join has no code
	ErrInvitationInvalid  = errors.New("usher: the waiting room has no invitation with this code")
	ErrInvitationUsed     = waitroom.ErrInvitationUsed     // another holder has used it
	ErrTooManyInvitations = waitroom.ErrTooManyInvitations // a room can have 500,000
	ErrUnknownInvitation  = waitroom.ErrUnknownInvitation  // from WithdrawInvitation: the invitation does not exist, or was already withdrawn

	// A claim on an event with a waiting room returns one of these if it has no valid admission token.
	ErrAdmissionRequired = inventory.ErrAdmissionRequired // there is no token
	ErrAdmissionInvalid  = queue.ErrInvalid               // malformed, forged, or signed with a key from before the last two rotations
	ErrAdmissionForeign  = waitroom.ErrOtherEvent         // for another waiting room, or another holder
	ErrAdmissionExpired  = waitroom.ErrLapsed             // not used in time
	ErrAdmissionInUse    = waitroom.ErrInUse              // it is bound to another VerifyRequest.Session
	ErrAdmissionReplayed = waitroom.ErrSessionOver        // the session that it began is over
)

// Errors about nodes of a cluster.
var (
	// ErrNodeWiped means that the cluster knows Cluster.NodeID, but the data directory is not the one that the
	// node had; see Cluster.ReplaceLost. Open returns it.
	ErrNodeWiped = directory.ErrNodeWiped
	// ErrNodeRemoved means that the node was removed from the cluster permanently. Its engine stops, and its data
	// directory never opens again. An application should not restart it.
	ErrNodeRemoved = directory.ErrNodeRemoved
	// ErrUnknownNode means that the cluster has no node with the id in the call.
	ErrUnknownNode = directory.ErrUnknownNode
	// ErrOtherCluster means that the Join addresses belong to another cluster, which has priority over the
	// engine's own, or that a restored cluster has replaced it. The engine is then not ready: the error is also an
	// ErrStarting. *OtherClusterError has the details.
	ErrOtherCluster = raftfsm.ErrOtherCluster
)

// Errors of backups.
var (
	// ErrBadBackup means that a file is corrupt, truncated, or not a backup; the error says where.
	ErrBadBackup = backup.ErrBadBackup
	// ErrFolderInUse means that the directory to create is not empty.
	ErrFolderInUse = backup.ErrFolderInUse
)

// DirInUseError means that another engine, in this process or another one, has the data directory open. Open,
// Start, Restore and Recover return it.
type DirInUseError struct {
	Dir string
	PID int // of the other engine's process; 0 if it has not written its id yet
}

// Error names the directory and the process.
func (e *DirInUseError) Error() string { return (*disk.DirInUseError)(e).Error() }

// ownError lets errors.As find this package's type instead of a lower layer's. The text stays the same.
func ownError(err error) error {
	var own, below error
	var inUse *disk.DirInUseError
	var other *raftfsm.OtherClusterError
	switch {
	case errors.As(err, &inUse):
		own = (*DirInUseError)(inUse)
		below = inUse
	case errors.As(err, &other):
		own = otherClusterError(other)
		below = other
	default:
		return err
	}

	if err == below {
		return own
	}
	return &wrappedOwn{err, own}
}

// wrappedOwn keeps an error's text and causes, and lets errors.As find own too.
type wrappedOwn struct {
	error
	own error
}

func (e *wrappedOwn) Unwrap() []error { return []error{e.own, e.error} }

// Outcome says whether a write that returned an error took effect; see OutcomeOf.
type Outcome string

// The outcomes of a write.
const (
	OutcomeNotApplied Outcome = "not_applied" // the write had no effect
	OutcomeUnknown    Outcome = "unknown"     // this node cannot know: retry the write with the same idempotency key
	OutcomeApplied    Outcome = "applied"     // the write took effect
)

// OutcomeOf returns the outcome of the write that returned err. It is OutcomeApplied for nil. err must be the engine's error, or
// wrap it. The engine marks the errors of writes that may have taken effect, so any other error gives OutcomeNotApplied, including
// a timeout that your own code reports.
func OutcomeOf(err error) Outcome { return Outcome(outcome.Of(err)) }

// InvalidError rejects a request that can never succeed: a field is missing, malformed or out of range. Its Field is the
// field's name in the HTTP API, such as "seat_ids[3]", and its Problem says what is wrong. [invalid.FieldError] has the fields.
type InvalidError = invalid.FieldError

// AlreadyBookedError is the ErrAlreadyBooked of Book and Confirm for a caller who may read the booking: the hold was booked with another
// payment, or for another amount.
type AlreadyBookedError struct {
	BookingID  string
	remembered bool
}

func (e *AlreadyBookedError) Error() string { return ErrAlreadyBooked.Error() }

// Is makes errors.Is(err, ErrAlreadyBooked) true, and errors.Is(err, ErrRemembered) if the log has the rejection.
func (e *AlreadyBookedError) Is(target error) bool {
	if target == ErrRemembered {
		return e.remembered
	}
	return target == ErrAlreadyBooked
}

// PaymentDeclinedError holds the provider's reason for declining a payment. payment.DeclineCode tells the common reasons apart.
type PaymentDeclinedError struct {
	Reason string
	// StillHeld means that the hold stays held until it expires, so that the holder can try again; see
	// EventSpec.KeepAfterDecline. Otherwise it has been released.
	StillHeld bool
}

func (e *PaymentDeclinedError) Error() string { return "usher: payment declined: " + e.Reason }

// Is makes errors.Is(err, ErrPaymentDeclined) true.
func (e *PaymentDeclinedError) Is(target error) bool { return target == ErrPaymentDeclined }

// PaymentPendingError means that the checkout continues after the call has returned. Next is a JSON object
// with what the provider wants the buyer's page to do, or nil if that is not known.
type PaymentPendingError struct{ Next json.RawMessage }

func (e *PaymentPendingError) Error() string { return ErrPaymentPending.Error() }

// Is makes errors.Is(err, ErrPaymentPending) true.
func (e *PaymentPendingError) Is(target error) bool { return target == ErrPaymentPending }

// PaymentFailedError says why a payment cannot be made. A retry of the same payment would fail again. Nothing was
// charged and the seats stay held, so the holder can use another payment method.
type PaymentFailedError struct {
	Reason string
	Amount *payment.AmountError // both amounts, if the payment's amount differs from the amount due
}

func (e *PaymentFailedError) Error() string {
	return "usher: the payment could not be made: " + e.Reason
}

// Is makes errors.Is(err, ErrPaymentFailed) true.
func (e *PaymentFailedError) Is(target error) bool { return target == ErrPaymentFailed }

// Unwrap returns Amount, which is a payment.ErrWrongAmount.
func (e *PaymentFailedError) Unwrap() error {
	if e.Amount == nil {
		return nil
	}
	return e.Amount
}
