package propose

import (
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/command"
)

// entry is a log entry that is being built, or is in flight: submitted, and not yet completed by raft. Entries are reused.
type entry struct {
	head command.Head

	data     []byte
	requests []*Request       // those with one command each, in the order of the log
	results  []command.Result // one for each of requests; written before future completes

	// The commands of bulk requests, each a Holds, follow data in the log.
	holds     []*Request
	holdBytes int

	parked []*Request // claims that wait for this entry, because it or an earlier one claims their seats
	marks  []seatMark
	work   int // in the unit of commandsInEntry

	hasLarge bool // some of its claims are from the backlog

	proposed time.Duration // on the boot clock, just before raft got the entry
	future   raft.ApplyFuture
	causes   *command.VectorClock
	// overhead is how many bytes the previous encode added after the commands.
	overhead int
}

const (
	// commandsInEntry limits the cost of applying an entry, in plain commands.
	commandsInEntry = 8192
	// fullEntryBytes leaves room for the largest command and the largest vector clock.
	fullEntryBytes    = command.MaxEntry - command.MaxCommand - command.MaxVectorBytes
	initialEntryBytes = 4 << 10
	// vectorGrowth is room, in bytes, for a longer vector clock than the previous one.
	vectorGrowth = 8
)

func (p *Proposer) newEntry() *entry {
	if len(p.spare) == 0 {
		return &entry{causes: p.causes, data: command.Begin(make([]byte, 0, initialEntryBytes))}
	}
	last := len(p.spare) - 1
	e := p.spare[last]
	p.spare = p.spare[:last]
	e.data = command.Begin(e.data)
	e.work = 0
	e.hasLarge = false
	e.holdBytes = 0
	return e
}

// addHolds leaves the copying of the commands to encode.
func (e *entry) addHolds(r *Request) {
	e.work += r.holds.work
	e.holdBytes += len(r.holds.commands)
	e.holds = append(e.holds, r)
}

func (e *entry) isEmpty() bool { return len(e.requests)+len(e.holds) == 0 }

func (e *entry) lacksBytes() bool { return len(e.data)+e.holdBytes > fullEntryBytes }

// encode returns the entry's bytes, and the slices for the results of its commands, in order. It sets head.Count itself.
func (e *entry) encode(head command.Head) (data []byte, results [][]command.Result) {
	if cap(e.results) < len(e.requests) {
		e.results = make([]command.Result, len(e.requests))
	}
	e.results = e.results[:len(e.requests)]
	results = append(make([][]command.Result, 0, 1+len(e.holds)), e.results)
	head.Count = uint32(len(e.requests))

	// raft and its log keep a reference to the data, so each entry needs a new slice.
	expectedBytes := len(e.data) + e.holdBytes + e.overhead + vectorGrowth
	data = append(make([]byte, 0, expectedBytes), e.data...)

	for _, r := range e.holds {
		data = append(data, r.holds.commands...)
		results = append(results, r.holds.Results)
		head.Count += uint32(len(r.holds.Results))
	}

	e.head = head
	commandsEnd := len(data)
	data = command.EndAfter(data, head, e.causes)
	e.overhead = len(data) - commandsEnd
	return data, results
}

// forget drops the entry's requests, which must be complete.
func (e *entry) forget() {
	clear(e.requests)
	clear(e.holds)
	e.requests = e.requests[:0]
	e.holds = e.holds[:0]
}
