//go:build slow

package cluster

import (
	"fmt"
	"net/http"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/proptest/process"
)

// census finds out who has which seat at a node, from the node's responses about each hold and booking.
type census struct {
	c           *cluster
	l           *load
	node        *process.Node
	stakes      []*stake                   // acknowledged to a client
	open        []*clusterCall             // calls that may have been granted too
	checkStatus func(*stake, string) error // returns an error if a stake cannot have a status
}

// take checks that each seat has the status of the stake that has it. Every other seat must be available, or
// belong to an open call that has all its seats on all its nights.
func (x *census) take() error {
	owned, err := x.owned()
	if err != nil {
		return fmt.Errorf("node %s: %w", x.node.ID, err)
	}
	orphans := map[string]string{}
	for _, event := range x.l.events {
		seats, err := seatsAt(x.node.Public(), event)
		if err != nil {
			return err
		}
		for key, is := range seats {
			switch want := owned[key]; {
			case want == "" && is != "available":
				orphans[key] = is
			case want != "" && is != want:
				return fmt.Errorf("node %s: seat %s is %s, its owner says %s", x.node.ID, key, is, want)
			}
		}
	}
	return x.explain(orphans)
}

// owned reads every stake, and returns the status of each seat that a stake has.
func (x *census) owned() (map[string]string, error) {
	owned := map[string]string{}
	var mu sync.Mutex
	var readers errgroup.Group
	readers.SetLimit(clusterClients)
	for _, s := range x.stakes {
		readers.Go(func() error {
			status, err := x.c.readStake(x.node, s)
			if err == nil {
				err = x.checkStatus(s, status)
			}
			if err != nil {
				return fmt.Errorf("acknowledged as %+v: %w", *s, err)
			}
			if status != "held" && status != "booked" {
				return nil
			}
			mu.Lock()
			defer mu.Unlock()
			for _, key := range s.keys() {
				if owned[key] != "" {
					return fmt.Errorf("a seat may be granted only once, but seat %s has two owners; one is %+v", key, *s)
				}
				owned[key] = status
			}
			return nil
		})
	}
	return owned, readers.Wait()
}

// explain checks that every seat without a stake belongs to an open call that has all its seats.
func (x *census) explain(orphans map[string]string) error {
	whole := map[string]bool{}
	for _, call := range x.open {
		keys := keysOf(call.nights)
		has := func(key string) bool { return orphans[key] == "held" }
		if slices.ContainsFunc(keys, func(key string) bool { return !has(key) }) {
			continue
		}
		for _, key := range keys {
			whole[key] = true
		}
	}
	for key, is := range orphans {
		if !whole[key] {
			return fmt.Errorf("node %s: seat %s is %s, but nobody has it together with the other nights of a stay", x.node.ID, key, is)
		}
	}
	return nil
}

// close repeats the open calls with their keys. After that their outcomes are known: each was granted
// before, or is granted now, or is refused because its seats are taken.
func (x *census) close() error {
	for _, call := range x.open {
		a := x.repeat(call)
		switch a.Status {
		case http.StatusCreated:
		case http.StatusConflict:
			continue
		default:
			return fmt.Errorf("a call repeated with its key must be granted or refused, but returned %d %s: %v", a.Status, a.Body, call)
		}
		s, err := call.granted(a)
		if err != nil {
			return fmt.Errorf("%w in the response to the repeated %v", err, call)
		}
		s.status = "held"
		if !slices.ContainsFunc(x.stakes, func(o *stake) bool { return o.hold == s.hold }) {
			x.stakes = append(x.stakes, s)
		}
	}
	x.open = nil
	return nil
}

// repeat retries a call until it gets a definite response, because a bundle that was begun and abandoned
// may be undone at this moment.
func (x *census) repeat(call *clusterCall) (a process.Response) {
	x.c.T.Helper()
	x.c.Eventually(func() (err error) {
		a, err = x.node.Public().Do(call.write)
		if v, _ := verdictOf(a, err); v == notApplied || v == unknown {
			return fmt.Errorf("repeating with its key: %v, %d %s: %v", err, a.Status, a.Body, call)
		}
		return nil
	})
	return a
}
