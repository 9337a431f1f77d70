package inventory

import (
	"errors"
	"fmt"
)

// These are the reasons for refusing a command about an event. Other packages use the same values. A refused command changes
// nothing, except that it may end holds that have expired, and blocks whose time has come.
var (
	ErrUnknownSeat         = errors.New("usher: no such seat")
	ErrSeatsUnavailable    = errors.New("usher: seats are not available")
	ErrDuplicateSeat       = errors.New("usher: the request names a seat twice")
	ErrBadRequest          = errors.New("usher: a value is out of range")
	ErrUnknownHold         = errors.New("usher: no such hold")
	ErrHoldExpired         = errors.New("usher: the hold has expired")
	ErrHoldReleased        = errors.New("usher: the hold was released")
	ErrNotAccepted         = errors.New("usher: the waiting room has offered the hold, and its holder has not accepted it yet")
	ErrAlreadyBooked       = errors.New("usher: the hold is booked")
	ErrStaleFencingToken   = errors.New("usher: stale fencing token")
	ErrUnknownBooking      = errors.New("usher: no such booking")
	ErrNotOnSale           = errors.New("usher: the event is not on sale yet")
	ErrSaleOver            = error(saleOver{}) // also an ErrNotOnSale
	ErrIdempotencyMismatch = errors.New("usher: the idempotency key was used for another request")
	ErrIdempotencyFull     = errors.New("usher: the event's idempotency table is full")
	ErrRemembered          = errors.New("usher: the request was rejected before") // see Event.RememberRejection
	ErrKeyShare            = error(shareUsed{})                                   // also an ErrIdempotencyFull
	ErrHeldLimit           = error(heldLimit{})                                   // also an ErrLimitExceeded
	ErrNotExtendable       = errors.New("usher: the hold cannot be extended any further")
	ErrTooManyHolds        = errors.New("usher: the event's hold numbers are used up")
	ErrUnknownArea         = errors.New("usher: no such area")
	ErrVersionConflict     = errors.New("usher: seats have changed since they were read")
	ErrAdmissionRequired   = errors.New("usher: admission is required")
	ErrLimitExceeded       = errors.New("usher: the holder would exceed the event's seat limit")
	ErrTourLimit           = fmt.Errorf("%w, which counts all events of its waiting room", ErrLimitExceeded)
	ErrProductLimit        = fmt.Errorf("%w for one product", ErrLimitExceeded)
	ErrPromised            = errors.New("usher: the free places are promised to buyers whom the waiting room has admitted")
	ErrOrphanSeats         = errors.New("usher: single seats would be left over")
	ErrPartOfWhole         = errors.New("usher: a table or box is sold only as a whole")
	ErrUnknownChannel      = errors.New("usher: no such channel key")
	ErrTwoChannels         = errors.New("usher: a hold has seats of at most one channel")
	ErrNoPlan              = errors.New("usher: the event has no seating plan")
	ErrTokenRequired       = errors.New("usher: the fencing token is required")
	ErrNotOfBooking        = errors.New("usher: a seat does not belong to the booking")
	ErrBookingChanged      = errors.New("usher: the booking has changed")
)

type saleOver struct{}

func (saleOver) Error() string { return "usher: the event's sale is over" }

func (saleOver) Unwrap() error { return ErrNotOnSale }

type shareUsed struct{}

func (shareUsed) Error() string {
	usual, scarce := keyShares(DefaultMaxKeys)
	return fmt.Sprintf("usher: a buyer may have %d idempotency keys of an event in 24 hours, or %d while the event is short of them", usual, scarce)
}

func (shareUsed) Unwrap() error { return ErrIdempotencyFull }

type heldLimit struct{}

func (heldLimit) Error() string { return "usher: the buyer would hold too many seats at a time" }

func (heldLimit) Unwrap() error { return ErrLimitExceeded }
