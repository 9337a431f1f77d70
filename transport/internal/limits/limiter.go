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

// Limiter enforces rate limits with token buckets. Most actions count twice: for the caller and for the caller's network. Its
// methods are safe for concurrent use.
type Limiter struct {
	rates   Rates // 0 means no limit
	log     *slog.Logger
	seed    maphash.Seed
	begun   time.Time       // the zero of the Limiter's clock
	buckets func() *buckets // made for the first caller who is limited
	refused [count]prometheus.Counter
	logged  [count]atomic.Int64 // the last refusal in the log, on the Limiter's clock
	held    held
	sockets sockets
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
		l.rates[i] = max(given, 0)
		l.refused[i] = refused.WithLabelValues(rules[i].name)
		l.logged[i].Store(-int64(logEvery)) // so that the first refusal is logged
	}
	if r == nil {
		return l, nil
	}
	return l, r.Register(refused)
}

const logEvery = time.Minute

func (l *Limiter) now() int64 { return int64(time.Since(l.begun)) }

// Call counts a call. Its error is the response to a caller who has made too many.
func (l *Limiter) Call(c engine.Caller) error {
	if !l.Limits(c) {
		return nil
	}
	if !isBuyerOrVisitor(c.Identity) {
		_, err := l.take(c, KeyCalls, noAddressLimit)
		return err
	}
	_, err := l.take(c, HolderCalls, AddressCalls)
	return err
}

func (l *Limiter) Join(c engine.Caller) error {
	if !l.Limits(c) || c.Identity.Role != access.Buyer {
		return nil
	}
	_, err := l.take(c, HolderJoins, AddressJoins)
	return err
}

// Limits reports whether any limit applies to the caller. A nil Limiter limits nobody.
func (l *Limiter) Limits(c engine.Caller) bool {
	if l == nil || c.Identity == nil { // a trusted caller has no identity
		return false
	}
	return l.rates[KeyCalls] > 0 || isBuyerOrVisitor(c.Identity)
}

func isBuyerOrVisitor(i *access.Identity) bool {
	return i.Role == access.Buyer || i.Role == access.Nobody
}

// spent records the tokens that one action has taken from the caller's bucket and from the address's.
type spent [2]takenToken

// takenToken is zero if no token was taken.
type takenToken struct {
	bucket   uint64
	interval time.Duration
}

const noAddressLimit Limit = 0

// take takes a token from both the caller's and the address's bucket, or from neither.
func (l *Limiter) take(c engine.Caller, own, byAddress Limit) (spent, error) {
	now := l.now()

	ofCaller, wait := l.takeToken(l.callerHash(c), own, l.rates[own], now)
	if wait > 0 {
		return spent{}, l.refuse(c, own, l.rates[own], wait)
	}
	if byAddress == noAddressLimit {
		return spent{ofCaller}, nil
	}

	allowed := l.rates[byAddress]
	if behindProxy(c.Address) {
		allowed *= proxyFactor
	}
	ofAddress, wait := l.takeToken(l.addressHash(c.Address), byAddress, allowed, now)
	if wait > 0 {
		l.giveBack(spent{ofCaller})
		return spent{}, l.refuse(c, byAddress, allowed, wait)
	}
	return spent{ofCaller, ofAddress}, nil
}

// takeToken takes a token, or returns the time until the next one. allowed is the number of tokens in the limit's period.
func (l *Limiter) takeToken(hash uint64, limit Limit, allowed int, now int64) (taken takenToken, wait time.Duration) {
	if allowed == 0 || hash == 0 {
		return takenToken{}, 0 // the limit is off, or the caller is a visitor
	}

	const goldenRatio = 0x9e3779b97f4a7c15 // spreads small numbers over all 64 bits
	id := hash ^ uint64(limit+1)*goldenRatio
	interval := rules[limit].per / time.Duration(allowed)
	if wait := l.buckets().take(id, now, interval, rules[limit].burst); wait > 0 {
		return takenToken{}, wait
	}
	return takenToken{bucket: id, interval: interval}, 0
}

func (l *Limiter) giveBack(s spent) {
	for _, from := range s {
		if from.bucket != 0 {
			l.buckets().giveBack(from.bucket, from.interval)
		}
	}
}

// addressHash never returns 0.
func (l *Limiter) addressHash(a netip.Addr) uint64 { return l.address(a) | 1 }

// callerHash returns 0 only for a visitor, who is limited by address alone.
func (l *Limiter) callerHash(c engine.Caller) uint64 {
	switch i := c.Identity; {
	case i.Role == access.Buyer:
		return l.key(i)*31 + maphash.String(l.seed, i.Holder) | 1
	case i.Role == access.Nobody:
		return 0
	default:
		return l.key(i) | 1
	}
}

// key hashes the name of an API key, so that a replacement key shares its limits. Different organizers may use the same name.
func (l *Limiter) key(i *access.Identity) uint64 {
	if i.Organizer == "" {
		return maphash.String(l.seed, i.Name)
	}
	return maphash.String(l.seed, i.Organizer)*31 + maphash.String(l.seed, i.Name)
}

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
