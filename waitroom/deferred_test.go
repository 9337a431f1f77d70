package waitroom

import (
	"testing"

	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/opcode"
)

// crowd is a room whose guests have marks. It is restored from its snapshot and checked after each step.
type crowd struct {
	*testing.T
	rs      *Rooms
	inv     *stock
	rules   network.Rules
	now     int64
	joined  uint64
	version uint32
}

func newCrowd(t *testing.T, cfg Config) *crowd {
	c := &crowd{T: t, inv: newStock(), now: 1, version: opcode.Newest}
	c.rs = New(c.inv)
	if _, err := c.rs.Open(c.now, &OpenRoom{ID: "event/x", Config: cfg}); err != nil {
		t.Fatal(err)
	}
	c.reload()
	return c
}

func (c *crowd) reload() {
	c.Helper()
	if err := c.rs.Check(); err != nil {
		c.Fatal(err)
	}
	sum := c.rs.Digest()
	c.rs = thaw(c, freeze(c, c.rs), c.inv)
	c.rs.FollowGuestRules(func(uint32) network.Rules { return c.rules })
	c.rs.FollowVersion(func() uint32 { return c.version })
	if c.rs.Digest() != sum {
		c.Fatal("the restored room has another digest")
	}
}

// join returns the tickets of n new guests with a mark; 0 for each who was refused.
func (c *crowd) join(n int, mark network.Mark) (tickets []uint32) {
	c.Helper()
	entrants := make([]Entrant, n)
	for i := range entrants {
		c.joined++
		entrants[i] = Entrant{ID: ident(c.joined), Mark: mark}
	}
	joined, err := c.rs.Join(c.now, &Join{Entrants: entrants, Marked: true})
	if err != nil {
		c.Fatal(err)
	}
	for _, j := range joined {
		tickets = append(tickets, j.Ticket)
	}
	c.reload()
	return tickets
}

func (c *crowd) step(ms int64) {
	c.Helper()
	c.now += ms
	for c.rs.Due(c.now) {
		c.rs.Step(c.now, 100)
	}
	c.reload()
}

func (c *crowd) want(state TicketState, count int, tickets []uint32) {
	c.Helper()
	got := 0
	for _, n := range tickets {
		if stateOf(c.rs.Room(0), n) == state {
			got++
		}
	}
	if got != count {
		c.Fatalf("%d of %d tickets are in state %d, want %d", got, len(tickets), state, count)
	}
}

var (
	script, scriptConfirmed = network.NewMark(7, false), network.NewMark(7, true)
	longSessions            = Config{MaxActive: 40, NewPerMinute: 60_000, FirstUse: 600_000, Session: 600_000}
)

func TestDeferredTicketsAreNotDrawn(t *testing.T) {
	cfg := longSessions
	cfg.OpensAt = 1000
	cfg.Lobby = true
	cfg.MaxActive = 1
	c := newCrowd(t, cfg)
	bots := c.join(2000, script)
	for id := range network.ID(100) {
		c.join(1, network.NewMark(100+id, false))
	}
	neighbors := c.join(8, scriptConfirmed)
	c.want(InLobby, network.LeastEntries/2, bots)
	c.want(InLobby, network.LeastEntries/2, neighbors)

	c.step(1000)
	drawn := 0
	c.rs.Room(0).Entrants(1, 10_000, func(DrawEntry) { drawn++ })
	if drawn != 100+network.LeastEntries {
		t.Errorf("%d tickets were drawn", drawn)
	}

	// A place of the network goes to its confirmed guest, behind all who were drawn.
	if err := c.rs.Leave(c.now, &Leave{0, bots[0]}); err != nil {
		t.Fatal(err)
	}
	c.reload()
	if info, _ := c.rs.Room(0).Ticket(neighbors[7], c.now); info.State != Waiting || int(info.Ordinal) != drawn+1 {
		t.Errorf("the deferred neighbor is %+v", info)
	}
	c.want(Deferred, 2000-network.LeastEntries/2, bots)
}

func TestShareGrowsWithTheCrowd(t *testing.T) {
	cfg := longSessions
	cfg.OpensAt = 1000
	cfg.Lobby = true
	c := newCrowd(t, cfg)
	c.join(1900, 0)
	c.want(InLobby, 99, c.join(200, scriptConfirmed)) // 5 % of 1,999
	c.want(InLobby, 200, c.join(200, network.NewMark(0, false)))

	c.rules.Percent = 100
	c.want(InLobby, 200, c.join(200, network.NewMark(8, false)))
}

func TestDeferredTicketsFillOnlyHalfOfAnIdleRoom(t *testing.T) {
	c := newCrowd(t, longSessions)
	campus := c.join(100, script)
	c.step(1000)
	c.want(Admitted, 20, campus)

	others := c.join(20, 0)
	c.step(1000)
	c.want(Admitted, 20, others)

	for range 10 {
		c.step(longSessions.FirstUse)
	}
	c.want(Deferred, 0, campus)
}

func TestTooManyDeferredTickets(t *testing.T) {
	c := newCrowd(t, longSessions)
	var last []uint32
	for range MaxDeferred/2000 + 1 {
		last = c.join(2000, script)
	}
	if last[network.LeastEntries/2-1] == 0 || last[network.LeastEntries/2] != 0 {
		t.Errorf("the last tickets are %v", last[:network.LeastEntries])
	}
	c.want(Admitted, 1, c.join(1, scriptConfirmed))
}

func TestExcludedGuestsAreBarredAtTheirTurn(t *testing.T) {
	cfg := longSessions
	cfg.OpensAt = 1000
	cfg.Lobby = true
	c := newCrowd(t, cfg)
	anonymous := c.join(50, script)
	confirmed := c.join(2, network.NewMark(8, true))
	ofShop := c.join(2, 0)
	c.rules.NoAnonymous = true
	c.step(1000)
	c.step(1000)
	c.want(Barred, 50, anonymous)
	c.want(Admitted, 4, append(confirmed, ofShop...))
}

func TestBarringSharesTheBudgetOfALogEntry(t *testing.T) {
	c := newCrowd(t, longSessions)
	c.rules.NoAnonymous = true
	var tickets []uint32
	for range 4 {
		tickets = append(tickets, c.join(2000, script)...)
	}
	barred := func() uint32 { return c.rs.Room(0).inState[Barred] }
	c.now += 1000
	before := barred()
	for _, n := range tickets[len(tickets)-200:] {
		if err := c.rs.Leave(c.now, &Leave{0, n}); err != nil {
			t.Fatal(err)
		}
	}
	if n := barred() - before; n > offerWork {
		t.Errorf("one log entry has barred %d tickets", n)
	}

	for c.rs.Due(c.now) {
		c.rs.BeginEntry()
		c.rs.Step(c.now, 4096)
	}
	c.reload()
	c.want(Barred, len(tickets)-200, tickets[:len(tickets)-200])
}

func TestMaxActiveCountsAdmissionsAboveAShare(t *testing.T) {
	c := newCrowd(t, Config{MaxActive: 100, NewPerMinute: 6000, FirstUse: 600_000, Session: 600_000})
	campus := c.join(80, script)
	c.step(1000)
	c.want(Admitted, 50, campus)

	c.step(1000)
	others := c.join(60, 0)
	c.step(1000)
	c.want(Admitted, 50, others)

	// The places that the campus gives up go to those who wait, and not to its deferred tickets.
	for _, n := range campus[:10] {
		if err := c.rs.Leave(c.now, &Leave{0, n}); err != nil {
			t.Fatal(err)
		}
	}
	c.step(1000)
	c.want(Admitted, 60, others)
	c.want(Admitted, 40, campus)
}

func TestAdmissionsAboveAShareInOlderClusters(t *testing.T) {
	for version, admitted := range map[uint32]int{ShareTurnsVersion - 1: 20, ShareTurnsVersion: 30} {
		c := newCrowd(t, longSessions)
		c.version = version
		c.join(100, script)
		c.step(1000)
		c.want(Admitted, admitted, c.join(30, 0))

		// After the upgrade, everybody inside counts.
		c.version = opcode.Newest
		c.step(1000)
		c.want(Admitted, 0, c.join(1, 0))
	}
}

func TestNewPerMinuteCountsAdmissionsAboveAShare(t *testing.T) {
	cfg := longSessions
	cfg.MaxActive = 1000
	cfg.NewPerMinute = 30
	c := newCrowd(t, cfg)
	all := c.join(100, script)
	for second := range 59 {
		if second == 40 {
			all = append(all, c.join(100, 0)...)
		}
		c.step(1000)
	}
	c.want(Admitted, 30, all)
}

func TestOneNetworkNeverExceedsMaxActive(t *testing.T) {
	for _, maxActive := range []uint32{1, 2, 15, 40} {
		cfg := longSessions
		cfg.MaxActive = maxActive
		c := newCrowd(t, cfg)
		for range 10 {
			c.join(30, script)
			c.join(3, scriptConfirmed)
			c.step(cfg.FirstUse / 2)
			if inside := c.rs.Room(0).countInside(); inside == 0 || inside > maxActive {
				t.Fatalf("%d are inside a room for %d", inside, maxActive)
			}
		}
	}
}

// The pace is never exceeded, so a newcomer may have to wait for its next admission, but gets that one.
func TestNewcomerGetsTheNextAdmissionOfThePace(t *testing.T) {
	cfg := longSessions
	cfg.MaxActive = 1000
	cfg.NewPerMinute = 30
	c := newCrowd(t, cfg)
	c.join(200, script)
	for range 100 {
		c.step(1000)
	}
	newcomer := c.join(1, 0)
	c.step(2100)
	c.want(Admitted, 1, newcomer)
}
