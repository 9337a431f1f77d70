//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/proptest/sim/internal/plan"
)

// wrongMoment is how close to a fault or an election a message must have been sent for a second copy to be excused.
const wrongMoment = 2 * time.Second

// postponedTo is the hour to which the last night moves during the sale.
const postponedTo = 21

// letter is a message that the mail server has accepted.
type letter struct {
	id        string
	tickets   []string // their ids, sorted
	postponed bool     // it has the new time of the last night

	at         time.Duration
	from       *kernel.Process
	elections  int // how many there had been
	underFault bool
	replyLost  bool
}

var (
	mailboxes = map[string][]*letter{} // by address; each has one booking
	upsets    []time.Duration          // when faults began and elections were won
)

// mailServer is the mail server as one process sees it. It is slow, defers some messages, and loses some replies.
type mailServer struct{ client *kernel.Process }

func (s mailServer) Send(ctx context.Context, m *mail.Message) error {
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case outages[plan.ReceiverDown] > 0:
		return errRefused
	case kernel.OneIn(30):
		count("mail deferred")
		return &mail.RejectedError{Code: 451}
	}
	l := &letter{
		id: m.ID, at: kernel.Now(), from: s.client, elections: kernel.Counters[plan.Elections], underFault: len(faulted) > 0, replyLost: kernel.OneIn(100),
	}
	for _, ev := range m.Orders[0].Events {
		for _, t := range ev.Tickets {
			l.tickets, l.postponed = append(l.tickets, t.TicketID), l.postponed || ev.StartsAt.Hour() == postponedTo
		}
	}
	slices.Sort(l.tickets)
	kernel.Trace("mail %s to %s: %s with %d tickets", m.ID, m.To, m.Kind, len(l.tickets))
	if m.Kind == mail.EventPostponed {
		count("postponement mailed")
	}
	checkRepeat(m.To, l)
	mailboxes[m.To] = append(mailboxes[m.To], l)
	if time.Sleep(rand.N(200 * time.Millisecond)); l.replyLost {
		return errors.New("the connection was reset")
	}
	return nil
}

// checkRepeat checks that a buyer is told the same twice only if the first sender could not record its success.
func checkRepeat(to string, l *letter) {
	for _, first := range slices.Backward(mailboxes[to]) {
		switch {
		case first.postponed != l.postponed || !slices.Equal(first.tickets, l.tickets):
			continue
		case first.replyLost:
			count("mail repeated after a lost reply")
		case (first.from != l.from || first.elections != l.elections) && first.atWrongMoment():
			count("mail repeated after a failover")
		default:
			fail("mail", "%s gets the message %s of %v again, although nothing failed then", to, first.id, first.at)
		}
		return
	}
}

func (l *letter) atWrongMoment() bool {
	return l.underFault || slices.ContainsFunc(upsets, func(at time.Duration) bool { return (at - l.at).Abs() < wrongMoment })
}

// postpone moves the last night in the second half of the sale.
func postpone() {
	time.Sleep(kernel.Between(script.Length/2, script.Length))
	mustCall("postpone", func(ctx context.Context, e *engine.Engine) (engine.Event, error) {
		return e.ChangeEvent(ctx, engine.EventChange{EventID: nights[len(nights)-1].id, IdempotencyKey: "postpone", Change: func(s *engine.EventSpec) error {
			s.ShowTime = fmt.Sprint(postponedTo, ":00")
			return nil
		}})
	})
}

// checkMail checks that each buyer who was not erased has been sent their present tickets and times, or their cancellation.
func checkMail() error {
	for _, b := range buyers {
		if b.booking.BookingID == "" || b.erasure != "" {
			continue
		}
		var want letter
		// The response to the payment can lack the tickets of a group that has booked its part a moment later.
		booking := read(b.holder+"'s tickets", func(ctx context.Context, e *engine.Engine) (engine.Booking, error) {
			return e.BookingByID(ctx, b.booking.BookingID)
		})
		for _, t := range booking.Tickets {
			want.tickets, want.postponed = append(want.tickets, t.TicketID), want.postponed || t.EventID == nights[len(nights)-1].id
		}
		slices.Sort(want.tickets)
		got := mailboxes[b.email()]
		if !slices.ContainsFunc(got, func(l *letter) bool { return l.postponed == want.postponed && slices.Equal(l.tickets, want.tickets) }) {
			return fmt.Errorf("none of the %d messages to %s has the tickets %v (postponed: %t)", len(got), b.holder, want.tickets, want.postponed)
		}
	}
	return nil
}
