package engine

import (
	"context"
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
	in    *ItemRequest
	it    *inventory.Item
	path  string // of the item in the request, with a final dot
	types []boxoffice.TicketType
	typed map[string]int // places that have a type, by the field that they are asked for in
}

// build returns the terms; nil if the item needs none.
func (b *termsBuilder) build(people int) (*boxoffice.EventTerms, error) {
	list := b.ref.list
	if !list.billed && len(b.in.Tickets) == 0 && b.in.Voucher == "" {
		return nil, nil
	}
	t := &boxoffice.EventTerms{Event: b.ref.no, Settings: b.ref.version}
	b.typed = make(map[string]int)
	count := map[string]int{"": people}
	for _, ticket := range b.in.Tickets {
		ticket.Type = strings.TrimSpace(ticket.Type)
		ticket.Count = max(ticket.Count, 1)
		if err := b.add(&ticket); err != nil {
			return nil, err
		}
		count[ticket.Type] += ticket.Count
		count[""] -= ticket.Count
	}
	if missing := list.Company(count); missing != nil {
		return nil, &TicketsMissingError{b.ref.id, missing.Type, missing.Rule}
	}
	t.Types = b.types
	if b.in.Voucher != "" {
		t.Voucher = pricing.Code(b.in.Voucher)
		v, ok := list.Vouchers[t.Voucher]
		if !ok {
			return nil, ErrUnknownVoucher
		}
		t.VoucherUses = uint32(v.Uses)
	}
	return t, nil
}

// add checks a ticket request, and adds it to the types.
func (b *termsBuilder) add(t *TicketRequest) error {
	in := b.in
	out := boxoffice.TicketType{Name: t.Type, Count: uint32(t.Count)}
	of, field, room := "best", "best.ticket_types."+t.Type, 0
	switch area := t.areaOf(in); {
	case t.SeatID != "":
		i := slices.Index(in.SeatIDs, t.SeatID)
		if i < 0 {
			return b.bad("seats", "seat %s has a ticket type, and is not asked for", t.SeatID)
		}
		of, field, room = "seats["+fmt.Sprint(i)+"]", fmt.Sprintf("seats[%d].ticket_type", i), 1
		out.OfSeat = true
		out.Seat, _ = b.ref.chart.Find(t.SeatID)
	case area >= 0:
		a := &in.Areas[area]
		of = fmt.Sprintf("areas[%d]", area)
		field, room = of+".ticket_types."+t.Type, a.Quantity
		no, _ := b.ref.chart.FindArea(a.AreaID)
		out.OfSeat, out.Seat = true, inventory.AreaCode(uint32(no), 0)
	case t.AreaID != "":
		return b.bad("areas", "area %s has a ticket type, and is not asked for", t.AreaID)
	case in.Best != nil:
		room = in.Best.Quantity
	default:
		return b.bad("ticket_types", "say for which seat or area")
	}
	if err := b.ref.list.CheckType(b.path+field, t.Type); err != nil {
		var p *pricing.Problem
		errors.As(err, &p)
		return &InvalidError{p.Field, p.What}
	}
	if b.typed[of] += t.Count; b.typed[of] > room {
		return b.bad(field, "more tickets have a type than there are places: %d", room)
	}
	b.types = append(b.types, out)
	return nil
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

// makeTerms makes the terms of all items. It refuses what the events' present settings do not allow.
func (c *claim) makeTerms() (err error) {
	c.terms = make([]*boxoffice.EventTerms, len(c.items))
	for i := range c.items {
		if err := c.refs[i].checkClaimSize(c.people[i]); err != nil {
			return err
		}
		b := termsBuilder{ref: c.refs[i], in: &c.asked[i], it: &c.items[i], path: c.pathOf(i)}
		if c.terms[i], err = b.build(c.people[i]); err != nil {
			return err
		}
	}
	return nil
}

// refreshTerms makes the terms anew, after an event's settings have changed.
func (c *claim) refreshTerms(ctx context.Context) error {
	for i, ref := range c.refs {
		if c.terms[i] == nil {
			continue
		}
		if err := c.e.replicas.AwaitFreshness(WithConsistency(ctx, Leader), ref.group); err != nil {
			return err
		}
		now, err := c.e.catalogue.event(ctx, ref.id)
		if err != nil {
			return err
		}
		c.refs[i] = now
	}
	return c.makeTerms()
}

// termsIn returns the terms for a group; nil: there are none.
func (c *claim) termsIn(group int) *boxoffice.Terms {
	var t *boxoffice.Terms
	for i, terms := range c.terms {
		if terms == nil || c.refs[i].group != group {
			continue
		}
		if t == nil {
			t = new(boxoffice.Terms)
		}
		t.Events = append(t.Events, *terms)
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
