package mailing

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/venues"
	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// This file sends the mail that a person has just asked for and is waiting for: confirmation codes, sign-in links and links to their
// orders. Such mail is useless after minutes, so it bypasses the log and waits in this node's memory.

const (
	maxDirect = 10_000 // messages that wait on one node
	// Once maxDirect messages wait, only venues with fewer than directReserve messages may add more, up to twice maxDirect in all.
	directReserve = 100
	directSenders = 8               // goroutines that send at once
	directTries   = 3               // attempts for each message
	directBackoff = 2 * time.Second // between two attempts
	directLife    = 5 * time.Minute // after which the person has given up, or has asked again
)

// Compose writes a message at its turn. It returns nil if there is nothing to send.
type Compose = func(context.Context) (*mail.Message, error)

// directQueue holds the messages that people have just asked this node for. A crash loses them.
type directQueue struct {
	mu      sync.Mutex
	waiting webhooks.Turns[directMessage]
	senders int
}

type directMessage struct {
	compose  Compose
	deadline time.Duration // by Jobs.Now
}

// Post sends a message in the background, so that neither the response nor its delay tells whether there was one to send. Venues take
// turns, so that one venue cannot delay the others. For a link that is sent to staff, venue is empty. The error is mail.ErrOff or
// outcome.ErrOverload.
func (s *Service) Post(venue string, compose Compose) error {
	if s.Send == nil {
		return mail.ErrOff
	}
	q := &s.direct
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.hasRoomFor(venue) {
		return fmt.Errorf("%w: too many messages are waiting for the mail server", outcome.ErrOverload)
	}
	q.waiting.Push(venue, webhooks.RankExpiring, directMessage{compose, s.Jobs.Now() + directLife})
	if q.senders < directSenders {
		q.senders++
		s.Jobs.Go(s.sendWaiting)
	}
	return nil
}

// hasRoomFor reports whether a venue may add a message. The caller holds mu.
func (q *directQueue) hasRoomFor(venue string) bool {
	if q.waiting.Len() < maxDirect {
		return true
	}
	return q.waiting.Len() < 2*maxDirect && q.waiting.LenOf(venue) < directReserve
}

// next returns the next message to send. If there is none, it returns false, and the sender must end.
func (q *directQueue) next() (m directMessage, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	m, ok = q.waiting.Pop()
	if !ok {
		q.senders--
	}
	return m, ok
}

func (s *Service) sendWaiting() {
	ctx := s.Jobs.Context()
	for m, ok := s.direct.next(); ok && ctx.Err() == nil; m, ok = s.direct.next() {
		if err := s.sendDirect(ctx, m); err != nil && ctx.Err() == nil {
			s.Logger.Warn("usher: a code or a link could not be sent by mail", "err", err)
		}
	}
}

// sendDirect composes a message and sends it, with a few retries unless the mail server rejects it permanently.
func (s *Service) sendDirect(ctx context.Context, d directMessage) error {
	if s.Jobs.Now() > d.deadline {
		return errors.New("it has waited too long for the mail server")
	}
	composing, cancel := context.WithTimeout(ctx, directLife)
	defer cancel()
	m, err := d.compose(composing)
	if m == nil || err != nil {
		return err
	}
	m.ID = rand.Text()
	for try := 1; ; try++ {
		err := s.send(ctx, m)
		rejected, ok := errors.AsType[*mail.RejectedError](err)
		isPermanent := ok && !webhooks.RetriesMail(rejected.Code)
		if err == nil || isPermanent {
			return err
		}
		if try == directTries || ctx.Err() != nil {
			return err
		}
		s.Jobs.Sleep(ctx, directBackoff)
	}
}

// maxOrderLinks is how many orders one message lists.
const maxOrderLinks = 50

// OrderLinks returns the message for a person who has asked for links to their orders. found holds the results of the search. A booking
// is listed if its address is q.Email and it has tickets for a coming event. The message is nil if no booking qualifies.
func (s *Service) OrderLinks(ctx context.Context, q mail.OrderSearch, found []records.Ref) (_ *mail.Message, err error) {
	m := &mail.Message{Kind: mail.OrderLinks, Language: q.Language}
	ctx = replicas.OneRead(ctx)
	for _, ref := range found {
		b, err := s.read(ctx, ref, withoutQRCodes)
		if err != nil {
			return nil, err
		}
		if b == nil { // the buyer gets no mail
			continue
		}
		if b.over || b.content.Tickets == 0 { // no ticket is left for a coming event
			continue
		}
		// The search may also have found bookings with a similar address. A link opens the order, so compare the address again, ignoring
		// only letter case.
		if b.content.Address != addressHash(b.order.BookingID, q.Email) {
			continue
		}
		b.order.Link, err = s.Link(ctx, b.order.BookingID, b.linkSubject())
		if err != nil {
			return nil, err
		}
		m.To = b.stored.Email
		m.Language = cmp.Or(m.Language, b.stored.Language)
		m.Orders = append(m.Orders, b.order)
	}
	if len(m.Orders) == 0 {
		return nil, nil
	}
	slices.SortStableFunc(m.Orders, func(a, b mail.Order) int { return a.Events[0].StartsAt.Compare(b.Events[0].StartsAt) })
	m.Orders = m.Orders[:min(len(m.Orders), maxOrderLinks)]
	m.Venue, m.Logo, err = venues.Read(s.Catalog.Replicas, q.VenueID)
	return m, err
}
