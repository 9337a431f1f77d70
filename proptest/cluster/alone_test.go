//go:build slow

package cluster

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/proptest/chance"
	"github.com/usherhq/usher/proptest/process"
)

// TestKill runs the real binary under load and kills it with SIGKILL at a random moment,
// USHER_PROPTEST_KILLS times (default 3). After each restart every acknowledged hold and booking
// exists, and no seat was granted twice. Half of the clients share one websocket. A request that got no response has a single outcome
// when it is retried with its key. At the end `usher check` verifies the data directory.
func TestKill(t *testing.T) {
	seed := uint64(chance.FirstSeed(t))
	rng := rand.New(rand.NewPCG(seed, 0))
	c := process.Start(t, process.Config{Alone: true})
	n := c.Nodes[0]
	shop := newKillShop(t, n)
	for round := range chance.FromEnv(t, "USHER_PROPTEST_KILLS", 3) {
		pending := shop.crowd(t, rng, func() {
			time.Sleep(300*time.Millisecond + time.Duration(rng.IntN(1200))*time.Millisecond)
			// On a slow disk there is little to lose yet.
			enough := func() error {
				return process.Unless(shop.held() >= 50*(round+1) && int(shop.booked.Load()) >= 7*(round+1), "too few holds or bookings")
			}
			if err := process.Poll(enough); err != nil {
				t.Error(err)
			}
			n.Kill(t)
		})
		n.Start(t)
		c.WaitReady(n)
		for _, p := range pending {
			shop.resolve(t, p)
		}
		shop.verify(t)
		t.Logf("round %d: %d holds, %d bookings acknowledged so far; %d writes were cut off", round, len(shop.holds), shop.booked.Load(), len(pending))
		if t.Failed() {
			return
		}
	}
	n.Stop(t)
	c.Check(n)
}

const killClients = 24

// killShop records what the clients were told. The server has to agree with it.
type killShop struct {
	api     process.API
	sockets *process.Sockets // for every other client
	booked  atomic.Int32

	mu    sync.Mutex
	owner map[string]string        // event and seat → hold that has it
	holds map[string]*process.Hold // by hold_id; each belongs to one client, or to the test between rounds
	acks  []killAck                // some responses, whose requests are retried later
}

// killAck is a request and its response.
type killAck struct {
	write  process.Request
	answer process.Response
}

func newKillShop(t *testing.T, n *process.Node) *killShop {
	shop := &killShop{api: n.Public(), sockets: &process.Sockets{}, owner: map[string]string{}, holds: map[string]*process.Hold{}}
	t.Cleanup(shop.sockets.Close)
	for _, w := range process.Hall(process.Events) {
		shop.api.Must(t, 201, w, nil)
	}
	return shop
}

// crowd lets clients buy until kill has returned, and returns the requests that got no
// answer.
func (s *killShop) crowd(t *testing.T, rng *rand.Rand, kill func()) []*killPending {
	var clients sync.WaitGroup
	results := make([]*killPending, killClients)
	for i := range results {
		api := s.api
		if i%2 == 1 {
			api.Sockets = s.sockets
		}
		c := &killClient{shop: s, api: api, t: t, rng: rand.New(rand.NewPCG(rng.Uint64(), uint64(i))), name: fmt.Sprintf("client-%d", i)}
		clients.Go(func() { results[i] = c.shopUntilCut() })
	}
	kill()
	clients.Wait()
	var pending []*killPending
	for _, p := range results {
		if p != nil {
			pending = append(pending, p)
		}
	}
	return pending
}

// resolve retries a request that got no response, twice. Both responses must show the same outcome.
func (s *killShop) resolve(t *testing.T, p *killPending) {
	first, err := s.api.Do(p.write)
	if err != nil {
		t.Fatalf("repeating %s %s: %v", p.write.Method, p.write.Path, err)
	}
	if first.Status >= 500 {
		t.Errorf("repeating %s %s with its key: %d %s", p.write.Method, p.write.Path, first.Status, first.Body)
	}
	p.then(first)
	if first.Status < 300 {
		s.checkSameAnswer(t, killAck{p.write, first})
	}
}

// checkSameAnswer retries a request, which must get the same response.
func (s *killShop) checkSameAnswer(t *testing.T, a killAck) {
	again, err := s.api.Do(a.write)
	if err != nil || again.Status != a.answer.Status || again.Identity() != a.answer.Identity() {
		t.Errorf("%s %s %s\nonce:  %d %s\nagain: %d %s, %v", a.write.Method, a.write.Path, a.write.Body,
			a.answer.Status, a.answer.Body, again.Status, again.Body, err)
	}
}

// verify compares everything that was acknowledged with what the server answers now.
func (s *killShop) verify(t *testing.T) {
	var readers errgroup.Group
	readers.SetLimit(killClients)
	for _, h := range s.holds {
		readers.Go(func() error {
			s.verifyHold(t, h)
			return nil
		})
	}
	_ = readers.Wait() // the readers report errors to t
	for _, a := range s.acks {
		s.checkSameAnswer(t, a)
	}
	s.acks = nil
	for _, id := range process.Events {
		s.verifySeats(t, id)
	}
}

func (s *killShop) verifyHold(t *testing.T, want *process.Hold) {
	var got process.Hold
	if !s.read(t, "/v1/reservations/"+want.HoldID, &got) {
		return
	}
	// The end of a released or booked hold is not compared, because no response had it.
	if want.Status != "held" {
		got.ExpiresAt = want.ExpiresAt
	}
	got.BookingID = want.BookingID
	if fmt.Sprint(got) != fmt.Sprint(*want) {
		t.Errorf("a hold was acknowledged as %v, but after the restart it is %v", *want, got)
	}
	if want.Status != "booked" {
		return
	}
	var b struct {
		HoldID  string   `json:"hold_id"`
		SeatIDs []string `json:"seat_ids"`
		Status  string   `json:"status"`
	}
	if s.read(t, "/v1/bookings/"+want.BookingID, &b) && (b.HoldID != want.HoldID || b.Status != "booked" || fmt.Sprint(b.SeatIDs) != fmt.Sprint(want.SeatIDs)) {
		t.Errorf("booking %s of hold %v was acknowledged, but after the restart it is %v", want.BookingID, *want, b)
	}
}

func (s *killShop) read(t *testing.T, path string, into any) bool {
	err := s.api.Read(path, into)
	if err != nil {
		t.Error(err)
	}
	return err == nil
}

// verifySeats checks that each seat has the status of its owner's hold, and that all others are available.
func (s *killShop) verifySeats(t *testing.T, eventID string) {
	seats, err := seatsAt(s.api, eventID)
	if err != nil {
		t.Error(err)
	}
	for seat, status := range seats {
		want := "available"
		if h := s.holds[s.owner[seat]]; h != nil {
			want = h.Status
		}
		if status != want {
			t.Errorf("seat %s is %s, but was acknowledged as %s", seat, status, want)
		}
	}
}

func (s *killShop) held() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.holds)
}
