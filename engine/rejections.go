package engine

import (
	"context"
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// The meaning of a result's Number and Count depends on its error.

// rejection returns a result's error, or nil. ids are the requested seats, if the caller has them at hand.
func rejection(ref *catalog.Event, res *shard.Result, ids []string) error {
	switch {
	case res.Err == ErrSeatsUnavailable:
		return unavailable(ref, res, ids)
	case errors.Is(res.Err, ErrVersionConflict):
		return versionConflict(ref, res)
	case errors.Is(res.Err, ErrPlacesPromised):
		return &PromisedError{EventID: ref.ID, Available: int(res.Count)}
	case errors.Is(res.Err, inventory.ErrTourLimit):
		return &LimitError{EventID: ref.ID, Limit: int(res.Number), Has: res.HolderSeats(), AllNights: true}
	case errors.Is(res.Err, inventory.ErrProductLimit):
		return productLimit(ref, res)
	case errors.Is(res.Err, ErrLimitExceeded):
		limit := int(res.Number) // Number is the limit of an invitation or of buyers here; 0 means Limits.PerHolder
		if limit == 0 && ref.Settings.Limits != nil {
			limit = ref.Settings.Limits.PerHolder
		}
		return &LimitError{EventID: ref.ID, Limit: limit, Has: res.HolderSeats(), AtATime: errors.Is(res.Err, inventory.ErrHeldLimit)}
	case errors.Is(res.Err, ErrVoucherTooSmall):
		return &VoucherTooSmallError{EventID: ref.ID, Limit: int(res.Count)}
	case res.Err == ErrTicketTypeSoldOut || res.Err == ErrTicketTypeNotOnSale:
		return ticketTypeError(ref, res)
	case errors.Is(res.Err, ErrNotExtendable):
		return &NotExtendableError{ExpiresAt: ref.Settings.Local(unixMilli(res.Expires)), MaxHoldSeconds: res.HoldLife()}
	case errors.Is(res.Err, ErrOrphanSeats):
		return &OrphanError{EventID: ref.ID, SeatIDs: conflictIDs(ref, res)}
	case errors.Is(res.Err, ErrPartOfWhole):
		return &PartOfWholeError{EventID: ref.ID, SeatIDs: conflictIDs(ref, res)}
	case errors.Is(res.Err, ErrUnitUnavailable), errors.Is(res.Err, ErrTooFewUnits):
		return unitError(ref, res)
	case errors.Is(res.Err, ErrSaleOver):
		return saleOver(ref, res.Now)
	}
	return queue.AdmissionError(res.Err)
}

// unavailable builds the error for taken seats. The usual case in a rush, a single seat whose id the caller has, needs one
// allocation and no access to the chart.
func unavailable(ref *catalog.Event, res *shard.Result, ids []string) *SeatsUnavailableError {
	memory := new(struct {
		SeatsUnavailableError
		first [1]SeatConflict
	})
	out := &memory.SeatsUnavailableError
	out.EventID = ref.ID
	out.Version = res.Version
	out.Conflicts = memory.first[:0]
	for _, c := range res.Conflicts {
		out.Undecided = out.Undecided || c.Undecided
		switch no, left, inArea := inventory.SplitCode(c.Seat); {
		case inArea:
			out.Areas = append(out.Areas, AreaConflict{AreaID: ref.Chart.Areas()[no].AreaID, Left: int(left)})
		case len(ids) == 1 && len(res.Conflicts) == 1:
			out.Conflicts = append(out.Conflicts, SeatConflict{SeatID: ids[0], Status: SeatStatus(c.Status)})
		default:
			out.Conflicts = append(out.Conflicts, SeatConflict{SeatID: ref.Chart.ID(c.Seat), Status: SeatStatus(c.Status)})
		}
	}
	return out
}

func productLimit(ref *catalog.Event, res *shard.Result) error {
	area, limit, _ := inventory.SplitCode(res.Number)
	out := &LimitError{EventID: ref.ID, Limit: int(limit), Has: res.HolderSeats()}
	if areas := ref.Chart.Areas(); int(area) < len(areas) { // the log may have chosen an area that is newer than ref
		out.Product = settings.ProductOf(areas[area].AreaID)
	}
	return out
}

func versionConflict(ref *catalog.Event, res *shard.Result) error {
	out := &VersionConflictError{EventID: ref.ID, Version: res.Version}
	for _, c := range res.Conflicts {
		if no, _, ok := inventory.SplitCode(c.Seat); ok {
			out.Areas = append(out.Areas, AreaVersion{AreaID: ref.Chart.Areas()[no].AreaID, Version: c.Version})
		} else {
			out.Seats = append(out.Seats, SeatAt{SeatID: ref.Chart.ID(c.Seat), Version: c.Version, Status: SeatStatus(c.Status)})
		}
	}
	return out
}

func conflictIDs(ref *catalog.Event, res *shard.Result) []string {
	return ref.SeatIDs(convert(res.Conflicts, func(c inventory.Conflict) uint32 { return c.Seat }))
}

func notOnSaleYet(ref *catalog.Event) error { return fmt.Errorf("%w: %s", ErrNotOnSale, ref.ID) }

// saleOver explains why the log found the sale over at now, in unix ms. If this replica cannot tell, the error is retryable.
func saleOver(ref *catalog.Event, now int64) error {
	cancellation, err := ref.Cancellation()

	// A replica that knows of no reason is behind the leader.
	hasEnded := ref.Offsale != 0 && ref.Offsale <= now
	knowsReason := hasEnded || cancellation.At != 0
	if err == nil && !knowsReason {
		ctx, cancel := context.WithTimeout(context.Background(), replicas.StaleWait)
		defer cancel()
		newer, behind := ref.Catalog.Current(ctx, ref)
		if behind != nil {
			return replicas.NotApplied(behind)
		}
		ref = newer
		cancellation, err = ref.Cancellation()
	}

	if err != nil { // This replica has stopped.
		return replicas.NotApplied(err)
	}
	if cancellation.At != 0 {
		return &EventCancelledError{EventID: ref.ID, Reason: cancellation.Reason}
	}
	return &SaleOverError{EventID: ref.ID, OffsaleAt: ref.Settings.Local(unixMilli(ref.Offsale))}
}
