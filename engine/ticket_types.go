package engine

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/boxoffice/vouchers"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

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

func typeStates(v txn.View, visible map[string]TicketTypeInfo) (states map[string]TicketTypeState) {
	if len(visible) == 0 {
		return nil
	}
	issued := v.Office.TicketsIssued(v.No)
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

// ticketTypeError converts a rejection whose Number is the type's index among the event's limits. The index can be out of range
// for a late payment, which may have been checked against other settings.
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

type termsBuilder struct {
	ref      *catalog.Event
	in       ItemRequest
	path     string
	terms    *boxoffice.EventTerms
	offered  *pricing.Settings // the ticket types that the caller may buy
	oldBill  *pricing.Bill     // of the hold that is being changed, or nil
	anyPlace bool              // that hold's ticket types may move to other seats, as in a renewal
}

// build adds the ticket types and the voucher to b.terms, which must not have any yet.
func (b *termsBuilder) build(people int) error {
	for _, ticket := range b.in.Tickets {
		ticket.Type = strings.TrimSpace(ticket.Type)
		ticket.Count = max(ticket.Count, 1)
		if err := b.add(&ticket); err != nil {
			return err
		}
	}

	prices := b.ref.Prices
	if len(prices.TicketRules) > 0 {
		const untyped = ""
		count := map[string]int{untyped: people}
		for _, typed := range b.terms.Types {
			count[typed.Name] += int(typed.Count)
			count[untyped] -= int(typed.Count)
		}
		if missing := prices.Company(count); missing != nil {
			return &TicketsMissingError{b.ref.ID, missing.Type, b.offered.TicketRules[missing.Type]}
		}
	}

	if b.in.Voucher != "" {
		b.terms.Voucher = pricing.Code(b.in.Voucher)
		if found, err := vouchers.SetTerms(b.ref, b.terms); !found || err != nil {
			return cmp.Or(err, ErrUnknownVoucher)
		}
		b.terms.SetTickets(uint32(people))
	}
	return nil
}

func (b *termsBuilder) add(t *TicketRequest) error {
	in := &b.in
	resolved := boxoffice.TicketType{Name: t.Type, Count: uint32(t.Count)}

	// Find what the type applies to. In the log's form, Seat is a seat's number or an area's code, if OfSeat is set.
	seatIndex := -1
	areaIndex := t.areaOf(in)
	places := 1
	switch {
	case t.SeatID != "":
		seatIndex = slices.Index(in.SeatIDs, t.SeatID)
		if seatIndex < 0 {
			return b.invalid("seats", "seat %s has a ticket type, but is not in the request", t.SeatID)
		}
		resolved.OfSeat = true
		resolved.Seat, _ = b.ref.Chart.Find(t.SeatID)
	case areaIndex >= 0:
		no, _ := b.ref.Chart.FindArea(in.Areas[areaIndex].AreaID)
		resolved.OfSeat = true
		resolved.Seat = inventory.AreaCode(uint32(no), 0)
		places = in.Areas[areaIndex].Quantity
	case t.AreaID != "":
		return b.invalid("areas", "area %s has a ticket type, but is not in the request", t.AreaID)
	case in.Best != nil:
		places = in.Best.Quantity
	default:
		return b.invalid("ticket_types", "must name a seat or an area")
	}

	// Accept the type if the caller may have it, and enough of those places are still without a type.
	untyped := places
	for _, other := range b.terms.Types {
		if other.OfSeat == resolved.OfSeat && other.Seat == resolved.Seat {
			untyped -= int(other.Count)
		}
	}
	typeErr := b.offered.CheckType("", t.Type)
	if typeErr != nil && b.alreadyHeld(t, areaIndex, &resolved) {
		typeErr = nil
	}
	if typeErr == nil && t.Count <= untyped {
		b.terms.Types = append(b.terms.Types, resolved)
		return nil
	}

	// Errors use the field names of the HTTP API.
	field := "best.ticket_types." + t.Type
	if seatIndex >= 0 {
		field = fmt.Sprintf("seats[%d].ticket_type", seatIndex)
	} else if areaIndex >= 0 {
		field = fmt.Sprintf("areas[%d].ticket_types.%s", areaIndex, t.Type)
	}
	if problem, ok := errors.AsType[*pricing.Problem](typeErr); ok {
		return b.invalid(field, "%s", problem.What)
	}
	return b.invalid(field, "more tickets have a type than there are places: %d", places)
}

// alreadyHeld reports whether the hold that is being changed has these tickets. They may then stay, even if their type is
// reserved for others. areaIndex is -1 for a seat.
func (b *termsBuilder) alreadyHeld(t *TicketRequest, areaIndex int, resolved *boxoffice.TicketType) bool {
	if b.oldBill == nil || b.ref.Prices.CheckType("", t.Type) != nil {
		return false
	}
	areaID := ""
	if areaIndex >= 0 {
		areaID = b.in.Areas[areaIndex].AreaID
	}

	spare := 0
	for _, held := range b.oldBill.Places {
		samePlace := held.SeatID == t.SeatID && held.AreaID == areaID
		placeMatches := samePlace || b.anyPlace
		if placeMatches && held.TicketType == t.Type {
			spare++
		}
	}
	for _, other := range b.terms.Types {
		placeMatches := other.Seat == resolved.Seat || b.anyPlace
		if placeMatches && other.Name == resolved.Name {
			spare -= int(other.Count)
		}
	}
	return t.Count <= spare
}

// hideReserved limits b.offered to the types that the caller may buy. key is the hash of the request's channel key, or zero.
func (b *termsBuilder) hideReserved(caller *access.Identity, channels []string, key [16]byte) error {
	if caller.IsStaffOf(b.ref.ID) {
		return nil
	}
	if key != [16]byte{} {
		name := ""
		if err := txn.Group(b.ref.Replicas, b.ref.Group, func(s *shard.State) { name = s.Event(b.ref.No).ChannelWithKey(key) }); err != nil {
			return err
		}
		if name == "" {
			return ErrUnknownChannel // an error about the type would bypass the rate limit on wrong channel keys
		}
		channels = append(slices.Clip(channels), name)
	}
	b.offered = b.ref.Prices.ForBuyers
	if len(channels) > 0 {
		b.offered = b.ref.Settings.TypesFor(channels)
	}
	return nil
}

func (b *termsBuilder) invalid(field, format string, args ...any) error {
	return input.Invalid(b.path+field, format, args...)
}

// areaOf returns the index of the ticket's area in in.Areas, or -1. A ticket need not name an item's only area.
func (t *TicketRequest) areaOf(in *ItemRequest) int {
	namesNoPlace := t.AreaID == "" && t.SeatID == ""
	onlyOneArea := len(in.Areas) == 1 && len(in.SeatIDs) == 0 && in.Best == nil
	if namesNoPlace && onlyOneArea {
		return 0
	}
	return slices.IndexFunc(in.Areas, func(a AreaRequest) bool { return a.AreaID == t.AreaID })
}
