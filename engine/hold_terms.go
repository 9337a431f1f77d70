package engine

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// TicketRequest gives a ticket type to some places of a claim. Places without one cost what EventSpec.Prices says.
type TicketRequest struct {
	Type   string
	SeatID string // one of SeatIDs. Empty, like AreaID: some of the best seats
	AreaID string // an area of Areas
	Count  int    // how many places, unless SeatID is set; 0 means 1
}

// Errors about what tickets cost: no seat was taken.
var (
	// ErrUnknownVoucher means that the event has no voucher with the code in the request.
	ErrUnknownVoucher = errors.New("usher: the event has no voucher with this code")
	// ErrVoucherUsedUp means that as many holds and bookings use the voucher as Voucher.Uses allows.
	ErrVoucherUsedUp = boxoffice.ErrVoucherUsedUp
	// ErrTicketsMissing means that a ticket type is only sold together with others; *TicketsMissingError says with which.
	ErrTicketsMissing = errors.New("usher: tickets are missing that others need")
)

// TicketsMissingError says which ticket type a claim has without those that it needs by EventSpec.TicketRules.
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

// termsBuilder makes the terms for the places of one item.
type termsBuilder struct {
	ref   *eventRef
	in    ItemRequest
	path  string // of the item in the request, with a final dot
	terms *boxoffice.EventTerms
}

// build sets the ticket types and the voucher of empty terms.
func (b *termsBuilder) build(people int) error {
	list, t := b.ref.list, b.terms
	for _, ticket := range b.in.Tickets {
		ticket.Type, ticket.Count = strings.TrimSpace(ticket.Type), max(ticket.Count, 1)
		if err := b.add(&ticket); err != nil {
			return err
		}
	}
	if len(list.TicketRules) > 0 {
		count := map[string]int{"": people}
		for _, typed := range t.Types {
			count[typed.Name] += int(typed.Count)
			count[""] -= int(typed.Count)
		}
		if missing := list.Company(count); missing != nil {
			return &TicketsMissingError{b.ref.id, missing.Type, missing.Rule}
		}
	}
	if b.in.Voucher != "" {
		t.Voucher = pricing.Code(b.in.Voucher)
		v, ok := list.Vouchers[t.Voucher]
		if !ok {
			return ErrUnknownVoucher
		}
		t.VoucherUses = uint32(v.Uses)
	}
	return nil
}

// add checks a ticket request, and adds it to the types.
func (b *termsBuilder) add(t *TicketRequest) error {
	in := &b.in
	out := boxoffice.TicketType{Name: t.Type, Count: uint32(t.Count)}
	seat, area, places := -1, t.areaOf(in), 1
	switch {
	case t.SeatID != "":
		if seat = slices.Index(in.SeatIDs, t.SeatID); seat < 0 {
			return b.bad("seats", "seat %s has a ticket type, and is not asked for", t.SeatID)
		}
		out.OfSeat = true
		out.Seat, _ = b.ref.chart.Find(t.SeatID)
	case area >= 0:
		no, _ := b.ref.chart.FindArea(in.Areas[area].AreaID)
		out.OfSeat, out.Seat, places = true, inventory.AreaCode(uint32(no), 0), in.Areas[area].Quantity
	case t.AreaID != "":
		return b.bad("areas", "area %s has a ticket type, and is not asked for", t.AreaID)
	case in.Best != nil:
		places = in.Best.Quantity
	default:
		return b.bad("ticket_types", "say for which seat or area")
	}
	left := places
	for _, other := range b.terms.Types {
		if other.OfSeat == out.OfSeat && other.Seat == out.Seat {
			left -= int(other.Count)
		}
	}
	unknown := b.ref.list.CheckType("", t.Type)
	if unknown == nil && t.Count <= left {
		b.terms.Types = append(b.terms.Types, out)
		return nil
	}
	field := "best.ticket_types." + t.Type
	if seat >= 0 {
		field = fmt.Sprintf("seats[%d].ticket_type", seat)
	} else if area >= 0 {
		field = fmt.Sprintf("areas[%d].ticket_types.%s", area, t.Type)
	}
	if p, ok := errors.AsType[*pricing.Problem](unknown); ok {
		return b.bad(field, "%s", p.What)
	}
	return b.bad(field, "more tickets have a type than there are places: %d", places)
}

func (b *termsBuilder) bad(field, format string, args ...any) error {
	return &InvalidError{b.path + field, fmt.Sprintf(format, args...)}
}

// areaOf returns the index of the area that is meant; -1: none. Places that are asked for in a single area need not name it.
func (t *TicketRequest) areaOf(in *ItemRequest) int {
	if t.AreaID == "" && t.SeatID == "" && in.Best == nil && len(in.SeatIDs) == 0 && len(in.Areas) == 1 {
		return 0
	}
	return slices.IndexFunc(in.Areas, func(a AreaRequest) bool { return a.AreaID == t.AreaID })
}

// makeTerms makes the terms of part i, if it needs any. It refuses what the event's present settings do not allow.
func (c *claim) makeTerms(i int, in *ItemRequest, path string) error {
	p := &c.parts[i]
	if err := p.ref.checkClaimSize(int(p.people)); err != nil || !p.ref.list.billed && len(in.Tickets) == 0 && in.Voucher == "" {
		return err
	}
	if m := c.memory(); i == 0 {
		m.terms = boxoffice.EventTerms{HoldTerms: boxoffice.HoldTerms{Types: m.fewTypes[:0]}}
		p.terms = &m.terms
	} else {
		p.terms = new(boxoffice.EventTerms)
	}
	p.terms.Event, p.terms.Settings = p.ref.no, p.ref.version
	b := termsBuilder{ref: p.ref, in: *in, path: path, terms: p.terms}
	return b.build(int(p.people))
}

// termsIn returns the terms for a group; nil: there are none. They are valid until the next call.
func (c *claim) termsIn(group int) (t *boxoffice.Terms) {
	for i := range c.parts {
		if p := &c.parts[i]; p.terms != nil && p.ref.group == group {
			if t == nil {
				t = &c.memory().allTerms
				t.Events = c.more.fewTerms[:0]
			}
			t.Events = append(t.Events, *p.terms)
		}
	}
	return t
}

// termsAgain returns the terms for a hold that is to replace an ended one, whose price was paid late.
func (e *Engine) termsAgain(ref *eventRef, ended uint32) (terms *boxoffice.EventTerms, err error) {
	err = e.replicas.Reader(ref.group).ViewOffice(func(o *boxoffice.Office) {
		if was := o.PriceTerms(ref.no, ended); len(was.Types) > 0 || was.Voucher != "" || ref.list.billed || o.SettingsVersion(ref.no) > 1 {
			terms = &boxoffice.EventTerms{Event: ref.no, HoldTerms: was.HoldTerms, Instead: was.Hold}
		}
	})
	return terms, err
}
