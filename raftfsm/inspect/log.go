package inspect

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"github.com/cespare/xxhash/v2"
	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/store"
)

// entryMark identifies an entry, to compare logs. The sum is not a CRC, because the CRC of data that ends in its own CRC depends
// only on the length.
type entryMark struct {
	term uint64
	kind raft.LogType
	sum  uint64
}

func (g *storedGroup) openLog() {
	g.report.LogStore = store.KindOf(g.dir)
	var options []store.Option
	if g.partial {
		options = append(options, store.WithoutCorruptEnd(func(err error) { g.warn("%v; it and all later entries are left out", err) }))
	}
	err := machine.CatchPanic(func() (err error) {
		const defaultSegmentBytes, readOnly = 0, true
		g.stores, err = store.Open(g.dir, g.report.LogStore, defaultSegmentBytes, readOnly, options...)
		return err
	})
	if err != nil {
		g.problem("%v", err)
		return
	}
	// Without a call of Started, a SealedLog just returns an error for a corrupt entry.
	g.log = store.NewSealedLog(g.stores.Log, command.CheckEntry, nil)
	g.readStable()
}

// readStable checks that term and vote can be read. Without them the node could vote twice in a term.
func (g *storedGroup) readStable() {
	if g.stores.Stable == nil {
		return
	}
	for _, key := range []string{store.TermKey, "LastVoteTerm"} {
		n, err := g.stores.Stable.GetUint64([]byte(key))
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			g.problem("stable store: %s: %v", key, err)
		} else if key == store.TermKey {
			g.report.Term = n
		}
	}
	if _, err := g.stores.Stable.Get([]byte("LastVoteCand")); err != nil && !errors.Is(err, store.ErrNotFound) {
		g.problem("stable store: LastVoteCand: %v", err)
	}
}

// readEntries stops at the first corrupt entry. It fails only if ctx ends.
func (g *storedGroup) readEntries(ctx context.Context) error {
	if len(g.snaps) > 0 {
		g.report.Last = g.snaps[0].Index
		g.config = g.snaps[0].Configuration
	}
	if g.log == nil {
		return nil
	}
	first, err1 := g.log.FirstIndex()
	last, err2 := g.log.LastIndex()
	if err := errors.Join(err1, err2); err != nil {
		g.problem("%v", err)
		return nil
	}
	if last == 0 {
		return nil
	}

	g.first = first
	g.report.First = first
	for i := first; i <= last; i++ {
		if err := ctx.Err(); err != nil {
			return err
		}
		var entry raft.Log
		if err := g.log.Read(i, &entry); err != nil {
			// Some log stores allow gaps, which are harmless if a snapshot covers them.
			isInSnapshot := i <= g.report.Last // until the end of this loop, Last is the newest snapshot's last entry
			if errors.Is(err, raft.ErrLogNotFound) && isInSnapshot && !g.log.IsMonotonic() {
				g.marks = append(g.marks, entryMark{})
				continue
			}
			g.problem("entry %d (%s has %d to %d): %v", i, g.stores.LogPath, first, last, err)
			break
		}
		g.addMark(&entry)
	}
	g.report.Last = max(g.report.Last, first+uint64(len(g.marks))-1)
	return nil
}

func (g *storedGroup) addMark(l *raft.Log) {
	if n := len(g.marks); n > 0 && l.Term < g.marks[n-1].term {
		g.problem("entry %d is of term %d, after one of term %d", l.Index, l.Term, g.marks[n-1].term)
	}
	g.marks = append(g.marks, entryMark{l.Term, l.Type, xxhash.Sum64(l.Data)})
	g.report.Entries++
	if l.Type == raft.LogConfiguration {
		_ = machine.CatchPanic(func() error { // DecodeConfiguration panics if it cannot decode the data
			g.config = raft.DecodeConfiguration(l.Data)
			return nil
		})
	}
}

func (g *storedGroup) mark(index uint64) (entryMark, bool) {
	if g.first == 0 || index < g.first || index >= g.first+uint64(len(g.marks)) {
		return entryMark{}, false
	}
	m := g.marks[index-g.first]
	return m, m.term != 0
}

// checkEnds detects lost entries and a lost term.
func (g *storedGroup) checkEnds() {
	if len(g.snaps) > 0 {
		g.report.Known = g.snaps[0].Index
	}

	timeFile, err := clock.ReadFile(filepath.Join(g.dir, clock.FileName))
	switch {
	case err == nil && g.partial && timeFile.Index > g.report.Last:
		g.report.Known = g.report.Last
		g.warn("group %d: the acknowledged entries %d to %d are lost", g.no, g.report.Last+1, timeFile.Index)
	case err == nil:
		g.report.Known = max(g.report.Known, timeFile.Index)
		if timeFile.Index > g.report.Last {
			g.problem("log and snapshots end at entry %d, but entry %d had been applied: acknowledged entries are lost. %s", g.report.Last, timeFile.Index, store.LostEndRemedy)
		}
	case !errors.Is(err, os.ErrNotExist):
		g.problem("%v", err)
	}
	if _, err := clock.ReadFile(filepath.Join(g.dir, clock.FileName+clock.SpareSuffix)); err != nil && !errors.Is(err, os.ErrNotExist) {
		g.problem("%v", err)
	}

	if n := len(g.marks); n > 0 && g.marks[n-1].term > g.report.Term {
		g.problem("the log ends in term %d, but the stable store is at term %d: term and vote are lost", g.marks[n-1].term, g.report.Term)
	}
}
