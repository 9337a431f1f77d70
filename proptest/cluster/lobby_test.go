//go:build slow && !race

package cluster

import (
	"encoding/json"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/process"
)

const (
	lobbyEvent  = "hall:2031-02-01:19:30"
	lobbyPeople = 2000
	lobbyInside = 150 // max_active
	lobbyMinute = 900 // new_per_minute
	lobbyAhead  = 10 * time.Second
)

// lobby is the crowd in the waiting room of one event, from the first person who joins to the last who is admitted.
type lobby struct {
	*cluster
	opens    time.Time
	group    int
	commit   string
	people   []*lobbyPerson
	line     []*lobbyPerson // in the order of admission
	stopped  atomic.Bool
	arrivals sync.WaitGroup
	workers  sync.WaitGroup

	mu       sync.Mutex
	admitted map[string]bool // ticket → whether it is known to have left again
}

// lobbyPerson is a person whose place was acknowledged.
type lobbyPerson struct {
	holder, tier string
	first        engine.Place // in the response to the join
	seen         int          // drawn_place, once it is known
}

// TestClusterLobbySurvivesLeaders: 2,000 people join around the opening, at all nodes. The leader of
// the event's group is killed while people wait in the lobby, during the draw, and while people are
// admitted. Everybody keeps the acknowledged place, nobody is admitted twice or before their turn,
// there are never too many inside, and anyone who repeats the draw gets the same result.
func TestClusterLobbySurvivesLeaders(t *testing.T) {
	t.Parallel()
	l := &lobby{cluster: newCluster(t, process.Config{}), admitted: map[string]bool{}}
	l.openRoom()
	l.joinAll()
	l.workers.Go(l.watch)

	l.until(l.opens.Add(-7 * time.Second))
	l.restartLeader("in the lobby")
	l.until(l.opens)
	l.restartLeader("in the draw")
	l.WaitReady(l.Nodes...)
	l.Eventually(l.drawn)
	l.arrivals.Wait()
	l.lineUp()
	l.workers.Go(l.serve)
	l.workers.Go(l.serve)
	l.Eventually(func() error { return l.admittedAtLeast(60) })
	l.restartLeader("while people are let in")
	l.Eventually(func() error { return l.admittedAtLeast(200) })
	l.stopped.Store(true)
	l.workers.Wait()
	l.pause()
	l.AwaitApplied(l.Nodes)
	l.verify()
	for _, n := range l.Nodes {
		n.Stop(t)
	}
	l.Inspect(l.Nodes)
}

// openRoom creates the event, which goes on sale soon.
func (l *lobby) openRoom() {
	l.T.Helper()
	event := func() process.Request { // a function, so that the opening is lobbyAhead after each attempt to create the event
		l.opens = time.Now().Add(lobbyAhead).Truncate(time.Second)
		return process.Request{Method: "POST", Path: "/v1/events", Body: fmt.Sprintf(
			`{"venue_id":"hall","event_date":"2031-02-01","show_time":"19:30","chart_id":"hall","onsale_at":%q,"waiting_room":{"max_active":%d,"new_per_minute":%d,"first_use_seconds":300,"session_seconds":3600,"tiers":{"gold":"3:1"}}}`,
			l.opens.UTC().Format(time.RFC3339), lobbyInside, lobbyMinute)}
	}
	for i, write := range []func() process.Request{func() process.Request { return process.Hall(nil)[0] }, event} {
		l.Eventually(func() error { // fails until all nodes have said that they support waiting rooms
			_, err := l.Nodes[i].Public().Expect(http.StatusCreated, write(), nil)
			return err
		})
	}
	var d engine.Draw
	l.Eventually(func() error { return l.Nodes[0].Public().Read(l.path("/room/draw"), &d) })
	l.commit = d.Commitment
	if d.Done || d.Seed != "" || len(l.commit) != 64 {
		l.T.Fatalf("before the draw it is %+v", d)
	}
}

// pause stops the admissions, so that all nodes give the same responses.
func (l *lobby) pause() {
	l.T.Helper()
	l.Eventually(func() error {
		_, err := l.Nodes[0].Public().Expect(http.StatusOK, process.Request{Method: http.MethodPatch, Path: l.path("/room"), Body: `{"state":"paused"}`}, nil)
		return err
	})
}

func (l *lobby) path(rest string) string { return "/v1/events/" + lobbyEvent + rest }

// joinAll lets most people join before the opening, and the rest during the opening or soon after.
func (l *lobby) joinAll() {
	const callers = 24
	l.people = make([]*lobbyPerson, lobbyPeople)
	var first sync.WaitGroup
	for c := range callers {
		first.Add(1)
		l.arrivals.Add(1)
		go func() {
			defer l.arrivals.Done()
			said := sync.OnceFunc(first.Done)
			defer said()
			for i := c; i < lobbyPeople; i += callers {
				if i < lobbyPeople*4/5 {
					l.until(l.opens.Add(time.Duration(i)*5*time.Millisecond - lobbyAhead))
				} else {
					l.until(l.opens.Add(time.Duration(i%10-2) * 300 * time.Millisecond))
				}
				l.people[i] = l.join(i)
				said()
			}
		}()
	}
	first.Wait()
	l.group = process.GroupOf("hold_" + l.people[0].first.Ticket[len("tick_"):])
	if l.group < 1 || l.group > l.Shards {
		l.T.Fatalf("ticket %s is of group %d", l.people[0].first.Ticket, l.group)
	}
}

// join retries the request at one node after the other, until one accepts it.
func (l *lobby) join(i int) *lobbyPerson {
	p := &lobbyPerson{holder: fmt.Sprintf("person-%d", i)}
	if i%5 == 0 {
		p.tier = "gold"
	}
	body := fmt.Sprintf(`{"holder_id":%q,"tier":%q}`, p.holder, p.tier)
	if p.tier == "" {
		body = fmt.Sprintf(`{"holder_id":%q}`, p.holder)
	}
	var a process.Response
	err := process.Poll(func() (err error) {
		a, err = l.Nodes[i%3].Public().Do(process.Post(l.path("/queue"), body))
		i++
		return process.Unless(err == nil && a.Status < 500 && a.Status != http.StatusTooManyRequests, "no result: %v", err)
	})
	joined := a.Status == http.StatusCreated || a.Status == http.StatusOK
	if !joined || json.Unmarshal([]byte(a.Body), &p.first) != nil || p.first.Ticket == "" {
		l.T.Errorf("%s got no place: %d %s, %v", p.holder, a.Status, a.Body, err)
	}
	return p
}

// restartLeader kills the leader of the event's group, and restarts it.
func (l *lobby) restartLeader(when string) {
	l.T.Helper()
	n := l.Leader(l.group)
	n.Kill(l.T)
	l.T.Logf("%s: node %s was killed at %v after the opening", when, n.ID, time.Since(l.opens).Round(time.Millisecond))
	time.Sleep(time.Second)
	n.Start(l.T)
	l.WaitReady(n)
}

func (l *lobby) until(at time.Time) { time.Sleep(time.Until(at)) }

// drawn returns an error until the draw is done on every node.
func (l *lobby) drawn() error {
	for _, n := range l.Nodes {
		var d engine.Draw
		if err := n.Public().Read(l.path("/room/draw"), &d); err != nil || !d.Done {
			return fmt.Errorf("the draw at %s: %+v, %v", n.ID, d, err)
		}
	}
	return nil
}

// admittedAtLeast returns an error until n people have been admitted.
func (l *lobby) admittedAtLeast(n int) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.admitted) < n {
		return fmt.Errorf("%d are let in, of %d", len(l.admitted), n)
	}
	return nil
}
