package engine

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/internal/checkout"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// ErrEventCancelled means that the event was cancelled. *EventCancelledError has the reason.
var ErrEventCancelled = boxoffice.ErrEventCancelled

// EventStatus says whether an event will take place.
type EventStatus string

// The states of an event.
const (
	EventOpen      EventStatus = "open"
	EventCancelled EventStatus = "cancelled"
	EventEnded     EventStatus = "ended" // it began a day ago, and its sale is over
)

// endsAfter is how long after its start an event has ended.
const endsAfter = 24 * time.Hour

// RefundCounts says how far the refunds of a cancelled event are. There is one for each booking with a price.
type RefundCounts struct {
	Total  int `json:"total"`  // without imported bookings, whose money another system must return
	Done   int `json:"done"`   // all their money is back
	Failed int `json:"failed"` // the provider refuses them, and somebody must act: OpenPayments says why. Usher goes on trying
}

// EventCancellation cancels an event.
type EventCancellation struct {
	EventID string
	Reason  string // for people to read: 1…500 bytes
	// KeepBookings leaves bookings and money as they are. Bookings can then be cancelled singly, or all of them by another call
	// without KeepBookings.
	KeepBookings bool
}

// EventCancelledError says why an event was cancelled; no seat was taken.
type EventCancelledError struct{ EventID, Reason string }

func (e *EventCancelledError) Error() string {
	return fmt.Sprintf("usher: %s was cancelled: %s", e.EventID, e.Reason)
}

// Is makes errors.Is true for ErrEventCancelled, and for ErrSaleOver and ErrNotOnSale, since the sale has ended, too.
func (e *EventCancelledError) Is(target error) bool {
	return target == ErrEventCancelled || target == ErrSaleOver || target == ErrNotOnSale
}

// CancelEvent cancels an event for good. From then on it sells nothing. Its holds are released, and its bookings cancelled and
// refunded, which goes on after CancelEvent has returned, also after a crash: Event.Refunds shows how far it is. A booking over
// several events is cancelled as a whole. Repeating the call is no error; the first reason stays. Errors: *InvalidError,
// ErrUnknownEvent, those of writes.
func (e *Engine) CancelEvent(ctx context.Context, r EventCancellation) (Event, error) {
	if err := e.check(ctx); err != nil {
		return Event{}, err
	}
	r.Reason = strings.TrimSpace(r.Reason)
	if r.Reason == "" || !printable(r.Reason, boxoffice.MaxReason) {
		return Event{}, &InvalidError{"reason", fmt.Sprintf("is not 1 to %d bytes of text", boxoffice.MaxReason)}
	}
	ref, err := e.catalogue.event(ctx, r.EventID)
	if err != nil {
		return Event{}, err
	}
	if _, err := e.changeInOffice(ctx, ref, "cancellations of events", &boxoffice.CancelEvent{Event: ref.no, Reason: r.Reason, Refund: !r.KeepBookings}); err != nil {
		return Event{}, err
	}
	ev, err := e.Event(ctx, r.EventID)
	if err != nil {
		return Event{}, replicas.Applied(err)
	}
	return ev, nil
}

// cancellation returns whether the event was cancelled.
func (ref *eventRef) cancellation() (c boxoffice.Cancellation, err error) {
	err = ref.replicas.Reader(ref.group).ViewOffice(func(o *boxoffice.Office) { c = o.Cancellation(ref.no) })
	return c, err
}

// addStatus adds to an event whether it takes place and, if not, how far its refunds are.
func (e *Engine) addStatus(ref *eventRef, ev *Event) error {
	c, err := ref.cancellation()
	switch {
	case err != nil:
		return err
	case c.At == 0:
		ev.Status = EventOpen
		if hasEnded(ref.settings.StartsAt, ref.offsale, e.cfg.Clock.Wall()) {
			ev.Status = EventEnded
		}
		return nil
	}
	at := unixMilli(c.At)
	ev.Status, ev.CancelledAt, ev.CancelReason = EventCancelled, &at, c.Reason
	if c.Refund {
		ev.Refunds, err = e.countRefunds(ref, c.At)
	}
	return err
}

// hasEnded reports whether an event has ended that begins at start and whose sale ends at offsale, in unix ms. An event whose
// sale has no end does not end.
func hasEnded(start time.Time, offsale int64, now time.Time) bool {
	return offsale != 0 && offsale <= now.UnixMilli() && !now.Before(start.Add(endsAfter))
}

// countRefunds counts the refunds of an event that was cancelled at a time.
func (e *Engine) countRefunds(ref *eventRef, at int64) (*RefundCounts, error) {
	c := &RefundCounts{}
	for next, last := uint32(1), uint32(1); next <= last; {
		if err := e.replicas.Reader(ref.group).View(func(s *shard.State) {
			ev := s.Event(ref.no)
			last = ev.Bookings()
			for range scanAtOnce {
				if next > last {
					return
				}
				c.add(s, ev, next, at)
				next++
			}
		}); err != nil {
			return nil, err
		}
	}
	if c.Done < c.Total {
		// Other nodes may be unreachable. Then nobody can say now what the providers refuse.
		ctx, cancel := context.WithTimeout(e.ctx, askRefunds)
		defer cancel()
		if a, err := e.checkouts.AskDriver(ctx, ref.group, checkout.Question{Refunds: true, Event: ref.no}); err == nil {
			c.Failed = min(a.Failed, c.Total-c.Done)
		}
	}
	return c, nil
}

// askRefunds is how long to wait for the node that refunds.
const askRefunds = time.Second

// add counts a booking with the payments for its moves, unless Usher has taken no money for it, or it was cancelled before the
// event.
func (c *RefundCounts) add(s *shard.State, ev *inventory.Event, n uint32, at int64) {
	b := ev.Booking(n)
	cancelled := b.State == inventory.BookingCancelled
	if cancelled && b.CancelledAt < at || s.PaidFor(ev.No(), n) != 0 {
		return
	}
	taken, back := false, cancelled
	for _, record := range append(s.ExtraPayments(ev.No(), n), n) {
		if p := ev.Booking(record); p.Amount > 0 && p.Money != inventory.MoneyUncollected && p.Money != inventory.MoneyElsewhere {
			taken, back = true, back && p.Money == inventory.MoneyReturned
		}
	}
	if !taken {
		return
	}
	c.Total++
	if r, _ := s.Bundle(b.Bundle); back || cancelled && r.Home != 0 { // another group refunds it
		c.Done++
	}
}

const (
	// endEvery is how often the leaders look for events that have ended.
	endEvery = 10 * time.Second
	// endNewsFor is how long after its end an event may be told to have ended. Nobody needs to hear of all the events that had
	// ended before there was such news.
	endNewsFor = 7 * 24 * time.Hour
)

// watchEvents starts the job that does what a group's log cannot do by itself: it publishes that events have ended, and has
// other groups cancel the bookings of cancelled events that they decide about.
func (e *Engine) watchEvents(term *jobs.Runner, group int) {
	ctx, old := term.Context(), make(map[eventNo]uint32)
	term.Poll(endEvery, func() time.Duration {
		if version, err := e.replicas.Version(ctx, raftfsm.BoxOfficeVersion); err == nil && version >= raftfsm.BoxOfficeVersion {
			e.endEvents(ctx, group, old)
			e.cancelElsewhere(ctx, group)
		}
		return jobs.Never
	})
}

// endEvents tells the feed which events of a group have ended. old has the events that had ended long before, with the version
// of their settings.
func (e *Engine) endEvents(ctx context.Context, group int, old map[eventNo]uint32) {
	type event struct {
		eventNo
		version uint32
		meta    []byte
		offsale int64
	}
	now := e.cfg.Clock.Wall()
	var over []event                                                    // the sales of these events are over
	_ = e.replicas.Reader(group).ViewOffice(func(o *boxoffice.Office) { // a replica that has halted ends nothing
		for no := range uint32(o.Seats().Events()) {
			at := eventNo{group, no}
			if o.Seats().Archived(no) {
				delete(old, at) // it ended long ago, and stays out of memory
				continue
			}
			version := o.SettingsVersion(no)
			if old[at] == version || !o.NeedsEndedNotification(now.UnixMilli(), no) {
				continue
			}
			ev := o.Seats().Event(no)
			if over = append(over, event{at, version, ev.Meta(), ev.OffsaleAt()}); len(over) == boxoffice.MaxEnded {
				break // the next look has the others
			}
		}
	})
	cmd := &boxoffice.EndEvents{}
	for _, ev := range over {
		var s settings
		switch err := json.Unmarshal(ev.meta, &s); {
		case err != nil || now.Sub(s.StartsAt) > endsAfter+endNewsFor:
			old[ev.eventNo] = ev.version
		case hasEnded(s.StartsAt, ev.offsale, now):
			cmd.Events = append(cmd.Events, ev.no)
		}
	}
	if len(cmd.Events) == 0 {
		return
	}
	if res, err := e.proposeInOffice(ctx, group, "the end of events", cmd); err != nil || res.Err != nil {
		e.cfg.Logger.Debug("usher: the end of events could not be stored; it is tried again", "group", group, "err", err, "refused", res.Err)
	}
}

// cancelElsewhere cancels bookings over several events whose first event is in another group.
func (e *Engine) cancelElsewhere(ctx context.Context, group int) {
	type booking struct {
		home int
		at   uint32
	}
	var found []booking
	_ = e.replicas.Reader(group).ViewOffice(func(o *boxoffice.Office) {
		for event, n := range o.CancelElsewhere() {
			b := o.Seats().Event(event).Booking(n)
			if r, ok := o.Seats().Bundle(b.Bundle); ok && b.State == inventory.BookingBooked {
				found = append(found, booking{int(r.Home), r.At})
			}
		}
	})
	for _, b := range found {
		if err := e.cancelBundle(ctx, b.home, b.at); err != nil {
			e.cfg.Logger.Debug("usher: a booking of a cancelled event could not be cancelled in another group; it is tried again", "group", b.home, "err", err)
		}
	}
}

// cancelBundle cancels a booking over several events in the group that decides about it.
func (e *Engine) cancelBundle(ctx context.Context, home int, bundle uint32) error {
	if err := e.replicas.CatchUp(ctx, home, replicas.Leader); err != nil {
		return err
	}
	var first shard.Part
	if err := e.replicas.Reader(home).View(func(s *shard.State) {
		if r, ok := s.Bundle(bundle); ok && r.State == shard.BundleBooked {
			first = r.Parts[0]
		}
	}); err != nil || first.Booking == 0 {
		return err
	}
	q := propose.NewRequest()
	q.Cmd = &shard.CancelSeats{Event: first.Event, Booking: first.Booking}
	res, err := e.replicas.Propose(ctx, home, q, true)
	if err == nil {
		err = res.Err
	}
	if err == nil {
		e.bundles.TellOfBooking(ctx, home, first.Event, first.Booking)
	}
	return err
}
