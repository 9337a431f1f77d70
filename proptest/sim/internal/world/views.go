//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/report"
)

// checkViews checks that each way to read a booking shows the tickets and the money that its buyer has.
func checkViews(ctx context.Context, e *engine.Engine) error {
	ctx = engine.WithConsistency(ctx, engine.Stale) // the audit repeats the check if this node lags
	for _, ev := range events {
		if err := errors.Join(ev.checkList(ctx, e), ev.checkReport(ctx, e), ev.checkDoor(ctx, e), ev.checkVoucher(ctx, e)); err != nil {
			return fmt.Errorf("%s: %w", ev.id, err)
		}
	}
	for _, b := range customers() {
		if err := errors.Join(b.checkSignedTickets(ctx, e), b.checkLookUp(ctx, e)); err != nil {
			return err
		}
	}
	return nil
}

// checkWhole checks a booking in any state: it must have one ticket for each of its places, in all its events.
func checkWhole(source string, b engine.Booking) {
	if b.Status != engine.BookingBooked {
		return
	}
	places := placeNames(partsOf(b.Items, engine.HoldItem{EventID: b.EventID, SeatIDs: b.SeatIDs, Areas: b.Areas}))
	if tickets := describe(b.Tickets, placeOf); !slices.Equal(tickets, places) {
		fail("whole booking", "in %s, %s has booked %v, but has tickets for %v", source, b.HolderID, places, tickets)
	}
}

// update stores the response to a change of the booking. The caller must first apply the change to b.parts.
func (b *buyer) update(response engine.Booking) {
	checkWhole("a response", response)
	if got, want := describe(response.Tickets, placeOf), placeNames(b.parts); !slices.Equal(got, want) {
		fail("tickets", "%s must have %v, but the response has %v", b.holder, want, got)
	}
	for _, t := range response.Tickets {
		if t.Price == nil || t.Price.Amount != b.cost(t) {
			fail("money", "%s's ticket for %s costs %d, but the response says %v", b.holder, placeOf(t), b.cost(t), t.Price)
		}
	}
	b.booking = response
}

// tickets returns the tickets of the last response, without any lost since to a resale or a cancelled event.
func (b *buyer) tickets() []engine.Ticket {
	places := placeNames(b.parts)
	return slices.DeleteFunc(slices.Clone(b.booking.Tickets), func(t engine.Ticket) bool { return !slices.Contains(places, placeOf(t)) })
}

func (b *buyer) compare(got engine.Booking) error {
	checkWhole("the audit", got)
	status := engine.BookingBooked
	if b.parts == nil {
		status = engine.BookingCancelled
	}
	if got.Status != status {
		return fmt.Errorf("%s's booking %s is %q, but the buyer has %v", b.holder, b.booking.BookingID, got.Status, b.parts)
	}
	if err := b.compareTickets(got.Tickets); err != nil {
		return err
	}
	if want := b.cost(b.paidFor()...); got.Ledger == nil || got.Ledger.Net != want {
		return fmt.Errorf("%s's tickets cost %d, but the ledger says %+v", b.holder, want, got.Ledger)
	}
	if err := errors.Join(b.checkTax(got), b.checkShares(got)); err != nil {
		return fmt.Errorf("%s's booking: %w", b.holder, err)
	}
	return nil
}

func (b *buyer) compareTickets(tickets []engine.Ticket) error {
	details := func(t engine.Ticket) string {
		return fmt.Sprint(t.TicketID, " ", placeOf(t), " ", t.TicketType, " ", t.Price)
	}
	if got, want := describe(tickets, details), describe(b.tickets(), details); !slices.Equal(got, want) {
		return fmt.Errorf("%s has the tickets %q, and not %q", b.holder, want, got)
	}
	return nil
}

func (b *buyer) checkShares(got engine.Booking) error {
	for _, item := range got.Items {
		want := b.cost(eventByID(item.EventID).filter(b.paidFor())...)
		if share := got.Ledger.OfEvent(item.EventID).Net; share != want {
			return fmt.Errorf("its tickets for %s cost %d, but that event has %d of %+v", item.EventID, want, share, *got.Ledger)
		}
	}
	return nil
}

func (b *buyer) checkSignedTickets(ctx context.Context, e *engine.Engine) error {
	if b.parts == nil {
		return nil
	}
	list, err := e.SignedTickets(ctx, b.booking.BookingID)
	if err != nil {
		return err
	}
	var tickets []engine.Ticket
	for _, t := range list {
		tickets = append(tickets, t.Ticket)
	}
	return b.compareTickets(tickets)
}

func (b *buyer) checkLookUp(ctx context.Context, e *engine.Engine) error {
	current, err := e.BookingByID(ctx, b.booking.BookingID) // an erasure has given it another holder, perhaps
	if err != nil {
		return err
	}
	page, err := e.Bookings(ctx, engine.BookingQuery{HolderID: current.HolderID, Limit: 1000})
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(page.Items, func(listed engine.Booking) bool { return listed.BookingID == b.booking.BookingID }) {
		return fmt.Errorf("the list of %s lacks booking %s", b.holder, b.booking.BookingID)
	}
	return nil
}

func (ev *event) checkList(ctx context.Context, e *engine.Engine) error {
	page, err := e.Bookings(ctx, engine.BookingQuery{EventID: ev.id, Status: engine.BookingBooked, Limit: 1000})
	if err != nil {
		return err
	}
	listed := map[string]engine.Booking{}
	for _, b := range page.Items {
		listed[b.BookingID] = b
	}
	for _, b := range customers() {
		got, found := listed[b.booking.BookingID]
		if !found && len(ev.filter(b.tickets())) == 0 {
			continue
		}

		// If the booking is missing from the list, got is empty and the comparison fails.
		if err := b.compare(got); err != nil {
			return fmt.Errorf("in the list: %w", err)
		}
		delete(listed, got.BookingID)
	}
	if len(listed) > 0 {
		return fmt.Errorf("the list has bookings of no buyer: %v", slices.Sorted(maps.Keys(listed)))
	}
	return nil
}

func (ev *event) checkReport(ctx context.Context, e *engine.Engine) error {
	got, err := boxoffice.Of(e).Reports().Event(ctx, report.EventQuery{EventID: ev.id})
	if err != nil {
		return err
	}
	var tickets int
	var net int64
	for _, b := range customers() {
		tickets += len(ev.filter(b.tickets()))
		net += b.cost(ev.filter(b.paidFor())...)
	}
	if got.Total.Tickets != tickets || got.Total.Net.Amount != net {
		return fmt.Errorf("buyers have %d tickets and have paid %d, but the report says %+v", tickets, net, got.Total)
	}
	return nil
}

func (ev *event) filter(tickets []engine.Ticket) []engine.Ticket {
	return slices.DeleteFunc(slices.Clone(tickets), func(t engine.Ticket) bool { return t.EventID != ev.id })
}

func describe(tickets []engine.Ticket, text func(engine.Ticket) string) (texts []string) {
	for _, t := range tickets {
		texts = append(texts, text(t))
	}
	slices.Sort(texts)
	return texts
}

func placeOf(t engine.Ticket) string { return t.EventID + "/" + t.SeatID + t.AreaID }

func placeNames(parts []engine.HoldItem) (names []string) {
	for _, p := range parts {
		if p.Status != "" { // the night has ended
			continue
		}
		for _, id := range p.SeatIDs {
			names = append(names, p.EventID+"/"+id)
		}
		for _, a := range p.Areas {
			names = append(names, slices.Repeat([]string{p.EventID + "/" + a.AreaID}, a.Quantity)...)
		}
	}
	slices.Sort(names)
	return names
}
