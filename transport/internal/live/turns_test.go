package live

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

const testTick = 50 * time.Millisecond

// crowd is a hub whose ticks and changes the test makes itself. Its clients check each delta against a plain copy of the event.
type crowd struct {
	*testing.T
	hub     *hub
	rng     *rand.Rand
	state   map[int]int // seats by index, and areas by ^index
	clients []*mapClient
	sent    int // deltas in the last tick
}

type mapClient struct {
	*crowd
	sub     *seatSub
	has     map[int]int
	version uint64
	deltas  int
}

func (c *mapClient) end(int, string) {}

func (c *mapClient) frame(f frame) {
	var m struct {
		Delta struct {
			From, To     uint64
			Seats, Areas [][2]int
		}
	}
	err := json.Unmarshal(f.message.data, &m)
	for i, s := range m.Delta.Seats {
		c.has[s[0]] = s[1]
		if i > 0 && s[0] <= m.Delta.Seats[i-1][0] {
			c.Fatalf("the seats of %s do not ascend", f.message.data)
		}
	}
	for _, a := range m.Delta.Areas {
		c.has[^a[0]] = a[1]
	}
	if err != nil || m.Delta.From != c.version || !maps.Equal(c.has, c.state) {
		c.Fatalf("%s takes a client at %d to %v, want %v", f.message.data, c.version, c.has, c.state)
	}
	c.version = m.Delta.To
	c.deltas++
	c.sent++
}

func withBudget(t *testing.T, frames int, test func(t *testing.T, crowdOf func(normal, low int) *crowd)) {
	synctest.Test(t, func(t *testing.T) {
		l := serve(t, enginetest.Open(t), 1<<20)
		events := 0
		l.limits.Frames = frames
		l.limits.Tick = testTick
		test(t, func(n, m int) *crowd {
			events++
			c := &crowd{T: t, hub: newHub(l, fmt.Sprint(events), engine.Cursor{}, nil), rng: rand.New(rand.NewPCG(1, 2)), state: map[int]int{}}
			for _, p := range append(make([]priority, n), slices.Repeat([]priority{low}, m)...) {
				c.join(p)
			}
			return c
		})
	})
}

func (c *crowd) join(p priority) {
	client := &mapClient{crowd: c, has: maps.Clone(c.state), version: c.hub.version}
	conn := newSinkConn(c.Context(), c.hub.server, false, client)
	client.sub = &seatSub{conn: conn, hub: c.hub, priority: p}
	c.hub.addFollower(client.sub)
	c.clients = append(c.clients, client)
}

func (c *crowd) tick(change bool) {
	c.sent = 0
	c.hub.handleOps()
	d := engine.Delta{From: c.hub.version, To: c.hub.version}
	if change {
		seat := c.rng.IntN(16)
		status := c.rng.IntN(4)
		area := c.rng.IntN(3)
		free := c.rng.IntN(99)
		c.state[seat] = status
		c.state[^area] = free
		d.To = d.From + 2
		d.Seats = []engine.SeatChange{{Seat: uint32(seat), Status: engine.SeatStatus(status)}}
		d.Areas = []engine.AreaFree{{Index: uint32(area), Free: free}}
	}
	c.hub.sendToFollowers(seatUpdate{version: d.To, sinceHub: d})
}

func (c *crowd) idle(d time.Duration) {
	for range d / testTick {
		time.Sleep(testTick)
		c.tick(false)
	}
}

// sell changes the events in every tick, and counts their clients' deltas from zero.
func sell(d time.Duration, crowds ...*crowd) {
	for _, c := range crowds {
		for _, client := range c.clients {
			client.deltas = 0
		}
	}
	for range d / testTick {
		time.Sleep(testTick)
		for _, c := range crowds {
			c.tick(true)
		}
	}
}

func TestRatesFollowTheCrowd(t *testing.T) {
	type event struct{ normal, low, ofNormal, ofLow int } // followers, and the deltas that each gets in five seconds
	for name, events := range map[string][]event{
		"a small sale":            {{15, 5, 100, 100}},
		"a crowd":                 {{200, 0, 10, 0}},
		"choosers first":          {{60, 200, 20, 4}},
		"the rest for the others": {{2, 90, 100, 20}},
		"nobody chooses":          {{0, 200, 0, 10}},
		"small beside large":      {{5, 0, 100, 0}, {150, 0, 5, 0}, {50, 0, 15, 0}},
	} {
		t.Run(name, func(t *testing.T) {
			withBudget(t, 400, func(t *testing.T, crowdOf func(int, int) *crowd) {
				var crowds []*crowd
				for _, e := range events {
					crowds = append(crowds, crowdOf(e.normal, e.low))
				}
				sell(2*time.Second, crowds...)
				sell(5*time.Second, crowds...)
				for i, e := range events {
					for _, c := range crowds[i].clients {
						if want := []int{e.ofNormal, e.ofLow}[c.sub.priority]; c.deltas < want-1 || c.deltas > want+1 {
							t.Fatalf("event %d, priority %d: %d deltas, want %d", i, c.sub.priority, c.deltas, want)
						}
					}
				}
			})
		})
	}
}

func TestOnlyALoneChangeGoesToAllAtOnce(t *testing.T) {
	withBudget(t, 400, func(t *testing.T, crowdOf func(int, int) *crowd) {
		c := crowdOf(200, 0)
		for range 2 {
			sell(testTick, c)
			if c.sent != 200 {
				t.Fatalf("a lone change went to %d", c.sent)
			}
			for range 30 {
				sell(testTick, c)
				if c.sent != 20 {
					t.Fatalf("%d deltas in a tick of a busy sale, want 20", c.sent)
				}
			}
			c.idle(time.Second)
		}
	})
}

func TestPromptnessEnds(t *testing.T) {
	withBudget(t, 20, func(t *testing.T, crowdOf func(int, int) *crowd) {
		c := crowdOf(200, 0)
		sell(time.Second, c)
		buyer := c.clients[0]
		buyer.sub.hurry()
		sell(time.Second, c)
		if buyer.deltas != promptDeltas {
			t.Errorf("%d deltas after a write", buyer.deltas)
		}
		buyer.sub.hurry()
		c.idle(testTick)
		if buyer.version != c.hub.version {
			t.Error("the map is old after a write that changed nothing")
		}
		c.idle(promptFor)
		sell(time.Second, c)
		if buyer.deltas != 0 {
			t.Errorf("%d deltas long after a write", buyer.deltas)
		}
	})
}

func TestTurnsLoseNothing(t *testing.T) {
	withBudget(t, 30, func(t *testing.T, crowdOf func(int, int) *crowd) {
		c := crowdOf(20, 20)
		for range 8 {
			for range 100 {
				i := c.rng.IntN(len(c.clients))
				p := priority(c.rng.IntN(2))
				switch s := c.clients[i].sub; c.rng.IntN(6) {
				case 0:
					s.hurry()
				case 1:
					c.hub.post(op{verb: prioritize, sub: s, priority: p})
				case 2:
					c.hub.post(op{verb: leave, sub: s})
					c.clients = slices.Delete(c.clients, i, i+1)
					c.join(p)
				}
				time.Sleep(testTick)
				c.tick(c.rng.IntN(3) > 0)
			}
			c.idle(7 * time.Second)
			if slices.ContainsFunc(c.clients, func(m *mapClient) bool { return m.version != c.hub.version }) || len(c.hub.turns.backlog.seats) > 0 {
				t.Fatal("changes are left over")
			}
		}
	})
}
