//go:build slow

package engine_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/objectstore/storetest"
)

const (
	incidentLimit = 3  // seats and places per holder
	incidentPit   = 20 // places in the pit of houseChart
)

// purchase is the model of a claim for one seat or one standing place, and of what became of it.
type purchase struct {
	venue   string
	request engine.HoldRequest
	hold    string
	booking string
	state   string // held, released, booked, listed or resold
	erased  bool
}

func (p *purchase) hasPlace() bool { return p.state == "held" || p.state == "booked" }

// incidentSale changes an engine and its model alike. Two organizers have an event each, with a waiting room, a limit per holder,
// a standing area and resale.
type incidentSale struct {
	t      *testing.T
	rng    *rand.Rand
	clock  *enginetest.Clock
	cfg    engine.Config
	e      *engine.Engine
	store  *storetest.Memory
	events map[string]string // by venue
	all    []*purchase
	seen   map[string]int
}

// TestSaleSurvivesIncidents interleaves a random sale with panics, restarts, erasures and restores. After each step, the seats,
// limits, holders and retries must be as the model has them.
func TestSaleSurvivesIncidents(t *testing.T) {
	t.Parallel()
	var seen []map[string]int // by seed
	for seed := range uint64(6) {
		seen = append(seen, map[string]int{})
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			s := openIncidentSale(t, seed, seen[seed])
			incidents := []func(){s.panicAndSkip, s.erase, s.restoreStore, s.restoreFile, s.restart}
			for i := range 150 {
				if i%10 == 9 {
					incidents[s.rng.IntN(len(incidents))]()
				} else {
					s.sell(s.venue())
				}
				s.compare()
			}
		})
	}
	t.Cleanup(func() {
		for _, what := range []string{"skip", "restart while halted", "erased", "store", "file", "limit", "taken", "resold", "retry"} {
			if !slices.ContainsFunc(seen, func(run map[string]int) bool { return run[what] > 0 }) {
				t.Errorf("no run had %q: %v", what, seen)
			}
		}
	})
}

func openIncidentSale(t *testing.T, seed uint64, seen map[string]int) *incidentSale {
	s := &incidentSale{t: t, rng: rand.New(rand.NewPCG(seed, 1)), clock: enginetest.NewClock(time.Now()), events: map[string]string{}, seen: seen}
	s.open(t.TempDir())
	putChart(t, s.e, "house", houseChart())
	for _, venue := range []string{"hall", "opera"} {
		spec := eventAt(venue, 1)
		spec.ChartID = "house"
		spec.Prices = map[string]engine.Money{"stalls": euros(1000), "circle": euros(0)}
		spec.WaitingRoom = waitingRoom(nil)
		spec.Limits = &engine.Limits{PerHolder: incidentLimit}
		s.events[venue] = must(s.e.CreateEvent(t.Context(), spec))(t).EventID
	}
	return s
}

// open opens a data directory, with a backup to a new location.
func (s *incidentSale) open(dir string) {
	s.store = new(storetest.Memory)
	s.cfg = engine.Config{Dir: dir, Groups: 2, Clock: s.clock, Backup: shipTo(s.store)}
	s.e = start(s.t, s.cfg)
}

func (s *incidentSale) venue() string  { return []string{"hall", "opera"}[s.rng.IntN(2)] }
func (s *incidentSale) holder() string { return fmt.Sprint("buyer-", s.rng.IntN(5)) }

// where returns the purchases of a venue that satisfy ok.
func (s *incidentSale) where(venue string, ok func(*purchase) bool) []*purchase {
	return slices.DeleteFunc(slices.Clone(s.all), func(p *purchase) bool { return p.venue != venue || !ok(p) })
}

func (s *incidentSale) sell(venue string) {
	t := s.t
	ctx := organizer(s.t, venue)
	open := s.where(venue, (*purchase).hasPlace)
	if len(open) == 0 || s.rng.IntN(5) < 2 {
		s.claim(venue)
		return
	}
	switch p := open[s.rng.IntN(len(open))]; {
	case p.state == "held" && s.rng.IntN(5) == 0:
		noError(t, s.e.Release(ctx, engine.ReleaseRequest{HoldID: p.hold}))
		p.state = "released"
	case p.state == "held":
		p.booking = must(s.e.Book(ctx, engine.BookRequest{HoldID: p.hold, PaymentMethod: "sandbox"}))(t).BookingID
		p.state = "booked"
		for _, seller := range s.where(venue, func(q *purchase) bool {
			return q.state == "listed" && slices.Equal(q.request.SeatIDs, p.request.SeatIDs)
		}) {
			seller.state = "resold"
			s.seen["resold"]++
		}
	case p.request.SeatIDs != nil:
		must(s.e.GiveBack(ctx, engine.ResaleRequest{BookingID: p.booking}))(t)
		p.state = "listed"
	}
	enginetest.Drain(t, s.e)
}

func (s *incidentSale) claim(venue string) {
	r := engine.HoldRequest{EventID: s.events[venue], HolderID: s.holder(), IdempotencyKey: fmt.Sprint(s.rng.Uint64())}
	if s.rng.IntN(4) == 0 {
		r.Areas = pit(1)
	} else {
		r.SeatIDs = []string{fmt.Sprint("A-", 1+s.rng.IntN(10))}
	}
	has := s.where(venue, func(p *purchase) bool { return p.hasPlace() && !p.erased && p.request.HolderID == r.HolderID })
	rivals := s.where(venue, func(p *purchase) bool { return p.hasPlace() && slices.Equal(p.request.SeatIDs, r.SeatIDs) })
	atLimit := len(has) >= incidentLimit
	taken := len(rivals) >= incidentPit || r.SeatIDs != nil && len(rivals) > 0
	if atLimit && taken {
		return // either rejection would be right
	}
	p := join(s.t, s.e, r.EventID, r.HolderID)
	eventually(s.t, "the admission", func() bool {
		s.clock.Advance(10 * time.Millisecond)
		p = positionOf(s.t, s.e, p.Ticket)
		return p.State == engine.QueueAdmitted
	})
	r.AdmissionToken = p.AdmissionToken
	switch h, err := s.e.Hold(organizer(s.t, venue), r); {
	case atLimit:
		wantIs(s.t, "a claim over the limit", err, engine.ErrLimitExceeded)
		s.seen["limit"]++
	case taken:
		wantIs(s.t, "a claim for a taken seat", err, engine.ErrSeatsUnavailable)
		s.seen["taken"]++
	default:
		noError(s.t, err)
		s.all = append(s.all, &purchase{venue: venue, request: r, hold: h.HoldID, state: "held"})
	}
}

func (s *incidentSale) restart() { s.reopen(engine.SkipRequest{}) }

// reopen restarts the engine, and waits until each group is ready or has halted at the command that pending names. A group
// that has no snapshot since an earlier skip replays that panic, and the engine is ready while the group resumes. That a
// group shows no panic is not enough: it may be about to halt.
func (s *incidentSale) reopen(pending engine.SkipRequest) {
	s.e = reopen(s.t, s.e, s.cfg)
	eventually(s.t, "all groups have replayed their logs", func() bool {
		return !slices.ContainsFunc(s.e.Admin().Status(), func(g engine.GroupStatus) bool {
			return !g.Ready && (g.Panic == nil || g.Group != pending.Group || g.Panic.Entry != pending.Entry)
		})
	})
}

// panicAndSkip halts the group of one organizer, while the other one sells.
func (s *incidentSale) panicAndSkip() {
	halted := s.venue()
	other := map[string]string{"hall": "opera", "opera": "hall"}[halted]
	skip := haltGroupOf(s.t, s.e, s.events[halted])
	wantIs(s.t, "a read of the halted group", errOf(s.e.SeatMap(s.t.Context(), s.events[halted], 0)), engine.ErrHalted)
	if s.rng.IntN(2) == 0 {
		s.reopen(skip)
		s.seen["restart while halted"]++
	}
	s.claim(other)
	must(s.e.Admin().SkipCommand(s.t.Context(), skip))(s.t)
	s.seen["skip"]++
}

// erase has one organizer erase a buyer, whom the other one still knows.
func (s *incidentSale) erase() {
	venue := s.venue()
	holder := s.holder()
	if got := must(s.e.Admin().Erase(organizer(s.t, venue), engine.EraseRequest{HolderID: holder}))(s.t); got.Status == engine.ErasureErasing {
		s.t.Fatalf("not erased: %+v", got)
	}
	for _, p := range s.where(venue, func(p *purchase) bool { return p.request.HolderID == holder }) {
		p.erased = true
		s.seen["erased"]++
	}
}

func (s *incidentSale) restoreStore() {
	s.restore(engine.BackupSource{Store: s.store})
	s.seen["store"]++
}

// restoreFile restores a backup file that is older than an erasure.
func (s *incidentSale) restoreFile() {
	file := backupOf(s.t, s.e)
	s.erase()
	s.restore(engine.BackupSource{Store: s.store, File: bytes.NewReader(file)})
	s.seen["file"]++
}

// restore replaces the engine by a restored one.
func (s *incidentSale) restore(from engine.BackupSource) {
	noError(s.t, s.e.Admin().FlushBackup(s.t.Context()))
	noError(s.t, s.e.Close())
	dir := filepath.Join(s.t.TempDir(), "restored")
	if r := must(engine.RestoreFrom(s.t.Context(), from, dir, engine.RestoreOptions{Live: true}))(s.t); len(r.Warnings) > 0 {
		s.t.Errorf("warnings: %q", r.Warnings)
	}
	s.open(dir)
}

func (s *incidentSale) compare() {
	for venue, event := range s.events {
		s.compareSeats(venue, event)
	}
	for _, p := range s.all {
		s.comparePurchase(p)
	}
	if len(s.all) > 0 {
		p := s.all[s.rng.IntN(len(s.all))]
		if h, err := s.e.Hold(organizer(s.t, p.venue), p.request); err != nil || h.HoldID != p.hold || p.erased && h.HolderID == p.request.HolderID {
			s.t.Fatalf("a late retry of %+v: %+v, %v", p, h, err)
		}
		s.seen["retry"]++
	}
}

func (s *incidentSale) compareSeats(venue, event string) {
	want := map[string]engine.SeatStatus{}
	standing := 0
	for _, p := range s.where(venue, (*purchase).hasPlace) {
		if p.request.SeatIDs == nil {
			standing++
		} else {
			want[p.request.SeatIDs[0]] = map[string]engine.SeatStatus{"held": engine.SeatHeld, "booked": engine.SeatBooked}[p.state]
		}
	}
	seats := seatMap(s.t, s.e, event)
	for i, id := range idsOf(houseChart()) {
		if status, taken := want[id]; taken && seats.Status(i) != status || !taken && seats.Status(i) != engine.SeatAvailable {
			s.t.Fatalf("%s: seat %s is %v; the model has %v", venue, id, seats.Status(i), want)
		}
	}
	if got := readCounts(s.t, s.e, event).Areas[0]; int(got.Held+got.Booked) != standing {
		s.t.Fatalf("%s: the pit has %+v, want %d taken", venue, got, standing)
	}
}

func (s *incidentSale) comparePurchase(p *purchase) {
	t := s.t
	ctx := organizer(s.t, p.venue)
	holders := []string{must(s.e.HoldByID(ctx, p.hold))(t).HolderID}
	if p.booking != "" {
		holders = append(holders, must(s.e.BookingByID(ctx, p.booking))(t).HolderID)
	}
	for _, got := range holders {
		if p.erased && !strings.HasPrefix(got, "erased-") || !p.erased && got != p.request.HolderID {
			t.Fatalf("%+v has the holder %q", p, got)
		}
	}
	if want, ok := map[string]engine.ResaleStatus{"listed": engine.ResaleOnSale, "resold": engine.ResaleSold}[p.state]; ok {
		if got := must(s.e.Resale(ctx, p.booking))(t).Items; len(got) != 1 || got[0].Status != want {
			t.Fatalf("%+v is listed as %+v", p, got)
		}
	}
}
