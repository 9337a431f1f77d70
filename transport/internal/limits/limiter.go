package limits

import (
	"fmt"
	"hash/maphash"
	"log/slog"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/transport/internal/problem"
)

// Limiter enforces a process's rate limits with token buckets. Most actions count twice: for the caller (an API key, or a holder, which
// is a buyer with a token), and for the caller's network address. Its methods are safe for concurrent use.
type Limiter struct {
	rates   Rates // the value of each limit; 0 means no limit
	log     *slog.Logger
	seed    maphash.Seed
	begun   time.Time                 // the zero of the Limiter's clock
	buckets func() *buckets           // made for the first caller who is limited
	refused [count]prometheus.Counter // by limit; count is the number of limits
	logged  [count]atomic.Int64       // when a refusal was last logged, on the Limiter's clock
	held    held                      // the tokens that each hold has taken, to give them back when it is booked
	sockets sockets                   // the open websockets
}

// NewLimiter returns a Limiter. The only errors are the Registerer's, which may be nil.
func NewLimiter(v Rates, log *slog.Logger, r prometheus.Registerer) (*Limiter, error) {
	l := &Limiter{log: log, seed: maphash.MakeSeed(), begun: time.Now(), buckets: sync.OnceValue(newBuckets), sockets: sockets{open: map[uint64]int{}}}
	refused := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "usher_limited_total", Help: "Calls and websockets that were rejected because their caller exceeded a rate limit, by limit.",
	}, []string{"limit"})
	for i, given := range v {
		if given == 0 {
			given = rules[i].defaultValue
		}
		l.rates[i] = max(given, 0) // a negative value means no limit
		l.refused[i] = refused.WithLabelValues(rules[i].name)
		l.logged[i].Store(-int64(logEvery)) // so that the first refusal is logged
	}
	if r == nil {
		return l, nil
	}
	return l, r.Register(refused)
}

// logEvery is how often the log names a caller who is refused, for each limit.
const logEvery = time.Minute

func (l *Limiter) now() int64 { return int64(time.Since(l.begun)) }

// Call counts a call. Its error is the response to a caller who has made too many.
func (l *Limiter) Call(c engine.Caller) error {
	if !l.Limits(c) {
		return nil
	}
	if c.Identity.Role != access.Buyer && c.Identity.Role != access.Nobody {
		_, err := l.take(c, KeyCalls, noAddressLimit)
		return err
	}
	_, err := l.take(c, HolderCalls, AddressCalls)
	return err
}

// Join counts a request for a position in a queue.
func (l *Limiter) Join(c engine.Caller) error {
	if !l.Limits(c) || c.Identity.Role != access.Buyer {
		return nil
	}
	_, err := l.take(c, HolderJoins, AddressJoins)
	return err
}

// Limits reports whether any limit applies to the caller. Buyers and visitors are always limited, API keys only if KeyCalls is set,
// and trusted callers never. A nil Limiter limits nobody.
func (l *Limiter) Limits(c engine.Caller) bool {
	return l != nil && c.Identity != nil && (l.rates[KeyCalls] > 0 || c.Identity.Role == access.Buyer || c.Identity.Role == access.Nobody)
}

// spent records the tokens that one action has taken, so that they can be given back: the first from the caller's bucket, and the
// second from the address's.
type spent [2]struct {
	bucket   uint64 // 0 if there is none
	interval time.Duration
}

// noAddressLimit tells take that an action does not count for the caller's address.
const noAddressLimit Limit = 0

// take takes a token under the limit own from the caller's bucket, and a token under the limit byAddress from the address's bucket.
// If either bucket is empty, it takes nothing, and returns the error for the client.
func (l *Limiter) take(c engine.Caller, own, byAddress Limit) (s spent, err error) {
	now := l.now()
	for i, limit := range [...]Limit{own, byAddress} {
		allowed := l.rates[limit]
		isAddress := i == 1
		id := l.callerHash(c, isAddress)
		if allowed == 0 || id == 0 || isAddress && byAddress == noAddressLimit {
			continue
		}
		if isAddress && behindProxy(c.Address) {
			allowed *= proxyFactor
		}
		// Mix the limit into the hash, so that a caller has a separate bucket for each limit.
		const goldenRatio = 0x9e3779b97f4a7c15 // spreads small numbers over all 64 bits
		s[i].bucket = id ^ uint64(limit+1)*goldenRatio
		s[i].interval = rules[limit].per / time.Duration(allowed)
		if wait := l.buckets().take(s[i].bucket, now, s[i].interval, rules[limit].burst); wait > 0 {
			s[i].bucket = 0 // this bucket gave no token, but the caller's bucket may have
			l.giveBack(s)
			return spent{}, l.refuse(c, limit, allowed, wait)
		}
	}
	return s, nil
}

func (l *Limiter) giveBack(s spent) {
	for _, from := range s {
		if from.bucket != 0 {
			l.buckets().giveBack(from.bucket, from.interval)
		}
	}
}

// callerHash returns a hash of the caller or, if byAddress is set, of its address. A visitor, who has no credentials, is limited by
// address alone, so its own hash is 0. All other hashes have their lowest bit set, so that they are never 0.
func (l *Limiter) callerHash(c engine.Caller, byAddress bool) uint64 {
	switch i := c.Identity; {
	case byAddress:
		return l.address(c.Address) | 1
	case i.Role == access.Buyer:
		return l.key(i)*31 + maphash.String(l.seed, i.Holder) | 1
	case i.Role == access.Nobody:
		return 0
	default:
		return l.key(i) | 1
	}
}

// key hashes the name of the caller's API key, so that a replacement key shares its limits. The hash includes the organizer (the tenant
// who owns the key), because different organizers may use the same name.
func (l *Limiter) key(i *access.Identity) uint64 {
	if i.Organizer == "" {
		return maphash.String(l.seed, i.Name)
	}
	return maphash.String(l.seed, i.Organizer)*31 + maphash.String(l.seed, i.Name)
}

// address returns a number for the network that an address counts as. All addresses that a proxy hides count as one network.
func (l *Limiter) address(a netip.Addr) uint64 {
	network := guest.NetworkOf(a)
	if !network.IsValid() {
		return 0
	}
	bytes := network.Addr().As16()
	return maphash.Bytes(l.seed, bytes[:])
}

// behindProxy reports whether many callers may have the same address, because a proxy does not tell theirs.
func behindProxy(a netip.Addr) bool { return !guest.NetworkOf(a).IsValid() }

// refuse returns the response to a caller who must wait.
func (l *Limiter) refuse(c engine.Caller, limit Limit, allowed int, wait time.Duration) error {
	l.refused[limit].Inc()
	now := l.now()
	last := l.logged[limit].Load()
	logIsDue := now-last >= int64(logEvery)
	if logIsDue && l.logged[limit].CompareAndSwap(last, now) {
		l.log.Warn("a caller exceeded a rate limit; this is logged at most once a minute for each limit", "limit", limit.String(),
			"key", c.Identity.Name, "holder", c.Identity.Holder, "address", c.Address)
	}
	return &problem.Problem{Kind: problem.RateLimited, Detail: limit.String() + ": " + fmt.Sprintf(rules[limit].message, allowed), RetryAfter: wait}
}
