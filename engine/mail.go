package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/guard"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/mailing"
	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file connects the engine to package mailing, which decides when to send mail. It has the methods by which staff and buyers
// ask for mail, and the functions that describe a booking for a message, with the names that buyers see. A pass is one code for the
// same seat on every night of a package or a span.

// SendsMail reports whether the engine has a Config.Mail.
//
//go:noinline
func (eng *Engine) SendsMail() bool { return instanceOf(eng).cfg.Mail != nil }

// MailLog returns the latest messages about a booking. Errors: ErrUnknownBooking, read errors.
func (eng *Engine) MailLog(ctx context.Context, bookingID string) (mail.Log, error) {
	e := instanceOf(eng)
	ref, n, err := e.find(ctx, catalog.BookingID(bookingID))
	if err != nil {
		return mail.Log{}, err
	}
	return e.mail.Log(ctx, records.Ref{Event: ref, Number: n})
}

// ResendMail queues a message with a booking's tickets, or with its cancellation. To correct an address, use ChangeBooking, which
// sends them by itself. Errors: ErrUnknownBooking, mail.ErrOff, *InvalidError, idempotency errors, and consensus errors.
func (eng *Engine) ResendMail(ctx context.Context, r mail.Resend) (mail.Log, error) {
	e := instanceOf(eng)
	ref, n, err := e.find(ctx, catalog.BookingID(r.BookingID))
	if err != nil {
		return mail.Log{}, err
	}
	if e.cfg.Mail == nil {
		return mail.Log{}, mail.ErrOff
	}
	return commit(ctx, txn.Op[mail.Log]{
		Event: ref, Key: idempotencyKey(ctx, "resend mail", r.IdempotencyKey), Fields: []string{r.BookingID},
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			b, err := readBooking(ctx, ref, n, txn.AsIs, false)
			if err == nil && b.Email == "" {
				err = input.Invalid("email", "the booking has no e-mail address: add one first")
			}
			return &boxoffice.QueueMail{Event: ref.No, Bookings: []uint32{n}, Resend: true, Key: key}, err
		},
		ReadBack: func(ref *catalog.Event, _ *shard.Result) (mail.Log, error) {
			return e.mail.Log(ctx, records.Ref{Event: ref, Number: n})
		},
	})
}

// FailedMail lists the dead-lettered mail of the caller's venues. Errors: *InvalidError, read errors.
func (eng *Engine) FailedMail(ctx context.Context, q mail.FailedQuery) (mail.FailedPage, error) {
	e := instanceOf(eng)
	if err := e.checkReady(ctx, input.PageLimit(&q.Limit), webhooks.CheckFailedPosition(q.After)); err != nil {
		return mail.FailedPage{}, err
	}
	found, next, incomplete, err := e.outbox.Failed(ctx, [][16]byte{webhooks.MailSubscriber}, identityFrom(ctx), q.After, q.Limit)
	page := mail.FailedPage{Items: []mail.Failed{}, Next: next, Incomplete: incomplete}
	for _, f := range found {
		code := int(f.Aside.Status)
		item := mail.Failed{EventID: f.EventID, BookingID: f.BookingID, Status: mailing.FailureStatus(code), ReplyCode: code, At: unixMilli(f.Aside.Since)}
		if f.Aside.Retry {
			item.Status = mail.Deferred
		}
		page.Items = append(page.Items, item)
	}
	return page, err
}

// RetryMail tries the dead-lettered mail of all venues again, and returns how many messages that is. It is safe to retry. Errors:
// consensus errors.
func (eng *Engine) RetryMail(ctx context.Context) (int, error) {
	e := instanceOf(eng)
	if err := e.checkReady(ctx); err != nil {
		return 0, err
	}
	return e.outbox.ResendOrDrop(ctx, [][16]byte{webhooks.MailSubscriber}, nil, shard.AsideRetry)
}

// SendOrderLinks sends an address the links to its orders for a venue's coming events, if it has any that get mail. The caller
// does not learn which. Each call counts against Config.MailLimits. Errors: *InvalidError, mail.ErrOff, guest.ErrNetworkLimit, ErrOverloaded,
// read errors.
func (eng *Engine) SendOrderLinks(ctx context.Context, q mail.OrderSearch) error {
	e := instanceOf(eng)
	var badEmail, badLanguage error
	q.Email, badEmail = billing.Email(q.Email)
	if q.Email == "" {
		badEmail = cmp.Or[error](badEmail, input.Invalid("email", "is required"))
	}
	q.Language, badLanguage = input.Language(q.Language)
	if err := e.checkReady(ctx, input.CheckID("venue_id", q.VenueID), badEmail, badLanguage); err != nil {
		return err
	}
	if e.cfg.Mail == nil {
		return mail.ErrOff
	}

	// Count the request, and find the address's bookings at the venue.
	if err := e.countMail(ctx, q.Email); err != nil {
		return err
	}
	query, err := (&BookingQuery{Email: q.Email, Status: BookingBooked, Scope: &access.Identity{Venues: []string{q.VenueID}}, Limit: input.MaxPage}).check()
	if err != nil {
		return err
	}
	// The bookings themselves are read in the background, so that the time of the call does not tell whether there are any.
	found, err := records.Bookings(replicas.OneRead(ctx), e.catalog, query, func(r records.Ref) (records.Ref, bool, error) { return r, true, nil })
	if err != nil {
		return err
	}
	return e.mail.Post(q.VenueID, func(ctx context.Context) (*mail.Message, error) { return e.mail.OrderLinks(ctx, q, found.Items) })
}

// countMail counts a code or a link that the caller asks for against the caller's network. Staff and shops' keys are not counted.
func (e *instance) countMail(ctx context.Context, to string) error {
	c := CallerFrom(ctx)
	if i := c.Identity; i != nil && i.Role != access.Buyer && i.Role != access.Nobody {
		return nil
	}
	return e.mail.CountRequest(ctx, c.Address, to)
}

// newMailing returns the service that sends the engine's mail.
func (e *instance) newMailing() *mailing.Service {
	s := &mailing.Service{Catalog: e.catalog, Jobs: e.jobs, Logger: e.cfg.Logger, Wall: e.cfg.Clock.Wall, Order: e.mailOrder, Turn: e.mailTurn, Renewal: e.mailRenewal}
	s.Limits = e.cfg.MailLimits
	if sender := e.cfg.Mail; sender != nil {
		s.Send = func(ctx context.Context, m *mail.Message) error {
			switch err := e.isolation.check(ctx); {
			case errors.Is(err, errIsolated):
				return &mail.RejectedError{Code: 554, Reason: err.Error()} // RFC 5321: transaction failed
			case err != nil:
				return err
			}
			err := e.guard.Run("Config.Mail", "Send", func() error { return sender.Send(ctx, m) })
			if _, panicked := errors.AsType[*guard.Panic](err); panicked { // most likely over this message, so the others need not wait
				return &mail.RejectedError{Code: 451, Reason: "the sender panicked"} // RFC 5321: local error in processing
			}
			return err
		}
	}
	return s
}

// mailOrder describes a booking for a message, with its receipt, tickets and refunds. signed adds the text of each ticket's QR
// code. It implements mailing.Service.Order.
func (e *instance) mailOrder(ctx context.Context, ref records.Ref, signed bool) (o mail.Order, _ error) {
	b, err := readBooking(ctx, ref.Event, ref.Number, txn.Fresh, false)
	if err != nil {
		return o, err
	}
	o = mail.Order{BookingID: b.BookingID, Code: b.Code, Package: mailPackage(ref.Event, b.Package), IsSpan: b.Through != ""}
	if b.Ledger != nil {
		mailing.SetReceipt(&o, b.Ledger)
	}

	// Add the passes. Only the tickets that no pass stands for need codes of their own.
	onPass, err := e.addMailPasses(ctx, &o, ref)
	codes := make(map[string]string)
	if err == nil && signed {
		var alone []SignedTicket
		alone, err = e.sign(ctx, slices.DeleteFunc(slices.Clone(b.Tickets), func(t Ticket) bool { return onPass[t.TicketID] }), b.Code)
		for _, t := range alone {
			codes[t.TicketID] = t.Signed
		}
	}
	if err != nil {
		return o, err
	}

	// Describe each event, with its tickets and with the places that are listed for resale or were resold.
	resale, err := readResale(ctx, ref.Event, ref.Number, txn.AsIs)
	if err != nil {
		return o, err
	}
	eventIDs, err := mailedEventIDs(ctx, ref, &b)
	if err != nil {
		return o, err
	}
	for _, id := range eventIDs {
		event, err := e.catalog.Event(ctx, id)
		if errors.Is(err, ErrUnknownEvent) && id != ref.Event.ID && b.Status == BookingCancelled {
			continue // its part was never booked, so the event could be deleted
		}
		if err != nil {
			return o, err
		}
		ev, err := mailing.DescribeEvent(ctx, event)
		if err != nil {
			return o, err
		}
		for _, t := range b.Tickets {
			if t.EventID == id && !ev.Cancelled {
				out := mailTicket(event, &SignedTicket{Ticket: t, Signed: codes[t.TicketID]})
				out.OnPass = onPass[t.TicketID]
				ev.Tickets = append(ev.Tickets, out)
			}
		}
		for _, it := range resale.Items {
			if cmp.Or(it.EventID, ref.Event.ID) == id {
				addMailResale(&ev, event, &it)
			}
		}
		o.Events = append(o.Events, ev)
	}

	if b.Ledger != nil {
		mailing.SetRefunds(&o, b.Ledger, b.PaymentStatus == PaymentDisputed)
	}
	return o, nil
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
	c := ref.Chart.Chart()
	if i := slices.IndexFunc(c.Categories, func(k chart.Category) bool { return k.Name == t.Category }); i >= 0 {
		out.Category = cmp.Or(c.Categories[i].DisplayName, t.Category)
	}
	if i := slices.IndexFunc(c.Sections, func(s chart.Section) bool { return s.Name == t.Section }); i >= 0 {
		s := &c.Sections[i]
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
