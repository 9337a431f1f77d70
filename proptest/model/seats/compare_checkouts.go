package seats

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

func (m *Model) compareCheckouts(s *shard.State) error {
	var open []uint32
	newest := m.newest()
	for n := range uint32(len(m.Checkouts) + 2) {
		got, ok := s.Checkout(n)
		k := m.checkout(n)
		if ok != (k != nil) {
			return fmt.Errorf("checkout %d exists: %v, model %v", n, ok, k != nil)
		}
		if k == nil {
			continue
		}
		if k.Busy() {
			open = append(open, n)
		}
		if !sameCheckout(got, k.CheckoutInfo) {
			return fmt.Errorf("checkout %d: %+v\nmodel %+v", n, got, *k)
		}
		want := newest[paidHold{k.Event, k.Hold}]
		if of, ok := s.CheckoutOf(k.Event, k.Hold); !ok || of.Number != want {
			return fmt.Errorf("the latest checkout of hold %d of event %d is %d (found: %v), model %d", k.Hold, k.Event, of.Number, ok, want)
		}
	}
	var got []uint32
	for c := range s.OpenCheckouts(0) {
		got = append(got, c.Number)
	}
	if !slices.Equal(got, open) {
		return fmt.Errorf("%d checkouts are open, model %d", got, open)
	}
	for c := range s.OpenCheckouts(0) {
		if k := m.Checkouts[c.Number-1]; s.OwedSince(&c) != m.owedSince(k) || c.Owes() != k.amountOwed() {
			return fmt.Errorf("checkout %d waits since %d for %d, model since %d for %d", c.Number, s.OwedSince(&c), c.Owes(), m.owedSince(k), k.amountOwed())
		}
	}
	return m.compareTries()
}

type paidHold struct{ event, hold uint32 }

// newest maps each hold to the number of its latest checkout that is not forgotten.
func (m *Model) newest() map[paidHold]uint32 {
	all := make(map[paidHold]uint32)
	for _, k := range m.Checkouts {
		if !k.Forgotten {
			all[paidHold{k.Event, k.Hold}] = k.Number
		}
	}
	return all
}

// compareTries checks that no two charges of a hold have the same key at the provider, even after the first checkout was forgotten.
func (m *Model) compareTries() error {
	type charge struct{ event, hold, try uint32 }
	made := make(map[charge]uint32)
	for _, k := range m.Checkouts {
		if !k.Paid {
			continue
		}
		c := charge{k.Event, k.Hold, k.Try}
		if other, ok := made[c]; ok {
			return fmt.Errorf("every charge needs its own key, but checkouts %d and %d have the same: %+v", other, k.Number, c)
		}
		made[c] = k.Number
	}
	return nil
}

// sameCheckout reports whether a equals the expected b, in which anyReason matches any nonempty reason.
func sameCheckout(a, b shard.CheckoutInfo) bool {
	if b.Reason == anyReason && a.Reason != "" {
		b.Reason = a.Reason
	}
	return a.Reason == b.Reason && a.Number == b.Number && a.State == b.State &&
		a.Event == b.Event && a.Hold == b.Hold && a.Booking == b.Booking &&
		a.Try == b.Try && a.Amount == b.Amount && a.Currency == b.Currency && slices.Equal(a.Parts, b.Parts) && a.Method == b.Method &&
		slices.Equal(a.Options, b.Options) && a.Payment == b.Payment && a.Began == b.Began && a.Until == b.Until && a.EndedAt == b.EndedAt &&
		a.Returned == b.Returned && a.Refunding == b.Refunding && a.Taken == b.Taken && a.Late == b.Late && a.Key == b.Key
}

func (m *Model) compareFeed(s *shard.State) error {
	if s.FeedEnd() != m.Feed.Seq {
		return fmt.Errorf("the feed ends at %d, model %d", s.FeedEnd(), m.Feed.Seq)
	}

	if s.FeedKey() != m.Feed.Key {
		return fmt.Errorf("the feed's key is %v, model %v", s.FeedKey(), m.Feed.Key)
	}

	all := m.feedAfter(0)
	odd := shard.EventSet{false, true, false, true} // indexed by event number: selects events 1 and 3
	want := slices.DeleteFunc(slices.Clone(all), func(f inventory.FeedEntry) bool { return f.Event != 1 && f.Event != 3 })
	if got := s.FeedOf(odd, 0, 5, nil); !slices.Equal(got, want[:min(5, len(want))]) {
		return fmt.Errorf("the feed of events 1 and 3 is %+v\nmodel %+v", got, want)
	}
	if !slices.EqualFunc(s.Subscribers(), m.Feed.Subscribers, func(id [16]byte, h ModelSubscriber) bool { return id == h.ID && s.DeliveredUpTo(id) == h.Seq }) {
		return fmt.Errorf("the subscribers are %x, model %+v", s.Subscribers(), m.Feed.Subscribers)
	}

	// Read the whole feed in pages.
	var got []inventory.FeedEntry
	for seq := uint64(0); ; seq = got[len(got)-1].Seq {
		had := len(got)
		got = s.Feed(seq, 7, got)
		if len(got) > had+7 {
			return fmt.Errorf("the feed returned %d changes, but at most 7 were requested", len(got)-had)
		}
		if len(got) == had {
			break
		}
	}
	if !slices.Equal(got, all) {
		return fmt.Errorf("the feed is %+v\nmodel %+v", got, all)
	}

	// Read from each of the last positions, and from beyond the end.
	for back := range uint64(6) {
		seq := m.Feed.Seq + 1 - min(back, m.Feed.Seq)
		if got, want := s.Feed(seq, 2, nil), m.feedAfter(seq); !slices.Equal(got, want[:min(2, len(want))]) {
			return fmt.Errorf("the feed after %d is %+v, model %+v", seq, got, want)
		}
	}
	for id := range byte(maxSubscriber) {
		if got, want := s.DeliveredUpTo([16]byte{id}), m.delivered([16]byte{id}); got != want {
			return fmt.Errorf("subscriber %d has received the feed up to %d, model %d", id, got, want)
		}
		if err := m.compareAside(s, [16]byte{id}); err != nil {
			return err
		}
	}
	return nil
}

// compareAside compares a webhook's dead letters. A later change of the same booking supersedes a dead letter, so each must be
// its booking's last change.
func (m *Model) compareAside(s *shard.State, subscriber [16]byte) error {
	var got []ModelAside
	for a := range s.AsideChanges(subscriber) {
		if last := m.Events[a.Event].Bookings[a.Booking-1].Last; a.FeedEntry != last {
			return fmt.Errorf("subscriber %d refused %+v, the booking's last change is %+v", subscriber[0], a, last)
		}
		got = append(got, ModelAside{a.Seq, a.Since, a.Status, a.Retry})
	}
	if want := m.aside(subscriber); !slices.Equal(got, want) || s.AsideCount(subscriber) != len(want) {
		return fmt.Errorf("subscriber %d refused %+v (%d), model %+v", subscriber[0], got, s.AsideCount(subscriber), want)
	}
	return nil
}

func (m *Model) compareEndings(s *shard.State) error {
	if got := s.EndingsAfter(shard.Cursor{}, len(m.Endings)+1); !slices.Equal(got, m.Endings) {
		return fmt.Errorf("operators ended %+v\nmodel %+v", got, m.Endings)
	}
	return nil
}
