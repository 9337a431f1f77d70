//go:build slow

package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/proptest/process"
)

// TestKill runs the real binary under load and kills it with SIGKILL at a random moment,
// USHER_KILL_ROUNDS times (default 3). After each restart every acknowledged hold and booking
// exists, and no seat was granted twice. Half of the clients share one websocket. A request that got no answer has a single outcome
// when it is repeated with its key. At the end `usher check` verifies the data folder.
func TestKill(t *testing.T) {
	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	rng := rand.New(rand.NewPCG(seed, 0))
	s := newKillServer(t)
	s.start(t)
	shop := newKillShop(t, s)
	for round := range killRounds(t) {
		pending := shop.crowd(t, rng, func() {
			time.Sleep(300*time.Millisecond + time.Duration(rng.IntN(1200))*time.Millisecond)
			for until := time.Now().Add(process.Patience); shop.held() < 50*(round+1) && time.Now().Before(until); {
				time.Sleep(10 * time.Millisecond) // on a slow disk there is little to lose yet
			}
			s.kill(t)
		})
		s.start(t)
		for _, p := range pending {
			shop.resolve(t, p)
		}
		shop.verify(t)
		t.Logf("round %d: %d holds, %d bookings acknowledged so far; %d writes were cut off", round, len(shop.holds), shop.booked(), len(pending))
		if t.Failed() {
			return
		}
	}
	s.stop(t)
	s.check(t)
	if len(shop.holds) < 100 || shop.booked() < 20 {
		t.Errorf("only %d holds and %d bookings: too few for this test to prove anything", len(shop.holds), shop.booked())
	}
}

func killRounds(t *testing.T) int {
	text := os.Getenv("USHER_KILL_ROUNDS")
	if text == "" {
		return 3
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		t.Fatalf("USHER_KILL_ROUNDS is %q", text)
	}
	return n
}

const killClients = 24

// killShop records what the clients were told. The server has to agree with it.
type killShop struct {
	api     *process.API
	sockets *process.Sockets // for every other client

	mu    sync.Mutex
	owner map[string]string        // event and seat → hold that has it
	holds map[string]*process.Hold // by hold_id; each belongs to one client, or to the test between rounds
	acks  []killAck                // some answers, whose requests are repeated later
}

// killAck is a request and its answer.
type killAck struct {
	write  process.Request
	answer process.Answer
}

func newKillShop(t *testing.T, s *killServer) *killShop {
	shop := &killShop{api: s.api, sockets: &process.Sockets{Patience: s.api.Client.Timeout}, owner: map[string]string{}, holds: map[string]*process.Hold{}}
	t.Cleanup(shop.sockets.Close)
	for _, w := range process.Hall(process.Events) {
		shop.must(t, w, 201)
	}
	return shop
}

func (s *killShop) must(t *testing.T, w process.Request, status int) {
	t.Helper()
	a, err := s.api.Do(w)
	if err != nil || a.Status != status {
		t.Fatalf("%s %s: %d %s, %v", w.Method, w.Path, a.Status, a.Body, err)
	}
}

// crowd lets clients buy until kill has returned, and returns the requests that got no
// answer.
func (s *killShop) crowd(t *testing.T, rng *rand.Rand, kill func()) []*killPending {
	var clients sync.WaitGroup
	results := make([]*killPending, killClients)
	for i := range results {
		api := *s.api
		if i%2 == 1 {
			api.Sockets = s.sockets
		}
		c := &killClient{shop: s, api: &api, t: t, rng: rand.New(rand.NewPCG(rng.Uint64(), uint64(i))), name: fmt.Sprintf("client-%d", i)}
		clients.Go(func() { results[i] = c.shopUntilCut() })
	}
	kill()
	clients.Wait()
	s.api.Client.CloseIdleConnections()
	var pending []*killPending
	for _, p := range results {
		if p != nil {
			pending = append(pending, p)
		}
	}
	return pending
}

// resolve repeats a request that got no answer, twice. Both answers must show the same outcome.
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

// checkSameAnswer repeats a request, which must get the same answer.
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
	// The end of a released or booked hold is not compared, because no answer had it.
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
	a, err := s.api.Do(process.Request{Method: "GET", Path: path})
	if err == nil && a.Status != 200 {
		err = fmt.Errorf("status %d: %s", a.Status, a.Body)
	}
	if err == nil {
		err = json.Unmarshal([]byte(a.Body), into)
	}
	if err != nil {
		t.Errorf("GET %s: %v", path, err)
	}
	return err == nil
}

// verifySeats checks that each seat has the status of its owner's hold, and that all others are available.
func (s *killShop) verifySeats(t *testing.T, eventID string) {
	var m struct {
		Seats []struct {
			SeatID string `json:"seat_id"`
			Status string `json:"status"`
		} `json:"seats"`
	}
	if !s.read(t, "/v1/events/"+eventID+"/seats", &m) {
		return
	}
	if len(m.Seats) != process.Rows*process.Seats {
		t.Errorf("event %s has %d seats", eventID, len(m.Seats))
	}
	for _, seat := range m.Seats {
		want := "available"
		if h := s.holds[s.owner[eventID+" "+seat.SeatID]]; h != nil {
			want = h.Status
		}
		if seat.Status != want {
			t.Errorf("seat %s of %s is %s, it was acknowledged as %s", seat.SeatID, eventID, seat.Status, want)
		}
	}
}

func (s *killShop) held() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.holds)
}

func (s *killShop) booked() (n int) {
	for _, h := range s.holds {
		if h.Status == "booked" {
			n++
		}
	}
	return n
}

// check runs `usher check` on the folder.
func (s *killServer) check(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	out, err := exec.CommandContext(ctx, s.binary, "check", "--data", s.dir, "--json").CombinedOutput()
	if err != nil || !strings.HasPrefix(string(out), `{"ok":true`) {
		t.Errorf("usher check: %v: %.2000s", err, out)
	}
}
