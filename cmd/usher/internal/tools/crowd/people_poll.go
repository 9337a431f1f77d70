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

const maxPollers = 32

// away holds the people who wait without a connection, until the progress document says that their turn is near. The process
// stands in for their CDN: all of them see each fetch, and only the fetches count as polls.
type away struct {
	mu       sync.Mutex
	people   []*person          // by drawn position
	document []byte             // the latest
	stop     context.CancelFunc // ends keepPolling
}

func (a *away) fill(people []*person) {
	a.document = nil // makes the next poll evaluate the document for these people
	a.people = slices.SortedFunc(slices.Values(people), func(p, q *person) int { return p.Drawn - q.Drawn })
}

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

func (s *share) approach() error {
	// awaitLine polls at least once, because fill has discarded the last document. A poll removes the people whom it connects
	// from the front of s.away.people.
	before := s.away.people
	if err := s.awaitLine(); err != nil {
		return err
	}
	removed := len(before) - len(s.away.people)
	return s.await(before[:removed], "a connection", (*browser).isConnected)
}

// keepPolling polls in the background, perSecond times a second over all processes. If responses are slow, polls are skipped, and
// not sent later in a burst.
func (s *share) keepPolling(perSecond int) {
	var ctx context.Context
	ctx, s.away.stop = context.WithCancel(s.ctx)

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
