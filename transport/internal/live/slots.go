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

// slots decides who may open a websocket. A full server keeps those that it has, and tells new clients when to come back. The
// pool has a reserve for buyers who show a queue ticket that is admitted or near the front. Its methods are safe for concurrent
// use.
type slots struct {
	pool    *limits.Pool
	lookup  ticketLookup
	lookups *rate.Limiter // for all clients together
	seed    maphash.Seed

	mu       sync.Mutex
	failures map[uint64]*rate.Limiter // lookups that lead to no slot, by the bucket of the client's network
}

// Take returns a slot. It looks up an offered ticket only if the caller's own share is used up. Its error does not say why the
// ticket was of no use.
func (s *slots) Take(ctx context.Context, offered []string) (*limits.Grant, error) {
	party := limits.PartyOf(engine.CallerFrom(ctx))
	if slot := s.pool.TryTake(party, 1); slot != nil {
		return slot, nil
	}
	if slot := s.takeReserved(ctx, ticketIn(offered)); slot != nil {
		return slot, nil
	}

	// A slot may have become free meanwhile. Otherwise the pool explains its refusal.
	slot, err := s.pool.Take(party, 1)
	if refusal, ok := errors.AsType[*problem.Problem](err); ok {
		refusal.RetryAfter = minRetryAfter + rand.N(maxRetryAfter-minRetryAfter)
	}
	return slot, err
}

func (s *slots) takeReserved(ctx context.Context, ticket string) (slot *limits.Grant) {
	if ticket == "" || !s.pool.HasRoom(limits.AllTicketsParty(), 1) {
		return nil
	}

	failures := s.failuresOf(engine.CallerFrom(ctx))
	failedTooOften := failures != nil && failures.Tokens() < 1
	if failedTooOften || !s.lookups.Allow() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	status, number, err := s.lookup(ctx, ticket)
	if err != nil && problem.Of(err).Retryable {
		return nil // an outage is not the client's failure, and must not lock it out afterwards
	}

	if err == nil && mayUseReserve(status) {
		slot = s.pool.TryTake(limits.TicketParty(status.EventID, number), 1)
	}
	if slot == nil && failures != nil {
		failures.Reserve() // unlike Allow, this goes into debt for lookups that ran at the same time
	}
	return slot
}

func mayUseReserve(status engine.Place) bool {
	isNearFront := status.State == engine.QueueWaiting && status.Position != nil && *status.Position <= nearFront
	return status.State == engine.QueueAdmitted || isNearFront
}

// TicketPrefix begins the subprotocol with which a client shows its queue ticket. A browser can set no other header of a
// handshake, and a URL would be logged.
const TicketPrefix = "usher.ticket."

const (
	nearFront = 1000 // the last position that may use the reserve

	// Refused clients are told to wait for a random time in this range, so that they do not all return at once.
	minRetryAfter = 5 * time.Second
	maxRetryAfter = 15 * time.Second

	// On a gateway, looking up a ticket is a call to the upstream. These bound what a flood of handshakes costs there.
	maxTicket        = 512 // bytes
	lookupTimeout    = 2 * time.Second
	lookupsPerSecond = 500

	// A network's lookups that lead to no slot are limited too, so that it cannot use up everybody else's lookups.
	failuresPerSecond = 1
	failuresAtOnce    = 10
	networkBuckets    = 4096 // networks share this many limiters, by a hash
)

type ticketLookup func(ctx context.Context, ticket string) (engine.Place, uint32, error)

func newSlots(pool *limits.Pool, lookup ticketLookup) *slots {
	return &slots{
		pool: pool, lookup: lookup, lookups: rate.NewLimiter(lookupsPerSecond, lookupsPerSecond),
		seed: maphash.MakeSeed(), failures: map[uint64]*rate.Limiter{},
	}
}

// Check returns the error that a client without a ticket would get now.
func (s *slots) Check(ctx context.Context) error {
	if s.pool.HasRoom(limits.PartyOf(engine.CallerFrom(ctx)), 1) {
		return nil
	}
	slot, err := s.Take(ctx, nil)
	slot.Release()
	return err
}

func ticketIn(offered []string) string {
	for _, protocol := range offered {
		if ticket, ok := strings.CutPrefix(protocol, TicketPrefix); ok && len(ticket) <= maxTicket {
			return ticket
		}
	}
	return ""
}

// failuresOf returns nil if a proxy hides the network.
func (s *slots) failuresOf(caller engine.Caller) *rate.Limiter {
	network := guest.NetworkOf(caller.Address)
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
