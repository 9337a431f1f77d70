package seats

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// CompareResult checks that a command's result equals the model's. The state machine knows only lower bounds for when work is
// due, so an Expire with a small limit may set More although nothing is left.
func CompareResult(op Op, got, want shard.Result) error {
	if c, ok := op.(*shard.Expire); ok {
		missed := want.More && !got.More
		needless := got.More && !want.More && c.Limit > 1000
		if missed || needless {
			return fmt.Errorf("%s: the result says that more is due: %v, model %v", show(op), got.More, want.More)
		}
		want.More = got.More
	}
	if !equalResults(&got, &want) {
		return fmt.Errorf("%s\nresult %+v\nmodel  %+v", show(op), got, want)
	}
	return nil
}

func equalResults(a, b *shard.Result) bool {
	return a.Err == b.Err && a.Event == b.Event && a.Number == b.Number && a.Token == b.Token &&
		a.Version == b.Version && a.Now == b.Now && a.Expires == b.Expires && a.Count == b.Count &&
		a.More == b.More && a.Replayed == b.Replayed && a.Bundle == b.Bundle && a.Checkout == b.Checkout &&
		slices.Equal(a.Conflicts, b.Conflicts) && slices.EqualFunc(a.Granted, b.Granted, sameGrant)
}

func sameGrant(a, b inventory.Granted) bool {
	return a.Event == b.Event && a.Hold == b.Hold && a.Token == b.Token && a.Version == b.Version && slices.Equal(a.Seats, b.Seats)
}

func Compare(s *shard.State, m *Model) error {
	if err := s.Check(); err != nil {
		return fmt.Errorf("the state fails its own check: %w", err)
	}
	if s.Events() != len(m.Events) {
		return fmt.Errorf("%d events, model %d", s.Events(), len(m.Events))
	}
	if due := m.Due(); s.NextDue() > due {
		return fmt.Errorf("something is due at %d, model %d", s.NextDue(), due)
	}
	for no, e := range m.Events {
		if err := errors.Join(e.compare(s.Event(uint32(no))), e.compareLookUps(s, uint32(no))); err != nil {
			return fmt.Errorf("event %s: %w", e.Create.ID, err)
		}
	}
	return errors.Join(m.compareBundles(s), m.compareCheckouts(s), m.compareEndings(s), m.compareFeed(s))
}

func (e *ModelEvent) compare(g *inventory.Event) error {
	if g.Version() != e.Version() || g.Keys() != len(e.Answers) || int(g.Bookings()) != len(e.Bookings) {
		return fmt.Errorf("version %d, %d keys, %d bookings; model %d, %d, %d",
			g.Version(), g.Keys(), g.Bookings(), e.Version(), len(e.Answers), len(e.Bookings))
	}
	if g.OnsaleAt() != e.Create.OnsaleAt || g.OffsaleAt() != e.Create.OffsaleAt {
		return fmt.Errorf("on sale from %d to %d; model %d to %d", g.OnsaleAt(), g.OffsaleAt(), e.Create.OnsaleAt, e.Create.OffsaleAt)
	}
	for _, step := range []func(*inventory.Event) error{e.compareSeats, e.compareHolds, e.compareBookings, e.compareChanges, e.compareRules} {
		if err := step(g); err != nil {
			return err
		}
	}
	return nil
}

// compareLookUps compares what the indexes find for two holders. That also fills the indexes, whose other entries State.Check
// verifies after the next command.
func (e *ModelEvent) compareLookUps(s *shard.State, no uint32) error {
	if newest := e.Find(uint32(len(e.Holds))); newest != nil {
		var want []uint32
		for n := range uint32(len(e.Holds)) {
			if h := e.Find(n + 1); h != nil && h.Holder == newest.Holder && h.State == inventory.HoldHeld {
				want = append(want, n+1)
			}
		}
		isExcluded := s.SearchHolds(newest.Holder).Events().From(no) != no
		got, _ := s.ScanHolds(&shard.HoldScan{Event: no, Holder: newest.Holder, Look: math.MaxInt}, nil)
		if !slices.Equal(got, want) || isExcluded && len(want) > 0 {
			return fmt.Errorf("%q has the holds %v (event excluded: %v), model %v", newest.Holder, got, isExcluded, want)
		}
	}
	if len(e.Bookings) == 0 {
		return nil
	}
	holder := e.Bookings[0].Hold.Holder
	var want []uint32
	for i, b := range e.Bookings {
		if b.Hold.Holder == holder {
			want = append(want, uint32(i+1))
		}
	}
	isExcluded := s.SearchBookings(holder).Events().From(no) != no
	got := s.ScanBookings(&shard.BookingScan{Event: no, Holder: holder, Parts: true, Look: math.MaxInt, Most: math.MaxInt}, nil)
	if !slices.Equal(got, want) || isExcluded {
		return fmt.Errorf("%q has the bookings %v (event excluded: %v), model %v", holder, got, isExcluded, want)
	}
	return nil
}

func (e *ModelEvent) compareSeats(g *inventory.Event) error {
	var counts inventory.Counts
	packed := make([]byte, (len(e.Seats)+3)/4)
	for i, s := range e.Seats {
		n := uint32(i)
		if g.Status(n) != s.Status || g.SeatVersion(n) != s.Changed || g.Reason(n) != e.Reasons[n] ||
			g.Channel(n) != e.channelName(s.Channel) {
			return fmt.Errorf("seat %d: status %d, version %d, reason %q, channel %q; model %d, %d, %q, %d",
				i, g.Status(n), g.SeatVersion(n), g.Reason(n), g.Channel(n), s.Status, s.Changed, e.Reasons[n], s.Channel)
		}
		packed[i/4] |= byte(s.Status) << (2 * (i % 4))
		switch s.Status {
		case inventory.Available:
			counts.Available++
		case inventory.Held:
			counts.Held++
		case inventory.Booked:
			counts.Booked++
		case inventory.Blocked:
			counts.Blocked++
		}
	}
	if g.Counts() != counts {
		return fmt.Errorf("counts %+v, model %+v", g.Counts(), counts)
	}
	if got := g.Packed(nil); !slices.Equal(got, packed) {
		return fmt.Errorf("the packed map is %x, model %x", got, packed)
	}
	return nil
}

func (e *ModelEvent) compareHolds(g *inventory.Event) error {
	for n := range uint32(len(e.Holds) + 2) {
		got, ok := g.HoldInfo(n)
		h := e.Find(n)
		if ok != (h != nil) {
			return fmt.Errorf("hold %d exists: %v, model %v", n, ok, h != nil)
		}
		if h == nil {
			continue
		}
		want := inventory.HoldInfo{
			Number: n, State: h.State, HeldAt: h.HeldAt, Booking: h.Booking, Holder: h.Holder, Seats: h.Seats,
			Lease: h.Lease, Paying: h.Paying != 0, Bundle: h.Bundle.number(),
		}
		switch h.State {
		case inventory.HoldHeld:
			want.Expires = h.Ends
		case inventory.HoldReleased, inventory.HoldExpired:
			want.Expires = h.EndedAt
		}
		if !sameHold(got, want) {
			return fmt.Errorf("hold %d: %+v, model %+v", n, got, want)
		}
	}
	return nil
}

func sameHold(a, b inventory.HoldInfo) bool {
	return a.Number == b.Number && a.State == b.State && a.HeldAt == b.HeldAt && a.Expires == b.Expires &&
		a.Booking == b.Booking && a.Holder == b.Holder && slices.Equal(a.Seats, b.Seats) && a.Lease == b.Lease && a.Paying == b.Paying && a.Bundle == b.Bundle
}

func (e *ModelEvent) compareBookings(g *inventory.Event) error {
	for i, b := range e.Bookings {
		got, ok := g.BookingInfo(uint32(i + 1))
		state := inventory.BookingBooked
		if b.Cancelled {
			state = inventory.BookingCancelled
		}
		if !ok || got.State != state || !b.matches(got) {
			return fmt.Errorf("booking %d: %+v, model %+v of hold %+v", i+1, got, b, b.Hold)
		}
	}
	if _, ok := g.BookingInfo(uint32(len(e.Bookings) + 1)); ok {
		return fmt.Errorf("booking %d exists, but not in the model", len(e.Bookings)+1)
	}
	return nil
}

// matches reports whether a real booking has the model's values, apart from its state.
func (b *ModelBooking) matches(got inventory.BookingInfo) bool {
	sameHold := got.Hold == b.Hold.Number && got.Holder == b.Hold.Holder && got.Bundle == b.Hold.Bundle.number()
	sameTimes := got.BookedAt == b.BookedAt && got.CancelledAt == b.CancelledAt
	samePayment := got.Amount == b.Book.Amount && got.Currency == b.Book.Currency && got.Payment == string(b.Book.Payment)
	sameMoney := got.Money == b.Money && got.Refunded == b.Refunded && got.Checkout == b.Checkout
	return got.Number == b.Number && slices.Equal(got.Seats, b.Seats) && got.Last == b.Last && sameHold && sameTimes && samePayment && sameMoney
}

// compareChanges compares the changes since each of the latest versions, and since a sample of older ones.
func (e *ModelEvent) compareChanges(g *inventory.Event) error {
	const newest, others = 6, 6
	stride := max(1, len(e.History)/others)
	for since := len(e.History) + 1; since >= 0; since-- {
		age := len(e.History) - since
		if age > newest && age%stride != 0 {
			continue
		}
		want := e.changedSince(since)
		if got := g.ChangedSince(uint64(since), nil); !slices.Equal(got, want) {
			return fmt.Errorf("changed since %d: %v, model %v", since, got, want)
		}
	}
	return nil
}

func (e *ModelEvent) changedSince(version int) []inventory.Change {
	var changes []inventory.Change
	for seat := range e.Seats {
		if version < len(e.History) && slices.Contains(e.History[version:], uint32(seat)) {
			changes = append(changes, inventory.Change{Seat: uint32(seat), Status: e.Seats[seat].Status})
		}
	}
	return changes
}

func (b *ModelBundle) number() uint32 {
	if b == nil {
		return 0
	}
	return b.Number
}

func (e *ModelEvent) channelName(no int) string {
	if no == 0 {
		return ""
	}
	return e.Channels[no-1].Name
}

func (e *ModelEvent) compareRules(g *inventory.Event) error {
	if g.Rules() != e.Create.Rules || (g.Plan() != nil) != (e.Plan != nil) || g.Areas() != e.areas() {
		return fmt.Errorf("rules %+v, a plan: %v, %d areas; model %+v, %d areas", g.Rules(), g.Plan() != nil, g.Areas(), e.Create.Rules, e.areas())
	}
	for i := range e.areas() {
		if got, want := g.Area(i), e.areaNow(i); got != want {
			return fmt.Errorf("area %d is %+v, model %+v", i, got, want)
		}
	}
	if e.Create.Rules.PerHolder > 0 {
		for _, h := range e.Holds {
			if got, want := g.HolderSeats(h.Holder), e.holderSeats(h.Holder); got != want {
				return fmt.Errorf("holder %s has %d seats, model %d", h.Holder, got, want)
			}
		}
	}
	return e.compareAreaChanges(g)
}

func (e *ModelEvent) compareAreaChanges(g *inventory.Event) error {
	for since := len(e.History) + 1; since >= 0 && e.areas() > 0; since -= 1 + len(e.History)/10 {
		var want []uint32
		for i := range uint32(e.areas()) {
			if e.changedAt(inventory.AreaCode(i, 0)) > uint64(since) {
				want = append(want, i)
			}
		}
		if got := g.AreasChangedSince(uint64(since), nil); !slices.Equal(got, want) {
			return fmt.Errorf("areas changed since %d: %v, model %v", since, got, want)
		}
	}
	return nil
}

func (m *Model) compareBundles(s *shard.State) error {
	busy := 0
	for n := range uint32(len(m.Bundles) + 2) {
		got, ok := s.Bundle(n)
		b := m.bundle(n)
		if ok != (b != nil) {
			return fmt.Errorf("bundle %d exists: %v, model %v", n, ok, b != nil)
		}
		if b == nil {
			continue
		}
		if b.busy() {
			busy++
		}
		if err := m.compareBundle(s, b, got); err != nil {
			return err
		}
	}
	if got := s.BusyBundles(nil); len(got) != busy || slices.ContainsFunc(got, func(b shard.BundleInfo) bool { return !m.bundle(b.Number).busy() }) {
		return fmt.Errorf("unfinished bundles are %+v, the model has %d", got, busy)
	}
	return nil
}

func (m *Model) compareBundle(s *shard.State, b *ModelBundle, got shard.BundleInfo) error {
	var parts []shard.Part
	for _, p := range b.Parts {
		parts = append(parts, p.Part)
	}
	if got.Number != b.Number || got.State != b.State || got.Home != b.Home || got.At != b.At || got.Since != b.Since ||
		!slices.Equal(got.Parts, parts) || !slices.Equal(got.Pending, b.Pending) {
		return fmt.Errorf("bundle %d is %+v, model %+v", b.Number, got, *b)
	}
	t := shard.Txn{Home: b.Home, Bundle: b.At}
	if b.Home == 0 || m.joined(t) != b {
		return nil
	}
	if found, ok := s.JoinedBundle(t); !ok || found.Number != b.Number {
		return fmt.Errorf("%+v is found as bundle %d (%v), model %d", t, found.Number, ok, b.Number)
	}
	return nil
}
