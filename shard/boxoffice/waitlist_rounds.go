package boxoffice

import (
	"container/heap"
	"errors"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

// Whenever seats come back, a round offers them to the waiting parties that they suit, in the order in which the parties joined.
// Nearly every round ends in the command that began it. One that uses up the work budget of its log entry is continued by Step,
// and until it ends nobody else gets seats of the event.
//
// Parties with an equal Wish form a queue. Only in roundBehindQueue and isBehindQueue does "queue" mean the event's waiting room.

// ErrOffering means that seats of the event are still being offered to its waiting list. Nothing has changed, and the command
// can be proposed again in a moment.
var ErrOffering = errors.New("usher: returned seats are still being offered to the waiting list")

// Work is counted in units of roughly a microsecond. These numbers decide where rounds are interrupted, so replicas must agree
// on them: a change needs a new cluster version.
const (
	entryWork      = 10_000 // budget of all rounds in one log entry; one scan of a list and one turn may exceed it
	offerWork      = 6      // cost of a claim, without its search
	seatsInWork    = 2048   // seats searched per unit
	piecesInSearch = 4      // pieces of a split party that cost as much as one search
	talliedInWork  = 256    // free seats or areas counted per unit
	queuesInWork   = 8      // queues scanned per unit
	usesInWork     = 32     // records with a party's voucher that count as one unit
	queuesToTally  = 16     // up to this many queues, searches cost no more than a tally of the free seats
)

// round says how far the last round has come. The zero value means that it has ended.
type round struct {
	State roundState
	Next  uint32 // the first party that has not had its turn
	// A party below Next that still waits normally shows that no seats suit its queue, which the round then ignores. Skipped
	// lists the queues in which a party got no offer for a reason of its own, such as its holder's limit, so that their later
	// parties still get their turns.
	Skipped []Wish
}

type roundState uint8

// The states of a round. The numbers are in snapshots and never change.
const (
	roundInterrupted roundState = 1
	roundBehindQueue roundState = 2 // the round begins again when the event's waiting room no longer holds up party Next
)

func (r *round) Fields(f *fields.Fields) {
	fields.Enum(f, &r.State, roundBehindQueue)
	f.U32(&r.Next)
	fields.List(f, &r.Skipped, MaxWaiting, func(f *fields.Fields, w *Wish) { w.list(f) })
	for i := range r.Skipped {
		r.Skipped[i].listChoices(f)
	}
}

func (r *round) keptUntil() int64 { return never }

func (w *waitlist) round() round {
	if r := w.rounds.get(1); r != nil {
		return *r
	}
	return round{}
}

func (w *waitlist) setRound(gen uint64, r round) {
	switch {
	case r.State == 0 && w.round().State == 0:
	case w.rounds.last() == 0:
		w.rounds.add(gen, r)
	default:
		w.rounds.put(gen, 1, r)
	}
}

func (w *waitlist) interrupted() bool { return w.round().State == roundInterrupted }

// BeginEntry must be called before the first command of each log entry.
func (o *Office) BeginEntry() {
	o.worked = 0
	o.swept = 0
}

// isolated reports whether rounds have a budget of work, and follow the rules of waiting rooms.
func (o *Office) isolated() bool { return o.seats.Version() >= shard.IsolationVersion }

// isAwaited reports whether a party waits for an event that is on sale. An archived file has no such party.
func (o *Office) isAwaited(now int64, event uint32) bool {
	f := o.slot(event).file
	return f != nil && len(f.waitlist.queues) > 0 && !o.seats.Event(event).SaleOver(now)
}

// BeforeClaim offers the seats of expired holds to the waiting list, so that the claim does not get them. It must be called before
// each claim, which must be rejected if the error is ErrOffering.
func (o *Office) BeforeClaim(now int64, event uint32) error {
	if !o.isAwaited(now, event) {
		return nil
	}
	o.seats.EndExpired(now, event)
	o.serveFreed(now)
	return o.refuseWhileOffering(now, event)
}

// IsOffering reports whether an event has a round that Step must continue. Read-only.
func (o *Office) IsOffering(event uint32) bool {
	f := o.slot(event).file
	return f != nil && f.waitlist.interrupted()
}

func (o *Office) refuseWhileOffering(now int64, event uint32) error {
	if o.IsOffering(event) && o.isAwaited(now, event) {
		return ErrOffering
	}
	return nil
}

func (o *Office) serveFreed(now int64) {
	for event, ok := o.seats.TakeFreed(); ok; event, ok = o.seats.TakeFreed() {
		if !o.isAwaited(now, event) {
			continue
		}
		o.seats.EndExpired(now, event) // otherwise the search for one party would end holds, and free seats for a later party
		f := o.write(event)

		// A round that cannot be served now is begun by Step. Older cluster versions have no budget.
		r := round{State: roundInterrupted}
		canServeNow := !f.waitlist.interrupted() && o.worked < entryWork
		if canServeNow || !o.isolated() {
			r = o.serve(now, f, round{}, entryWork-o.worked)
		}
		f.waitlist.setRound(o.gen, r)
	}
}

func (o *Office) continueRounds(now int64) {
	var files []*file
	for f := range o.inMemory() {
		if f.waitlist.interrupted() {
			files = append(files, f)
			o.seats.EndExpired(now, f.event)
		}
	}
	o.serveFreed(now)

	// The first round always runs, so that every entry makes progress.
	for i, f := range files {
		if !o.isAwaited(now, f.event) {
			f.waitlist.setRound(o.gen, round{})
		} else if i == 0 || o.worked < entryWork {
			share := (entryWork - o.worked) / (len(files) - i)
			f.waitlist.setRound(o.gen, o.serve(now, f, f.waitlist.round(), share))
		}
	}
}

// serve continues a round until it has used the given work, but for at least one turn. A search that fails for one party fails
// for its whole queue, so the cost depends on the number of queues, not on their lengths.
func (o *Office) serve(now int64, f *file, progress round, work int) round {
	list := &f.waitlist

	// progress.Skipped gives this set a deterministic order, and may list queues that have dropped out since.
	skipped := make(map[Wish]bool, len(progress.Skipped))
	for _, wish := range progress.Skipped {
		skipped[wish] = true
	}
	progress.Skipped = slices.Clone(progress.Skipped)

	// Give each party its turn, the earliest first. next holds the first remaining party of each queue.
	next := o.firstInQueues(f, progress.Next, skipped)
	limit := o.worked + work
	for first := true; len(next) > 0; first = false {
		party := heap.Pop(&next).(uint32)
		record := list.get(party)
		wish := record.Wish

		budgetUsedUp := o.isolated() && o.worked >= limit
		if budgetUsedUp && !first {
			stillSkipped := slices.DeleteFunc(progress.Skipped, func(wish Wish) bool { return !skipped[wish] })
			return round{State: roundInterrupted, Next: party, Skipped: stillSkipped}
		}
		if o.isBehindQueue(f.event, record) {
			return round{State: roundBehindQueue, Next: party}
		}

		err := o.offerIfInvited(now, f, party, record)
		o.worked++
		switch err {
		case nil:
		case inventory.ErrLimitExceeded:
			if !skipped[wish] {
				skipped[wish] = true
				progress.Skipped = append(progress.Skipped, wish)
			}
		case inventory.ErrNotOnSale, inventory.ErrTooManyHolds: // nobody can get a hold, so the round ends
			return round{}
		default:
			delete(skipped, wish)
			continue
		}

		queue := list.queues[wish]
		if i, _ := slices.BinarySearch(queue, party+1); i < len(queue) {
			heap.Push(&next, queue[i])
		}
	}
	return round{}
}

// offerIfInvited treats a holder without an invitation like one at the seat limit: both are skipped, and keep their position.
func (o *Office) offerIfInvited(now int64, f *file, party uint32, record *partyRecord) error {
	if o.isUninvited(f.event, record) {
		return inventory.ErrLimitExceeded
	}
	return o.offer(now, f, party)
}

func (o *Office) firstInQueues(f *file, from uint32, skipped map[Wish]bool) (next turns) {
	e := o.seats.Event(f.event)
	w := &f.waitlist
	if !e.HasSeatsLeft() {
		return nil
	}

	// With many queues it pays to count the seats by kind too.
	free := supplyOf(e)
	if len(w.queues) > queuesToTally && free.seats > 0 {
		free.tally = e.Plan().Tally(e.FreeFor(nil, 0))
		o.worked += int(e.Seats()/seatsInWork) + (int(free.seats)+len(free.tally))/talliedInWork
	}
	for wish, queue := range w.queues { // the heap makes the order of the map irrelevant
		if !free.mayMeet(&wish) {
			continue
		}

		// If a party has had its turn and still waits, its search has failed, unless it was skipped.
		i, _ := slices.BinarySearch(queue, from)
		searchHasFailed := i > 0 && !skipped[wish]
		if i < len(queue) && !searchHasFailed {
			next = append(next, queue[i])
		}
	}
	o.worked += len(w.queues)/queuesInWork + e.Areas()/talliedInWork
	heap.Init(&next)
	return next
}

type turns []uint32

func (t turns) Len() int           { return len(t) }
func (t turns) Less(i, j int) bool { return t[i] < t[j] }
func (t turns) Swap(i, j int)      { t[i], t[j] = t[j], t[i] }
func (t *turns) Push(x any)        { *t = append(*t, x.(uint32)) }
func (t *turns) Pop() any {
	last := (*t)[len(*t)-1]
	*t = (*t)[:len(*t)-1]
	return last
}
