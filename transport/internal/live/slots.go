package live

import (
	"context"
	"errors"
	"hash/maphash"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/problem"
)

// This file decides who may open a websocket. A full server keeps the websockets that it has, and tells newcomers when
// to come back. Holders whose turn in a waiting room has come, or is near, get a slot of the reserve instead.

// TicketPrefix begins the subprotocol with which a client shows its queue ticket. A browser can set no other header of a
// handshake, and a URL would be logged.
const TicketPrefix = "usher.ticket."

const (
	nearFront = 1000 // the last position that may use the reserve
	// Newcomers are told to wait for a random time between these, so that they do not all return at once.
	minRetryAfter, maxRetryAfter = 5 * time.Second, 15 * time.Second

	// On a gateway, looking up a ticket is a call to the upstream. These bound what a flood of handshakes costs there.
	maxTicket        = 512 // bytes
	lookupTimeout    = 2 * time.Second
	lookupsPerSecond = 500
	// A network's lookups that lead to no slot are limited too, so that it cannot use up those of everybody else.
	failuresPerSecond, failuresAtOnce = 1, 10
	networkBuckets                    = 4096 // networks share them by a hash
)

// ticketLookup verifies a queue ticket, and returns its place and its number in its waiting room.
type ticketLookup func(ctx context.Context, ticket string) (engine.Place, uint32, error)

// slots gives out the slots of a pool. Its methods are safe for concurrent use, and their contexts have the caller.
type slots struct {
	pool    *limits.Pool
	lookup  ticketLookup
	lookups *rate.Limiter
	seed    maphash.Seed

	mu       sync.Mutex
	failures map[uint64]*rate.Limiter // by bucket
}

// newSlots returns the slots of [limits.Budget.Sockets].
func newSlots(pool *limits.Pool, lookup ticketLookup) *slots {
	return &slots{
		pool: pool, lookup: lookup, lookups: rate.NewLimiter(lookupsPerSecond, lookupsPerSecond),
		seed: maphash.MakeSeed(), failures: map[uint64]*rate.Limiter{},
	}
}

// Take returns a slot for a client that offers these subprotocols, or the response to it. A ticket is looked up only if
// the caller's own share is used up, and the response does not say why it was of no use.
func (s *slots) Take(ctx context.Context, offered []string) (*limits.Grant, error) {
	party := limits.PartyOf(engine.CallerFrom(ctx))
	if slot := s.pool.TryTake(party, 1); slot != nil {
		return slot, nil
	}
	if slot := s.takeReserved(ctx, ticketIn(offered)); slot != nil {
		return slot, nil
	}
	slot, err := s.pool.Take(party, 1)
	if p, ok := errors.AsType[*problem.Problem](err); ok {
		p.RetryAfter = minRetryAfter + rand.N(maxRetryAfter-minRetryAfter)
	}
	return slot, err
}

// Check returns the error that Take has for a client without a ticket.
func (s *slots) Check(ctx context.Context) error {
	if s.pool.HasRoom(limits.PartyOf(engine.CallerFrom(ctx)), 1) {
		return nil
	}
	slot, err := s.Take(ctx, nil)
	slot.Release()
	return err
}

// ticketIn returns the first ticket that is offered, or "".
func ticketIn(offered []string) string {
	for _, protocol := range offered {
		if ticket, ok := strings.CutPrefix(protocol, TicketPrefix); ok && len(ticket) <= maxTicket {
			return ticket
		}
	}
	return ""
}

// takeReserved returns a slot of the reserve, or nil.
func (s *slots) takeReserved(ctx context.Context, ticket string) (slot *limits.Grant) {
	if ticket == "" || !s.pool.HasRoom(limits.AllTicketsParty(), 1) {
		return nil
	}
	failures := s.failuresOf(engine.CallerFrom(ctx))
	if failures != nil && failures.Tokens() < 1 || !s.lookups.Allow() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	p, n, err := s.lookup(ctx, ticket)
	if err != nil && problem.Of(err).Retryable { // an outage must not lock the client out afterwards
		return nil
	}
	if err == nil && mayUseReserve(p) {
		slot = s.pool.TryTake(limits.TicketParty(p.EventID, n), 1)
	}
	if slot == nil && failures != nil {
		failures.Reserve() // goes into debt for lookups that ran at the same time
	}
	return slot
}

func mayUseReserve(p engine.Place) bool {
	return p.State == engine.QueueAdmitted || p.State == engine.QueueWaiting && p.Position != nil && *p.Position <= nearFront
}

// failuresOf returns the limiter of a caller's network, nil if a proxy hides that.
func (s *slots) failuresOf(c engine.Caller) *rate.Limiter {
	network := guest.NetworkOf(c.Address)
	if !network.IsValid() {
		return nil
	}
	bucket := maphash.Comparable(s.seed, network) % networkBuckets
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.failures[bucket] == nil {
		s.failures[bucket] = rate.NewLimiter(failuresPerSecond, failuresAtOnce)
	}
	return s.failures[bucket]
}
