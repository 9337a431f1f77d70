package propose

import (
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/command"
)

// entry is a log entry that is being built or is in flight. It has the requests in the entry, in
// order, and the requests that wait for its decision.
type entry struct {
	head      command.Head
	data      []byte // the commands of requests
	requests  []*Request
	results   []command.Result // of requests; written by the FSM's goroutine before the future ends
	holds     []*Request       // requests that each carry many claims (Holds); their commands follow data
	holdBytes int              // length of these commands
	parked    []*Request       // claims that wait for this entry, because it or an earlier one claims their seats
	marks     []seatMark       // the seats that this entry claims
	work      int              // cost of applying the entry, see commandsInEntry
	proposed  time.Duration    // boot clock, before raft got the entry
	future    raft.ApplyFuture
	causes    *command.VectorClock // gives the entry its vector clock; may be nil
	overhead  int                  // bytes that followed the commands when this memory was last encoded
}

func (e *entry) isEmpty() bool { return len(e.requests)+len(e.holds) == 0 }

// isFull reports whether the entry has no room for another request.
func (e *entry) isFull() bool {
	return e.work >= commandsInEntry || len(e.data)+e.holdBytes > command.MaxEntry-command.MaxCommand-command.MaxVectorBytes
}

// vectorGrowth is room, in bytes, for a vector clock that is longer than the last one. If it does not suffice, the entry is copied.
const vectorGrowth = 8

// encode returns the entry for the log, under this head, and where the results of its commands go.
func (e *entry) encode(h command.Head) (data []byte, results [][]command.Result) {
	if cap(e.results) < len(e.requests) {
		e.results = make([]command.Result, len(e.requests))
	}
	e.results = e.results[:len(e.requests)]
	results = append(make([][]command.Result, 0, 1+len(e.holds)), e.results)
	// raft and its log keep a reference to the data, so each entry needs a new slice.
	data = append(make([]byte, 0, len(e.data)+e.holdBytes+e.overhead+vectorGrowth), e.data...)
	h.Count = uint32(len(e.requests))
	for _, r := range e.holds {
		data, results = append(data, r.holds.commands...), append(results, r.holds.Results)
		h.Count += uint32(len(r.holds.Results))
	}
	e.head = h
	commandsEnd := len(data)
	data = command.EndAfter(data, h, e.causes)
	e.overhead = len(data) - commandsEnd
	return data, results
}

// forget removes the requests, which are complete.
func (e *entry) forget() {
	clear(e.requests)
	clear(e.holds)
	e.requests = e.requests[:0]
	e.holds = e.holds[:0]
}
