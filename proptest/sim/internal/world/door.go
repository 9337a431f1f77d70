//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

// checkIn presents a ticket at two doors at once, the second time perhaps as a pass. Exactly one door must admit it.
func (b *buyer) checkIn() {
	ticket := oneOf(b.tickets())
	codes := []string{ticket.TicketID, ticket.TicketID}
	if b.hold.Package != "" || b.isStay() {
		passes := mustRead(b.holder+"'s pass", func(ctx context.Context, e *engine.Engine) ([]boxoffice.Pass, error) {
			return boxoffice.Of(e).Passes(ctx, b.booking.BookingID)
		})
		codes[1] = passes[0].PassID
		count("pass scanned")
	}
	var doors sync.WaitGroup
	admitted := 0
	for i, code := range codes {
		doors.Go(func() {
			err := b.scan(code, ticket.EventID, fmt.Sprint("door", i))
			expect(b.holder+"'s scan", err, engine.ErrAlreadyCheckedIn)
			if err == nil {
				admitted++
			}
		})
	}
	doors.Wait()
	if admitted != 1 {
		fail("door", "%s's ticket for %s has admitted %d people", b.holder, placeOf(ticket), admitted)
	}
	eventByID(ticket.EventID).checkedIn++
	b.usedTicket = ticket.TicketID
	count("check-in")
}

// checkEnded checks that an unused ticket no longer admits, once its cancellation or resale has been acknowledged.
func (b *buyer) checkEnded(ticket engine.Ticket) {
	if !script.Door || ticket.TicketID == b.usedTicket || !kernel.OneIn(3) {
		return
	}
	if err := b.scan(ticket.TicketID, ticket.EventID, "late-door"); !errors.Is(err, engine.ErrTicketEnded) {
		fail("door", "%s's ticket for %s has ended, but its scan got: %v", b.holder, placeOf(ticket), err)
	}
	count("ended ticket refused")
}

func (b *buyer) scan(code, eventID, door string) error {
	r := engine.CheckinRequest{Ticket: code, EventID: eventID, Door: door, IdempotencyKey: b.holder + "-" + door + "-" + code}
	_, _, err := call(r.IdempotencyKey, audited(func(ctx context.Context, e *engine.Engine) (engine.Checkin, error) { return e.CheckIn(ctx, r) }))
	return err
}

// checkDoor checks that scanners get exactly the valid tickets, and that each check-in has counted once.
func (ev *event) checkDoor(ctx context.Context, e *engine.Engine) error {
	list, err := boxoffice.Of(e).DoorList(ctx, boxoffice.DoorListQuery{EventID: ev.id, Limit: 1000})
	if err != nil {
		return err
	}
	var listed, valid []engine.Ticket
	for _, b := range list.Items {
		for _, t := range b.Tickets {
			listed = append(listed, t.Ticket)
		}
	}
	for _, b := range customers() {
		valid = append(valid, ev.filter(b.tickets())...)
	}
	id := func(t engine.Ticket) string { return t.TicketID }
	if got, want := describe(listed, id), describe(valid, id); !slices.Equal(got, want) {
		return fmt.Errorf("the door's list has %v, but buyers have %v", got, want)
	}
	counts, err := e.Checkins(ctx, ev.id)
	if err != nil {
		return err
	}
	if counts.CheckedIn != ev.checkedIn {
		return fmt.Errorf("%d people were admitted, but the doors count %+v", ev.checkedIn, counts)
	}
	return nil
}
