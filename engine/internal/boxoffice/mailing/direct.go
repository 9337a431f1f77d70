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

const (
	maxDirect = 10_000 // messages that wait on one node
	// Past maxDirect, only venues with fewer than directReserve messages may add more.
	directReserve = 100
	directSenders = 8
	directTries   = 3
	directBackoff = 2 * time.Second
	directLife    = 5 * time.Minute // after which the person has given up, or has asked again
)

// Compose writes a message at its turn, or returns nil if there is nothing to send.
type Compose = func(context.Context) (*mail.Message, error)

// directQueue holds the codes and links that people have just asked this node for. A crash loses them.
type directQueue struct {
	mu      sync.Mutex
	waiting webhooks.Turns[directMessage]
	senders int
}

type directMessage struct {
	compose  Compose
	deadline time.Duration // by Jobs.Now
}

// Post sends a message in the background, so that neither the response nor its delay tells whether there was one to send. Venues
// take turns, so that one venue cannot delay the others. venue is empty for a link to staff. The error is mail.ErrOff or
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

const maxOrderLinks = 50

// OrderLinks lists the bookings among found that have the address q.Email and tickets for a coming event. The message is nil if
// there are none.
func (s *Service) OrderLinks(ctx context.Context, q mail.OrderSearch, found []records.Ref) (_ *mail.Message, err error) {
	m := &mail.Message{Kind: mail.OrderLinks, Language: q.Language}
	ctx = replicas.OneRead(ctx)
	for _, ref := range found {
		b, err := s.read(ctx, ref, withoutQRCodes)
		if err != nil {
			return nil, err
		}
		if b == nil {
			continue
		}
		if b.over || b.content.Tickets == 0 {
			continue
		}
		// The search also finds similar addresses. A link opens the order, so only letter case may differ.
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
