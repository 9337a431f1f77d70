package crowd

import (
	"context"
	"crypto/tls"
	"encoding/gob"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/tools/bench"
	"github.com/usherhq/usher/engine/chart"
)

// maxWait is how long people wait for something that must happen, such as a response after a failover.
const maxWait = 90 * time.Second

// PeopleCmd is the hidden command of a load process. It carries out each [order] from its standard input, and responds with a
// [tally]. It only records what people were told; [checks] judges that.
type PeopleCmd struct{}

func (*PeopleCmd) Run(ctx context.Context, t *cli.Term) error {
	in := gob.NewDecoder(t.In)
	out := gob.NewEncoder(t.Out)
	s := newShare(ctx, crowdPlan{})
	for {
		var o order
		if err := in.Decode(&o); err != nil {
			return fmt.Errorf("reading an order of usher bench crowd: %w", err)
		}
		if o.Step == stepBegin {
			s = newShare(ctx, o.Plan)
		}
		s.fail(s.do(o))
		if err := out.Encode(s.takeTally()); err != nil {
			return err
		}
	}
}

// share is the people of one load process at one event.
type share struct {
	crowdPlan
	recorder
	pages   atomic.Bool     // websockets also follow the event's settings and their holder, as those of the page do
	ctx     context.Context // ends when the people leave
	leave   context.CancelFunc
	running sync.WaitGroup // the goroutines of browsers and pollers

	tls     *tls.Config // nil: plain HTTP
	chart   *chart.Index
	people  []*person  // by number
	away    away       // the people who wait without a connection
	callers []httpConn // shared connections; closed between steps, except after stepDial
	paced   int        // how many people of the whole crowd have already claimed in stepKeepClaiming
}

// person is a member of the crowd. While it has a browser, its personRecord is guarded by the browser's mutex.
type person struct {
	personRecord
	token    string // the buyer token that the shop has signed
	ticket   string
	browser  atomic.Pointer[browser] // the person's websocket client; nil if the person has never connected
	claimant *claimant
}

func (p *person) holder() string { return bench.FanName(uint32(p.No)) }

func newShare(ctx context.Context, plan crowdPlan) *share {
	s := &share{crowdPlan: plan, chart: chart.NewIndex(bench.Stadium(plan.Seats))}
	s.ctx, s.leave = context.WithCancel(ctx)
	for range plan.Callers {
		s.callers = append(s.callers, httpConn{share: s})
	}
	if plan.Certificate != nil {
		s.tls = bench.Trusting(plan.Certificate)
	}
	for no := plan.Process; no < plan.People; no += plan.Processes {
		s.people = append(s.people, &person{No: no})
	}
	return s
}

func (s *share) do(o order) error {
	switch o.Step {
	case stepDial:
		return s.dialCallers()
	case stepJoin:
		return s.eachOverHTTP(s.people, s.join)
	case stepConnect:
		return s.connectAll()
	case stepFollowTopics:
		return s.followTopics()
	case stepAwaitDraw:
		return s.await(s.first(s.Connected), "a drawn place", func(b *browser) bool { return b.Drawn > 0 })
	case stepAwaitLine:
		return s.awaitLine()
	case stepFetchPositions:
		return s.fetchPositions()
	case stepFetchTickets:
		return s.eachOverHTTP(s.unconnected(), s.readTicket)
	case stepApproach:
		return s.approach()
	case stepPoll:
		return s.eachOverHTTP(s.first(o.N), func(c *httpConn, _ *person) error { return s.poll(c) })
	case stepKeepPolling:
		s.keepPolling(o.N)
	case stepAwaitBuyers:
		return s.awaitBuyers(o.N)
	case stepWatch:
		return s.each(s.first(o.N), s.watch)
	case stepTimeMaps:
		s.timeMaps(o.N)
	case stepCompareMaps:
		return s.compareMaps(o.N, o.Map, maxWait)
	case stepRecheck:
		return s.eachOverHTTP(s.first(o.N), s.recheck)
	case stepVerifyPositions:
		return s.verifyPositions(o.N)
	case stepEnter:
		return s.each(s.unconnected(), func(p *person) error { return s.enter(p, o.Websocket) })
	case stepClaim:
		return s.each(s.unconnected(), s.claim)
	case stepKeepClaiming:
		return s.keepClaiming(o.N, o.Seconds)
	case stepLeave:
		s.leave()
		s.running.Wait()
		for _, p := range s.people {
			s.tally.Records = append(s.tally.Records, p.personRecord)
		}
	}
	return nil
}

// portion returns how many of the first n people belong to this process.
func (s *share) portion(n int) int { return (n - s.Process + s.Processes - 1) / s.Processes }

// first returns this process's people among the first n of the crowd.
func (s *share) first(n int) []*person { return s.people[:s.portion(min(n, s.People))] }

func (s *share) each(people []*person, do func(*person) error) error {
	return s.eachOverHTTP(people, func(_ *httpConn, p *person) error { return do(p) })
}

// eachOverHTTP calls do for each person, s.Callers at a time, until one fails. Each call gets one of the shared connections, like
// those that a load balancer keeps open.
func (s *share) eachOverHTTP(people []*person, do func(*httpConn, *person) error) error {
	var next atomic.Int64
	callers, ctx := errgroup.WithContext(s.ctx)
	for n := range s.callers {
		callers.Go(func() error {
			c := &s.callers[n]
			defer c.reset()
			for ctx.Err() == nil {
				i := int(next.Add(1)) - 1
				if i >= len(people) {
					break
				}
				if err := do(c, people[i]); err != nil {
					return fmt.Errorf("%s: %w", people[i].holder(), err)
				}
			}
			return nil
		})
	}
	return callers.Wait()
}
