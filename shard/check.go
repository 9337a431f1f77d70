package shard

import (
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/table"
)

// Check verifies every invariant of the whole state and returns the first violation. It reads everything, so
// it is for tests, for `usher check`, and for use after a restore.
func (s *State) Check() error {
	live := 0
	for no := range uint32(len(s.events)) {
		if !s.Deleted(no) {
			live++
		}
	}
	if len(s.byID) != live {
		return fmt.Errorf("%d event ids for %d events", len(s.byID), live)
	}
	for no, e := range s.all() {
		if e.Deleted() {
			if err := s.checkTombstone(e); err != nil {
				return err
			}
			continue
		}
		if at, ok := s.byID[e.ID()]; !ok || at != e.No() || e.No() != no {
			return fmt.Errorf("event %d has number %d, and its id %q is indexed as event %d (found: %v)", no, e.No(), e.ID(), at, ok)
		}
		if ch := s.Charts.Get(e.Chart()); ch == nil || !ch.Complete() || ch.Seats != e.SeatsInChart() {
			return fmt.Errorf("event %s: its chart is missing or does not have %d seats", e.ID(), e.SeatsInChart())
		}
		if err := e.Check(); err != nil {
			return fmt.Errorf("event %s: %w", e.ID(), err)
		}
		if p := s.plans[e.PlanSum()]; e.PlanSum() != [32]byte{} && (p == nil || p != e.Plan()) {
			return fmt.Errorf("event %s: its plan is not the one that other events share with it", e.ID())
		}
	}
	if err := s.scratch.Check(s.events); err != nil {
		return err
	}
	if err := s.checkBundles(); err != nil {
		return err
	}
	if err := s.checkCheckouts(); err != nil {
		return err
	}
	if err := s.disputes.Check(s.hasPayment); err != nil {
		return err
	}
	return s.checkEndings()
}

// checkBundles verifies that bundles (reservations over several events, see bundle.go) and their holds refer to each other.
func (s *State) checkBundles() error {
	keyed := 0
	for n, r := range s.bundles.All() {
		if err := s.checkBundle(n, r); err != nil {
			return fmt.Errorf("bundle %d: %w", n, err)
		}
		if !r.key.IsZero() {
			keyed++
		}
	}
	if keyed != len(s.bundles.keys) {
		return fmt.Errorf("bundles: %d have an idempotency key, %d are indexed", keyed, len(s.bundles.keys))
	}
	if err := table.Check(&s.bundles.bundleTable); err != nil {
		return fmt.Errorf("bundles: %w", err)
	}
	return s.checkLinks()
}

func (s *State) checkBundle(n uint32, r *bundle) error {
	if _, busy := s.bundles.busy[n]; busy != r.busy() {
		return fmt.Errorf("it is wrongly listed or not listed as busy (listed: %v)", busy)
	}
	if !r.key.IsZero() && (r.state != BundleOpen || s.bundles.keys[r.key.Hash] != n) {
		return fmt.Errorf("it is in state %d and has an idempotency key, and the index has bundle %d", r.state, s.bundles.keys[r.key.Hash])
	}
	if r.home != 0 && s.bundles.index[Txn{r.home, r.at}] != n {
		return fmt.Errorf("it is this group's part of bundle %d of group %d, but the index has another one", r.at, r.home)
	}
	if r.state != BundleOpen && r.state != BundleEnded && (len(r.parts) == 0 || r.parts[0].Group != 0) {
		return fmt.Errorf("it is in state %d, but its first hold is not in this group", r.state)
	}
	for k, p := range r.parts {
		if p.Group != 0 && r.home != 0 {
			return fmt.Errorf("group %d decides it, but it lists a hold of group %d", r.home, p.Group)
		}
		if p.Group != 0 { // the hold is in another group
			continue
		}
		if err := s.checkPart(n, r, k); err != nil {
			return fmt.Errorf("hold %d of event %d: %w", p.Hold, p.Event, err)
		}
		for _, q := range r.parts[:k] {
			if q.Group == 0 && q.Event == p.Event {
				return fmt.Errorf("it has two holds of event %d", p.Event)
			}
		}
	}
	return nil
}

// holdStates lists, for each state of a bundle, the states that its holds may have.
var holdStates = map[BundleState][]inventory.HoldState{
	BundleOpen: {inventory.HoldHeld}, BundleHeld: {inventory.HoldHeld}, BundleEnded: {inventory.HoldReleased, inventory.HoldExpired},
	BundleBooked: {inventory.HoldBooked}, BundleCancelled: {inventory.HoldBooked},
}

func (s *State) checkPart(n uint32, r *bundle, k int) error {
	part := r.parts[k]
	if part.Event >= uint32(len(s.events)) {
		return ErrUnknownEvent
	}
	e := s.at(part.Event)
	if sold := r.state == BundleBooked || r.state == BundleCancelled; sold != (part.Booking != 0) || part.Booking > e.Bookings() {
		return fmt.Errorf("its booking is %d of %d, but the bundle is in state %d", part.Booking, e.Bookings(), r.state)
	}
	if r.split.Sold > 0 { // its records may have other holds by now
		b := e.Booking(part.Booking)
		if b.Bundle != n || (b.State == inventory.BookingBooked) != (r.state == BundleBooked) || part.End != 0 && len(e.BookingSeats(part.Booking)) > 0 {
			return fmt.Errorf("its booking %d is in state %d, of bundle %d, with the end %d", part.Booking, b.State, b.Bundle, part.End)
		}
		return nil
	}
	if n := part.Booking; n != 0 {
		if b := e.Booking(n); b.Hold != part.Hold {
			return fmt.Errorf("its booking %d belongs to hold %d", n, b.Hold)
		}
	}
	h, ok := e.Hold(part.Hold)
	if !ok {
		if r.state == BundleOpen || r.state == BundleHeld {
			return fmt.Errorf("the hold does not exist")
		}
		return nil // the hold was forgotten before the bundle
	}
	if h.Bundle() != n {
		return fmt.Errorf("the hold belongs to bundle %d", h.Bundle())
	}
	if !slices.Contains(holdStates[r.state], h.State()) {
		return fmt.Errorf("the hold is in state %d, but the bundle in state %d", h.State(), r.state)
	}
	if h.State() == inventory.HoldBooked && h.Booking() != part.Booking {
		return fmt.Errorf("the hold became booking %d, but the bundle lists booking %d", h.Booking(), part.Booking)
	}
	if h.State() != inventory.HoldHeld {
		return nil
	}
	undecided := r.state == BundleOpen || r.home != 0
	if undecided != (h.Expires() == never) {
		return fmt.Errorf("the hold expires at %d, but the bundle is in state %d and decided by group %d", h.Expires(), r.state, r.home)
	}
	if first := r.parts[0]; !undecided {
		if q, ok := s.at(first.Event).Hold(first.Hold); !ok || q.Expires() != h.Expires() {
			return fmt.Errorf("it does not expire together with the bundle's first hold")
		}
	}
	return nil
}

// checkLinks verifies that every bundle that a hold or booking names also has it as a part.
func (s *State) checkLinks() error {
	for _, e := range s.all() {
		for n := uint32(1); n <= e.Bookings(); n++ {
			if b := e.Booking(n).Bundle; b != 0 && s.bundles.Get(b) == nil {
				return fmt.Errorf("event %s: booking %d names bundle %d, which does not exist", e.ID(), n, b)
			}
		}
		for n, h := range e.Holds() {
			if err := s.checkLink(e, n, h.Bundle(), h.State()); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *State) checkLink(e *inventory.Event, hold, bundle uint32, st inventory.HoldState) error {
	if bundle == 0 {
		return nil
	}
	r := s.bundles.Get(bundle)
	if r == nil && st != inventory.HoldHeld && bundle <= s.bundles.Last {
		return nil
	}
	if r != nil {
		for _, p := range r.parts {
			if p.Group == 0 && p.Event == e.No() && p.Hold == hold {
				return nil
			}
		}
	}
	return fmt.Errorf("event %s: hold %d names bundle %d, which does not list the hold", e.ID(), hold, bundle)
}

// moneyStates lists, for each state of a checkout, the money states that its bookings may have.
var moneyStates = [CheckoutUncollected + 1][]inventory.MoneyState{
	CheckoutBooked: {inventory.MoneyReserved}, CheckoutCaptured: {inventory.MoneyTaken, inventory.MoneyReturned}, CheckoutUnwinding: {inventory.MoneyReturning},
	CheckoutVoided: {inventory.MoneyReturned}, CheckoutRefunding: {inventory.MoneyReturning}, CheckoutRefunded: {inventory.MoneyReturned},
	CheckoutUncollected: {inventory.MoneyUncollected},
}

// bookedStates lists the states of a checkout whose booking may be in state BookingBooked.
var bookedStates = []CheckoutState{CheckoutBooked, CheckoutCaptured, CheckoutRefunding}

// checkPaying verifies that each hold that is being paid has a checkout that is paying, and that the money state of
// each booking matches its checkout.
func (s *State) checkPaying() error {
	for _, e := range s.all() {
		for n, h := range e.Holds() {
			if !h.Paying() {
				continue
			}
			if r := s.checkouts.Get(s.checkouts.index[holdRef{e.No(), n}]); r == nil || r.state != CheckoutPaying {
				return fmt.Errorf("event %s: hold %d is marked as being paid, but no checkout pays it", e.ID(), n)
			}
		}
		for n := uint32(1); n <= e.Bookings(); n++ {
			if err := s.checkMoney(e, n, e.Booking(n)); err != nil {
				return fmt.Errorf("event %s: booking %d: %w", e.ID(), n, err)
			}
		}
	}
	return nil
}

func (s *State) checkMoney(e *inventory.Event, n uint32, b *inventory.Booking) error {
	if b.Checkout > s.checkouts.Last || b.Money > inventory.MoneyElsewhere || b.Refunded < 0 || b.Refunded > b.Amount {
		return fmt.Errorf("its money is in state %d, its checkout is %d of %d, and %d of %d was refunded", b.Money, b.Checkout, s.checkouts.Last, b.Refunded, b.Amount)
	}
	r := s.checkouts.Get(b.Checkout)
	if r == nil || s.splitOf(b) != nil && !s.bookingIsShown(e, n) { // a later night does not follow the payment
		if b.Money == inventory.MoneyReserved || b.Money == inventory.MoneyReturning {
			return fmt.Errorf("its money is in state %d, but it has no checkout", b.Money)
		}
		return nil
	}
	paidBooking := s.at(r.event).Booking(max(r.booking, 1))
	if r.booking == 0 || (r.event != e.No() || r.booking != n) && (b.Bundle == 0 || paidBooking.Bundle != b.Bundle) {
		return fmt.Errorf("its checkout %d belongs to booking %d of event %d", b.Checkout, r.booking, r.event)
	}
	if !slices.Contains(moneyStates[r.state], b.Money) {
		return fmt.Errorf("its money is in state %d, but its checkout in state %d", b.Money, r.state)
	}
	mayKeep := s.version >= TicketsVersion // a cancelled booking can have money that is not refunded
	if isBooked := b.State == inventory.BookingBooked; isBooked != slices.Contains(bookedStates, r.state) && (isBooked || r.state != CheckoutRefunding && !mayKeep) {
		return fmt.Errorf("it is in state %d, but its checkout in state %d", b.State, r.state)
	}
	return nil
}

// checkFeed verifies that every booking has its own place in the feed, and that no subscriber is ahead of the
// feed.
func (s *State) checkFeed() error {
	f, seen := &s.feed, make(map[uint64]bool)
	for _, e := range s.all() {
		for n := uint32(1); n <= e.Bookings(); n++ {
			seq := e.Booking(n).Seq
			if (seq != 0) != f.begun || seq > f.seq || seq != 0 && seen[seq] {
				return fmt.Errorf("event %s: booking %d has place %d of %d in the feed (begun: %v)", e.ID(), n, seq, f.seq, f.begun)
			}
			seen[seq] = true
		}
	}
	if !f.begun && (f.seq != 0 || f.era != 0 || len(f.subscribers) > 0 || s.checkouts.Last > 0) {
		return fmt.Errorf("the feed has not begun, but is at %d", f.seq)
	}
	if err := s.checkNotifications(seen); err != nil {
		return err
	}
	delete(seen, 0)
	last := uint64(0)
	for _, p := range s.feedToCheck(len(seen) + 1) {
		if p.Seq <= last || !seen[p.Seq] {
			return fmt.Errorf("the feed has place %d after %d", p.Seq, last)
		}
		last = p.Seq
		delete(seen, p.Seq)
	}
	if len(seen) > 0 {
		return fmt.Errorf("the feed lacks %d bookings", len(seen))
	}
	for i, h := range f.subscribers {
		if h.id == [16]byte{} || h.seq > f.seq || slices.ContainsFunc(f.subscribers[:i], func(o subscriber) bool { return o.id == h.id }) {
			return fmt.Errorf("subscriber %x has received %d of %d changes, or is listed twice", h.id, h.seq, f.seq)
		}
		if err := s.checkDeadLetters(&h); err != nil {
			return err
		}
	}
	return nil
}

// checkCheckouts verifies that checkouts, holds, bookings and the feed refer to each other.
func (s *State) checkCheckouts() error {
	t := &s.checkouts
	busy, keyed, newest := 0, 0, make(map[holdRef]uint32)
	var failures failureIndex
	for n, r := range t.All() {
		failures.count(r, 1)
		if err := s.checkCheckout(n, r); err != nil {
			return fmt.Errorf("checkout %d: %w", n, err)
		}
		k := holdRef{r.event, r.hold}
		if b, older := t.tries[n], newest[k]; b.older != older || older != 0 && t.tries[older].newer != n {
			return fmt.Errorf("checkout %d follows checkout %d of its hold, but its links are %+v", n, older, b)
		}
		newest[k] = n
		if r.state.busy() {
			busy++
		}
		if !r.usesKey() {
			continue
		}
		if keyed++; t.keys[r.pending.key.Hash] != n {
			return fmt.Errorf("the key of checkout %d is indexed for checkout %d", n, t.keys[r.pending.key.Hash])
		}
	}
	if err := table.Check(&t.checkoutTable); err != nil {
		return fmt.Errorf("checkouts: %w", err)
	}
	if busy != t.busy || keyed != len(t.keys) || len(newest) != len(t.index) {
		return fmt.Errorf("checkouts: %d of %d open, %d of %d keys, %d of %d holds are indexed", t.busy, busy, len(t.keys), keyed, len(t.index), len(newest))
	}
	if !maps.Equal(failures, t.failures) {
		return fmt.Errorf("checkouts: the index of failures has %v, recomputed %v", t.failures, failures)
	}
	for k, n := range newest {
		if t.index[k] != n || t.tries[n].newer != 0 {
			return fmt.Errorf("hold %d of event %d has checkout %d, but is indexed with %d, followed by %d", k.hold, k.event, n, t.index[k], t.tries[n].newer)
		}
	}
	for n, b := range t.tries {
		if t.Get(n) == nil || b == (adjacentTries{}) {
			return fmt.Errorf("checkout %d has the links %+v, but does not exist or is the only one of its hold", n, b)
		}
	}
	if err := s.checkPaying(); err != nil {
		return err
	}
	return s.checkFeed()
}

// problem describes what is wrong with a record; "" means that its values are in range.
func (r *checkout) problem(e *inventory.Event) string {
	isPending := r.state == CheckoutPaying || r.state == CheckoutLapsed || r.state == CheckoutDeclined && r.pending != nil && len(r.pending.parts) > 0
	sold := r.state == CheckoutBooked || r.state == CheckoutCaptured || r.state == CheckoutRefunding || r.state == CheckoutUncollected
	switch {
	case r.state < CheckoutPaying || r.state > CheckoutUncollected:
		return fmt.Sprintf("state %d", r.state)
	case e.Deleted() && !r.state.busy() && r.booking == 0:
		return "" // it stays until its page is forgotten
	case int(r.channel) > e.Channels():
		return fmt.Sprintf("channel %d of %d", r.channel, e.Channels())
	case r.hold == 0 || r.hold > e.LastHold() || r.booking > e.Bookings():
		return fmt.Sprintf("hold %d of %d, booking %d of %d", r.hold, e.LastHold(), r.booking, e.Bookings())
	case r.amount < 0 || r.returned < 0 || r.refunding < 0 || r.next < 0 || r.returned > r.amount ||
		r.refunding > r.amount-r.returned || r.next > r.amount-r.returned-r.refunding:
		return fmt.Sprintf("of %d, %d was refunded, %d is being refunded, and %d will be", r.amount, r.returned, r.refunding, r.next)
	case (r.refunding > 0) != (r.state == CheckoutRefunding) || r.next > 0 && r.state != CheckoutRefunding && r.state != CheckoutBooked:
		return fmt.Sprintf("%d is being refunded, then %d, but it is in state %d", r.refunding, r.next, r.state)
	case r.taken && r.state != CheckoutUnwinding:
		return fmt.Sprintf("its captured money must be refunded, but it is in state %d", r.state)
	case isPending != (r.pending != nil) && !r.isKeptDecline():
		return fmt.Sprintf("its payment is pending: %v, but it is in state %d", r.pending != nil, r.state)
	case sold && r.booking == 0 || isPending && r.booking != 0:
		return fmt.Sprintf("it has booking %d, but is in state %d", r.booking, r.state)
	case r.state.busy() != (r.endedAt == 0) || r.endedAt < 0 || r.endedAt > maxStamp:
		return fmt.Sprintf("it ended at %d, but is in state %d", r.endedAt, r.state)
	case r.began < 0 || r.until < 0 || r.until > maxStamp+inventory.MaxLongTTL+inventory.MaxTTL:
		return fmt.Sprintf("it lasts from %d until %d", r.began, r.until)
	}
	return r.pending.problem(r)
}

func (p *pendingPayment) problem(r *checkout) string {
	if p == nil {
		return ""
	}
	if p.ends < 0 || p.ends > r.until || slices.ContainsFunc(p.parts, func(part int64) bool { return part < 0 || part > r.amount }) {
		return fmt.Sprintf("its hold expires at %d without the payment and at %d with it, and its parts cost %v", p.ends, r.until, p.parts)
	}
	return ""
}

func (s *State) checkCheckout(n uint32, r *checkout) error {
	if int(r.event) >= len(s.events) {
		return ErrUnknownEvent
	}
	e := s.at(r.event)
	if what := r.problem(e); what != "" {
		return fmt.Errorf("%s", what)
	}
	if r.state == CheckoutPaying {
		h, ok := e.Hold(r.hold)
		if !ok || h.State() != inventory.HoldHeld || !h.Paying() || h.Expires() != r.until || !s.holdIsShown(e, r.hold) {
			return fmt.Errorf("it pays hold %d until %d, but the hold says otherwise", r.hold, r.until)
		}
	}
	if r.booking == 0 {
		return nil
	}
	if b := e.Booking(r.booking); b.Checkout != n || (b.Bundle == 0 || s.splitOf(b) != nil) && s.Refunded(b) != r.returned {
		return fmt.Errorf("booking %d belongs to checkout %d, with %d refunded", r.booking, b.Checkout, b.Refunded)
	}
	return nil
}
