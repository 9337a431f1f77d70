//go:build slow

package cluster

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/process"
)

// buyWithRetries retries through elections.
func buyWithRetries(api process.API, event, seat, holder, order string) (b engine.Booking, err error) {
	var hold process.Hold
	send := func(path, body string, into any) error {
		return process.Poll(func() error {
			_, err := api.Expect(http.StatusCreated, process.Request{Method: "POST", Path: path, Body: body, Key: event + seat}, into)
			return err
		})
	}
	if err = send("/v1/reservations", fmt.Sprintf(`{"event_id":%q,"seat_ids":[%q],"holder_id":%q}`, event, seat, holder), &hold); err == nil {
		err = send("/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"sandbox"}%s}`, hold.HoldID, order), &b)
	}
	return b, err
}

// A person is erased during a sale, while one of three nodes is down.
func TestErasureLeavesAllDisks(t *testing.T) {
	c := process.Start(t, process.Config{Flags: []string{"--erase-within", "6s"}})
	api := c.Nodes[0].Public()
	down := c.Nodes[2]
	events := process.Events[:2]
	for _, r := range process.Hall(events) {
		api.Must(t, http.StatusCreated, r, nil)
	}
	var erased engine.Booking
	for _, event := range events {
		erased = must(buyWithRetries(api, event, "0-0", "Zebulon Quux", `,"email":"zebulon@example.org","names":{"0-0":"Xanthippe Quux"},"metadata":{"phone":"555-0199"}`))
		must(buyWithRetries(api, event, "0-1", "keepme", `,"email":"keepme@example.org"`))
	}
	patched := must(buyWithRetries(api, events[0], "0-2", "customer-7", `,"email":"wilhelmina@example.org"`))
	api.Must(t, http.StatusOK, process.Post("/v1/bookings/import", fmt.Sprintf(`{"items":[{"event_id":%q,"seat_ids":["0-3"],"order_reference":"1","email":"Yolanda@example.org"}]}`, events[1])), nil)
	api.Must(t, http.StatusOK, process.Request{
		Method: "PATCH", Path: "/v1/bookings/" + erased.BookingID, Body: `{"order_reference":"W-1"}`, Header: map[string]string{"Usher-Reason": "Zebulon has called"},
	}, nil) // the audit log now names the person
	c.AwaitApplied(c.Nodes)
	gone := []string{"zebulon", "xanthippe", "555-0199", "yolanda", "wilhelmina"}
	for _, word := range gone {
		wantOnDisk(t, down.Dir, ".wal", word)
	}
	wantOnDisk(t, down.Dir, "groups/00", "zebulon")
	down.Kill(t)

	var sale sync.WaitGroup
	var stop atomic.Bool
	var sold []engine.Booking
	sale.Go(func() {
		for n := 0; !stop.Load() && n < (process.Rows-1)*process.Seats; n++ {
			b, err := buyWithRetries(c.Nodes[1].Public(), events[n%2], process.Seat(1+n/process.Seats, n%process.Seats), "crowd", "")
			sold = append(sold, b)
			if err != nil {
				t.Error(err)
				return
			}
		}
	})
	defer sale.Wait()
	defer stop.Store(true)
	var erasures []engine.Erasure
	for _, body := range []string{`{"holder_id":"Zebulon Quux"}`, `{"email":"yolanda@EXAMPLE.org"}`} {
		var e engine.Erasure
		c.Eventually(func() error {
			_, err := api.Expect(http.StatusAccepted, process.Request{Method: "POST", Path: "/v1/erasures", Body: body, Key: fmt.Sprint(len(erasures))}, &e)
			return err
		})
		erasures = append(erasures, e)
	}
	api.Must(t, http.StatusOK, process.Request{Method: "PATCH", Path: "/v1/bookings/" + patched.BookingID, Body: `{"email":null}`}, nil)
	awaitPending := func(want ...string) {
		for _, e := range erasures {
			c.Eventually(func() error {
				var now engine.Erasure
				err := api.Read("/v1/erasures/"+e.ErasureID, &now)
				return process.Unless(err == nil && slices.Equal(now.PendingNodes, want) && (now.Status == engine.ErasureDone) == (want == nil), "%+v, %v", now, err)
			})
		}
	}
	awaitPending(down.ID)
	for _, n := range c.Running() {
		wantErased(t, n.Dir, gone[:4]...)
		c.Eventually(func() error {
			return process.Unless(filesWith(t, n.Dir, gone[4]) == nil, "%s has the patched address", n.ID)
		})
		wantOnDisk(t, n.Dir, "state.bin", "keepme@example.org")
	}
	c.Eventually(func() error {
		out, _ := c.Usher("cluster", "status", "--admin", c.Nodes[0].Ops) // it fails while a node is down
		return process.Unless(strings.Contains(out, "missed its deadline on "+down.ID), "no warning: %s", out)
	})

	down.Start(t)
	c.Eventually(func() error { _, err := down.Admin().Expect(http.StatusOK, process.Get("/readyz"), nil); return err })
	wantErased(t, down.Dir, gone...) // at the moment at which it is ready
	awaitPending()
	stop.Store(true)
	sale.Wait()

	for _, n := range c.Nodes { // from the purged files
		n.Kill(t)
	}
	for _, n := range c.Nodes {
		n.Start(t)
	}
	c.AwaitApplied(c.Nodes)
	for _, was := range append(sold, erased) {
		var b engine.Booking
		if err := down.Public().Read("/v1/bookings/"+was.BookingID, &b); err != nil || b.Tickets[0].TicketID != was.Tickets[0].TicketID {
			t.Fatalf("%+v has become %+v: %v", was, b, err)
		}
	}
	t.Logf("%d bookings were made meanwhile", len(sold))
	for _, n := range c.Nodes {
		n.Stop(t)
		wantErased(t, n.Dir, gone...)
		for _, word := range gone {
			if strings.Contains(strings.ToLower(n.LogFrom(0)), word) {
				t.Errorf("%s has logged %q", n.ID, word)
			}
		}
	}
	c.Inspect(c.Nodes)
}
