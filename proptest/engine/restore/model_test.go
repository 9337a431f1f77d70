//go:build slow

package restore

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/objectstore/storetest"
	"github.com/usherhq/usher/proptest/internal/property"
)

const seats = 100

// model is the sale at one moment.
type model struct {
	at      time.Time
	events  []string
	orders  []order
	revoked map[string]bool // by key ID
}

// order is a hold on the same seat in one or more events, and what became of it.
type order struct {
	events        []string
	seat          int
	hold, booking string
	state         string // held, released, booked, cancelled
}

func (m *model) clone() model {
	return model{m.at, slices.Clone(m.events), slices.Clone(m.orders), maps.Clone(m.revoked)}
}

func (m *model) status(event string, seat int) engine.SeatStatus {
	for _, o := range m.orders {
		if o.seat == seat && slices.Contains(o.events, event) && o.state == "held" {
			return engine.SeatHeld
		} else if o.seat == seat && slices.Contains(o.events, event) && o.state == "booked" {
			return engine.SeatBooked
		}
	}
	return engine.SeatAvailable
}

// sale changes an engine and its model alike.
type sale struct {
	model
	t     *testing.T
	d     property.Dice
	cfg   engine.Config
	e     *engine.Engine
	clock *enginetest.Clock
	store *storetest.Memory
	past  []model
}

// TestRestoreToRandomMoments plays a random sale over three groups, with restarts, outages of the store and new snapshots. A restore to
// any moment must then have exactly what the model had.
func TestRestoreToRandomMoments(t *testing.T) {
	first := property.FirstSeed(t)
	for seed := range property.Rounds(t, "USHER_PROPTEST_RESTORES", 1, 20) {
		t.Run(fmt.Sprint("seed ", first+seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { playAndRestore(t, uint64(first+seed)) })
		})
	}
}

func playAndRestore(t *testing.T, seed uint64) {
	s := &sale{t: t, d: property.Seeded(seed), clock: enginetest.NewClock(time.Now()), store: new(storetest.Memory)}
	s.revoked = map[string]bool{}
	s.cfg = engine.Config{Dir: t.TempDir(), Groups: 3, Clock: s.clock, Backup: fast(s.store)}
	s.cfg.Backup.SnapshotEvery = 15 * time.Second
	s.e = enginetest.OpenOnDisk(t, enginetest.WithConfig(s.cfg))
	for range 3 {
		s.addEvent()
	}
	for s.settle(); len(s.past) < 40; s.settle() {
		if len(s.past) == 20 { // checkpoints are made in the background, and some restores must begin with a later one
			s.clock.Advance(s.cfg.Backup.SnapshotEvery)
			enginetest.Eventually(t, "a second checkpoint", func() bool { return len(s.store.Names("checkpoints/")) >= 2 })
		}
		s.clock.Advance(time.Duration(1+s.d.Roll(2000)) * time.Millisecond)
		s.step()
	}
	noError(t, s.e.Close())
	for i := range s.past {
		s.verify(i)
	}
	for range 2 {
		s.compare(s.d.Roll(len(s.past)))
	}
}

// settle waits until the step has had all its effects, and notes the moment.
func (s *sale) settle() {
	enginetest.Drain(s.t, s.e)
	flush(s.t, s.e)
	s.at = s.clock.Now()
	s.past = append(s.past, s.clone())
}

func (s *sale) step() {
	ctx := s.t.Context()
	held, booked := s.find("held"), s.find("booked")
	switch n := s.d.Roll(20); {
	case n < 6 && held != nil:
		held.booking = must(s.e.Book(ctx, engine.BookRequest{HoldID: held.hold, PaymentMethod: "sandbox"}))(s.t).BookingID
		held.state = "booked"
	case n == 6 && held != nil:
		noError(s.t, s.e.Release(ctx, engine.ReleaseRequest{HoldID: held.hold}))
		held.state = "released"
	case n < 9 && booked != nil:
		must(s.e.CancelBooking(ctx, engine.CancelRequest{BookingID: booked.booking}))(s.t)
		booked.state = "cancelled"
	case n == 9:
		s.addEvent()
	case n == 10:
		s.changeKeys()
	case n == 11:
		noError(s.t, s.e.Close())
		s.e = enginetest.OpenOnDisk(s.t, enginetest.WithConfig(s.cfg))
	case n == 12:
		s.store.SetFault(away)
		s.hold()
		s.store.SetFault(nil)
	default:
		s.hold()
	}
}

func (s *sale) find(state string) *order {
	var found []*order
	for i := range s.orders {
		if s.orders[i].state == state {
			found = append(found, &s.orders[i])
		}
	}
	if len(found) == 0 {
		return nil
	}
	return property.Pick(s.d, found...)
}

func (s *sale) addEvent() { s.events = append(s.events, newEvent(s.t, s.e, len(s.events))) }

func (s *sale) changeKeys() {
	for id, revoked := range s.revoked {
		if !revoked {
			must(s.e.Access().Revoke(s.t.Context(), id))(s.t)
			s.revoked[id] = true
			return
		}
	}
	key := must(s.e.Access().Create(s.t.Context(), access.NewKey{Name: fmt.Sprint("shop", len(s.revoked)), Role: access.Shop}))(s.t)
	s.revoked[key.KeyID] = false
}

// hold holds a seat that nobody has had, in up to three events.
func (s *sale) hold() {
	first := s.d.Roll(len(s.events))
	seat := len(s.orders)
	o := order{seat: seat, state: "held"}
	r := engine.HoldRequest{HolderID: fmt.Sprint("buyer", seat)}
	for i := range 1 + s.d.Roll(3) {
		o.events = append(o.events, s.events[(first+i)%len(s.events)])
		r.Items = append(r.Items, engine.ItemRequest{EventID: o.events[i], SeatIDs: []string{fmt.Sprintf("%c-%d", 'A'+seat/10, seat%10+1)}})
	}
	o.hold = must(s.e.Hold(s.t.Context(), r))(s.t).HoldID
	s.orders = append(s.orders, o)
}

// source asks for a random time at which the model past[i] held.
func (s *sale) source(i int) engine.BackupSource {
	span := time.Hour
	if i+1 < len(s.past) {
		span = s.past[i+1].at.Sub(s.past[i].at)
	}
	return engine.BackupSource{Store: s.store, At: s.past[i].at.Add(time.Duration(s.d.Roll(int(span.Microseconds()))) * time.Microsecond)}
}

// verify compares the totals of a rehearsal.
func (s *sale) verify(i int) {
	from := s.source(i)
	m := &s.past[i]
	want := engine.Totals{Events: len(m.events)}
	for _, o := range m.orders {
		switch n := uint64(len(o.events)); o.state {
		case "held":
			want.Holds += n
			want.Held += n
		case "booked":
			want.Bookings += n
			want.Booked += n
		}
	}
	r := must(engine.VerifyFrom(s.t.Context(), from))(s.t)
	if got := totals(r); got != want || r.Cut.After(from.At) || len(r.Warnings) > 0 {
		s.t.Fatalf("moment %d at %v: the cut at %v has %+v, want %+v; warnings: %q", i, from.At, r.Cut, got, want, r.Warnings)
	}
}

// compare restores a moment, and compares every seat, order and key, also those of the future.
func (s *sale) compare(i int) {
	ctx := s.t.Context()
	t := s.t
	m := &s.past[i]
	e, _ := restore(t, s.source(i), engine.Config{Clock: enginetest.NewClock(m.at)})
	for n, event := range s.events {
		got, err := e.SeatMap(ctx, event, 0)
		if exists := n < len(m.events); exists != (err == nil) || !exists && !errors.Is(err, engine.ErrUnknownEvent) {
			t.Fatalf("moment %d: event %s should exist: %v, but: %v", i, event, exists, err)
		}
		for seat := 0; err == nil && seat < seats; seat++ {
			if want := m.status(event, seat); got.Status(seat) != want {
				t.Errorf("moment %d: seat %d of %s is %v, want %v", i, seat, event, got.Status(seat), want)
			}
		}
	}
	for n, o := range s.orders {
		if _, err := e.HoldByID(ctx, o.hold); (err == nil) != (n < len(m.orders)) {
			t.Errorf("moment %d has %d holds, but hold %d: %v", i, len(m.orders), n, err)
		}
		if o.booking == "" {
			continue
		}
		b, err := e.BookingByID(ctx, o.booking)
		if exists := n < len(m.orders) && m.orders[n].booking != ""; exists != (err == nil) {
			t.Errorf("moment %d: booking %d should exist: %v, but: %v", i, n, exists, err)
		} else if exists && ((b.CancelledAt != nil) != (m.orders[n].state == "cancelled") || max(len(b.Items), 1) != len(o.events)) {
			t.Errorf("moment %d: booking %d is %+v, want %+v", i, n, b, m.orders[n])
		}
	}
	revoked := map[string]bool{}
	for _, k := range must(e.Access().Keys(ctx))(t) {
		revoked[k.KeyID] = !k.RevokedAt.IsZero()
	}
	for id := range m.revoked {
		m.revoked[id] = s.revoked[id] // later revocations count too
	}
	if !maps.Equal(revoked, m.revoked) {
		t.Errorf("moment %d: the revoked keys are %v, want %v", i, revoked, m.revoked)
	}
	noError(t, e.Close())
}
