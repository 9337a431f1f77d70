package seats

import (
	"fmt"

	"github.com/usherhq/usher/shard"
)

// These checks of a Run need no model. A reader that follows change notifications must miss nothing. The state's digest must change
// whenever the data that it covers changes. And the feed's era must change only with a restore; the era is an id, and a position in the
// feed is valid only within one era.
//
// The feed lists the changes of bookings for its subscribers, the webhooks. A checkout is an attempt to pay, which a Settle command
// advances. A SetAside command handles the changes that a webhook has refused. A notification is a rise of the state's ChangeCount, and
// the digest is a hash of the state's data.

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

// follow reads the changed checkouts, and checks that the watcher then knows all of them.
func (w *watcher) follow(s *shard.State) error {
	changes := s.ChangeCount()
	changed, ok := s.ChangedCheckouts(w.since, nil)
	unnotified := w.begun && changes == w.since

	// At the first call, or if the list of changes is incomplete, read every checkout.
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

// followFeed checks that there was a notification if the feed has grown, or if a subscriber's progress or retries have changed. unnotified
// says that there was none since the last read. AsideChanges lists a subscriber's refused changes, and Retry marks those to send again.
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

// compareEra checks that the feed's era has not changed without a restore.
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

// newEra checks that the feed's era after a restore was never used before.
func (x *Run) newEra() error {
	x.era = x.state.FeedEra()
	if x.eras[x.era] {
		return fmt.Errorf("a restore must begin a new era of the feed, but %x was used before", x.era)
	}
	x.eras[x.era] = true
	return nil
}

// digestBefore records the state's digest before a Settle or a SetAside, and for a Settle also its checkout.
type digestBefore struct {
	c      shard.CheckoutInfo
	aside  bool // the command may change the list of a subscriber's refused changes
	digest uint64
}

// digestBefore records what compare needs after the command op. Of the SetAside commands it covers only an operator's retry or drop of
// refused changes, not the refusal itself (AsideSet). For all other commands it returns the zero value, which checks nothing.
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

// compare checks that the digest has changed if the command changed a checkout or a subscriber's list. Otherwise
// replicas could differ there without notice.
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
