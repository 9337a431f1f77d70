package checkout

import (
	"container/heap"
	"math"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/internal/core/pace"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard"
)

const (
	// scanEvery is how often a worker reads all open checkouts. This is a safety net: polls normally find every change.
	scanEvery = 5 * time.Second
	// takeOverWithin is the time over which a new leader queues its lookups of the payments that are in progress.
	takeOverWithin = 2 * time.Second
	// scanAtOnce is how many checkouts a scan reads under one lock. Claims wait for that lock, and
	// 100,000 checkouts may be open while a provider is down.
	scanAtOnce = 512
)

// worker follows the checkouts of one group. It informs their waiters and, on the leader, starts or wakes their drivers.
type worker struct {
	s     *Service
	group int
	sleep *jobs.Waiter // woken for a new waiter, a resting driver, or a change of leadership

	runners  runners
	recorder recorder

	mu       sync.Mutex
	drivers  map[uint32]*driver // by checkout number
	resting  restingDrivers
	waiting  map[uint32][]*waiter // by checkout
	toInform []uint32             // checkouts whose waiters need the present state

	waits      map[uint32]providerWait // by checkout
	waitCounts map[uint32]pace.Counts  // by event, since TakeWaits

	// oldest is when the longest wait for a provider began, in unix ms, as of the last scan. It is 0 if no checkout waits.
	oldest int64

	last pollState // used only by the worker's goroutine
}

type pollState struct {
	leads   bool
	term    uint64                      // the Raft term in which it last led; 0 if it never has
	first   bool                        // term is the first in which this process leads
	since   int64                       // log time when this process began to lead
	seen    map[*raftfsm.Replica]uint64 // by replica: shard.State.ChangeCount at the last poll
	scanned time.Duration               // when the last scan ended, on the clock of Service.Jobs
	open    []shard.CheckoutInfo        // scan's buffer of busy checkouts
	found
}

type found struct {
	numbers []uint32             // of checkouts that have changed
	changed []shard.CheckoutInfo // their present state, as far as it matters here
	waited  []shard.CheckoutInfo // the state that waiters need
	gone    []uint32             // checkouts whose records were deleted
	missed  bool                 // there are changes that numbers does not include
}

func newWorker(s *Service, group int) *worker {
	w := &worker{
		s: s, group: group, sleep: s.Jobs.NewWaiter(),
		drivers: make(map[uint32]*driver), waiting: make(map[uint32][]*waiter),
		waits: make(map[uint32]providerWait), waitCounts: make(map[uint32]pace.Counts),
		last: pollState{seen: make(map[*raftfsm.Replica]uint64)},
	}
	w.recorder.w = w
	w.runners.jobs = s.Jobs
	return w
}

func (w *worker) run() {
	for w.s.ctx.Err() == nil {
		changed := w.s.Replicas.Changes.Group(w.group) // before the poll, so that no change is missed
		w.poll()
		w.sleep.Wait(w.s.ctx, changed, w.nextDue())
	}
}

// nextDue returns when the worker must run even if nothing changes.
func (w *worker) nextDue() time.Duration {
	due := jobs.Never
	if w.last.leads {
		due = w.last.scanned + scanEvery
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.resting) > 0 {
		due = min(due, w.resting[0].mem.At)
	}
	return due
}

func (w *worker) poll() {
	gained := w.checkLeadership()

	// Read what has changed, under one lock.
	state := &w.last
	toInform := w.takeToInform()
	g := w.s.Replicas.Reader(w.group)
	state.changed = state.changed[:0]
	state.waited = state.waited[:0]
	state.gone = state.gone[:0]
	if err := g.View(func(s *shard.State) { w.read(g, s, toInform) }); err != nil {
		w.dropResting() // the replica has halted, so this process learns nothing more about the group's checkouts
		state.leads = false
		return
	}

	w.sendUpdates(state.changed)
	w.sendUpdates(state.waited)
	w.sendGone(state.gone)
	if state.leads {
		const haveChanged = true
		w.drive(state.changed, haveChanged)
		if gained || state.missed || w.s.Jobs.Now()-state.scanned >= scanEvery {
			w.scan(g)
		}
	}
	w.resumeDue()
}

// checkLeadership updates w.last, and reports whether a new term has begun.
func (w *worker) checkLeadership() (gained bool) {
	g := w.s.Replicas.Leader(w.group)
	state := &w.last
	if g == nil {
		if state.leads {
			state.leads = false
			w.dropResting()
		}
		return false
	}
	if term := g.Term(); !state.leads || term != state.term {
		state.leads = true
		state.first = state.term == 0
		state.term = term
		state.since = g.Now()
		w.markUncertain()
		return true
	}
	return false
}

func (w *worker) read(g *raftfsm.Replica, s *shard.State, toInform []uint32) {
	state := &w.last

	since, known := state.seen[g]
	count := s.ChangeCount()
	state.numbers = state.numbers[:0]
	if known && count != since {
		state.numbers, known = s.ChangedCheckouts(since, state.numbers)
	}
	state.seen[g] = count
	state.missed = !known

	// After missed changes, all waiters need the present state.
	for _, n := range state.numbers {
		if state.leads || w.hasWaiters(n) {
			state.changed = w.collect(s, n, state.changed)
		}
	}
	if state.missed {
		toInform = w.checkoutsWithWaiters(toInform)
	}
	for _, n := range toInform {
		state.waited = w.collect(s, n, state.waited)
	}
}

func (w *worker) collect(s *shard.State, n uint32, buf []shard.CheckoutInfo) []shard.CheckoutInfo {
	info, ok := s.Checkout(n)
	switch {
	case !ok && n > s.Checkouts():
		return buf // another node reported the checkout before this replica has it
	case !ok:
		w.last.gone = append(w.last.gone, n)
		return buf
	}
	return append(buf, info)
}

// scan gives a driver to each busy checkout, and updates oldest. The next poll finds whatever changes meanwhile.
func (w *worker) scan(g *raftfsm.Replica) {
	state := &w.last
	atBank := w.atBank()
	oldest := int64(0)
	noteWait := func(s *shard.State, info *shard.CheckoutInfo) {
		if atBank[info.Number] || info.Disputes.Open {
			return
		}
		if since := s.OwedSince(info); oldest == 0 || since < oldest {
			oldest = since
		}
	}

	for after := uint32(0); ; after = state.open[scanAtOnce-1].Number {
		state.open = state.open[:0]
		_ = g.View(func(s *shard.State) { // an error: the replica has halted, which the next poll handles
			for info := range s.OpenCheckouts(after) {
				noteWait(s, &info)
				state.open = append(state.open, info)
				if len(state.open) == scanAtOnce {
					break
				}
			}
		})
		w.drive(state.open, state.missed)
		if len(state.open) < scanAtOnce {
			break
		}
	}
	state.scanned = w.s.Jobs.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.oldest = oldest
}

// atBank returns the checkouts for which the provider owes no response.
func (w *worker) atBank() map[uint32]bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := make(map[uint32]bool)
	for n, d := range w.drivers {
		if d.refundInFlight || d.redirected {
			all[n] = true
		}
	}
	return all
}

// lastInherited returns the highest number of a checkout that this process has inherited from an earlier leader, which may already have
// called the provider. It returns MaxUint32 if that is unknown. Read the checkouts first and call lastInherited afterwards: its check
// of the Raft term then proves that no other leader came in between.
func (w *worker) lastInherited() uint32 {
	const unknown = math.MaxUint32
	if !w.last.first || !w.s.Replicas.Alone() {
		return unknown // the number is known only in this process's first term, and only if no other process can lead
	}
	g := w.s.Replicas.Leader(w.group)
	if g == nil || g.Term() != w.last.term {
		return unknown
	}
	if last, ready := g.Inherited(); ready {
		return last
	}
	return unknown
}

// drive gives a driver to each busy checkout. changed says that existing drivers must be told too.
func (w *worker) drive(infos []shard.CheckoutInfo, changed bool) {
	if len(infos) == 0 {
		return
	}
	lastInherited := w.lastInherited()
	w.mu.Lock()
	defer w.mu.Unlock()
	for i := range infos {
		info := &infos[i]
		d := w.drivers[info.Number]
		switch {
		case d != nil && changed:
			w.notifyDriver(d, info)
		case d == nil && info.Busy():
			beganHere := info.Number > lastInherited || info.Began > w.last.since
			w.startDriver(info, beganHere)
		}
	}
}

// startDriver gives a checkout a driver. beganHere says that it began while this process led the group. The caller holds mu.
func (w *worker) startDriver(info *shard.CheckoutInfo, beganHere bool) {
	d := &driver{
		w: w, number: info.Number, event: info.Event, method: info.Method, began: info.Began,
		heapIndex: notResting, mem: saga.New(), paying: info.State == shard.CheckoutPaying,
	}
	switch {
	case d.paying && beganHere:
		d.mem = saga.Fresh() // nobody has called the provider yet
		w.beginWait(d)
	case d.paying && w.s.hasLimits(d.method):
		// Another leader began the payment, so it must be looked up. Stagger these lookups for the provider's rate limit, newest
		// first. An older payment probably waits for its buyer, and the provider reports its update.
		age := time.Duration(w.last.since-info.Began) * time.Millisecond
		d.inherited = true
		d.mem.At = w.s.Jobs.Now() + min(age/10, takeOverWithin)
	}
	w.drivers[d.number] = d
	w.s.begin(d)
}

// notifyDriver reports a change to a driver. The caller holds mu.
func (w *worker) notifyDriver(d *driver, info *shard.CheckoutInfo) {
	if info.State != shard.CheckoutPaying {
		delete(w.waits, d.number)
	}
	if d.heapIndex != notResting {
		d.mem.Wake()
		d.paying = info.State == shard.CheckoutPaying
		w.resume(d)
		return
	}
	d.changed = true
	if d.cancel != nil && d.asked != info.State {
		d.cancel() // the response no longer matters
	}
}

type update struct{ paymentID string }

// noteUpdate makes a driver look its payment up as soon as it may. The caller holds mu.
func (w *worker) noteUpdate(d *driver, paymentID string) {
	d.update = &update{paymentID}
	d.changed = true
	if len(d.buyer) > 0 {
		w.beginWait(d)
	}
	switch {
	case d.heapIndex != notResting:
		w.resume(d)
	case d.polls:
		d.cancel() // it queues for a turn again, with a higher priority
	}
}

// resume starts a resting driver. The caller holds mu.
func (w *worker) resume(d *driver) {
	heap.Remove(&w.resting, d.heapIndex)
	w.s.begin(d)
}

func (w *worker) resumeDue() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for now := w.s.Jobs.Now(); len(w.resting) > 0 && w.resting[0].mem.At <= now; {
		w.resume(w.resting[0])
	}
}

func (w *worker) noteProblem(number uint32, what string, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if d := w.drivers[number]; d != nil {
		d.problem = what
		if err != nil {
			d.problem += ": " + err.Error()
		}
	}
}

// dropResting removes the resting drivers when this process no longer leads the group. Working
// drivers notice it themselves.
func (w *worker) dropResting() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, d := range w.resting {
		delete(w.drivers, d.number)
		d.watch(nil)
	}
	w.resting = nil
	w.oldest = 0
}

// markUncertain tells the drivers that another node may have led the group meanwhile and called the
// provider.
func (w *worker) markUncertain() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, d := range w.drivers {
		if d.heapIndex != notResting {
			d.mem.Doubt = true
		} else {
			d.uncertain = true // a working driver owns its mem, and sets Doubt itself
		}
	}
}

const notResting = -1

// restingDrivers is a heap, by the time of the next call.
type restingDrivers []*driver

func (h restingDrivers) Len() int           { return len(h) }
func (h restingDrivers) Less(i, j int) bool { return h[i].mem.At < h[j].mem.At }
func (h restingDrivers) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].heapIndex = i
	h[j].heapIndex = j
}

func (h *restingDrivers) Push(x any) {
	d := x.(*driver)
	d.heapIndex = len(*h)
	*h = append(*h, d)
}

func (h *restingDrivers) Pop() any {
	old := *h
	d := old[len(old)-1]
	old[len(old)-1] = nil
	d.heapIndex = notResting
	*h = old[:len(old)-1]
	return d
}
