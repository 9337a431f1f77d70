package propose

import (
	"math"

	"github.com/usherhq/usher/raftfsm/command"
)

const (
	// largeWork is the work above which a claim is large. The largest batch of other claims fills four entries.
	largeWork = 32
	// largeInFlight leaves one entry in flight for the other commands.
	largeInFlight = entriesInFlight - 1
	// leastLargeShare is the work that an entry takes from the backlog even if it is full, so that the backlog cannot starve.
	leastLargeShare = commandsInEntry / 8
)

// IsLarge reports whether a command is a claim that may be overtaken by others. Whoever waits for several commands together should
// keep these apart.
func IsLarge(c *command.Envelope) bool { return c.Work() > largeWork && c.IsClaim() }

func (p *Proposer) packLarge(next *entry) {
	room := max(commandsInEntry-next.work, leastLargeShare)
	turn := p.takeLarge(room)
	defer clear(turn)
	p.refuseLost(turn)
	packed := len(next.requests)
	p.packUntil(next, turn, next.work+room)
	next.hasLarge = len(next.requests) > packed
}

// takeLarge removes claims from the backlog until they have this much work. The result is valid until the next call.
func (p *Proposer) takeLarge(work int) []*Request {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.turn = p.turn[:0]
	for left := p.backlog.work - work; p.backlog.count > 0 && p.backlog.work > left; {
		p.turn = append(p.turn, p.backlog.pop())
	}
	p.queued -= len(p.turn)
	return p.turn
}

func (p *Proposer) failBacklog(err error) {
	p.failAll(p.takeLarge(math.MaxInt), err)
	p.turn = nil
}

func (p *Proposer) hasRoomForLarge() bool {
	large := 0
	for _, e := range p.inFlight {
		if e.hasLarge {
			large++
		}
	}
	return large < largeInFlight
}

// backlog holds the large claims, since one batch of them can fill dozens of entries. They get the room that other commands
// leave. API keys take turns, and so do the events of one key.
type backlog struct {
	byKey rotation
	count int
	work  int
}

func (b *backlog) push(r *Request) {
	b.byKey.child(uint64(r.APIKey)).child(uint64(r.ClaimedEvent(0))).add(r)
	b.count++
	b.work += r.Work()
}

// pop requires that the backlog is not empty.
func (b *backlog) pop() *Request {
	r := b.byKey.next()
	b.count--
	b.work -= r.Work()
	return r
}

func (b *backlog) fillsEntry() bool { return b.work >= commandsInEntry }

// rotation is a tree of queues, in which the children of a node take turns. Only the root may be empty.
type rotation struct {
	id       uint64
	requests []*Request  // of a leaf, oldest first
	turns    []*rotation // the children, the next first
	byID     map[uint64]*rotation
}

func (q *rotation) child(id uint64) *rotation {
	if c := q.byID[id]; c != nil {
		return c
	}
	if q.byID == nil {
		q.byID = map[uint64]*rotation{}
	}
	c := &rotation{id: id}
	q.byID[id] = c
	q.turns = append(q.turns, c)
	return c
}

func (q *rotation) add(r *Request) { q.requests = append(q.requests, r) }

func (q *rotation) next() *Request {
	if len(q.turns) == 0 {
		return shift(&q.requests)
	}
	c := shift(&q.turns)
	r := c.next()
	if len(c.turns)+len(c.requests) > 0 {
		q.turns = append(q.turns, c)
	} else {
		delete(q.byID, c.id)
	}
	return r
}

func shift[T any](list *[]*T) *T {
	first := (*list)[0]
	(*list)[0] = nil
	*list = (*list)[1:]
	return first
}
