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

const postponedTo = 21

// letter is a message that the mail server has accepted.
type letter struct {
	id        string
	tickets   []string // their ids and prices, sorted
	forResale int
	cancelled bool
	postponed bool   // it has the new time of the last night
	money     string // its amounts, if they are its only news

	at         time.Duration
	from       *kernel.Process
	elections  int  // the number of elections before it was sent
	underFault bool // some server was under a fault when it was sent
	replyLost  bool // the sender was not told that the message was accepted
}

var (
	mailboxes    = map[string][]*letter{}     // by address; each has one booking
	offersMailed = map[string]*mail.Message{} // by address, the latest admission or renewal
	upsets       []time.Duration              // when faults began and elections were won
)

// mailServer is slow, defers some messages, and loses some replies.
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

	if len(m.Orders) == 0 {
		kernel.Trace("mail %s to %s: %s", m.ID, m.To, m.Kind)
		offersMailed[m.To] = m
		return nil
	}
	accepted := &letter{
		id: m.ID, at: kernel.Now(), from: s.client, elections: kernel.Counters[plan.Elections], underFault: len(faulted) > 0, replyLost: kernel.OneIn(100),
	}
	accepted.read(m)
	kernel.Trace("mail %s to %s: %s with %d tickets", m.ID, m.To, m.Kind, len(accepted.tickets))
	if m.Kind == mail.EventPostponed {
		count("postponement mailed")
	}
	checkRepeat(m.To, accepted)
	mailboxes[m.To] = append(mailboxes[m.To], accepted)
	time.Sleep(rand.N(200 * time.Millisecond))
	if accepted.replyLost {
		return errors.New("the connection was reset")
	}
	return nil
}

// read copies what a message says about its order, and checks that it lists the tickets of all events of a claim, or of none.
func (l *letter) read(m *mail.Message) {
	l.forResale = m.Orders[0].ForResale
	for _, ev := range m.Orders[0].Events {
		l.cancelled = l.cancelled || ev.Cancelled
		for _, t := range ev.Tickets {
			l.tickets = append(l.tickets, idAndPrice(engine.Ticket{TicketID: t.TicketID, Price: t.Price}))
			l.postponed = l.postponed || ev.StartsAt.Hour() == postponedTo
		}
	}
	slices.Sort(l.tickets)
	if o := &m.Orders[0]; m.Kind == mail.RefundChanged {
		l.money = fmt.Sprint(o.Amount, o.Refunds.Made, o.Refunds.Requested, o.Refunds.OnHold, o.Refunds.Refused, o.Owed, o.ChargedBack, o.Kept)
	}
	r := addressee(m.To).request
	hasSeveralEvents := len(r.Items) > 1 && !r.AnyOf
	hasAllOrNone := len(l.tickets) == len(r.Items) || len(l.tickets) == 0
	if hasSeveralEvents && !hasAllOrNone {
		fail("whole booking", "%s has booked %d events, but is mailed %v", m.To, len(r.Items), l.tickets)
	}
}

func idAndPrice(t engine.Ticket) string { return fmt.Sprint(t.TicketID, " ", t.Price) }

func addressee(to string) *buyer {
	return buyers[slices.IndexFunc(buyers, func(b *buyer) bool { return b.email() == to })]
}

// checkRepeat allows a duplicate only if the node that sent the first copy could not record sending it.
func checkRepeat(to string, l *letter) {
	for _, earlier := range slices.Backward(mailboxes[to]) {
		// After a withdrawal from resale, the order may be as it was before, and that is news again.
		if earlier.forResale > l.forResale && addressee(to).takesBack {
			return
		}
		if earlier.saysSameAs(l) {
			checkExcuse(to, earlier, l)
			return
		}
	}
}

func (l *letter) saysSameAs(other *letter) bool {
	sameEvents := l.postponed == other.postponed && l.cancelled == other.cancelled
	sameTickets := l.forResale == other.forResale && slices.Equal(l.tickets, other.tickets)
	return sameEvents && sameTickets && l.money == other.money
}

func checkExcuse(to string, first, second *letter) {
	// Each change adds two entries to stays.
	stayChanges := len(addressee(to).stays) / 2
	senderChanged := first.from != second.from || first.elections != second.elections
	switch {
	case stayChanges > 1: // a later change may have undone an earlier one, so that the same content is news again
	case first.replyLost:
		count("mail repeated after a lost reply")
	case senderChanged && first.atWrongMoment():
		count("mail repeated after a failover")
	case first.mayBeOverwritten(mailboxes[to]):
		count("mail repeated after a late record")
	default:
		fail("mail", "%s gets the message %s of %v again, although nothing failed then", to, first.id, first.at)
	}
}

// mayBeOverwritten reports whether the cluster may have forgotten that it sent l, because a deposed leader has recorded an older
// message afterwards.
func (l *letter) mayBeOverwritten(mailbox []*letter) bool {
	return l.underFault && slices.ContainsFunc(mailbox, func(older *letter) bool {
		return older.at < l.at && older.from != l.from && older.atWrongMoment()
	})
}

func (l *letter) atWrongMoment() bool {
	return l.underFault || slices.ContainsFunc(upsets, func(at time.Duration) bool { return (at - l.at).Abs() < wrongMoment })
}

func postpone() {
	time.Sleep(kernel.Between(script.Length/2, script.Length))
	mustCall("postpone", func(ctx context.Context, e *engine.Engine) (engine.Event, error) {
		return e.ChangeEvent(ctx, engine.EventChange{EventID: nights[len(nights)-1].id, IdempotencyKey: "postpone", Change: func(s *engine.EventSpec) error {
			s.ShowTime = fmt.Sprint(postponedTo, ":00")
			return nil
		}})
	})
}

// checkMail checks that each buyer has been sent their present tickets and times, or their cancellation. That is not promised after an
// erasure, or after the end of the event.
func checkMail() error {
	for _, b := range customers() {
		if b.erasure != "" || slices.Contains(pastCustomers, b) {
			continue
		}
		want := letter{tickets: describe(b.tickets(), idAndPrice), postponed: len(nights[len(nights)-1].filter(b.tickets())) > 0}
		got := mailboxes[b.email()]
		isLatest := func(l *letter) bool {
			return l.postponed == want.postponed && l.forResale == len(b.forSale) && slices.Equal(l.tickets, want.tickets)
		}
		if !slices.ContainsFunc(got, isLatest) {
			return fmt.Errorf("none of the %d messages to %s has the tickets %v (postponed: %t, for resale: %d)", len(got), b.holder, want.tickets, want.postponed, len(b.forSale))
		}
	}
	return nil
}
