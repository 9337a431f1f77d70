package crowd

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine/progress"
)

// In usher bench crowd, most people wait without a connection. They poll the waiting room's progress document, which is the same
// for everybody and says how far the line has advanced, and open a websocket only when their turn is near. This file simulates
// them.
//
// A share is the set of simulated people in this process. Its open method starts the websocket of a person.

// maxPollers is how many connections of a process poll during a sale.
const maxPollers = 32

// away holds the people who wait without a connection. The process stands in for a CDN between them and the servers: it fetches the
// progress document, and all these people see the result. Only those fetches count as polls. A drawn position is the position that a
// person got in the lottery at the opening.
type away struct {
	mu       sync.Mutex
	people   []*person          // by drawn position
	document []byte             // the latest
	stop     context.CancelFunc // ends keepPolling
}

// fill sets the people who wait without a connection. Their drawn positions must be known.
func (a *away) fill(people []*person) {
	a.document = nil // makes the next poll evaluate the document for these people
	a.people = slices.SortedFunc(slices.Values(people), func(p, q *person) int { return p.Drawn - q.Drawn })
}

// poll fetches the progress document, and connects the people whose turn is near according to it.
func (s *share) poll(c *httpConn) error {
	text, err := c.do("", call{method: http.MethodGet, path: "/v1/events/" + s.EventID + "/room/progress"})
	if err != nil {
		return err
	}
	s.record(func(t *tally) { t.Polls++ })
	waiting := &s.away
	waiting.mu.Lock()
	defer waiting.mu.Unlock()
	if bytes.Equal(text, waiting.document) {
		return nil
	}
	waiting.document = append(waiting.document[:0], text...)
	var document progress.Document
	if err := json.Unmarshal(text, &document); err != nil {
		return err
	}

	// Connect people from the front of the list, until one is not near yet.
	for len(waiting.people) > 0 {
		ticket := progress.Ticket{Drawn: waiting.people[0].Drawn, Events: []string{s.EventID}}
		if !document.IsNear(ticket) {
			break
		}
		s.open(waiting.people[0], document.Position(ticket))
		waiting.people = waiting.people[1:]
	}
	return nil
}

// awaitLine polls until the progress document shows that the draw is over, and the line has formed.
func (s *share) awaitLine() error {
	c := &httpConn{share: s}
	defer c.close()
	for start := time.Now(); string(field(s.away.document, `"phase":`)) != "line"; {
		if time.Since(start) > maxWait || !cli.Sleep(s.ctx, 50*time.Millisecond) {
			return fmt.Errorf("the progress document does not show the draw: %.300s", s.away.document)
		}
		if err := s.poll(c); err != nil {
			return err
		}
	}
	return nil
}

// approach waits until the people whose turn is near, according to the progress document, have connected.
func (s *share) approach() error {
	// awaitLine polls at least once, because fill has discarded the last document. A poll connects the people whose turn is near, and
	// removes them from the front of s.away.people.
	before := s.away.people
	if err := s.awaitLine(); err != nil {
		return err
	}
	removed := len(before) - len(s.away.people)
	return s.await(before[:removed], "a connection", (*browser).isConnected)
}

// keepPolling fetches the progress document in the background, perSecond times a second over all processes. If responses are slow,
// polls are skipped, and not sent later in a burst.
func (s *share) keepPolling(perSecond int) {
	var ctx context.Context
	ctx, s.away.stop = context.WithCancel(s.ctx)

	// Spread this process's portion of the polls over several connections, each of which starts at a random offset.
	perSecond = max(1, s.portion(perSecond))
	pollers := min(perSecond, maxPollers)
	interval := time.Duration(pollers) * time.Second / time.Duration(perSecond)
	for range pollers {
		s.running.Go(func() {
			c := &httpConn{share: s}
			defer c.close()
			for next := time.Now().Add(rand.N(interval)); cli.Sleep(ctx, time.Until(next)); {
				next = time.Now().Add(interval)
				if err := s.poll(c); ctx.Err() == nil {
					s.fail(err)
				}
			}
		})
	}
}
