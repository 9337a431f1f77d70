package store

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/raftfsm/disk"
)

// A command may be skipped only with a proof that the replica has never applied its entry, not even before a restart. A panic
// during the replay at startup proves nothing: another binary may have applied and acknowledged the entry.
//
// A panic at an entry that arrived after this process started is such a proof, and is saved in a file. If the entry is applied
// after all, the file is removed before anybody can see the entry's effects.

// UnappliedFile is the name of the file in a group's directory.
const UnappliedFile = "unapplied.json"

type unappliedRecord struct {
	From uint64 `json:"from"` // this replica has never applied this entry or a later one
	// Witness is a node that was seen to have applied the entries up to WitnessApplied, which forbids skipping their commands
	// even when that node is gone.
	Witness        string `json:"witness,omitempty"`
	WitnessApplied uint64 `json:"witness_applied,omitempty"`
}

// Unapplied records which entries a replica has certainly never applied. It is safe for concurrent use.
type Unapplied struct {
	path      string // if empty, the record is only in memory
	firstNew  uint64 // no entry from this one on was applied before the start
	termAtEnd uint64 // the term of the log's last entry at the start; an entry of a later term arrived afterwards

	from atomic.Uint64 // file.From, readable without the lock; 0 if there is no record
	mu   sync.Mutex
	file unappliedRecord
}

// OpenUnapplied reads the record in a group's directory; with "" the record is only in memory. last and term are those of the last entry
// in the log. The error is disk.ErrDamaged if the file is corrupt.
func OpenUnapplied(dir string, last, term uint64) (*Unapplied, error) {
	r := &Unapplied{firstNew: last + 1, termAtEnd: term}
	if dir == "" {
		return r, nil
	}
	r.path = filepath.Join(dir, UnappliedFile)
	var f unappliedRecord
	_, err := disk.ReadJSON(r.path, &f)
	if errors.Is(err, os.ErrNotExist) {
		return r, nil
	} else if err != nil {
		return nil, err
	}
	if f.From > 0 {
		r.file = f
		r.firstNew = min(r.firstNew, f.From)
		r.from.Store(f.From)
	}
	return r, nil
}

// Panicked notes that the entry with this index and term has panicked, so that this process has not applied it. It records
// nothing if an earlier process may have applied the entry. After an error the record in memory is still right, but a later start
// will not find it.
func (r *Unapplied) Panicked(index, term uint64) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	mayPredateStart := index < r.firstNew && term <= r.termAtEnd
	if r.covers(index) || mayPredateStart {
		return nil
	}
	r.file.From = index
	r.from.Store(index)
	return r.write()
}

// Witness notes that another node has applied the entries up to index.
func (r *Unapplied) Witness(node string, index uint64) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.covers(index) || index <= r.file.WitnessApplied {
		return nil
	}
	r.file.Witness = node
	r.file.WitnessApplied = index
	return r.write()
}

// Applied removes the record if it covers the entry at index. It must be called for each entry before its effects are seen. After
// an error they must not be seen.
func (r *Unapplied) Applied(index uint64) error {
	if !r.covers(index) {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.path != "" {
		if err := disk.Remove(r.path); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
		if err := disk.SyncDir(filepath.Dir(r.path)); err != nil {
			return err
		}
	}
	r.file = unappliedRecord{}
	r.from.Store(0)
	return nil
}

// Doubt returns why an entry that has panicked may have been applied, or "" if this replica has never applied it and knows of no
// replica that has.
func (r *Unapplied) Doubt(index uint64) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case !r.covers(index):
		return "cannot tell whether it applied the entry before its last start"
	case index <= r.file.WitnessApplied:
		return fmt.Sprintf("has seen that node %s has applied the entry", r.file.Witness)
	}
	return ""
}

// From returns the first entry that this replica has never applied because of a panic, or 0 if it has no such record.
func (r *Unapplied) From() uint64 { return r.from.Load() }

func (r *Unapplied) covers(index uint64) bool {
	from := r.from.Load()
	return from != 0 && from <= index
}

func (r *Unapplied) write() error {
	if r.path == "" {
		return nil
	}
	return disk.WriteJSON(r.path, r.file)
}
