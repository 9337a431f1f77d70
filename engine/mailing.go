package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/boxoffice/isolation"
	"github.com/usherhq/usher/engine/internal/boxoffice/mailing"
	"github.com/usherhq/usher/engine/internal/boxoffice/renewals"
	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/internal/guard"
	"github.com/usherhq/usher/shard/boxoffice"
)

func (e *instance) newMailing() *mailing.Service {
	s := &mailing.Service{Catalog: e.catalog, Jobs: e.jobs, Logger: e.cfg.Logger, Wall: e.cfg.Clock.Wall, Order: e.mailOrder, Turn: e.mailTurn}
	s.Renewals = &renewals.Reporter{Catalog: e.catalog, Link: s.Link, AddHold: addRenewalHold}
	s.Limits = e.cfg.MailLimits
	if sender := e.cfg.Mail; sender != nil {
		s.Send = func(ctx context.Context, m *mail.Message) error {
			switch err := e.isolation.Check(ctx); {
			case errors.Is(err, isolation.ErrIsolated):
				return &mail.RejectedError{Code: 554, Reason: err.Error()} // RFC 5321: transaction failed
			case err != nil:
				return err
			}
			err := e.guard.Run("Config.Mail", "Send", func() error { return sender.Send(ctx, m) })
			if _, panicked := errors.AsType[*guard.Panic](err); panicked { // This message is the likely cause, so reject it and let the others go on.
				return &mail.RejectedError{Code: 451, Reason: "the sender panicked"} // RFC 5321: local error in processing
			}
			return err
		}
	}
	return s
}

// countMail counts a requested code or link against the caller's network. Staff and shops' keys are exempt.
func (e *instance) countMail(ctx context.Context, to string) error {
	c := CallerFrom(ctx)
	if i := c.Identity; i != nil && i.Role != access.Buyer && i.Role != access.Nobody {
		return nil
	}
	return e.mail.CountRequest(ctx, c.Address, to)
}

// mailOrder implements mailing.Service.Order. signed adds the text of each ticket's QR code.
func (e *instance) mailOrder(ctx context.Context, ref records.Ref, signed bool) (order mail.Order, _ *ledger.Ledger, _ error) {
	booking, err := readBooking(ctx, ref.Event, ref.Number, txn.Fresh, currentState)
	if err != nil {
		return order, nil, err
	}
	order = mail.Order{BookingID: booking.BookingID, Code: booking.Code, Package: mailing.DescribePackage(ref.Event, booking.Package), IsSpan: booking.Through != ""}
	if booking.Ledger != nil {
		mailing.SetReceipt(&order, booking.Ledger)
	}

	onPass, err := e.addMailPasses(ctx, &order, ref)
	if err != nil {
		return order, nil, err
	}
	var codes map[string]string
	if signed {
		codes, err = e.mailTicketCodes(ctx, &booking, onPass)
		if err != nil {
			return order, nil, err
		}
	}

	resale, err := readResale(ctx, ref.Event, ref.Number, txn.AsIs)
	if err != nil {
		return order, nil, err
	}
	eventIDs, err := mailedEventIDs(ctx, ref, &booking)
	if err != nil {
		return order, nil, err
	}
	for _, id := range slices.DeleteFunc(eventIDs, settings.IsStockID) {
		event, err := e.catalog.Event(ctx, id)
		// A later event of a cancelled booking can have been deleted, if the booking was never completed there.
		mayBeDeleted := id != ref.Event.ID && booking.Status == BookingCancelled
		if mayBeDeleted && errors.Is(err, ErrUnknownEvent) {
			continue
		}
		if err != nil {
			return order, nil, err
		}
		ev, err := mailing.DescribeEvent(ctx, event)
		if err != nil {
			return order, nil, err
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
	return order, booking.Ledger, nil
}

func (e *instance) mailTicketCodes(ctx context.Context, booking *Booking, onPass map[string]bool) (map[string]string, error) {
	withoutPass := slices.DeleteFunc(slices.Clone(booking.Tickets), func(t Ticket) bool { return onPass[t.TicketID] })
	signed, err := e.sign(ctx, withoutPass, booking.Code)
	codes := make(map[string]string)
	for _, t := range signed {
		codes[t.TicketID] = t.Signed
	}
	return codes, err
}

// addMailTickets adds the event's tickets to ev. codes and onPass are keyed by ticket id.
func addMailTickets(ev *mail.Event, ref *catalog.Event, all []Ticket, codes map[string]string, onPass map[string]bool) {
	for _, t := range all {
		if t.EventID == ref.ID {
			out := mailing.DescribeTicket(ref, tickets.Ticket(t), codes[t.TicketID])
			out.OnPass = onPass[t.TicketID]
			ev.Tickets = append(ev.Tickets, out)
		}
	}
}

// mailedEventIDs returns a booking's events in the order of its records, as its mail log has them.
func mailedEventIDs(ctx context.Context, ref records.Ref, b *Booking) (ids []string, _ error) {
	if b.Through == "" {
		return slices.Compact(append([]string{ref.Event.ID}, convert(b.Items, func(it HoldItem) string { return it.EventID })...)), nil
	}

	// The items of a stay are ordered by date instead.
	err := records.EachPart(ctx, ref, func(v txn.View, _ uint32) error {
		ids = append(ids, v.ID)
		return nil
	})
	return ids, err
}

func addMailResale(ev *mail.Event, ref *catalog.Event, it *ResaleItem) {
	place := tickets.Ticket{SeatID: it.SeatID, AreaID: it.AreaID}
	if seat, ok := ref.Chart.Find(it.SeatID); ok {
		place = tickets.ForPlace(ref, seat)
	}
	named := mailing.DescribeTicket(ref, place, "")
	switch {
	case it.Status == ResaleSold:
		ev.ResoldPlaces = append(ev.ResoldPlaces, named)
	case it.Status == ResaleOnSale && !ev.Cancelled:
		ev.ListedPlaces = append(ev.ListedPlaces, named)
	}
}

// addMailPasses returns the ids of the tickets that the passes stand for.
func (e *instance) addMailPasses(ctx context.Context, o *mail.Order, ref records.Ref) (map[string]bool, error) {
	if o.Package.Name == "" && !o.IsSpan {
		return nil, nil
	}
	onPass := make(map[string]bool)
	passes, err := tickets.Passes(ctx, e.access, ref.Event, ref.Number, func(boxoffice.Pass) bool { return true })
	for _, p := range passes {
		o.Passes = append(o.Passes, mailing.DescribeTicket(ref.Event, p.Ticket, p.Signed))
		for _, id := range p.TicketIDs {
			onPass[id] = true
		}
	}
	return onPass, err
}
