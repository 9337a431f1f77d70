package seats

import (
	"fmt"

	"github.com/usherhq/usher/shard"
)

// watcher knows only what it read after each notification of a change, like the workers that execute
// checkouts and the callers that wait for them.
type watcher struct {
	begun     bool   // it has read at least once
	since     uint64 // the state's ChangeCount at the last read
	known     map[uint32]shard.CheckoutInfo
	end       uint64 // end of the feed
	delivered [maxSubscriber]uint64
	retries   [maxSubscriber]int // number of messages that each subscriber must be sent again
}

func (w *watcher) follow(s *shard.State) error {
	changes := s.ChangeCount()
	changed, ok := s.ChangedCheckouts(w.since, nil)
	unnotified := w.begun && changes == w.since

	if !w.begun || !ok {
		w.known = make(map[uint32]shard.CheckoutInfo)
		changed = nil
		for n := range s.Checkouts() {
			changed = append(changed, n+1)
		}
	}
	for _, n := range changed {
		if c, ok := s.Checkout(n); ok {
			w.known[n] = c
		}
	}
	w.begun = true
	w.since = changes
	for n := range s.Checkouts() {
		c, ok := s.Checkout(n + 1)
		if known := w.known[n+1]; ok && !sameCheckout(known, c) {
			return fmt.Errorf("checkout %d changed without a notification: the watcher knows %+v, but it is %+v", n+1, known, c)
		}
	}
	return w.followFeed(s, unnotified)
}

func (w *watcher) followFeed(s *shard.State, unnotified bool) error {
	var delivered [maxSubscriber]uint64
	var retries [maxSubscriber]int
	for id := range delivered {
		delivered[id] = s.DeliveredUpTo([16]byte{byte(id)})
		for a := range s.AsideChanges([16]byte{byte(id)}) {
			if a.Retry {
				retries[id]++
			}
		}
	}
	changed := s.FeedEnd() != w.end || delivered != w.delivered || retries != w.retries
	if changed && unnotified {
		return fmt.Errorf("there was no notification since change %d, but the end of the feed went from %d to %d, the deliveries from %d to %d, the changes to send again from %d to %d",
			w.since, w.end, s.FeedEnd(), w.delivered, delivered, w.retries, retries)
	}
	w.end = s.FeedEnd()
	w.delivered = delivered
	w.retries = retries
	return nil
}

func (x *Run) compareEra() error {
	era := x.state.FeedEra()
	if x.eras == nil {
		x.eras = map[uint64]bool{era: true}
		x.era = era
	}
	if era != x.era {
		return fmt.Errorf("the feed's era may change only with a restore, but it went from %x to %x", x.era, era)
	}
	return nil
}

func (x *Run) newEra() error {
	x.era = x.state.FeedEra()
	if x.eras[x.era] {
		return fmt.Errorf("a restore must begin a new era of the feed, but %x was used before", x.era)
	}
	x.eras[x.era] = true
	return nil
}

type digestBefore struct {
	c      shard.CheckoutInfo
	aside  bool
	digest uint64
}

// digestBefore records what compare needs after a Settle, or after an operator's retry or drop of dead letters. For other
// commands it returns the zero value, which checks nothing.
func (x *Run) digestBefore(op Op) (was digestBefore) {
	switch c := op.(type) {
	case *shard.Settle:
		if k := x.m.checkout(c.Checkout); k != nil {
			was = digestBefore{c: k.CheckoutInfo, digest: x.state.Digest()}
		}
	case *shard.SetAside:
		was = digestBefore{aside: c.Step != shard.AsideSet, digest: x.state.Digest()}
	}
	return was
}

// compare checks that the digest has changed with a checkout or with dead letters. Otherwise replicas could differ there unnoticed.
func (was digestBefore) compare(x *Run) error {
	if was.aside && x.last.Count > 0 && x.state.Digest() == was.digest {
		return fmt.Errorf("a subscriber's list of refused changes has changed, but the digest is still %016x", was.digest)
	}
	if was.c.Number == 0 || sameCheckout(was.c, x.m.Checkouts[was.c.Number-1].CheckoutInfo) {
		return nil
	}
	if digest := x.state.Digest(); digest == was.digest {
		return fmt.Errorf("the digest is still %016x, though checkout %d has changed from %+v", digest, was.c.Number, was.c)
	}
	return nil
}
