//go:build slow

package cluster

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/process"
)

// shopBackend is one of a shop's backends, which sells seats of its own row at any node. It gets a caller's key while it sells.
type shopBackend struct {
	t       *testing.T
	nodes   []*process.Node
	row     int
	secret  atomic.Pointer[string] // nil: it has no key yet
	trusted *atomic.Bool           // calls without a key still work
	sold    atomic.Int64
	crossed atomic.Int64 // repeated requests of which one had a key, and the other none
	rng     *rand.Rand
}

// credentials returns the secret for a call. A backend that is being replaced still has calls without the key.
func (p *shopBackend) credentials() string {
	secret := p.secret.Load()
	if secret == nil || p.trusted.Load() && p.rng.IntN(3) == 0 {
		return ""
	}
	return *secret
}

// call sends a request until it is answered, each time at another node, and then once more. Both responses must be the same.
func (p *shopBackend) call(w process.Request) (string, bool) {
	w.Key = fmt.Sprintf("row-%d-%x", p.row, p.rng.Uint64())
	var first process.Response
	var with string
	answers := 0
	for end := time.Now().Add(process.Timeout); answers < 2; {
		if time.Now().After(end) {
			p.t.Errorf("row %d: %+v was not answered", p.row, w)
			return "", false
		}
		w.Secret = p.credentials()
		n := p.nodes[p.rng.IntN(len(p.nodes))]
		a, err := n.Public().Do(w)
		switch v, said := verdictOf(a, err); {
		case v == notApplied || v == unknown:
			time.Sleep(20 * time.Millisecond) // the node is being restarted
			continue
		case v == wasRefused:
			p.t.Errorf("row %d: %+v at %s was refused: %s", p.row, w, n.ID, said)
			return "", false
		}
		answers++
		if answers == 1 {
			first = a
			with = w.Secret
		} else if a.Identity() != first.Identity() {
			p.t.Errorf("row %d: %+v was answered by %s, and at first by %s", p.row, w, a.Body, first.Body)
			return "", false
		}
		if answers == 2 && (with == "") != (w.Secret == "") {
			p.crossed.Add(1)
		}
	}
	return first.Body, true
}

// sell sells the row's seats of an event, one after the other.
func (p *shopBackend) sell(event string, until <-chan struct{}) {
	for n := range process.Seats {
		select {
		case <-until:
			return
		default:
		}
		seat := process.Seat(p.row, n)
		said, ok := p.call(process.Request{Method: http.MethodPost, Path: "/v1/reservations", Body: fmt.Sprintf(`{"event_id":%q,"seat_ids":[%q],"holder_id":"row-%d"}`, event, seat, p.row)})
		var h process.Hold
		if !ok || json.Unmarshal([]byte(said), &h) != nil {
			return
		}
		if _, ok := p.call(process.Request{Method: http.MethodPost, Path: "/v1/bookings", Body: fmt.Sprintf(`{"hold_id":%q,"fencing_token":%d,"payment":{"method":"sandbox"}}`, h.HoldID, h.Token)}); !ok {
			return
		}
		p.sold.Add(1)
		time.Sleep(time.Duration(p.rng.IntN(200)) * time.Millisecond)
	}
}

// TestShopMovesToKeys moves a shop that sells without keys to keys, one backend after the other, and then restarts the nodes
// without --trust-callers. No call fails, and a request that is repeated across the step gets its first response.
func TestShopMovesToKeys(t *testing.T) {
	t.Parallel()
	c := process.Start(t, process.Config{Flags: []string{"--trust-callers"}})
	write := func(w process.Request) string { return c.Nodes[0].Public().Must(t, http.StatusCreated, w, nil).Body }
	for _, w := range process.Hall(process.Events[:1]) {
		write(w)
	}
	var trusted atomic.Bool
	trusted.Store(true)
	stop := make(chan struct{})
	var programs []*shopBackend
	var selling sync.WaitGroup
	for row := range 6 {
		p := &shopBackend{t: t, nodes: c.Nodes, row: row, trusted: &trusted, rng: rand.New(rand.NewPCG(uint64(row), 1))}
		programs = append(programs, p)
		selling.Go(func() { p.sell(process.Events[0], stop) })
	}
	sells := func(by *shopBackend) {
		t.Helper()
		had := by.sold.Load()
		c.Eventually(func() error {
			if by.sold.Load() == had && had < process.Seats && !t.Failed() {
				return fmt.Errorf("row %d has sold no seat since", by.row)
			}
			return nil
		})
	}
	var key struct{ Secret string }
	if err := json.Unmarshal([]byte(write(process.Request{Method: http.MethodPost, Path: "/v1/keys", Body: `{"name":"web-shop","role":"shop"}`})), &key); err != nil || key.Secret == "" {
		t.Fatalf("%v: no secret", err)
	}
	for _, p := range programs {
		sells(p)
		p.secret.Store(&key.Secret)
	}
	sells(programs[0])
	trusted.Store(false)
	sells(programs[0]) // calls that began without the key are over
	for _, n := range c.Nodes {
		n.Stop(t)
		n.Flags = slices.DeleteFunc(slices.Clone(n.Flags), func(f string) bool { return f == "--trust-callers" })
		n.Start(t)
		c.WaitReady(n)
		sells(programs[0])
	}
	close(stop)
	selling.Wait()
	sold, crossed := int64(0), int64(0)
	for _, p := range programs {
		sold = sold + p.sold.Load()
		crossed = crossed + p.crossed.Load()
	}
	t.Logf("%d seats sold, %d requests repeated across the step", sold, crossed)
	if sold == 0 || crossed == 0 {
		t.Errorf("%d seats were sold, and %d requests repeated across the step", sold, crossed)
	}
	for _, n := range c.Nodes {
		n.Public().Must(t, http.StatusUnauthorized, process.Post("/v1/reservations", `{"event_id":"`+process.Events[0]+`","seat_ids":["29-1"],"holder_id":"ann"}`), nil)
	}
}
