package engine

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/boxoffice/events"
	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/claims"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/backup"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/machine/faulty"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// SetHeatOff turns counting on or off between the rounds of a benchmark: two separate engines would differ
// by more than the effect to measure.
func (eng *Engine) SetHeatOff(off bool) { instanceOf(eng).cfg.HeatOff = off }

// FewAtWork limits the concurrent requests to each payment provider to n.
func (eng *Engine) FewAtWork(n int) {
	instanceOf(eng).payments.SetAtWork(n)
}

// StartJob starts background work that Close waits for.
func (eng *Engine) StartJob(job func()) { instanceOf(eng).jobs.Go(job) }

// Halt stops the replicas of a group, with a command that is invalid there.
func (eng *Engine) Halt(ctx context.Context, group int) error {
	r := propose.NewRequest()
	r.Cmd = &directory.ActivateEvent{}
	_, err := instanceOf(eng).replicas.Propose(ctx, group, r, false)
	return err
}

// Panic proposes a command that panics in an event's group, and returns the group.
func (eng *Engine) Panic(ctx context.Context, eventID string) (group int, err error) {
	e := instanceOf(eng)
	ref, err := e.catalog.Event(ctx, eventID)
	if err == nil {
		_, err = e.replicas.Commit(ctx, ref.Group, faulty.NewBug().Hold(ref.No, 0))
	}
	return ref.Group, err
}

// AwaitReplicas waits until all replicas of this process have what any of them has applied. A write waits only for a majority.
func (eng *Engine) AwaitReplicas(ctx context.Context) error {
	e := instanceOf(eng)
	for group := range e.replicas.Groups() {
		var newest uint64
		for _, n := range e.nodes() {
			newest = max(newest, n.Group(group).Applied())
		}
		for _, n := range e.nodes() {
			if err := n.Group(group).WaitApplied(ctx, newest); err != nil {
				return err
			}
		}
	}
	return nil
}

// IsArchived reports whether an event was evicted from memory.
func (eng *Engine) IsArchived(eventID string) (archived bool) {
	e := instanceOf(eng)
	if ref, err := e.catalog.Event(context.Background(), eventID); err == nil {
		_ = e.replicas.Reader(ref.Group).View(func(s *shard.State) { archived = s.Archived(ref.No) })
	}
	return archived
}

// SaleOver returns the error for a claim that the log has rejected because the sale is over.
func SaleOver(ref *catalog.Event) error {
	return rejection(ref, &shard.Result{Err: ErrSaleOver}, nil)
}

// Resting returns how many of a group's checkouts wait on this node for their next request to the provider.
func (eng *Engine) Resting(group int) int { return instanceOf(eng).payments.Resting(group) }

// Snapshot makes the leader's replica of a group write its state to disk.
func (eng *Engine) Snapshot(group int) error {
	return eng.Leader(group).Snapshot()
}

func (eng *Engine) Leader(group int) *raftfsm.Group { return instanceOf(eng).leader(group) }

func (eng *Engine) Node() *raftfsm.Node { return instanceOf(eng).node() }

// Waited returns how many of a group's checkouts have a caller waiting on this node.
func (eng *Engine) Waited(group int) int { return instanceOf(eng).payments.Waited(group) }

// BookOver is Book, with a call of happens after Book has read the hold, and before its payment begins.
func (eng *Engine) BookOver(ctx context.Context, r BookRequest, happens func()) (Booking, error) {
	a := instanceOf(eng).beginBooking(ctx, nil, r)
	happens()
	return a.outcome(ctx)
}

// ChangeChartOver makes one attempt of ChangeChart, with a call of happens between its last read and its commit.
func (eng *Engine) ChangeChartOver(ctx context.Context, r ChartChange, happens func()) error {
	e := instanceOf(eng)
	ref, err := e.catalog.Event(ctx, r.EventID)
	if err != nil {
		return err
	}
	cmd, _, err := e.events.PlanChart(ctx, ref, r.move())
	if err != nil {
		return err
	}
	happens()
	_, err = e.replicas.Commit(ctx, ref.Group, cmd)
	return err
}

// CancelOver is ChangeChartOver for the cancellation of a whole booking.
func (eng *Engine) CancelOver(ctx context.Context, r CancelRequest, happens func()) error {
	e := instanceOf(eng)
	ref, change, err := e.findCancellation(ctx, &r)
	if err != nil {
		return err
	}
	cmd, err := cancelWhole(ctx, ref, change, inventory.Key{})
	if err != nil {
		return err
	}
	happens()
	_, err = e.replicas.Commit(ctx, ref.Group, cmd)
	return err
}

// Forgotten reports whether a checkout is no longer in its group's log.
func (eng *Engine) Forgotten(group int, checkout uint32) bool {
	known := true
	err := instanceOf(eng).replicas.Reader(group).View(func(s *shard.State) { _, known = s.Checkout(checkout) })
	return err == nil && !known
}

// PutUnchecked stores a chart without validating it, as a release with other limits may have.
func (eng *Engine) PutUnchecked(ctx context.Context, chartID string, c *chart.Chart) error {
	canonical := c.Encode()
	_, err := instanceOf(eng).charts.Put(ctx, &directory.NameChart{ChartID: chartID, Sum: chart.Sum(canonical), Dated: true}, uint32(c.Seats()), canonical)
	return err
}

// SpoilPlan gives new events on a chart another seating plan, with an aisle before each seat of the first
// row, as if an older release had created them. end restores the correct plan.
func (eng *Engine) SpoilPlan(ctx context.Context, chartID string) (end func(), err error) {
	e := instanceOf(eng)
	sum, err := e.catalog.ChartSum(ctx, chartID, "")
	if err != nil {
		return nil, err
	}
	x, err := e.charts.Index(sum)
	if err != nil {
		return nil, err
	}
	spec := catalog.FloorPlan(x)
	for i := 1; i < len(spec.Seats) && !spec.Seats[i].Row; i++ {
		spec.Seats[i].Aisle = true
	}
	e.charts.SetPlan(x, spec.Encode())
	return e.charts.Forget, nil
}

// BeforeLogs sets a function that a node calls when its port is open and its logs are not: it simulates a
// slow start.
func (c *Cluster) BeforeLogs(f func()) { c.beforeLogs = f }

// Reads makes a node claim to read only commands up to a cluster version, like an older release.
func (c *Cluster) Reads(version uint32) { c.reads = version }

// Deliver records in the log that a webhook has received a group's feed up to seq.
func (eng *Engine) Deliver(ctx context.Context, group int, hook [16]byte, seq uint64) error {
	r := propose.NewRequest()
	r.Cmd = &shard.Deliver{Subscriber: hook, Seq: seq}
	res, err := instanceOf(eng).replicas.Propose(ctx, group, r, true)
	return errors.Join(err, res.Err)
}

// Delivered returns how far a webhook has received a group's feed according to the log, the feed's end, and
// how many webhooks the log knows.
func (eng *Engine) Delivered(group int, hook [16]byte) (had, end uint64, known int) {
	err := instanceOf(eng).replicas.Reader(group).View(func(s *shard.State) {
		had = s.DeliveredUpTo(hook)
		end = s.FeedEnd()
		known = len(s.Subscribers())
	})
	if err != nil {
		panic(err)
	}
	return had, end, known
}

// FeedAhead returns a feed position that is ahead of place by this many changes in every group.
func FeedAhead(cursor string, by uint64) string {
	at, ok := webhooks.ParsePositions(cursor)
	if !ok {
		panic("no place")
	}
	for i := range at {
		at[i].Seq += by
	}
	return webhooks.FormatPositions(at)
}

// StoppedWaiting reports whether a read of an event's group once gave up waiting for this process's own
// writes.
func (eng *Engine) StoppedWaiting(ctx context.Context, event string) bool {
	e := instanceOf(eng)
	ref, err := e.catalog.Event(ctx, event)
	return err == nil && e.replicas.GaveUp(ref.Group)
}

// LooksForLost reports whether claims of an event are checked before they are queued.
func (eng *Engine) LooksForLost(event string) bool {
	e := instanceOf(eng)
	ref, err := e.catalog.Event(context.Background(), event)
	if err != nil || e.replicas.Leader(ref.Group) == nil {
		return false
	}
	_, ok := e.replicas.Leader(ref.Group).EarlyCheck()
	return ok
}

// KnowsKey reports whether an event stores a response under the key's hash, and whether it has the key's fingerprint.
func (eng *Engine) KnowsKey(event string, key inventory.Key) (known, same bool) {
	e := instanceOf(eng)
	ref, err := e.catalog.Event(context.Background(), event)
	if err != nil {
		return false, false
	}
	g := e.replicas.Reader(ref.Group)
	_ = g.View(func(s *shard.State) { known, same = s.Event(ref.No).Answered(g.Now(), &key) })
	return known, same
}

// Parts are the internal packages of an engine, for tests that stop a protocol between two of its steps.
type Parts struct {
	Replicas *replicas.Set
	Bundles  *claims.Coordinator
	Catalog  *catalog.Catalog
	Payments *checkout.Service
	Charts   *catalog.ChartStore
	Events   *events.Manager
}

func (eng *Engine) Parts() Parts {
	e := instanceOf(eng)
	return Parts{e.replicas, e.bundles, e.catalog, e.payments, e.charts, e.events}
}

// Reservation returns a reservation of the same seats of several events, for which no step was taken yet.
func (eng *Engine) Reservation(holder string, ttl time.Duration, refs []*catalog.Event, seats ...uint32) *claims.Bundle {
	c := &claim{e: instanceOf(eng), holder: holder, mode: ModeDirect, ttl: ttl}
	for _, ref := range refs {
		c.parts = append(c.parts, claimPart{ref: ref, item: inventory.Item{Event: ref.No, Seats: seats}})
	}
	return c.reservation()
}

// ReserveAgain is the step that holds the seats of an expired hold again when its payment arrives late.
func (eng *Engine) ReserveAgain(ctx context.Context, ref *catalog.Event, c *shard.CheckoutInfo, report *shard.Settle) error {
	return instanceOf(eng).reserveAgain(ctx, ref, c, report)
}

// Manifest returns the beginning of a backup's manifest, without groups.
func (eng *Engine) Manifest() backup.Manifest { return instanceOf(eng).manifest() }

// StallReplica keeps this node's replica of a group from applying entries until resume is called.
func (eng *Engine) StallReplica(group int) (resume func()) {
	locked := make(chan struct{})
	done := make(chan struct{})
	stall := func() { close(locked); <-done }
	go func() {
		if g := instanceOf(eng).replicas.Reader(group); group == 0 {
			_ = g.ViewDirectory(func(*directory.Directory) { stall() })
		} else {
			_ = g.View(func(*shard.State) { stall() })
		}
	}()
	<-locked
	return func() { close(done) }
}

// DuringMailReads calls f between the reads of each message about a booking. No mail may be in flight.
func (eng *Engine) DuringMailReads(f func()) {
	e := instanceOf(eng)
	e.mail.Order = func(ctx context.Context, b records.Ref, signed bool) (mail.Order, *ledger.Ledger, error) {
		f()
		return e.mailOrder(ctx, b, signed)
	}
}

// StoreEmail gives a booking an address without any check, as an earlier release may have.
func (eng *Engine) StoreEmail(ctx context.Context, bookingID, email string) error {
	e := instanceOf(eng)
	ref, n, err := e.find(ctx, catalog.BookingID(bookingID))
	if err != nil {
		return err
	}
	cmd := &boxoffice.ChangeOrder{Event: ref.No, Booking: n}
	cmd.Change.SetEmail = true
	cmd.Change.Order.Email = email
	_, err = e.replicas.Commit(ctx, ref.Group, cmd)
	return err
}

// ReadAdmissionOf reads, without waiting, the admission that another replica may have given to queue ticket n of an event's room.
func (eng *Engine) ReadAdmissionOf(ctx context.Context, eventID string, n uint32) error {
	_, room, err := instanceOf(eng).eventRoom(ctx, eventID)
	if err != nil {
		return err
	}
	a, err := room.AdmissionOf(n)
	if err == nil {
		_, err = room.ReadLocal(eventID, "", room.Token(a.KeyNo, n, a.Entrant, a.Now+time.Minute.Milliseconds()))
	}
	return err
}

// HasBuilt prunes the caches, and reports whether the current version of a chart is still built.
func (eng *Engine) HasBuilt(ctx context.Context, chartID string) bool {
	e := instanceOf(eng)
	e.catalog.Prune()
	sum, err := e.charts.Find(ctx, chartID, "")
	return err == nil && e.charts.IsBuilt(sum)
}

// HasLoaded reports whether an event is in the catalog's cache.
func (eng *Engine) HasLoaded(eventID string) bool {
	return instanceOf(eng).catalog.Cached(eventID) != nil
}

// PlanMove plans a move as MoveBooking does, and returns the function that sends its command through the log, once.
func (eng *Engine) PlanMove(ctx context.Context, r MoveRequest) (send func() error, _ error) {
	e := instanceOf(eng)
	ref, change, err := e.findMove(ctx, &r)
	if err != nil {
		return nil, err
	}
	change.Payment = boxoffice.Payment{Method: []byte(r.PaymentMethod), Grace: e.cfg.PaymentGrace.Milliseconds()}
	cmd, err := e.planChange(ctx, ref, change, inventory.Key{})
	return func() error {
		_, err := e.replicas.Commit(ctx, ref.Group, cmd)
		return err
	}, err
}
