package shard

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/table"
)

// fourCheckouts returns a world with one event and four checkouts. Checkout 1 is paying for seat 0. Checkout 2 has
// booked seat 1 and is not yet captured (booking 1). Checkout 3 was captured for seats 2 and 3, and is refunding seat 3
// (booking 2). Checkout 4, for seat 4, has expired.
func fourCheckouts(tb testing.TB) *world {
	w := newWorld(tb, 6)
	for i, seats := range [][]uint32{{0}, {1}, {2, 3}, {4}} {
		ttl := int64(10_000)
		if i == 3 {
			ttl = 1000
		}
		w.ok(w.payFor(Pay{Hold: w.ok(w.holdFor(ttl, seats...)).Number, Options: []byte("o"), Key: key(byte(i+1), 1)}))
	}
	w.ok(w.report(2, ReportAuthorized))
	w.ok(w.report(3, ReportCaptured))
	w.ok(w.trim(2, 4_00, 3))
	w.wait(1000)
	w.ok(w.expire(100))
	w.ok(w.deliver(1, 2))
	w.wantCheckout(4, CheckoutLapsed)
	return w
}

// rewrite changes a checkout directly, and updates the table's digest sum.
func rewrite(s *State, n uint32, change func(*checkout)) {
	r := s.checkouts.Get(n)
	s.checkouts.Sum -= r.Sum(n)
	change(r)
	s.checkouts.Sum += r.Sum(n)
}

var plantedSales = map[string]struct {
	plant func(s *State, e *inventory.Event)
	want  string
}{
	"digest":                   {func(s *State, _ *inventory.Event) { s.checkouts.Sum++ }, "digest sum"},
	"method":                   {func(s *State, _ *inventory.Event) { s.checkouts.Get(1).method = "other" }, "digest sum"},
	"key":                      {func(s *State, _ *inventory.Event) { s.checkouts.Get(1).pending.key.Print[0]++ }, "digest sum"},
	"reason":                   {func(s *State, _ *inventory.Event) { s.checkouts.Get(4).reason = "x" }, "digest sum"},
	"state":                    {func(s *State, _ *inventory.Event) { rewrite(s, 1, func(r *checkout) { r.state = 12 }) }, "state 12"},
	"open too few":             {func(s *State, _ *inventory.Event) { s.checkouts.busy-- }, "open"},
	"failure too many":         {func(s *State, _ *inventory.Event) { s.checkouts.failures.count(&checkout{state: CheckoutFailed}, 1) }, "failures"},
	"open too many":            {func(s *State, _ *inventory.Event) { s.checkouts.busy++ }, "open"},
	"not indexed":              {func(s *State, _ *inventory.Event) { delete(s.checkouts.index, holdRef{0, 2}) }, "indexed"},
	"indexed elsewhere":        {func(s *State, _ *inventory.Event) { s.checkouts.index[holdRef{0, 2}] = 1 }, "indexed"},
	"a later try":              {func(s *State, _ *inventory.Event) { s.checkouts.tries[1] = adjacentTries{newer: 2} }, "followed by 2"},
	"an earlier try":           {func(s *State, _ *inventory.Event) { s.checkouts.tries[2] = adjacentTries{older: 1} }, "follows checkout 0"},
	"a try to come":            {func(s *State, _ *inventory.Event) { s.checkouts.tries[9] = adjacentTries{older: 1} }, "does not exist"},
	"page goes":                {func(s *State, _ *inventory.Event) { s.checkouts.Pages.At(0).Due = 5 }, "is due at 5"},
	"event":                    {func(s *State, _ *inventory.Event) { rewrite(s, 1, func(r *checkout) { r.event = 7 }) }, "no such event"},
	"hold":                     {func(s *State, _ *inventory.Event) { rewrite(s, 1, func(r *checkout) { r.hold = 77 }) }, "hold 77"},
	"pays a booked hold":       {func(s *State, _ *inventory.Event) { rewrite(s, 1, func(r *checkout) { r.hold = 2 }) }, "says otherwise"},
	"pays until another time":  {func(s *State, _ *inventory.Event) { rewrite(s, 1, func(r *checkout) { r.until++ }) }, "says otherwise"},
	"hold not marked":          {func(_ *State, e *inventory.Event) { e.SetPaying(1, false) }, "says otherwise"},
	"booked hold marked":       {func(_ *State, e *inventory.Event) { e.SetPaying(2, true) }, "no checkout pays"},
	"nothing pending":          {func(s *State, _ *inventory.Event) { rewrite(s, 1, func(r *checkout) { r.pending = nil }) }, "pending: false"},
	"more back than there was": {func(s *State, _ *inventory.Event) { rewrite(s, 3, func(r *checkout) { r.refunding = 12_51 }) }, "1251 is being refunded"},
	"nothing goes back":        {func(s *State, _ *inventory.Event) { rewrite(s, 3, func(r *checkout) { r.refunding = 0 }) }, "0 is being refunded, then"},
	"something went back":      {func(s *State, _ *inventory.Event) { rewrite(s, 3, func(r *checkout) { r.returned = 1 }) }, "0 refunded"},
	"taken twice":              {func(s *State, _ *inventory.Event) { rewrite(s, 3, func(r *checkout) { r.taken = true }) }, "captured money"},
	"booked without a booking": {func(s *State, _ *inventory.Event) { rewrite(s, 2, func(r *checkout) { r.booking = 0 }) }, "booking 0"},
	"another's booking":        {func(s *State, _ *inventory.Event) { rewrite(s, 2, func(r *checkout) { r.booking = 2 }) }, "booking 2 belongs to checkout 3"},
	"ended while open":         {func(s *State, _ *inventory.Event) { rewrite(s, 2, func(r *checkout) { r.endedAt = 5 }) }, "ended at 5"},
	"ends after it runs out":   {func(s *State, _ *inventory.Event) { rewrite(s, 1, func(r *checkout) { r.pending.ends = never }) }, "its hold expires"},
	"money not reserved": {func(_ *State, e *inventory.Event) {
		e.Amend(1, func(b *inventory.Booking) { b.Money = inventory.MoneyTaken })
	}, "its checkout in state 2"},
	"money of nobody":       {func(_ *State, e *inventory.Event) { e.Amend(1, func(b *inventory.Booking) { b.Checkout = 0 }) }, "belongs to checkout 0"},
	"checkout to come":      {func(_ *State, e *inventory.Event) { e.Amend(1, func(b *inventory.Booking) { b.Checkout = 9 }) }, "to checkout 9"},
	"refunded unasked":      {func(_ *State, e *inventory.Event) { e.Amend(1, func(b *inventory.Booking) { b.Refunded = 3 }) }, "3 refunded"},
	"places shared":         {func(_ *State, e *inventory.Event) { e.Amend(1, func(b *inventory.Booking) { b.Seq = 3 }) }, "place 3 of 3"},
	"place to come":         {func(_ *State, e *inventory.Event) { e.Amend(1, func(b *inventory.Booking) { b.Seq = 9 }) }, "place 9 of 3"},
	"no place":              {func(_ *State, e *inventory.Event) { e.Amend(1, func(b *inventory.Booking) { b.Seq = 0 }) }, "place 0 of 3"},
	"order lacks one":       {func(s *State, _ *inventory.Event) { s.feed.order = s.feed.order[:1] }, "lacks"},
	"delivered what is not": {func(s *State, _ *inventory.Event) { s.feed.subscribers[0].seq = 4 }, "subscriber"},
	"delivered twice": {func(s *State, _ *inventory.Event) {
		s.feed.subscribers = append(s.feed.subscribers, s.feed.subscribers[0])
	}, "subscriber"},
	"feed not begun":          {func(s *State, _ *inventory.Event) { s.feed.begun = false }, "begun"},
	"seats back, not trimmed": {func(_ *State, e *inventory.Event) { e.KeepSeats(2, []uint32{1}) }, "booking 2"},
	"booking cancelled": {func(_ *State, e *inventory.Event) {
		e.Vacate(1, []uint32{1})
		e.Amend(1, func(b *inventory.Booking) { b.State = inventory.BookingCancelled })
	}, "it is in state 2, but its checkout in state 2"},
}

func TestCheckFindsWhatWasPlantedInSales(t *testing.T) {
	for name, tc := range plantedSales {
		t.Run(name, func(t *testing.T) {
			s := restored(t, snapshotOf(t, fourCheckouts(t).s))
			tc.plant(s, s.Event(0))
			if err := s.Check(); err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Fatalf("Check says %v, want something about %q", err, tc.want)
			}
		})
	}
}

// Check finds a table that is due later than one of its pages.
func TestCheckFindsALateTable(t *testing.T) {
	w := newWorld(t, 10)
	for n := range uint32(table.RecordsInPage) {
		w.ok(w.pay(w.ok(w.hold(0)).Number))
		w.ok(w.report(n+1, ReportDeclined))
	}
	due := w.s.checkouts.Due
	w.s.checkouts.Due++
	if err := w.s.Check(); err == nil || !strings.Contains(err.Error(), "due") {
		t.Errorf("Check says %v", err)
	}
	w.s.checkouts.Due = due
}

func TestForgedSalesAreRefused(t *testing.T) {
	good := snapshotOf(t, fourCheckouts(t).s)
	for name, change := range map[string]func(fs []snapFrame) []snapFrame{
		"no feed": func(fs []snapFrame) []snapFrame { i := lastFrame(fs, frameFeed); return append(fs[:i:i], fs[i+1:]...) },
		"no checkouts": func(fs []snapFrame) []snapFrame {
			i := lastFrame(fs, frameCheckouts)
			return append(fs[:i:i], fs[i+1:]...)
		},
		"checkouts twice": func(fs []snapFrame) []snapFrame {
			i := lastFrame(fs, frameCheckouts)
			return append(fs[:i:i], append([]snapFrame{fs[i]}, fs[i:]...)...)
		},
		"version 3": func(fs []snapFrame) []snapFrame { fs[0].body[8] = 3; return fs },
		"many hooks": func(fs []snapFrame) []snapFrame {
			fs[lastFrame(fs, frameFeed)].body[16] = MaxSubscribers + 1
			return fs
		},
	} {
		t.Run(name, func(t *testing.T) {
			b := forge(change(splitFrames(t, good)))
			if s, err := Restore(bytes.NewReader(b), nil, 0); !errors.Is(err, ErrBadSnapshot) || s != nil {
				t.Fatalf("accepted, or another error: %v", err)
			}
		})
	}
}
