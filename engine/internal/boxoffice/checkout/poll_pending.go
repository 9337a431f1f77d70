package checkout

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/turns"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
)

// A provider's webhooks may not arrive, and looking up each pending payment would exceed its rate limit. So one request lists the
// provider's recent webhooks (notices), and each wakes the driver of its checkout.

const (
	// The interval between lists grows with the age of the newest pending payment, because providers limit the reads per payment,
	// and some buyers never return.
	listMin = 500 * time.Millisecond
	listMax = 10 * time.Second
	// listOverlap allows for the provider's clock, and for notices that appear in its list late.
	listOverlap = 3 * time.Second
	// listBack bounds how far back a list reaches after a leader change or an outage.
	listBack = time.Minute
)

// pendingPayments tracks the payments of one provider that wait for their buyers.
type pendingPayments struct {
	s      *Service
	method string
	lister payment.NoticeLister

	mu       sync.Mutex // may be taken while a worker's mu is held
	byCharge map[string]*pendingPayment
	// running stays true if run finds that the provider cannot list notices, so that run is not started again.
	running bool
	newest  time.Duration // when the last payment was added, by the jobs' clock
	since   time.Time     // where the next list begins; zero until a payment is added
}

type pendingPayment struct {
	d    *driver
	seen []string // the ids of its notices, since lists overlap
}

// watch keeps the driver among its provider's pending payments while the outcome of its payment is open. A nil info removes it.
func (d *driver) watch(info *shard.CheckoutInfo) {
	isUndecided := info != nil && info.State == shard.CheckoutPaying && d.mem.Doubt
	isWatched := d.watched != ""
	if isUndecided == isWatched {
		return
	}
	switch p := d.w.s.pending[d.method]; {
	case p == nil: // the provider has no rate limits, or cannot list its notices
	case isUndecided:
		d.watched = saga.ChargeKey(d.names.Hold, info.Try)
		var unseen time.Duration
		if d.inherited {
			unseen = time.Duration(d.now().Log-info.Began) * time.Millisecond
		}
		p.add(d, unseen)
	default:
		p.remove(d)
		d.watched = ""
	}
}

// add adds a driver, and makes the next list reach back by unseen, the age of a payment that began under another leader.
func (p *pendingPayments) add(d *driver, unseen time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.newest = p.s.Jobs.Now()
	p.byCharge[d.watched] = &pendingPayment{d: d}
	p.reachBack(p.s.Wall().Add(-unseen))
	if !p.running {
		p.running = true
		p.s.Jobs.Go(p.run)
	}
}

// reachBack makes the next list begin no later than at since. The caller holds mu.
func (p *pendingPayments) reachBack(since time.Time) {
	if p.since.IsZero() || since.Before(p.since) {
		p.since = since
	}
}

func (p *pendingPayments) remove(d *driver) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.byCharge, d.watched)
}

func (p *pendingPayments) run() {
	var lastListAt, quietUntil time.Duration
	for p.s.Jobs.Sleep(p.s.ctx, listMin) {
		now := p.s.Jobs.Now()
		interval, more := p.interval(now)
		if !more {
			return
		}
		if now < lastListAt+interval || now < quietUntil {
			continue
		}
		lastListAt = now
		switch err := p.list(); {
		case errors.Is(err, errors.ErrUnsupported):
			return
		case err != nil && p.s.ctx.Err() == nil:
			p.s.logFailedCall(p.method, "notices", err)
			quietUntil = now + listMax
		}
	}
}

// interval returns the time between two lists. If more is false, run must return.
func (p *pendingPayments) interval(now time.Duration) (d time.Duration, more bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.running = len(p.byCharge) > 0
	if !p.running {
		p.since = time.Time{}
	}
	const ageToInterval = 60
	return min((now-p.newest)/ageToInterval, listMax), p.running
}

func (p *pendingPayments) list() error {
	ctx, cancel := context.WithTimeout(p.s.ctx, callTimeout)
	defer cancel()
	turn, err := p.s.turns[p.method].Take(ctx, "notices", turns.Paid)
	if err != nil {
		return err
	}

	// After a failure, the next list must cover the same period again.
	p.mu.Lock()
	now := p.s.Wall()
	since := p.since
	p.since = now
	p.mu.Unlock()
	lookBack := min(now.Sub(since), listBack) + listOverlap
	notices, err := p.lister.RecentNotices(ctx, now.Add(-lookBack))
	turn.End()
	if err != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.reachBack(since)
		return err
	}

	for i := range notices {
		if d := p.driverFor(&notices[i]); d != nil {
			d.w.respond(leaderRequest{Checkout: d.number, Look: true, PaymentID: notices[i].Payment.ID})
		}
	}
	return nil
}

func (p *pendingPayments) driverFor(n *payment.Notice) *driver {
	p.mu.Lock()
	defer p.mu.Unlock()
	at := p.byCharge[n.Charge]
	if at == nil || slices.Contains(at.seen, n.ID) {
		return nil
	}
	at.seen = append(at.seen, n.ID)
	return at.d
}
