package machine

import (
	"sync"

	"github.com/usherhq/usher/raftfsm/command"
)

// ResultTable tells the FSM where to write the results of commands that this process has proposed. The FSM fills an entry's
// slices in order.
//
// The proposer drops an entry that failed, but the next leader may commit it anyway. The proposer may be reusing its own record
// of the entry by then, so the table holds only the slices.
type ResultTable struct {
	Origin uint64 // identifies this process's proposer; chosen at random at start
	mu     sync.Mutex
	open   map[uint64][][]command.Result
}

// NewResultTable returns the table for a proposer whose entries have this origin.
func NewResultTable(origin uint64) *ResultTable {
	return &ResultTable{Origin: origin, open: make(map[uint64][][]command.Result)}
}

// Put registers the slices for an entry's results. The table keeps the list.
func (t *ResultTable) Put(sequence uint64, results [][]command.Result) {
	t.mu.Lock()
	t.open[sequence] = results
	t.mu.Unlock()
}

// Drop removes an entry that failed, whose results nobody reads.
func (t *ResultTable) Drop(sequence uint64) {
	t.mu.Lock()
	delete(t.open, sequence)
	t.mu.Unlock()
}

// take returns nil if nobody waits for the entry's results.
func (t *ResultTable) take(h command.Head) [][]command.Result {
	if h.Origin != t.Origin {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	results := t.open[h.Sequence]
	delete(t.open, h.Sequence)
	return results
}
