package engine

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Errors of claims: no seat was taken.
var (
	ErrSeatsUnavailable = inventory.ErrSeatsUnavailable // *SeatsUnavailableError has the seats
	ErrVersionConflict  = inventory.ErrVersionConflict  // seats have changed since the caller read them; *VersionConflictError has the versions
	ErrLimitExceeded    = inventory.ErrLimitExceeded    // of EventSpec.Limits; *LimitError has the numbers
	ErrPartOfWhole      = inventory.ErrPartOfWhole      // a table or box is only sold as a whole; *PartOfWholeError has its other seats
	ErrOrphanSeats      = inventory.ErrOrphanSeats      // single free seats would be left isolated; *OrphanError has them
	ErrNotOnSale        = inventory.ErrNotOnSale        // the sale has not begun, or is over
	ErrSaleOver         = inventory.ErrSaleOver         // also an ErrNotOnSale; *SaleOverError has the time
	ErrUnknownChannel   = inventory.ErrUnknownChannel   // HoldRequest.ChannelKey matches none of the event's channels
	ErrNoPlan           = inventory.ErrNoPlan           // best-available search is unsupported: the event predates it, or its chart is too large
	ErrTooManyHolds     = inventory.ErrTooManyHolds     // the event has used up its 2³² − 1 hold numbers
)

// SeatConflict is a seat that was not available, with its status.
type SeatConflict struct {
	SeatID string     `json:"seat_id"`
	Status SeatStatus `json:"-"`
}

// SeatsUnavailableError lists the seats and areas that were not available; no seat was taken. After a
// search for the best seats both lists are empty.
type SeatsUnavailableError struct {
	EventID   string
	Version   uint64 // the event's version
	Conflicts []SeatConflict
	Areas     []AreaConflict
	// Suggested has free substitutes for the unavailable seats, if the request accepted suggestions.
	Suggested []Substitution
	// Undecided means that an unfinished multi-group hold has one of the seats and may still release it, so retry
	// immediately.
	Undecided bool
}

func (e *SeatsUnavailableError) Error() string {
	switch {
	case e.isOfStock():
		return e.outOfStock().Error()
	case len(e.Conflicts) == 0 && len(e.Areas) > 0:
		return fmt.Sprintf("usher: area %s of %s has too few free places: %d", e.Areas[0].AreaID, e.EventID, e.Areas[0].Left)
	case len(e.Conflicts) == 0:
		return fmt.Sprintf("usher: %s has no matching seats available", e.EventID)
	case len(e.Conflicts) == 1:
		return fmt.Sprintf("usher: seat %s of %s is not available (%s)", e.Conflicts[0].SeatID, e.EventID, e.Conflicts[0].Status)
	}
	return fmt.Sprintf("usher: %d of the seats of %s are not available, first %s (%s)",
		len(e.Conflicts), e.EventID, e.Conflicts[0].SeatID, e.Conflicts[0].Status)
}

// Is makes errors.Is true for ErrSeatsUnavailable and, if the event is a stock, for ErrOutOfStock.
func (e *SeatsUnavailableError) Is(target error) bool {
	return target == ErrSeatsUnavailable || target == ErrOutOfStock && e.isOfStock()
}

// As makes errors.As find an *OutOfStockError if the event is a stock.
func (e *SeatsUnavailableError) As(target any) bool {
	short, wanted := target.(**OutOfStockError)
	if !wanted || !e.isOfStock() {
		return false
	}
	*short = e.outOfStock()
	return true
}

func (e *SeatsUnavailableError) isOfStock() bool {
	return len(e.Areas) > 0 && settings.IsStockID(e.EventID)
}

func (e *SeatsUnavailableError) outOfStock() *OutOfStockError {
	short := &OutOfStockError{StockID: e.EventID, Left: make(Counts, len(e.Areas))}
	for _, a := range e.Areas {
		short.Left[a.AreaID] = a.Left
	}
	return short
}

// AreaConflict is an area with too few free places.
type AreaConflict struct {
	AreaID string `json:"area_id"`
	Left   int    `json:"left"` // how many places are free
}

// VersionConflictError lists the seats and areas that have changed since the caller read them, with their
// current versions; no seat was taken.
type VersionConflictError struct {
	EventID string
	Version uint64 // the event's version
	Seats   []SeatAt
	Areas   []AreaVersion
}

func (e *VersionConflictError) Error() string {
	if n := len(e.Seats) + len(e.Areas); n != 1 {
		return fmt.Sprintf("usher: %d seats and areas of %s have changed since they were read", n, e.EventID)
	}
	return fmt.Sprintf("usher: a seat or area of %s has changed since it was read", e.EventID)
}

// Is makes errors.Is(err, ErrVersionConflict) true.
func (e *VersionConflictError) Is(target error) bool { return target == ErrVersionConflict }

// SeatAt is a seat's status and version.
type SeatAt struct {
	SeatID  string
	Version uint64
	Status  SeatStatus
}

// AreaVersion is the event's version at the last change of an area.
type AreaVersion struct {
	AreaID  string `json:"area_id"`
	Version uint64 `json:"version"`
}

// LimitError reports that the holder would exceed the event's EventSpec.Limits; no seat was taken.
type LimitError struct {
	EventID    string
	Limit, Has int // seats and places: the limit per holder, and how many this holder has
	// AtATime means that the limit is on what a buyer holds at a time, and that Has does not count booked seats.
	AtATime bool
	// AllNights means that the limit is WaitingRoom.PerHolder, and that Has counts all events of the waiting room.
	AllNights bool
	// Product is set if the limit is one of Limits.PerProduct. Has then counts only that product.
	Product string
}

func (e *LimitError) Error() string {
	if e.Product != "" {
		return fmt.Sprintf("usher: each holder may have %d of the product %s in %s, and this holder has %d", e.Limit, e.Product, e.EventID, e.Has)
	}
	if e.AllNights {
		return fmt.Sprintf("usher: the limit for each holder is %d over all events that share the waiting room of %s, and this holder has %d", e.Limit, e.EventID, e.Has)
	}
	if e.AtATime {
		return fmt.Sprintf("usher: a buyer may hold %d seats of %s at a time, and this one holds %d: the event's limits.per_holder can allow more", e.Limit, e.EventID, e.Has)
	}
	return fmt.Sprintf("usher: the limit for each holder of %s is %d, and this holder has %d", e.EventID, e.Limit, e.Has)
}

// Is makes errors.Is(err, ErrLimitExceeded) true.
func (e *LimitError) Is(target error) bool { return target == ErrLimitExceeded }

// ErrNotExtendable means that a hold already lasts as long as it may. *NotExtendableError has the limit.
var ErrNotExtendable = inventory.ErrNotExtendable

// NotExtendableError says why a hold cannot be extended. It is still held until ExpiresAt.
type NotExtendableError struct {
	ExpiresAt      time.Time // in the event's time zone
	MaxHoldSeconds int       // the limit, as in Limits; 0: the hold is an offer of the waiting list
}

func (e *NotExtendableError) Error() string {
	if e.MaxHoldSeconds == 0 {
		return fmt.Sprintf("usher: a buyer cannot extend an offer of the waiting list, and this one expires at %s", FormatTime(e.ExpiresAt))
	}
	return fmt.Sprintf("usher: the hold may last %d seconds in all (max_hold_seconds), and expires at %s", e.MaxHoldSeconds, FormatTime(e.ExpiresAt))
}

// Is makes errors.Is(err, ErrNotExtendable) true.
func (e *NotExtendableError) Is(target error) bool { return target == ErrNotExtendable }

// Errors of ChangeHold: the hold is as it was.
var (
	// ErrNotChangeable means that the hold is of a kind that does not allow the change. The error's text says why.
	ErrNotChangeable = boxoffice.ErrNotChangeable
	// ErrPricesChanged means that the hold's seats cost more now. *PricesChangedError has the new amount.
	ErrPricesChanged = errors.New("usher: prices have risen since the hold was made")
)

// PricesChangedError says what a hold would cost after a change with HoldChange.Reprice.
type PricesChangedError struct {
	EventID string
	Amount  Money
}

func (e *PricesChangedError) Error() string {
	return fmt.Sprintf("%v: with reprice, the changed hold would cost %v", ErrPricesChanged, e.Amount)
}

// Is makes errors.Is(err, ErrPricesChanged) true.
func (e *PricesChangedError) Is(target error) bool { return target == ErrPricesChanged }

// OrphanError lists the single free seats that the claim would have left between taken ones.
type OrphanError struct {
	EventID string
	SeatIDs []string
}

func (e *OrphanError) Error() string {
	return fmt.Sprintf("usher: single seats of %s would be left isolated: %q", e.EventID, e.SeatIDs)
}

// Is makes errors.Is(err, ErrOrphanSeats) true.
func (e *OrphanError) Is(target error) bool { return target == ErrOrphanSeats }

// PartOfWholeError lists the seats that a claim needs to complete tables or boxes that are only sold as a whole; no
// seat was taken.
type PartOfWholeError struct {
	EventID string
	SeatIDs []string
}

func (e *PartOfWholeError) Error() string {
	return fmt.Sprintf("usher: a table or box of %s is only sold as a whole, and these of its seats are missing: %q", e.EventID, e.SeatIDs)
}

// Is makes errors.Is(err, ErrPartOfWhole) true.
func (e *PartOfWholeError) Is(target error) bool { return target == ErrPartOfWhole }

// SaleOverError says when the event's sale ended; no seat was taken.
type SaleOverError struct {
	EventID   string
	OffsaleAt time.Time // in the event's time zone
}

func (e *SaleOverError) Error() string {
	return fmt.Sprintf("usher: the sale of %s ended at %s", e.EventID, FormatTime(e.OffsaleAt))
}

// Is makes errors.Is(err, ErrSaleOver) and errors.Is(err, ErrNotOnSale) true.
func (e *SaleOverError) Is(target error) bool { return target == ErrSaleOver || target == ErrNotOnSale }

// ErrEventCancelled means that the event was cancelled. *EventCancelledError has the reason.
var ErrEventCancelled = boxoffice.ErrEventCancelled

// EventCancelledError says why an event was cancelled; no seat was taken.
type EventCancelledError struct{ EventID, Reason string }

func (e *EventCancelledError) Error() string {
	return fmt.Sprintf("usher: %s was cancelled: %s", e.EventID, e.Reason)
}

// Is makes errors.Is true for ErrEventCancelled, and for ErrSaleOver and ErrNotOnSale, since the sale has ended, too.
func (e *EventCancelledError) Is(target error) bool {
	return target == ErrEventCancelled || target == ErrSaleOver || target == ErrNotOnSale
}

// ErrClaimSize means that a claim is for fewer or more seats than the event allows in one. *ClaimSizeError has the numbers.
var ErrClaimSize = errors.New("usher: the claim is for too few or too many seats")

// ClaimSizeError says that a claim, or a party of a waiting list, is outside an event's Limits.MinPerClaim and MaxPerClaim; no
// seat was taken.
type ClaimSizeError struct {
	EventID  string
	Quantity int // seats and places requested
	Min, Max int // the limits per claim
}

func (e *ClaimSizeError) Error() string {
	allowed := fmt.Sprintf("at most %d", e.Max)
	switch {
	case e.Min == e.Max:
		allowed = fmt.Sprintf("exactly %d", e.Min)
	case e.Quantity < e.Min:
		allowed = fmt.Sprintf("at least %d", e.Min)
	}
	return fmt.Sprintf("usher: %s is sold %s at a time, and this claim is for %d", e.EventID, allowed, e.Quantity)
}

// Is makes errors.Is(err, ErrClaimSize) true.
func (e *ClaimSizeError) Is(target error) bool { return target == ErrClaimSize }

func checkClaimSize(ref *catalog.Event, people int) error {
	l := ref.Settings.Limits
	if settings.AllowsClaim(l, people) {
		return nil
	}
	return &ClaimSizeError{EventID: ref.ID, Quantity: people, Min: max(l.MinPerClaim, 1), Max: cmp.Or(l.MaxPerClaim, MaxSeatsPerHold)}
}

// Pricing errors: no seat was taken.
var (
	// ErrUnknownVoucher means that the event has no voucher with the code in the request.
	ErrUnknownVoucher = errors.New("usher: the event has no voucher with this code")
	// ErrVoucherUsedUp means that the voucher has reached its limit of Voucher.Uses or Voucher.Tickets.
	ErrVoucherUsedUp = boxoffice.ErrVoucherUsedUp
	// ErrVoucherExpired means that Voucher.ValidUntil has passed.
	ErrVoucherExpired = boxoffice.ErrVoucherExpired
	// ErrVoucherTooSmall means that the voucher covers fewer tickets than the claim is for; *VoucherTooSmallError says how many.
	ErrVoucherTooSmall = boxoffice.ErrVoucherTooSmall
	// ErrTicketsMissing means that a ticket type is only sold together with others; *TicketsMissingError says with which.
	ErrTicketsMissing = errors.New("usher: some ticket types are sold only together with others")
)

// VoucherTooSmallError says how many tickets a claim with the voucher can be for, because of Voucher.TicketsPerUse or of what is
// left of Voucher.Tickets.
type VoucherTooSmallError struct {
	EventID string
	Limit   int // seats and places, at least 1
}

func (e *VoucherTooSmallError) Error() string {
	return fmt.Sprintf("usher: the voucher covers at most %d of these tickets of %s", e.Limit, e.EventID)
}

// Is makes errors.Is(err, ErrVoucherTooSmall) true.
func (e *VoucherTooSmallError) Is(target error) bool { return target == ErrVoucherTooSmall }

// TicketsMissingError identifies a ticket type in a claim that lacks the accompanying tickets required by
// EventSpec.TicketRules.
type TicketsMissingError struct {
	EventID    string
	TicketType string
	Rule       TicketRule
}

func (e *TicketsMissingError) Error() string {
	return fmt.Sprintf("usher: %s: %v", e.EventID, &pricing.Missing{Type: e.TicketType, Rule: e.Rule})
}

// Is makes errors.Is(err, ErrTicketsMissing) true.
func (e *TicketsMissingError) Is(target error) bool { return target == ErrTicketsMissing }

// ErrCompanionAlone means that an event with PairCompanions was asked for a companion seat without an accessible one.
var ErrCompanionAlone = errors.New("usher: a companion seat is sold only together with a wheelchair space")

func checkCompanions(ref *catalog.Event, accessible, companion int) error {
	if ref.Settings.PairCompanions && companion > 0 && accessible == 0 {
		return fmt.Errorf("%w: %s", ErrCompanionAlone, ref.ID)
	}
	return nil
}
