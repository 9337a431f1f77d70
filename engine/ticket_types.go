package engine

import (
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file reports on limited ticket types, such as an early-bird price. A limited type is on sale only between two dates, or only
// up to a number of tickets, its cap.

// MaxTypeTickets is the largest TicketTypeInfo.Tickets.
const MaxTypeTickets = settings.MaxTypeTickets // 100,000,000

// TicketTypeStatus says whether a ticket type can be had.
type TicketTypeStatus string

// The states of a ticket type. The dates take precedence over the cap.
const (
	TypeUpcoming TicketTypeStatus = "upcoming"
	TypeOnSale   TicketTypeStatus = "on_sale"
	TypeSoldOut  TicketTypeStatus = "sold_out" // until a hold ends unpaid, or a ticket is cancelled
	TypeEnded    TicketTypeStatus = "ended"
)

// TicketTypeState is the state of a ticket type with dates or a cap.
type TicketTypeState struct {
	Status TicketTypeStatus `json:"status"`
	Left   *int             `json:"left,omitempty"` // of TicketTypeInfo.Tickets; nil: the type has no cap
}

// typeStates returns the state of each limited type of the event in v that is also in visible. It returns nil if there is no such
// type.
func typeStates(v txn.View, visible map[string]TicketTypeInfo) (states map[string]TicketTypeState) {
	if len(visible) == 0 {
		return nil
	}
	issued := v.Office.TicketsIssued(v.No) // by type, in the order of TypeLimits
	for i, limit := range v.Head().TypeLimits() {
		if _, ok := visible[limit.Name]; !ok {
			continue
		}
		s := TicketTypeState{Status: typeStatus(&limit, issued[i], v.Now)}
		if limit.Tickets > 0 {
			s.Left = new(max(int(limit.Tickets)-int(issued[i]), 0))
		}
		if states == nil {
			states = make(map[string]TicketTypeState)
		}
		states[limit.Name] = s
	}
	return states
}

// typeStatus returns a type's status at now, in unix ms.
func typeStatus(limit *inventory.TypeLimit, issued uint32, now int64) TicketTypeStatus {
	switch {
	case now < limit.From:
		return TypeUpcoming
	case !limit.OnSale(now):
		return TypeEnded
	case limit.Tickets > 0 && issued >= limit.Tickets:
		return TypeSoldOut
	}
	return TypeOnSale
}

// Errors of claims and exchanges with a limited ticket type; *TicketTypeError has the details.
var (
	// ErrTicketTypeNotOnSale means that it is before TicketTypeInfo.From, or after Until.
	ErrTicketTypeNotOnSale = boxoffice.ErrTypeNotOnSale
	// ErrTicketTypeSoldOut means that too few of TicketTypeInfo.Tickets are left.
	ErrTicketTypeSoldOut = boxoffice.ErrTypeSoldOut
)

// TicketTypeError says why a ticket type cannot be had.
type TicketTypeError struct {
	EventID    string
	TicketType string
	Status     TicketTypeStatus // TypeUpcoming, TypeEnded, or TypeSoldOut if too few are left
	// Left is set with TypeSoldOut. It is how many more tickets of the type can be had, on top of those already in the hold or
	// booking.
	Left int
	// At is when the type's sale begins (TypeUpcoming) or when it ended (TypeEnded), in the event's time zone.
	At time.Time
}

func (e *TicketTypeError) Error() string {
	what := "is sold out"
	switch {
	case e.Status == TypeUpcoming:
		what = "goes on sale at " + FormatTime(e.At)
	case e.Status == TypeEnded:
		what = "was on sale until " + FormatTime(e.At)
	case e.Left > 0:
		what = fmt.Sprintf("has only %d left", e.Left)
	}
	return fmt.Sprintf("usher: ticket type %s of %s %s", e.TicketType, e.EventID, what)
}

// Unwrap returns ErrTicketTypeSoldOut or ErrTicketTypeNotOnSale.
func (e *TicketTypeError) Unwrap() error {
	if e.Status == TypeSoldOut {
		return ErrTicketTypeSoldOut
	}
	return ErrTicketTypeNotOnSale
}

// ticketTypeError builds the error for a command that was rejected because of a ticket type. In the command's result, res.Number
// is the type's index among the event's limits, and res.Count is how many tickets are left. The index normally refers to the
// settings that ref has. Only a payment that arrives after its hold has ended may have been checked against other settings, so the
// index can be out of range.
func ticketTypeError(ref *catalog.Event, res *shard.Result) error {
	if int(res.Number) >= len(ref.Prices.TypeLimits) {
		return res.Err
	}
	limit := &ref.Prices.TypeLimits[res.Number]
	e := &TicketTypeError{EventID: ref.ID, TicketType: limit.Name}
	switch {
	case res.Err == ErrTicketTypeSoldOut:
		e.Status = TypeSoldOut
		e.Left = int(res.Count)
	case res.Now < limit.From:
		e.Status = TypeUpcoming
		e.At = ref.Settings.Local(unixMilli(limit.From))
	default:
		e.Status = TypeEnded
		e.At = ref.Settings.Local(unixMilli(limit.Until))
	}
	return e
}
