package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/mailing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file describes a booking for an e-mail: its receipt, events and tickets, with the names that buyers see. A package, such as
// a season ticket, and a span, such as a hotel stay, have the same seats on several nights. A pass is one QR code for such a seat
// on all its nights. A records.Ref identifies a booking by its event and its number there.

// mailOrder describes a booking for a message, with its receipt, tickets and refunds. signed adds the text of each ticket's QR
// code. It implements mailing.Service.Order.
func (e *instance) mailOrder(ctx context.Context, ref records.Ref, signed bool) (order mail.Order, _ error) {
	booking, err := readBooking(ctx, ref.Event, ref.Number, txn.Fresh, currentState)
	if err != nil {
		return order, err
	}
	order = mail.Order{BookingID: booking.BookingID, Code: booking.Code, Package: mailPackage(ref.Event, booking.Package), IsSpan: booking.Through != ""}
	if booking.Ledger != nil {
		mailing.SetReceipt(&order, booking.Ledger)
	}

	// Add the passes. Only the tickets that no pass stands for need codes of their own.
	onPass, err := e.addMailPasses(ctx, &order, ref)
	if err != nil {
		return order, err
	}
	var codes map[string]string
	if signed {
		codes, err = e.mailTicketCodes(ctx, &booking, onPass)
		if err != nil {
			return order, err
		}
	}

	// Describe each event, with its tickets and with the places that are listed for resale or were resold.
	resale, err := readResale(ctx, ref.Event, ref.Number, txn.AsIs)
	if err != nil {
		return order, err
	}
	eventIDs, err := mailedEventIDs(ctx, ref, &booking)
	if err != nil {
		return order, err
	}
	for _, id := range eventIDs {
		event, err := e.catalog.Event(ctx, id)
		// A later event of a cancelled booking can have been deleted, if the booking was never completed there.
		mayBeDeleted := id != ref.Event.ID && booking.Status == BookingCancelled
		if mayBeDeleted && errors.Is(err, ErrUnknownEvent) {
			continue
		}
		if err != nil {
			return order, err
		}
		ev, err := mailing.DescribeEvent(ctx, event)
		if err != nil {
			return order, err
		}
		if !ev.Cancelled {
			addMailTickets(&ev, event, booking.Tickets, codes, onPass)
		}
		for _, it := range resale.Items {
			if cmp.Or(it.EventID, ref.Event.ID) == id {
				addMailResale(&ev, event, &it)
			}
		}
		order.Events = append(order.Events, ev)
	}

	if booking.Ledger != nil {
		mailing.SetRefunds(&order, booking.Ledger, booking.PaymentStatus == PaymentDisputed)
	}
	return order, nil
}

// mailTicketCodes returns the text of the QR code of each ticket that no pass stands for, by ticket id.
func (e *instance) mailTicketCodes(ctx context.Context, booking *Booking, onPass map[string]bool) (map[string]string, error) {
	withoutPass := slices.DeleteFunc(slices.Clone(booking.Tickets), func(t Ticket) bool { return onPass[t.TicketID] })
	signed, err := e.sign(ctx, withoutPass, booking.Code)
	codes := make(map[string]string)
	for _, t := range signed {
		codes[t.TicketID] = t.Signed
	}
	return codes, err
}

// addMailTickets adds to an event those of a booking's tickets that are for it. The keys of codes and onPass are ticket ids.
func addMailTickets(ev *mail.Event, ref *catalog.Event, tickets []Ticket, codes map[string]string, onPass map[string]bool) {
	for _, t := range tickets {
		if t.EventID == ref.ID {
			out := mailTicket(ref, &SignedTicket{Ticket: t, Signed: codes[t.TicketID]})
			out.OnPass = onPass[t.TicketID]
			ev.Tickets = append(ev.Tickets, out)
		}
	}
}

// mailedEventIDs returns the events of a booking in the order of its records, which is that of its mail log.
func mailedEventIDs(ctx context.Context, ref records.Ref, b *Booking) (ids []string, _ error) {
	if b.Through == "" {
		return slices.Compact(append([]string{ref.Event.ID}, convert(b.Items, func(it HoldItem) string { return it.EventID })...)), nil
	}

	// The items of a stay are ordered by date, so the order must come from the records.
	err := records.EachPart(ctx, ref, func(v txn.View, _ uint32) error {
		ids = append(ids, v.ID)
		return nil
	})
	return ids, err
}

// addMailResale adds the place of a ticket to its event, if the ticket is for resale or was resold.
func addMailResale(ev *mail.Event, ref *catalog.Event, it *ResaleItem) {
	place := Ticket{SeatID: it.SeatID, AreaID: it.AreaID}
	if seat, ok := ref.Chart.Find(it.SeatID); ok {
		place = ticketForPlace(ref, seat)
	}
	named := mailTicket(ref, &SignedTicket{Ticket: place})
	switch {
	case it.Status == ResaleSold:
		ev.ResoldPlaces = append(ev.ResoldPlaces, named)
	case it.Status == ResaleOnSale && !ev.Cancelled:
		ev.ListedPlaces = append(ev.ListedPlaces, named)
	}
}

// addMailPasses adds a booking's passes to its order, and returns the ids of the tickets that they stand for.
func (e *instance) addMailPasses(ctx context.Context, o *mail.Order, ref records.Ref) (map[string]bool, error) {
	if o.Package.Name == "" && !o.IsSpan {
		return nil, nil
	}
	onPass := make(map[string]bool)
	passes, err := e.passes(ctx, ref.Event, ref.Number, func(boxoffice.Pass) bool { return true })
	for _, p := range passes {
		o.Passes = append(o.Passes, mailTicket(ref.Event, &SignedTicket{Signed: p.Signed, Ticket: Ticket{
			TicketID: p.PassID, SeatID: p.SeatID, AreaID: p.AreaID, Section: p.Section, Row: p.Row, Number: p.Number, Category: p.Category, TicketType: p.TicketType, Name: p.Name,
		}}))
		for _, id := range p.TicketIDs {
			onPass[id] = true
		}
	}
	return onPass, err
}

func mailPackage(ref *catalog.Event, name string) mail.Package {
	return mail.Package{Name: name, DisplayName: cmp.Or(ref.Settings.Packages[name].DisplayName, name)}
}

// mailTicket converts a ticket for a message. It replaces the names of the category, the section and the area by those that buyers
// see.
func mailTicket(ref *catalog.Event, t *SignedTicket) mail.Ticket {
	out := mail.Ticket{
		TicketID: t.TicketID, QRCode: t.Signed, SeatID: t.SeatID, Section: t.Section, Row: t.Row, Number: cmp.Or(t.Number, t.SeatID), Area: t.AreaID, Category: t.Category,
		Type: cmp.Or(ref.Settings.TicketTypeInfo[t.TicketType].DisplayName, t.TicketType), Name: t.Name, Price: t.Price,
	}
	seatMap := ref.Chart.Chart()
	if i := slices.IndexFunc(seatMap.Categories, func(k chart.Category) bool { return k.Name == t.Category }); i >= 0 {
		out.Category = cmp.Or(seatMap.Categories[i].DisplayName, t.Category)
	}
	if i := slices.IndexFunc(seatMap.Sections, func(s chart.Section) bool { return s.Name == t.Section }); i >= 0 {
		s := &seatMap.Sections[i]
		out.Section = s.DisplayName
		if out.Section == "" && !s.Unnamed {
			out.Section = s.Name
		}
		if i := slices.IndexFunc(s.Rows, func(r chart.Row) bool { return r.Name == t.Row }); i >= 0 {
			out.RowKind = s.Rows[i].Kind.String()
		}
	}
	if no, ok := ref.Chart.FindArea(t.AreaID); ok {
		out.Area = cmp.Or(ref.Chart.Areas()[no].Name, t.AreaID)
	}
	return out
}

// heldForMail describes each place of a hold.
func heldForMail(ref *catalog.Event, seats []uint32) (all []mail.Ticket) {
	for _, seat := range seats {
		count := uint32(1)
		if _, places, inArea := inventory.SplitCode(seat); inArea {
			count = places
		}
		t := mailTicket(ref, &SignedTicket{Ticket: ticketForPlace(ref, seat)})
		all = append(all, slices.Repeat([]mail.Ticket{t}, int(count))...)
	}
	return all
}
