package problem

import (
	"cmp"
	"errors"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/quota"
)

// withExtra adds the details of a typed error in p.Cause.
func withExtra(p *Problem) *Problem {
	var short *engine.OutOfStockError
	var recounted *engine.CountChangedError
	var taken *engine.SeatsUnavailableError
	var unknownSeat *invalid.UnknownSeatError
	var changed *engine.VersionConflictError
	var limit *engine.LimitError
	var promised *engine.PromisedError
	var notExtendable *engine.NotExtendableError
	var pricesChanged *engine.PricesChangedError
	var size *engine.ClaimSizeError
	var incomplete *engine.PartOfWholeError
	var orphans *engine.OrphanError
	var saleOver *engine.SaleOverError
	var cancelled *engine.EventCancelledError
	var amount *payment.AmountError
	var due *engine.PaymentRequiredError
	var waiting *engine.WaitingError
	var declined *engine.PaymentDeclinedError
	var voucherTooSmall *engine.VoucherTooSmallError
	var missing *engine.TicketsMissingError
	var ticketType *engine.TicketTypeError
	var checkedIn *engine.CheckedInError
	var passRefused *engine.PassError
	var exceeded *quota.Error
	var foreign *invalid.ForeignTicketError
	var booked *engine.AlreadyBookedError
	var dependents *access.DependentsError
	switch err := p.Cause; {
	case errors.Is(err, engine.ErrTicketLost):
		p.Title = "The ticket was lost in a restore"
		p.Extra = map[string]any{"lost": true}
	case errors.Is(err, engine.ErrOtherCluster):
		p.Title = "This node has yielded to another cluster"
	case errors.Is(err, engine.ErrOldNodes):
		p.Extra = map[string]any{"subcode": "old_nodes"}
	case errors.As(err, &foreign):
		p.Extra = map[string]any{"event_id": foreign.EventID}
	case errors.Is(err, engine.ErrHoldNotAccepted):
		p.Detail += ": send holder_id to POST /v1/reservations/{hold_id}/accept, or with the booking"
	case errors.As(err, &booked):
		p.Extra = map[string]any{"booking_id": booked.BookingID}
	case errors.As(err, &passRefused):
		p.Extra = map[string]any{"reason": passRefused.Reason}
	case errors.As(err, &checkedIn):
		p.Extra = map[string]any{"checkin_id": checkedIn.Checkin.CheckinID, "event_id": checkedIn.Checkin.EventID, "checked_in_at": checkedIn.Checkin.CheckedInAt.UTC(), "door": checkedIn.Checkin.Door}
	case errors.As(err, &short): // the field "left" is a number in other problems, and clients decode all problems into one type
		p.Extra = map[string]any{"event_id": short.StockID, "counts_left": short.Left}
	case errors.As(err, &recounted):
		p.Extra = map[string]any{"event_id": recounted.StockID, "on_hand": recounted.OnHand}
	case errors.As(err, &taken):
		p.Extra = unavailable(taken)
		if span, ok := errors.AsType[*engine.SpanUnavailableError](err); ok {
			p.Extra["event_ids"] = span.EventIDs
		}
	case errors.As(err, &changed):
		p.Extra = versionsOf(changed)
	case errors.As(err, &unknownSeat):
		p.Extra = map[string]any{"seat_ids": unknownSeat.SeatIDs}
	case errors.As(err, &limit):
		p.Extra = map[string]any{"event_id": limit.EventID, "limit": limit.Limit, "has": limit.Has}
		if limit.AtATime {
			p.Extra["at_a_time"] = true
		}
		if limit.Product != "" {
			p.Extra["product"] = limit.Product
		}
		if limit.AllNights {
			p.Extra["all_nights"] = true
		}
	case errors.As(err, &promised):
		p.Extra = map[string]any{"event_id": promised.EventID, "available": promised.Available}
	case errors.As(err, &notExtendable):
		p.Extra = map[string]any{"expires_at": notExtendable.ExpiresAt.UTC()}
		if notExtendable.MaxHoldSeconds > 0 {
			p.Extra["max_hold_seconds"] = notExtendable.MaxHoldSeconds
		}
	case errors.As(err, &pricesChanged):
		p.Extra = map[string]any{"event_id": pricesChanged.EventID, "amount": pricesChanged.Amount}
	case errors.As(err, &size):
		p.Extra = map[string]any{"event_id": size.EventID, "quantity": size.Quantity, "min_per_claim": size.Min, "max_per_claim": size.Max}
	case errors.As(err, &incomplete):
		p.Extra = map[string]any{"event_id": incomplete.EventID, "seat_ids": incomplete.SeatIDs}
	case errors.As(err, &orphans):
		p.Extra = map[string]any{"event_id": orphans.EventID, "seat_ids": orphans.SeatIDs}
	case errors.As(err, &due):
		p.Extra = map[string]any{"amount": due.Amount}
	case errors.As(err, &amount):
		owed := amount.Due
		owed.Currency = cmp.Or(owed.Currency, amount.Paid.Currency) // a due sum of nothing has no currency
		p.Extra = map[string]any{"paid": amount.Paid, "due": owed}
		p.Detail = Trimmed(amount)
	case errors.As(err, &waiting):
		p.Extra = map[string]any{"event_id": waiting.EventID, "entry_id": waiting.EntryID}
	case errors.As(err, &cancelled):
		p.Extra = map[string]any{"sale_over": true, "event_id": cancelled.EventID, "reason": cancelled.Reason}
	case errors.As(err, &declined):
		p.Extra = map[string]any{"still_held": declined.StillHeld}
		if code := payment.DeclineCode(declined.Reason); code != "" {
			p.Extra["decline_code"] = code
		}
	case errors.As(err, &voucherTooSmall):
		p.Extra = map[string]any{"event_id": voucherTooSmall.EventID, "limit": voucherTooSmall.Limit}
	case errors.As(err, &ticketType):
		p.Extra = ticketTypeFields(ticketType)
	case errors.As(err, &missing):
		p.Extra = map[string]any{"event_id": missing.EventID, "ticket_type": missing.TicketType}
		if len(missing.Rule.Needs) > 0 {
			p.Extra["needs"] = missing.Rule.Needs
		}
		if missing.Rule.PerNeeded > 0 {
			p.Extra["per_needed"] = missing.Rule.PerNeeded
		}
	case errors.As(err, &dependents):
		p.Extra = map[string]any{"dependents": dependents.Dependents, "total": dependents.Total}
	case errors.As(err, &exceeded):
		p.Extra = map[string]any{"quota": exceeded.Quota, "limit": exceeded.Limit, "total": exceeded.Total}
	case errors.As(err, &saleOver):
		p.Extra = map[string]any{"sale_over": true, "event_id": saleOver.EventID, "offsale_at": saleOver.OffsaleAt.UTC()}
	case errors.Is(err, engine.ErrSaleOver):
		p.Extra = map[string]any{"sale_over": true}
	case errors.Is(err, engine.ErrTokenRequired):
		p.Extra = map[string]any{"field": "fencing_token"}
	case errors.Is(err, engine.ErrNotOfBooking) && !errors.Is(err, engine.ErrBookingChanged):
		p.Extra = map[string]any{"field": "seat_ids", "subcode": "not_of_booking"}
	}
	return p
}

func ticketTypeFields(e *engine.TicketTypeError) map[string]any {
	extra := map[string]any{"event_id": e.EventID, "ticket_type": e.TicketType}
	switch e.Status {
	case engine.TypeUpcoming:
		extra["from"] = e.At.UTC()
	case engine.TypeEnded:
		extra["until"] = e.At.UTC()
	default:
		extra["left"] = e.Left
	}
	return extra
}

func unavailable(e *engine.SeatsUnavailableError) map[string]any {
	extra := map[string]any{"event_id": e.EventID, "version": e.Version, "conflicts": Conflicts(e.Conflicts)}
	if len(e.Areas) > 0 {
		extra["areas"] = e.Areas
	}
	if len(e.Suggested) > 0 {
		extra["suggested"] = e.Suggested
	}
	return extra
}

type Conflict struct {
	SeatID string `json:"seat_id"`
	Status string `json:"status"`
}

// Conflicts never returns nil.
func Conflicts(list []engine.SeatConflict) []Conflict {
	out := make([]Conflict, len(list))
	for i, c := range list {
		out[i] = Conflict{c.SeatID, c.Status.String()}
	}
	return out
}

type changedSeat struct {
	SeatID  string `json:"seat_id"`
	Version uint64 `json:"version"`
	Status  string `json:"status"`
}

func versionsOf(e *engine.VersionConflictError) map[string]any {
	seats := make([]changedSeat, len(e.Seats))
	for i, s := range e.Seats {
		seats[i] = changedSeat{s.SeatID, s.Version, s.Status.String()}
	}
	extra := map[string]any{"event_id": e.EventID, "version": e.Version, "conflicts": seats}
	if len(e.Areas) > 0 {
		extra["areas"] = e.Areas
	}
	return extra
}
