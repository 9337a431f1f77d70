package propose

import (
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/command"
)

// This file holds a log entry while the proposer fills it with commands, and encodes it for raft.

// entry is a log entry that is being built or is in flight, which means that raft has not completed it yet. Entries are reused.
type entry struct {
	head command.Head // the entry's time, proposer, sequence number and count of commands; set by encode

	// Most requests carry one command each.
	data     []byte           // the encoded commands of requests
	requests []*Request       // the requests with one command each, in the order of the log
	results  []command.Result // one for each of requests; the state machine writes them before future completes

	// A bulk request carries many claims, in a Holds. The commands of bulk requests follow data in the log.
	holds     []*Request
	holdBytes int // the total length of the bulk requests' commands

	// A claim is a request for seats. If an entry in flight already claims one of its seats, the claim has probably lost, so it is
	// parked: it stays out of the log, and is queued again when the entry on which it is parked completes.
	parked []*Request // the claims that wait for this entry, because it or an earlier entry claims their seats
	marks  []seatMark // the seats that this entry claims
	work   int        // the cost of applying the entry, in the unit of commandsInEntry

	hasLarge bool // some of its claims are from the backlog

	// These fields are for the submission to raft. The entry ends with a vector clock: the newest entry of each group that this
	// node knows of, from which a backup tells what the entry may depend on.
	proposed time.Duration // the time since the machine's boot, just before raft got the entry
	future   raft.ApplyFuture
	causes   *command.VectorClock // gives the entry its vector clock; may be nil
	// overhead is how many bytes the previous call of encode added after the commands. The next call sizes its buffer by it.
	overhead int
}

const (
	// commandsInEntry limits the cost of applying an entry. Its unit is the cost of one plain command.
	commandsInEntry = 8192
	// fullEntryBytes is the size above which an entry may lack room for the largest command and the largest vector clock.
	fullEntryBytes = command.MaxEntry - command.MaxCommand - command.MaxVectorBytes
	// initialEntryBytes is the capacity of a new entry's data. A reused entry keeps the capacity that it has grown to.
	initialEntryBytes = 4 << 10
	// vectorGrowth is room, in bytes, for a vector clock that is longer than the previous one. If that room does not suffice,
	// the entry is copied.
	vectorGrowth = 8
)

// newEntry returns an empty entry. It reuses the memory of a completed entry if there is one.
func (p *Proposer) newEntry() *entry {
	if len(p.spare) == 0 {
		return &entry{causes: p.causes, data: command.Begin(make([]byte, 0, initialEntryBytes))}
	}
	last := len(p.spare) - 1
	e := p.spare[last]
	p.spare = p.spare[:last]
	e.data = command.Begin(e.data) // starts a new entry in the same memory
	e.work = 0
	e.hasLarge = false
	e.holdBytes = 0
	return e
}

// addHolds adds a bulk request. Its commands are copied only when the entry is encoded.
func (e *entry) addHolds(r *Request) {
	e.work += r.holds.work
	e.holdBytes += len(r.holds.commands)
	e.holds = append(e.holds, r)
}

func (e *entry) isEmpty() bool { return len(e.requests)+len(e.holds) == 0 }

// lacksBytes reports whether another request may make the entry too long.
func (e *entry) lacksBytes() bool { return len(e.data)+e.holdBytes > fullEntryBytes }

// encode returns the bytes of the entry for the log, and the slices into which the state machine is to write the results of its
// commands, in order. It sets the head's Count itself.
func (e *entry) encode(head command.Head) (data []byte, results [][]command.Result) {
	// The single requests come first. Their results go into the entry's own memory.
	if cap(e.results) < len(e.requests) {
		e.results = make([]command.Result, len(e.requests))
	}
	e.results = e.results[:len(e.requests)]
	results = append(make([][]command.Result, 0, 1+len(e.holds)), e.results)
	head.Count = uint32(len(e.requests))

	// raft and its log keep a reference to the data, so each entry needs a new slice.
	expectedBytes := len(e.data) + e.holdBytes + e.overhead + vectorGrowth
	data = append(make([]byte, 0, expectedBytes), e.data...)

	// The bulk requests follow. Each brings the memory for its own results.
	for _, r := range e.holds {
		data = append(data, r.holds.commands...)
		results = append(results, r.holds.Results)
		head.Count += uint32(len(r.holds.Results))
	}

	// EndAfter completes the encoding with the head and the vector clock. Remember how many bytes that added, to size the next
	// slice.
	e.head = head
	commandsEnd := len(data)
	data = command.EndAfter(data, head, e.causes)
	e.overhead = len(data) - commandsEnd
	return data, results
}

// forget drops the entry's references to its requests, which must be complete.
func (e *entry) forget() {
	clear(e.requests)
	clear(e.holds)
	e.requests = e.requests[:0]
	e.holds = e.holds[:0]
}
