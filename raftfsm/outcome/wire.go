package outcome

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/internal/peer"
	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/seating"
	"github.com/usherhq/usher/waitroom"
)

// Numbered lists the errors that stay the same, for errors.Is, when one node sends them to another. A number is given once and
// never changes its meaning.
var Numbered = map[uint16]error{
	1: shard.ErrUnknownEvent, 2: shard.ErrEventExists, 3: shard.ErrUnknownChart, 4: inventory.ErrUnknownSeat,
	5: inventory.ErrSeatsUnavailable, 6: inventory.ErrDuplicateSeat, 7: inventory.ErrBadRequest, 8: inventory.ErrUnknownHold,
	9: inventory.ErrHoldExpired, 10: inventory.ErrHoldReleased, 11: inventory.ErrAlreadyBooked, 12: inventory.ErrStaleFencingToken,
	13: inventory.ErrUnknownBooking, 14: inventory.ErrNotOnSale, 15: inventory.ErrIdempotencyMismatch, 16: inventory.ErrIdempotencyFull,
	17: inventory.ErrTooManyHolds, 18: inventory.ErrUnknownArea, 19: inventory.ErrVersionConflict, 20: inventory.ErrAdmissionRequired,
	21: inventory.ErrLimitExceeded, 22: inventory.ErrOrphanSeats, 23: inventory.ErrUnknownChannel, 24: inventory.ErrNoPlan,
	25: inventory.ErrTokenRequired, 26: shard.ErrUnknownBundle, 27: shard.ErrBundleEnded,
	28: seating.ErrBadPlan, 29: shard.ErrBadChunk, 30: inventory.ErrNoEras,

	31: waitroom.ErrBadRequest, 32: waitroom.ErrUnknownRoom, 33: waitroom.ErrUnknownTicket, 34: waitroom.ErrRoomClosed,
	35: waitroom.ErrRoomFull, 36: waitroom.ErrTooManyNights, 37: waitroom.ErrNotAdmitted, 38: waitroom.ErrLapsed,
	39: waitroom.ErrSessionOver, 40: waitroom.ErrOtherEvent, 41: waitroom.ErrNoEras,
	56: waitroom.ErrTooManyInvitations, 57: waitroom.ErrUnknownInvitation, 58: waitroom.ErrInvitationRequired, 59: waitroom.ErrInvitationUsed,

	42: shard.ErrPaymentOpen, 43: shard.ErrUnknownCheckout, 44: shard.ErrOtherPayment, 45: inventory.ErrNotOfBooking,
	46: shard.ErrRefundTooHigh, 47: shard.ErrMoneyWanted, 48: inventory.ErrSaleOver,

	64: ErrStarting, 65: ErrNoQuorum, 66: ErrNotLeader, 67: ErrClosed, 68: disk.ErrDamaged, 69: ErrHalted, 70: ErrOverload,
	71: directory.ErrUnknownChart, 72: directory.ErrNodeWiped, 73: directory.ErrNodeRemoved, 74: directory.ErrUnknownNode, 75: directory.ErrConflict,
	80: ErrDiverged, 360: ErrSkipRefused,
	76: ErrPaused, 77: ErrPauseEnded,

	96: context.Canceled, 97: context.DeadlineExceeded,
	98: ErrBadBatch, 99: peer.ErrStranger, 100: peer.ErrUnknownCall,

	200: boxoffice.ErrSettingsChanged, 201: boxoffice.ErrTooManySettings, 202: boxoffice.ErrVoucherUsedUp, 203: inventory.ErrChannelsClash,
	204: inventory.ErrPartOfWhole,
	210: boxoffice.ErrEventCancelled,
	220: boxoffice.ErrChartChanged, 221: boxoffice.ErrCountChanged,
	240: boxoffice.ErrBookingChanged,
	250: boxoffice.ErrSeatsLeft, 251: boxoffice.ErrAlreadyWaiting, 252: boxoffice.ErrWaitlistFull, 253: boxoffice.ErrUnknownParty,
	254: boxoffice.ErrNotForResale, 735: boxoffice.ErrOwnListing,
	736: boxoffice.ErrBookingExhausted, 737: boxoffice.ErrCodesUsedUp, 738: boxoffice.ErrTooManyTickets, 739: boxoffice.ErrTooManyPayments,
	260: boxoffice.ErrAlreadyCheckedIn, 261: boxoffice.ErrTicketEnded, 262: boxoffice.ErrUnknownCheckin,
	340: boxoffice.ErrTooManyVouchers, 440: boxoffice.ErrVoucherExpired, 441: boxoffice.ErrVoucherTooSmall,

	300: apikey.ErrRevoked,
	480: directory.ErrUnknownSession, 481: directory.ErrTooManySessions, 482: directory.ErrLinkEnded,
	490: directory.ErrUnknownDraft, 491: directory.ErrDraftChanged, 492: directory.ErrChartReplaced,
	330: inventory.ErrHeldLimit, 331: inventory.ErrNotExtendable, 332: inventory.ErrKeyShare,
	320: directory.ErrUnknownWebhook, 321: directory.ErrWebhookExists, 322: directory.ErrTooManyWebhooks,
	310: shard.ErrEventInUse, 311: shard.ErrEventDeleted, 312: directory.ErrForeignChart, 313: directory.ErrChartInUse, 314: directory.ErrQuotaExceeded,
	315: shard.ErrHasBookings, 316: shard.ErrHasPayments, 317: shard.ErrHasEndings, 318: shard.ErrHasBundles,
	350: boxoffice.ErrOffering, 351: directory.ErrGroupFull,

	470: boxoffice.ErrNotChangeable, 471: boxoffice.ErrChangeOfBundle, 472: boxoffice.ErrChangeOfOffer, 473: boxoffice.ErrChangeOfExchange,
	474: boxoffice.ErrChangeOfLongHold, 475: boxoffice.ErrChangeOfChannel, 476: inventory.ErrTwoChannels,

	420: inventory.ErrRemembered, 421: boxoffice.ErrBookingCancelled,
	510: directory.ErrUnknownStaff, 511: directory.ErrStaffExists, 512: directory.ErrTooManyStaff, 513: directory.ErrHasDependents,
	520: boxoffice.ErrTypeNotOnSale, 521: boxoffice.ErrTypeSoldOut,
	530: inventory.ErrNotAccepted, 531: waitroom.ErrNotWaiting, 532: waitroom.ErrTooManyChannels, 533: waitroom.ErrInUse,
	590: inventory.ErrTourLimit, 591: inventory.ErrPromised, 592: inventory.ErrProductLimit,
	560: network.ErrPlaces, 561: network.ErrKeys, 562: network.ErrParties, 563: network.ErrMail,
	720: boxoffice.ErrNotCurrentNight, 721: boxoffice.ErrUnitUnavailable, 722: boxoffice.ErrTooFewUnits,
}

// byNumber puts errors that wrap another error first, because they are more specific.
var byNumber = slices.SortedFunc(maps.Keys(Numbered), func(a, b uint16) int {
	rank := func(no uint16) int {
		if errors.Unwrap(Numbered[no]) != nil {
			return 0
		}
		return 1
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a, b))
})

// Number returns the number of err itself, or else of the first error in byNumber that err wraps. It is 0 if
// there is none.
func Number(err error) uint16 {
	// A loop and not a map: err may have a type that cannot be hashed.
	for _, no := range byNumber {
		if err == Numbered[no] {
			return no
		}
	}
	for _, no := range byNumber {
		if errors.Is(err, Numbered[no]) {
			return no
		}
	}
	return 0
}

type remoteError struct {
	text     string
	sentinel error // may be nil
}

func (e *remoteError) Error() string { return e.text }
func (e *remoteError) Unwrap() error { return e.sentinel }

const maxErrorText = 1024

const errorHeader = 1 + 2 + 2

const noOutcome = 0

var wireOutcomes = [...]Outcome{"", Applied, NotApplied, Unknown}

// Append writes an error: outcome (1 byte, 0 for none), number (2), length of the text (2), text.
func Append(buf []byte, err error) []byte {
	// The outcome has its own byte, so an outermost *Error is left out of the text.
	outcome := byte(noOutcome)
	var oe *Error
	if errors.As(err, &oe) {
		for i, o := range wireOutcomes {
			if o == oe.Outcome {
				outcome = byte(i)
			}
		}
		if err == error(oe) {
			err = oe.Err
		}
	}
	buf = wire.PutU16(append(buf, outcome), Number(err))
	text := err.Error()
	text = text[:min(len(text), maxErrorText)]
	return append(wire.PutU16(buf, uint16(len(text))), text...)
}

var errBadError = errors.New("the error that the other node sent cannot be read")

// Read reads what Append wrote. It returns that error and the bytes after it.
func Read(b []byte) (remote error, rest []byte, err error) {
	if len(b) < errorHeader {
		return nil, nil, fmt.Errorf("%w: %d bytes", errBadError, len(b))
	}
	outcome := b[0]
	number := binary.LittleEndian.Uint16(b[1:])
	textLen := int(binary.LittleEndian.Uint16(b[3:]))
	b = b[errorHeader:]
	if int(outcome) >= len(wireOutcomes) || textLen > maxErrorText || textLen > len(b) {
		return nil, nil, fmt.Errorf("%w: outcome %d, %d bytes of text, %d there", errBadError, outcome, textLen, len(b))
	}

	// If the text is unchanged, the error is the well-known error itself.
	text := string(b[:textLen])
	sentinel := Numbered[number]
	if sentinel != nil && sentinel.Error() == text {
		remote = sentinel
	} else {
		remote = &remoteError{text, sentinel}
	}
	if outcome != noOutcome {
		remote = &Error{wireOutcomes[outcome], remote}
	}
	return remote, b[textLen:], nil
}

// WireErrors writes and reads the errors of calls between nodes.
type WireErrors struct{}

var _ peer.Errors = WireErrors{}

// AppendError implements peer.Errors.
func (WireErrors) AppendError(buf []byte, err error) []byte { return Append(buf, err) }

// ReadError implements peer.Errors.
func (WireErrors) ReadError(b []byte) (remote error, rest []byte, err error) { return Read(b) }

// Overload implements peer.Errors.
func (WireErrors) Overload() error { return &Error{NotApplied, ErrOverload} }
