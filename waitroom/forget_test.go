package waitroom

import (
	"bytes"
	"errors"
	"flag"
	"math"
	"os"
	"slices"
	"testing"

	"github.com/usherhq/usher/shard/network"
)

var update = flag.Bool("update", false, "rewrite testdata/last_page.snapshot")

// site is a room that visitors pass through, with a replica that is restored from a snapshot whenever the two are compared.
type site struct {
	t           *testing.T
	inv         *stock
	rs, replica *Rooms
	*Room
	now      int64
	visitors uint64
}

func newSite(t *testing.T, change func(*Config)) *site {
	c := Config{MaxActive: 5000, NewPerMinute: MaxCount, FirstUse: maxSpan, Session: maxSpan, Standalone: true}
	change(&c)
	s := &site{t: t, inv: newStock(), now: 1}
	s.rs, s.Room = newRoomOf(t, s.inv, c)
	s.replica = thaw(t, freeze(t, s.rs), s.inv)
	return s
}

func (s *site) do(c Command) Result {
	s.replica.Apply(s.now, c)
	return s.rs.Apply(s.now, c)
}

// join lets a new visitor join.
func (s *site) join(e Entrant) uint32 {
	s.t.Helper()
	s.visitors++
	e.ID = ident(s.visitors)
	var c Command = &Join{Entrants: []Entrant{e}, Marked: true}
	if s.cfg.Invited {
		c = &JoinInvited{Invitees: []Invitee{{Entrant: e, Code: "season17", Holder: "ada"}}}
	}
	got := s.do(c)
	if got.Err != nil || !got.Joined[0].New {
		s.t.Fatalf("visitor %d: %+v", s.visitors, got)
	}
	return got.Joined[0].Ticket
}

// pass lets visitors join and leave, and then does all that is due.
func (s *site) pass(visitors int) {
	for range visitors {
		s.do(&Leave{Ticket: s.join(Entrant{})})
	}
	s.settle()
}

func (s *site) settle() {
	for s.rs.Due(s.now) {
		s.do(&Admit{Limit: 4096, Shared: true})
	}
}

// compare checks both copies, and returns their snapshot.
func (s *site) compare() []byte {
	s.t.Helper()
	if err := errors.Join(s.rs.Check(), s.replica.Check()); err != nil {
		s.t.Fatal(err)
	}
	snapshot := freeze(s.t, s.rs)
	if !bytes.Equal(snapshot, freeze(s.t, s.replica)) {
		s.t.Fatal("the replica differs")
	}
	s.replica = thaw(s.t, snapshot, s.inv)
	return snapshot
}

// skipTo moves the room on as if visitors had passed and been forgotten, and lets the visitor with the next number join. The newest page
// must be full, and nobody may wait.
func (s *site) skipTo(lap, newest uint32) uint32 {
	skipped := uint64(lap)*maxTickets + uint64(newest) - s.newestArrival()
	for _, r := range []*Room{s.Room, s.replica.Room(0)} {
		r.forgotten += skipped
		r.lanes[0].origin += skipped
		r.lap = lap
		r.tickets = newest
		r.extendPages(r.highestNumber() / ticketsInPage)
	}
	return s.join(Entrant{})
}

func (s *site) wantState(n uint32, want TicketState) {
	s.t.Helper()
	if got, _, ok := s.State(n); !ok || got != want {
		s.t.Errorf("ticket %d has state %d (exists: %v), want %d", n, got, ok, want)
	}
}

func TestGateStaysSmall(t *testing.T) {
	s := newSite(t, func(*Config) {})
	stays := s.join(Entrant{})
	s.pass(8*ticketsInPage - 1)
	snapshot := len(s.compare())
	memory := s.Bytes()

	// A rush waits while the room is paused, and then gives up.
	s.do(&Set{Mask: SetState, State: Paused})
	var rush []uint32
	for range 64 * ticketsInPage {
		rush = append(rush, s.join(Entrant{}))
	}
	s.compare()
	for _, n := range rush {
		s.do(&Leave{Ticket: n})
	}
	s.settle()
	if got := len(s.compare()); got > snapshot+8 || s.Bytes() > memory+8000 {
		t.Errorf("the snapshot has grown from %d to %d bytes, and the memory from %d to %d", snapshot, got, memory, s.Bytes())
	}
	if info := s.Info(s.now); info.Joined != 72*ticketsInPage || info.Over != info.Joined-1 {
		t.Errorf("%d have joined, and %d are over", info.Joined, info.Over)
	}
	s.wantState(stays, Admitted)
	s.wantState(rush[len(rush)-spentOfGate*ticketsInPage], GaveUp)
	s.wantState(rush[0], Forgotten)
}

func TestForgottenTicketStaysEnded(t *testing.T) {
	s := newSite(t, func(*Config) {})
	s.pass(4 * ticketsInPage)
	first := TicketRef{Ticket: 1}
	digest := s.rs.Digest()
	for _, c := range []struct {
		Command
		want error
	}{
		{&Enter{TicketRef: first}, ErrSessionOver},
		{&Visit{TicketRef: first, Session: 1, Idle: 5}, ErrSessionOver},
		{&Leave{Ticket: 1}, nil},
		{&SetContact{TicketRef: first, Contact: Contact{Email: "ada@example.com"}}, nil},
	} {
		if err := s.do(c.Command).Err; err != c.want || s.rs.Digest() != digest {
			t.Errorf("%T: %v, want %v and no change", c.Command, err, c.want)
		}
	}
	again := s.do(&Join{Entrants: []Entrant{{ID: ident(1)}}}).Joined[0]
	if again != (Joined{Ticket: 4*ticketsInPage + 1, New: true}) {
		t.Errorf("its holder joins again: %+v", again)
	}
	s.wantState(1, Forgotten)
	s.compare()
}

func TestWhichRoomsForget(t *testing.T) {
	for name, c := range map[string]struct {
		standalone bool
		end        int64
		keeps      int
	}{
		"a gate":                        {true, 0, spentOfGate},
		"a standalone room with an end": {true, 100, spentOfSale},
		"a room with seats":             {false, 0, spentOfSale},
	} {
		s := newSite(t, func(cfg *Config) { cfg.Standalone = c.standalone })
		s.inv.ends[0] = c.end
		s.spent = make([]uint64, c.keeps+1)
		if got := s.pagesToForget(1); got != 1 {
			t.Errorf("%s forgets %d of %d pages", name, got, len(s.spent))
		}
		if c.end != 0 && s.rs.Due(c.end) {
			t.Errorf("%s has work when it may be archived", name)
		}
	}
}

func TestStoredRoomForgetsAfterTheUpgrade(t *testing.T) {
	s := newSite(t, func(*Config) {})
	for _, rs := range []*Rooms{s.rs, s.replica} {
		rs.FollowVersion(func() uint32 { return ForgetVersion - 1 })
	}
	s.pass(12 * ticketsInPage)
	s.do(&Admit{Limit: 4096, Shared: true})
	s.wantState(1, GaveUp)
	s.compare()

	s.rs.FollowVersion(func() uint32 { return ForgetVersion })
	s.do(&Admit{Limit: 4096, Shared: true})
	s.wantState(4096, Forgotten)
	s.wantState(4097, GaveUp) // the work of one step is bounded
	s.settle()
	s.wantState(10*ticketsInPage, Forgotten)
	s.compare()
}

func TestDrawIsNeverForgotten(t *testing.T) {
	s := newSite(t, func(c *Config) {
		c.Lobby = true
		c.OpensAt = 10
	})
	for range 30 {
		s.join(Entrant{})
	}
	s.now = 10
	s.settle()
	entrants := func() (list []DrawEntry) {
		s.Entrants(1, math.MaxInt, func(e DrawEntry) { list = append(list, e) })
		return list
	}
	before := entrants()
	for n := range uint32(30) {
		s.do(&Leave{Ticket: n + 1})
	}
	s.pass(6 * ticketsInPage)
	s.wantState(ticketsInPage+1, Forgotten)
	if after := entrants(); len(after) != 30 || !slices.Equal(after, before) {
		t.Errorf("the entrants were %v, and are %v", before, after)
	}
	s.compare()
}

func TestInvitationOutlivesItsHoldersTickets(t *testing.T) {
	s := newSite(t, func(c *Config) { c.Invited = true })
	s.do(&Invite{List: []Invitation{{Code: "season17"}}})
	for range 5 * ticketsInPage {
		s.visitors = 0
		s.do(&Leave{Ticket: s.join(Entrant{})})
	}
	s.settle()
	s.wantState(1, GaveUp)
	s.wantState(ticketsInPage+1, Forgotten)
	s.compare()
	if err := s.do(&Withdraw{Code: "season17"}).Err; err != nil {
		t.Fatal(err)
	}
	s.settle()
	s.wantState(1, Forgotten)
	s.compare()
}

// The snapshot is also where the test of ticket ids in engine/internal/core/queue begins.
func TestSnapshotOfTheLastPage(t *testing.T) {
	const path = "testdata/last_page.snapshot"
	s := newSite(t, func(*Config) {})
	s.skipTo(0, maxTickets-ticketsInPage)
	snapshot := s.compare()
	if *update {
		if err := os.WriteFile(path, snapshot, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if stored, err := os.ReadFile(path); err != nil || !bytes.Equal(stored, snapshot) {
		t.Errorf("the format of snapshots has changed (%v)", err)
	}
}

// After lap 31, the stored slots and all 32-bit counts wrap around too.
func TestNumbersAreGivenAgain(t *testing.T) {
	for _, lap := range []uint32{0, 31} {
		s := newSite(t, func(*Config) {})
		stays := s.join(Entrant{})
		s.pass(5*ticketsInPage - 1)
		s.skipTo(lap, maxTickets-ticketsInPage)
		s.do(&Set{Mask: SetState, State: Paused})
		if _, _, ok := s.State(ticketsInPage + 1); ok {
			t.Errorf("lap %d: a number that is about to be given again still names its old ticket", lap)
		}

		// A line forms across the end of the ring. It skips the page of the visitor who stays.
		var line []uint32
		for range ticketsInPage + 9 {
			line = append(line, s.join(Entrant{}))
		}
		if got := line[ticketsInPage-2:][:2]; !slices.Equal(got, []uint32{maxTickets, ticketsInPage + 1}) {
			t.Fatalf("lap %d: the numbers are %v", lap, got)
		}
		s.compare()
		firstOrdinal := uint64(lap+1)*maxTickets - ticketsInPage + 2
		for _, r := range []*Room{s.Room, s.replica.Room(0)} {
			for i, n := range line {
				if got, _ := r.Ticket(n, s.now); got.Position != uint32(i+1) || got.Ordinal != firstOrdinal+uint64(i) {
					t.Fatalf("lap %d: number %d in line is %+v", lap, i+1, got)
				}
			}
			lane := r.Outline(s.now, Outline{}).Lanes[0]
			if want := []Run{{firstOrdinal - 1, 0}, {uint64(len(line)), uint64(len(line))}}; !slices.Equal(lane.Runs, want) || lane.Fronts[0] != firstOrdinal {
				t.Errorf("lap %d: the outline is %+v", lap, lane)
			}
		}
		numbering := s.Numbering(new(Numbering))
		laps := []uint32{numbering.Lap(stays), numbering.Lap(maxTickets), numbering.Lap(ticketsInPage + 1), numbering.Lap(9 * ticketsInPage)}
		if !slices.Equal(laps, []uint32{0, lap, lap + 1, lap + 1}) {
			t.Errorf("lap %d: the tickets have the laps %v", lap, laps)
		}

		// The line is admitted in its order, and a restore begins an era in the new lap.
		s.do(&Set{Mask: SetState | SetMaxActive, MaxActive: 2 + ticketsInPage})
		s.settle()
		s.wantState(line[ticketsInPage-1], Admitted)
		s.wantState(line[ticketsInPage], Waiting)
		if err := errors.Join(s.rs.BeginEra([32]byte{1}), s.replica.BeginEra([32]byte{1})); err != nil {
			t.Fatal(err)
		}
		s.compare()
		if era := s.replica.Room(0).eras[1]; era.Lap != lap+1 || era.First != ticketsInPage+11 {
			t.Errorf("lap %d: the era is %+v", lap, era)
		}
	}
}

func TestOrderOfArrivalHoldsAcrossLaps(t *testing.T) {
	s := newSite(t, func(c *Config) { c.MaxActive = 1 })
	inside := s.skipTo(31, maxTickets-ticketsInPage)
	s.pass(ticketsInPage - 200)
	guest := Entrant{Mark: network.NewMark(7, false)}
	var guests []uint32
	for range 199 {
		guests = append(guests, s.join(guest))
	}
	newest, own := s.rs.AddParty(s.now, 0, ident(s.visitors), nil, "")
	later := s.join(guest)
	s.wantState(maxTickets, Deferred)
	s.wantState(later, Deferred)
	s.do(&Leave{Ticket: later})
	s.join(Entrant{})
	s.compare()

	// The party waits for the tickets before the end of the ring, and for none after it.
	for _, n := range slices.Backward(guests) {
		s.do(&Leave{Ticket: n})
	}
	if !s.rs.HoldsUp(0, newest, own) {
		t.Error("the party overtakes an older ticket")
	}
	s.do(&Leave{Ticket: inside})
	if s.rs.HoldsUp(0, newest, own) {
		t.Error("the party waits for a newer ticket")
	}
	s.compare()
}

func TestStragglerKeepsLittle(t *testing.T) {
	s := newSite(t, func(*Config) {})
	s.do(&Set{Mask: SetState, State: Paused})
	waits := s.join(Entrant{})
	s.pass(8*ticketsInPage - 1)
	memory := s.Bytes()
	for range 8 {
		s.pass(8 * ticketsInPage)
	}
	if s.Bytes() > memory+64*ticketsInPage/2 {
		t.Errorf("the memory has grown from %d to %d bytes", memory, s.Bytes())
	}
	s.compare()
	s.wantState(waits, Waiting)

	for _, r := range []*Room{s.Room, s.replica.Room(0)} {
		r.lanes[0].extend(maxLaneSpan)
	}
	s.pass(ticketsInPage)
	if state, _, _ := s.State(waits); state.live() || s.Bytes() > memory+8000 {
		t.Errorf("beyond maxLaneSpan the ticket has state %d, and the room %d bytes", state, s.Bytes())
	}
}
