package mailing

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// part is what a booking has in one event, besides its tickets.
type part struct {
	forResale int
	resold    bool // a listed ticket has been sold
	exchanged bool
	endsAll   bool // the event's cancellation cancels the whole booking
	inSeries  bool // the event is in the series of the booking's first event
	stamp     uint32
	reissues  uint32
	change    uint64 // the position of its last change in the feed
}

// readParts returns a booking's parts by event id. The error may be a *pausedError.
func readParts(ctx context.Context, whole records.Ref) (map[string]part, error) {
	parts := make(map[string]part)
	var paused error
	err := records.EachPart(ctx, whole, func(v txn.View, n uint32) error {
		paused = cmp.Or(paused, checkPauses(v, n))
		bundle := v.Seats().BundleOf(v.No, n)
		end := v.Seats().NightOf(v.No, n).End
		p := part{exchanged: end == shard.NightExchanged, endsAll: v.Office.CancelsWhole(v.No, &bundle), inSeries: v.SameSeries(whole.Event), stamp: stampOf(v)}
		p.change = v.Inventory().Booking(n).Seq
		p.reissues = v.Office.Reissues(v.No, n)
		// A cancellation leaves its listings open, so they count only while the night is booked.
		booked := end == 0 && v.Inventory().Booking(n).State == inventory.BookingBooked
		for _, r := range v.Office.Resales(v.No, n) {
			if r.Status == boxoffice.ResaleOpen && booked && !v.Office.IsCancelled(v.No) {
				p.forResale++
			}
			if r.Status == boxoffice.ResaleSold && booked {
				p.resold = true
			}
		}
		parts[v.ID] = p
		return nil
	})
	if len(parts) == 1 { // no call can reach only some of its events
		return parts, err
	}
	return parts, cmp.Or(err, paused)
}

// stampOf hashes everything about an event that can make a message due.
func stampOf(v txn.View) uint32 {
	return uint32(hash(v.ChartSHA, fmt.Sprint(v.Settings.StartsAt.Unix(), v.Office.IsCancelled(v.No))))
}

// knowsNight reports whether the buyer of record n was told the event's present stamp. Without this shortcut, a change of prices
// would read every season ticket with all its nights.
func knowsNight(ctx context.Context, ref *catalog.Event, n uint32) bool {
	// The mail log is stored with the booking's first record.
	at, err := txn.Get(ctx, ref, func(v txn.View) (shard.Night, error) { return v.Seats().NightOf(v.No, n), nil })
	if err != nil {
		return false
	}
	defer ref.Replicas.Reader(ref.Group).Pin(at.Event)()
	knows, _ := txn.Get(ctx, ref, func(v txn.View) (bool, error) {
		told := v.Office.MailLog(at.Event, at.Booking).Nights
		isLogged := len(told) >= 2 && int(at.Index) < len(told)
		return isLogged && told[at.Index].Event == stampOf(v), nil
	})
	return knows
}

// addParts completes the order from its parts. The hash of the passes is stored with the first night.
func (b *booking) addParts(parts map[string]part) {
	endsAll := false
	inSeries := true
	for _, p := range parts {
		endsAll = endsAll || p.endsAll
		inSeries = inSeries && p.inSeries
		b.reissues += p.reissues
	}
	var passes []string
	for _, p := range b.order.Passes {
		passes = append(passes, p.TicketID)
	}
	for i := range b.order.Events {
		ev := &b.order.Events[i]
		p := parts[ev.EventID]
		ev.ForResale = p.forResale
		ev.Resold = p.resold
		ev.Exchanged = p.exchanged
		if endsAll { // the whole booking is about to be cancelled
			ev.Tickets = nil
		}
		b.order.ForResale += ev.ForResale
		if inSeries {
			c := contentOf(&mail.Order{Events: []mail.Event{*ev}, ForResale: ev.ForResale}, "", 0)
			b.nights = append(b.nights, boxoffice.MailedNight{Tickets: uint32(c.Tickets), Date: uint32(c.Dates), Event: p.stamp})
		}
	}
	if inSeries {
		b.nights[0].Passes = uint32(hash(passes...))
	}
}

type nightNews struct{ calledOff, tickets, date bool }

func (n *nightNews) kind(hasTickets bool) mail.Kind {
	switch {
	case n.calledOff:
		return mail.EventCancelled
	case !hasTickets:
		return mail.OrderCancelled
	case n.tickets:
		return mail.OrderChanged
	}
	return mail.EventPostponed
}

// compareNights compares each night with the mail log, so that a message is only about those that differ. Once a night is over,
// only its cancellation is news.
func (b *booking) compareNights(now time.Time) {
	told, _ := b.log.Told()
	// A nil b.news treats the booking as a whole.
	hasNightsToCompare := len(b.nights) >= 2 && len(b.log.Nights) > 0
	needsAllTickets := told.Address != b.content.Address || told.Resends != b.content.Resends
	if !hasNightsToCompare || needsAllTickets {
		return
	}
	b.news = new(nightNews)
	newPasses := len(b.order.Passes) > 0 && b.nights[0].Passes != b.log.Nights[0].Passes
	for i, current := range b.nights {
		var logged boxoffice.MailedNight // an exchange may have added the night
		if i < len(b.log.Nights) {
			logged = b.log.Nights[i]
		}
		ev := &b.order.Events[i]
		isSame := current.Tickets == logged.Tickets && current.Date == logged.Date
		isOverWithTickets := now.After(ev.StartsAt.Add(settings.EndsAfter)) && current.Tickets != 0
		switch {
		case isSame || isOverWithTickets:
			ev.Unchanged = !newPasses // new passes concern every night
		case ev.Cancelled:
			b.news.calledOff = true
		case current.Tickets != logged.Tickets:
			b.news.tickets = true
		default:
			b.news.date = true
		}
	}
}
