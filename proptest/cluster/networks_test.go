//go:build slow

package cluster

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/process"
)

// script is the guests of one IP address, who call through each gateway in turn.
type script struct {
	*cluster
	address string
	calls   int
}

// send retries a request until it has a definite response.
func (s *script) send(w process.Request) (got process.Response) {
	s.calls++
	w.Header = map[string]string{"X-Forwarded-For": s.address}
	s.Eventually(func() (err error) {
		got, err = process.API{Base: s.Gateways[s.calls%len(s.Gateways)].API}.Do(w)
		return process.Unless(err == nil && got.Status < 500, "%s %s: %d %v", w.Method, w.Path, got.Status, err)
	})
	return got
}

// asNewGuest sends a request with a new guest's token.
func (s *script) asNewGuest(w process.Request) process.Response {
	var guest struct{ Token string }
	got := s.send(process.Post("/v1/guests", fmt.Sprintf(`{"event_id":%q}`, process.Events[0])))
	if err := json.Unmarshal([]byte(got.Body), &guest); err != nil || guest.Token == "" {
		s.T.Fatalf("no guest: %d %s", got.Status, got.Body)
	}
	w.Secret = guest.Token
	w.Key = "only"
	return s.send(w)
}

// takeAll claims pairs of seats of one event and joins the line of another, each so many times. It returns how many claims were granted.
func (s *script) takeAll(tries int) (granted int) {
	for range tries {
		switch got := s.asNewGuest(process.Post("/v1/reservations", fmt.Sprintf(`{"event_id":%q,"best":{"quantity":2}}`, process.Events[0]))); got.Status {
		case http.StatusCreated:
			granted++
		case http.StatusTooManyRequests:
		default:
			s.T.Fatalf("a claim got %d %s", got.Status, got.Body)
		}
		if got := s.asNewGuest(process.Post("/v1/events/"+process.Events[1]+"/queue", `{}`)); got.Status >= 300 {
			s.T.Fatalf("a join got %d %s", got.Status, got.Body)
		}
	}
	return granted
}

// TestSharesHoldThroughGatewaysAndAFailover plays a script against three gateways, each of which has another node as its first.
func TestSharesHoldThroughGatewaysAndAFailover(t *testing.T) {
	t.Parallel()
	const mailPerRecipient = 4 // below the rate limit of one gateway
	mail := []string{"--mail", "file://" + t.TempDir(), "--mail-from", "tickets@example.org", "--mail-per-recipient", fmt.Sprint(mailPerRecipient)}
	c := newCluster(t, process.Config{Shards: 1, Flags: mail})
	const guests = `,"guest_checkout":true,"prices":{"seat":{"amount":0,"currency":"EUR"}}`
	room := guests + `,"onsale_at":"2030-12-01T10:00:00Z","waiting_room":{"max_active":10,"new_per_minute":60}`
	for _, w := range append(process.Hall(nil), process.CreateEvent(process.Events[0], guests), process.CreateEvent(process.Events[1], room)) {
		c.Nodes[0].Public().Must(t, http.StatusCreated, w, nil)
	}
	key, admin := c.CreateKey("gateway"), c.CreateKey("admin")
	for i := range c.Nodes {
		c.StartGatewayWith([]string{"--trusted-proxy", "127.0.0.0/8"}, key, c.Nodes[i], c.Nodes[(i+1)%len(c.Nodes)])
	}
	greedy := &script{cluster: c, address: "203.0.113.7"}
	honest := &script{cluster: c, address: "198.51.100.9"}
	codes := 0
	askForCodes := func(s *script, n int) {
		for range n {
			got := s.send(process.Post("/v1/guests/codes", fmt.Sprintf(`{"event_id":%q,"email":"stranger@example.org"}`, process.Events[0])))
			if got.Status == http.StatusAccepted {
				codes++
			}
		}
	}

	const anonymousShare = process.Rows * process.Seats / 20 / 2
	granted := greedy.takeAll(10)
	askForCodes(greedy, 3)
	leader := c.Leader(1)
	leader.Kill(t)
	granted += greedy.takeAll(20)
	askForCodes(greedy, 6)
	leader.Start(t)
	c.WaitReady(leader)
	granted += greedy.takeAll(6)
	askForCodes(greedy, 6)
	if 2*granted != anonymousShare || codes != mailPerRecipient {
		t.Errorf("the script holds %d seats and has caused %d codes, want %d and %d", 2*granted, codes, anonymousShare, mailPerRecipient)
	}
	askForCodes(honest, 1)
	if honest.takeAll(1) != 1 || codes != mailPerRecipient+1 {
		t.Error("the script has locked out another network")
	}

	c.AwaitApplied(c.Nodes)
	for _, n := range c.Nodes {
		var room engine.Room
		if err := (process.API{Base: n.API, Secret: admin.Secret}).Read("/v1/events/"+process.Events[1]+"/room", &room); err != nil {
			t.Fatal(err)
		}
		if room.Deferred != 36-7 {
			t.Errorf("node %s has deferred %d of the script's 36 tickets", n.ID, room.Deferred)
		}
	}
}
