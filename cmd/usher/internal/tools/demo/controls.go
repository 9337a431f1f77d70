package demo

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/tools/demo/cluster"
	"github.com/usherhq/usher/cmd/usher/internal/tools/demo/rush"
)

const (
	// visitorLobby is the time until a rush's sale opens, which lets a visitor join the line before the draw. scriptLobby is that
	// time for --rush, and for a rush without a waiting room.
	visitorLobby  = 12 * time.Second
	scriptLobby   = 5 * time.Second
	progressEvery = 5 * time.Second
)

var errNoQuorum = errors.New("two of the three nodes are down: bring one back first")

// controls implements the buttons of the engine panel. Its methods are safe for concurrent use.
type controls struct {
	cluster  *cluster.Cluster
	messages *messages
	meter    *meter
	hall     *demoHall
	home     watched // the event that the panel follows when there is no rush

	ctx        context.Context // of the background work; it ends with close
	cancel     context.CancelFunc
	background sync.WaitGroup

	// changing is held while a rush starts or is reset. It is taken before mu, which is never held for long.
	changing sync.Mutex
	// breaking is held while a node is broken or brought back, so that a fault is timed from its own moment. It is taken after changing.
	breaking sync.Mutex
	mu       sync.Mutex
	closed   bool
	rush     *rush.Rush   // nil: there is none
	audited  *rush.Audit  // the latest audit of rush, or nil
	earlier  []rush.State // the last sold-out rushes, one with a waiting room and one without
	failover *failover    // the latest loss of a leader, or nil; replaced, never modified
}

func newControls(ctx context.Context, nodes *cluster.Cluster, m *messages, hall *demoHall, homeEvent string) (*controls, error) {
	group, err := nodes.Engine().Groups().Of(ctx, homeEvent)
	if err != nil {
		return nil, err
	}
	c := &controls{cluster: nodes, messages: m, meter: newMeter(nodes), hall: hall, home: watched{eventID: homeEvent, group: group}}
	c.ctx, c.cancel = context.WithCancel(nodes.Context())
	c.follow(c.home)
	return c, nil
}

// follow makes the panel show an event. It sends clients to a follower, so that they stay connected when the visitor kills the leader.
func (c *controls) follow(w watched) {
	c.cluster.PreferFollower(w.group)
	c.meter.follow(w)
}

func (c *controls) close() {
	c.mu.Lock()
	c.closed = true
	c.mu.Unlock()
	c.cancel()
	c.cluster.CancelCalls()
	c.background.Wait()
}

func (c *controls) inBackground(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.closed {
		c.background.Go(f)
	}
}

func (c *controls) hasQuorum() bool {
	const anyGroup = 0 // a node's state is the same for all Raft groups
	return cluster.HasQuorum(c.cluster.Status(anyGroup))
}

// startRush replaces the current rush.
func (c *controls) startRush(ctx context.Context, waitingRoom bool, lobby time.Duration) (*rush.Rush, error) {
	c.changing.Lock()
	defer c.changing.Unlock()
	if !c.hasQuorum() {
		return nil, errNoQuorum
	}
	if err := c.endRush(ctx); err != nil {
		return nil, err
	}
	if err := c.hall.storeChart(ctx, c.cluster.Engine()); err != nil { // a visitor may have redrawn or deleted it
		return nil, err
	}
	r, err := rush.Start(ctx, rush.Config{
		Cluster: c.cluster, Event: c.hall.rushSpec(), Seats: c.hall.chart.Seats(), PaymentMethod: demoMethod,
		WaitingRoom: waitingRoom, People: rush.CrowdSize(), Lobby: lobby, OnClaim: c.meter.countClaim,
	})
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	c.rush = r
	c.mu.Unlock()
	c.follow(watched{eventID: r.EventID, group: r.Group, rush: r})
	c.messages.rushStarted(r.State(), r.Seats())
	c.inBackground(func() { c.reportProgress(r) })
	return r, nil
}

func (c *controls) reportProgress(r *rush.Rush) {
	defer context.AfterFunc(c.ctx, r.Stop)()
	for {
		select {
		case <-r.Done():
			c.messages.rushEnded(r.State(), r.Seats())
			return
		case <-time.After(progressEvery):
			c.messages.progress(r.State(), r.Seats(), c.meter.latest())
		}
	}
}

func (c *controls) auditWhenSoldOut(r *rush.Rush) {
	c.inBackground(func() {
		<-r.Done()
		if r.State().Phase != rush.SoldOut {
			return
		}
		if _, err := c.audit(c.ctx, r); err != nil && c.ctx.Err() == nil {
			c.messages.printf("The audit could not be made: %v.", err)
		}
	})
}

// reset brings all nodes back, and ends the rush, whose event keeps its bookings.
func (c *controls) reset(ctx context.Context) error {
	c.changing.Lock()
	defer c.changing.Unlock()
	c.breaking.Lock()
	defer c.breaking.Unlock()
	if err := c.cluster.RestoreAll(); err != nil {
		return err
	}
	return c.endRush(ctx)
}

// endRush sends the crowd home, and takes its event off sale. The caller holds changing.
func (c *controls) endRush(ctx context.Context) error {
	c.mu.Lock()
	r := c.rush
	c.rush = nil
	c.audited = nil
	c.failover = nil
	if r != nil {
		c.keepForComparison(r.State())
	}
	c.mu.Unlock()
	c.follow(c.home)
	if r == nil {
		return nil
	}
	r.Stop()
	return r.EndSale(ctx)
}

// keepForComparison is called with mu held.
func (c *controls) keepForComparison(ended rush.State) {
	if ended.Phase == rush.SoldOut {
		c.earlier = slices.DeleteFunc(c.earlier, func(s rush.State) bool { return s.WaitingRoom == ended.WaitingRoom })
		c.earlier = append(c.earlier, ended)
	}
}

// auditNow audits the current rush. With plant, it first adds false sales, to show that an audit can fail.
func (c *controls) auditNow(ctx context.Context, plant bool) error {
	c.mu.Lock()
	r := c.rush
	c.mu.Unlock()
	switch {
	case r == nil:
		return errors.New("there is nothing to check yet: start a rush first")
	case !c.hasQuorum():
		return errNoQuorum
	}
	if plant {
		if err := r.Plant(); err != nil {
			return err
		}
	}
	_, err := c.audit(ctx, r)
	return err
}

func (c *controls) audit(ctx context.Context, r *rush.Rush) (*rush.Audit, error) {
	a, err := r.Audit(ctx)
	if err != nil {
		return nil, err
	}
	c.messages.audited(a)
	c.mu.Lock()
	defer c.mu.Unlock()
	isLatest := c.audited == nil || a.Sales >= c.audited.Sales // an audit that began earlier may finish later
	if c.rush == r && isLatest {
		c.audited = a
	}
	return a, nil
}
