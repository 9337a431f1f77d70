//go:build slow

package cluster

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/proptest/process"
)

// clusterClients is the number of clients. Each has one call at a time.
const clusterClients = 12

// clusterKeys numbers the idempotency keys. Random ones would repeat, since a client that starts again has the same seed.
var clusterKeys atomic.Int64

// load has the clients that use a cluster, and what they were told.
type load struct {
	t       testing.TB
	sockets *process.Sockets // for every other client
	events  []string         // the first is the hot one
	sale    *onSale          // the last of the events; nil: there is none
	history *history
	pause   time.Duration                     // of a client between two calls, on average
	want    func(*clusterClient) *clusterCall // how a client claims seats
	nodes   atomic.Pointer[[]*process.Node]
	ended   atomic.Bool
	clients sync.WaitGroup
	calling sync.RWMutex // read-locked for each call
	outage  sync.RWMutex // locked while the only node is down

	mu     sync.Mutex
	stakes []*stake
}

// newLoad creates two events. Its clients claim seats of one event at a time.
func (c *cluster) newLoad() *load {
	c.T.Helper()
	return c.loadOf(process.Events[:2], (*clusterClient).hold)
}

// loadOf creates events, each at another node.
func (c *cluster) loadOf(events []string, want func(*clusterClient) *clusterCall) *load {
	c.T.Helper()
	l := &load{t: c.T, sockets: &process.Sockets{}, events: events, history: newHistory(), pause: 25 * time.Millisecond, want: want}
	c.T.Cleanup(l.sockets.Close)
	for i, w := range process.Hall(l.events) {
		n := c.Nodes[i%len(c.Nodes)] // a node knows at once what another one has acknowledged
		n.Public().Must(c.T, http.StatusCreated, w, nil)
	}
	l.use(c.Nodes...)
	return l
}

// use sets the nodes that clients call from now on.
func (l *load) use(nodes ...*process.Node) {
	list := slices.Clone(nodes)
	l.nodes.Store(&list)
}

func (l *load) open() []*process.Node { return *l.nodes.Load() }

// start starts the clients. After stop it may be called again.
func (l *load) start() {
	l.ended.Store(false)
	seed := uint64(property.FirstSeed(l.t))
	for i := range clusterClients {
		c := &clusterClient{load: l, no: i, rng: rand.New(rand.NewPCG(seed, uint64(i)))}
		l.clients.Go(c.run)
	}
	l.t.Cleanup(l.stop) // also when the test fails early
}

func (l *load) stopped() bool { return l.ended.Load() }

// stop stops the clients, and waits for their calls in progress.
func (l *load) stop() {
	l.ended.Store(true)
	l.clients.Wait()
}

// bringBack starts a stopped node, and waits until the next one may stop. A call has two tries, so none that has met this outage
// may still be in flight.
func (l *load) bringBack(c *cluster, n *process.Node) {
	c.T.Helper()
	n.Start(c.T)
	c.WaitReady(n)
	l.waitAccepted(c, n.ID, l.awaitCallsInFlight())
}

// awaitCallsInFlight waits until the calls that have begun have ended, and returns when that was.
func (l *load) awaitCallsInFlight() time.Duration {
	l.calling.Lock()
	defer l.calling.Unlock()
	return l.history.now()
}

func (l *load) addStake(s *stake) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stakes = append(l.stakes, s)
}

// hotGroup returns the group of the hot event. If there is an on-sale, it first waits until that is selling.
func (l *load) hotGroup(c *cluster) int {
	c.T.Helper()
	if l.sale != nil {
		c.Eventually(func() error { return l.soldBothWays("", 0) })
	}
	return l.group(c, l.events[0])
}

// group returns the group of an event. Every hold's id has the group in its first byte, so it waits for the first hold.
func (l *load) group(c *cluster, event string) int {
	c.T.Helper()
	group := 0
	c.Eventually(func() error {
		l.mu.Lock()
		defer l.mu.Unlock()
		for _, s := range l.stakes {
			if s.event == event {
				group = process.GroupOf(s.hold)
				return nil
			}
		}
		return fmt.Errorf("nothing of %s is held yet", event)
	})
	if group < 1 || group > c.Shards {
		c.T.Fatalf("event %s is in group %d of %d", event, group, c.Shards)
	}
	return group
}

// waitAccepted waits until a write of the hot event is accepted that began after a given time, and
// returns how long after that time it was. If node is not empty, that node has to accept the write.
func (l *load) waitAccepted(c *cluster, node string, after time.Duration) time.Duration {
	c.T.Helper()
	var took time.Duration
	c.Eventually(func() error {
		at, ok := l.history.accepted(l.events[0], node, after)
		if !ok {
			return fmt.Errorf("no write of %s has been accepted since", l.events[0])
		}
		took = at - after
		return nil
	})
	return took
}

// visitor returns one more client beside those of start. Its calls begin at the given node, or at
// any node if that is nil.
func (l *load) visitor(i int, at *process.Node) *clusterClient {
	return &clusterClient{load: l, no: clusterClients + i, rng: rand.New(rand.NewPCG(0, uint64(i))), first: at}
}
