package continuous

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/machine"
)

// This file is the core of a restore: it loads one checkpoint, and applies the segments after it up to the target time. A cut is a
// consistent state of all groups at one time; a run is a sequence of segments without a gap.

// fetchesAtOnce is how many objects a restore reads ahead. Most segments are small, so their time is the store's latency.
const fetchesAtOnce = 16

// errAbandoned is returned for a checkpoint whose segments nobody continued, because its writer was no longer the shipper.
var errAbandoned = errors.New("the checkpoint was abandoned")

// badEntry is the error for an entry that is intact, but cannot be applied.
type badEntry struct {
	badObject
	at time.Time // of its cut; zero for an entry of a checkpoint
}

// plan lists what a replay from one checkpoint reads.
type plan struct {
	*manifest
	name     checkpointName
	segments []listedSegment // from manifest.From, without a break
	broken   *badObject      // why segments ends before the run does, or nil
	until    time.Time       // the target time; zero: the end of the run
	skips    []machine.Skips // by group: the commands that an operator has skipped after a panic
}

// newPlan reads a checkpoint's manifest, and lists the segments that follow it without a break, up to the number upTo.
func newPlan(ctx context.Context, in *location, c checkpointName, upTo uint64) (*plan, error) {
	m, err := in.manifest(ctx, c)
	if err != nil {
		return nil, err
	}
	chain, err := in.chain(ctx, m.Run, m.From, max(upTo, m.Through))
	if err != nil {
		return nil, err
	}
	p := &plan{manifest: m, name: c}
	for range m.Groups {
		p.skips = append(p.skips, machine.Skips{})
	}

	// Follow the segments from the oldest, as long as each continues the one before it.
	missing := func(seq uint64) *badObject {
		return &badObject{segmentPrefix(m.Run, seq) + "*", "it is missing"}
	}
	next := m.From
	for _, s := range slices.Backward(chain) {
		if s.seq < next {
			continue
		}
		n := len(p.segments)
		followsOtherWriter := n > 0 && s.previous != p.segments[n-1].writer
		if s.seq > next || followsOtherWriter {
			p.broken = missing(min(next, s.seq-1))
			break
		}
		if s.seq == m.Through && s.writer != m.Writer {
			return nil, errAbandoned
		}
		p.segments = append(p.segments, s)
		next++
	}

	// The checkpoint's states are consistent only from segment Through on.
	if next <= m.Through {
		return nil, missing(next)
	}
	return p, nil
}

func (p *plan) isAfterTarget(t time.Time) bool { return !p.until.IsZero() && t.After(p.until) }

// needed returns the names of the segments that may have entries up to p.until.
func (p *plan) needed() (names []string) {
	for _, s := range p.segments {
		names = append(names, s.String())
		if s.seq >= p.Through && p.isAfterTarget(s.at) {
			break
		}
	}
	return names
}

// replayer holds the state of all groups during one replay.
type replayer struct {
	*plan
	State
	fsms   []*machine.FSM
	groups int // how many groups are replayed, beginning with the directory
}

// replay loads a checkpoint and applies the segments. With a *badObject it returns the last cut before that object, or nil if there is none.
func (r *restorer) replay(ctx context.Context, p *plan) (*State, error) {
	// Add the objects of this replay to the progress total.
	names := p.needed()
	planned := r.done + len(names)
	for _, b := range p.Groups {
		planned += b.Entries + b.Snapshot
	}
	r.total += planned - r.done
	defer func() { r.total -= planned - r.done }() // take back the objects that were not read

	// Load each group's state from the checkpoint.
	rp := &replayer{plan: p, groups: len(p.Groups)}
	if r.onlyDirectory {
		rp.groups = 1
	}
	for group := range rp.groups {
		if err := r.loadBase(ctx, rp, group); err != nil {
			return nil, err
		}
	}

	// Apply the segments. The replay may stop only after segment Through, which completes the checkpoint.
	seq := p.From
	reached := false // the target time has been reached
	for f := range r.fetch(ctx, names) {
		records, err := f.records(len(p.Groups))
		var head segmentHeader
		if err == nil {
			err = f.readHeader(&head)
		}
		if isBad(err) && seq > p.Through {
			return &rp.State, err
		}
		if err == nil {
			reached, err = rp.apply(f.name, records, seq > p.Through)
		}
		if err != nil {
			return nil, err
		}

		// After a whole segment, every group must be where the segment's header says.
		ends := indexes(head.To[:min(len(head.To), rp.groups)])
		if !reached && seq >= p.Through && !slices.Equal(rp.Indexes, ends) {
			return nil, &badObject{f.name, fmt.Sprintf("it ends at the entries %v, but the replay is at %v", ends, rp.Indexes)}
		}
		rp.noteComplete(time.UnixMilli(head.Complete))
		seq++
	}
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case reached:
	case p.broken != nil:
		return &rp.State, p.broken
	default:
		r.noteGap(rp)
	}
	return &rp.State, nil
}

// noteComplete replaces the warning about groups that are behind the cut's time.
func (rp *replayer) noteComplete(complete time.Time) {
	rp.Warnings = nil
	if complete.UnixMilli() > 0 && rp.Cut.Sub(complete) > incompleteAfter {
		rp.Warnings = []string{"the cut has everything only up to " + stamp(complete) + ": some later changes depend on entries that the node that shipped did not have"}
	}
}

// noteGap warns if the replay has reached the end of a run, and the target time is before the next run.
func (r *restorer) noteGap(rp *replayer) {
	if i := slices.Index(r.checkpoints, rp.name); i+1 < len(r.checkpoints) && r.isAfterTarget(r.checkpoints[i+1].at) {
		rp.Warnings = append(rp.Warnings, fmt.Sprintf("the backup has a gap: it has no moment between %s and %s", stamp(rp.Cut), stamp(r.checkpoints[i+1].at)))
	}
}

// apply applies records to the groups' states. If mayStop is true, it stops at the first time record after the target, and returns
// true.
func (rp *replayer) apply(object string, records []record, mayStop bool) (reached bool, err error) {
	if rp.noteSkips(records, rp.Indexes) { // this binary does not panic at the command, and so has applied it
		return false, &badEntry{badObject: badObject{object, "it skips a command that the state already has"}}
	}
	var at time.Time
	for i := range records {
		rec := &records[i]
		switch l := &rec.entry; {
		case !rec.at.IsZero(): // a time record
			if mayStop && rp.isAfterTarget(rec.at) {
				return true, nil
			}
			at = rec.at
			rp.Cut = later(rp.Cut, at)
		case rec.group >= rp.groups: // this group is not replayed
		case rec.group >= len(rp.Indexes) || l.Index > rp.Indexes[rec.group]+1:
			return false, &badObject{object, fmt.Sprintf("the entries of group %d before %d are missing", rec.group, l.Index)}
		case l.Index > rp.Indexes[rec.group]: // else the snapshot has it
			if l.Type == raft.LogCommand {
				if err := machine.CatchPanic(func() error { return rp.fsms[rec.group].ApplyEntry(l) }); err != nil {
					return false, &badEntry{badObject{object, "it is intact, but this release cannot apply it: " + err.Error()}, at}
				}
			}
			rp.Indexes[rec.group] = l.Index
		}
	}
	return false, nil
}

// noteSkips notes the records in which an operator skips a command. applied holds, by group, the last entry that the replay has
// applied. It reports whether a new skip comes too late, because its command has already been applied.
func (p *plan) noteSkips(records []record, applied []uint64) (late bool) {
	for i := range records {
		group := records[i].group
		if index := p.skips[group].Note(&records[i].entry); index != 0 && group < len(applied) && index <= applied[group] {
			late = true
		}
	}
	return late
}

// findSkips notes the skipped commands of the whole run, also those after the target time.
func (r *restorer) findSkips(ctx context.Context, p *plan) error {
	var names []string
	for _, s := range p.segments {
		names = append(names, s.String())
	}
	r.total += len(names)
	for f := range r.fetch(ctx, names) {
		records, err := f.records(len(p.Groups))
		if err != nil && !isBad(err) { // a corrupt segment is reported if the replay needs it
			return err
		}
		p.noteSkips(records, nil)
	}
	return ctx.Err()
}

// loadBase adds the next group's state to rp.
func (r *restorer) loadBase(ctx context.Context, rp *replayer, group int) error {
	b := rp.Groups[group]
	var names []string
	for chunk := range b.Entries + b.Snapshot {
		names = append(names, chunkName(rp.name.id, group, chunk))
	}
	m := machine.NewOffline(group, len(rp.Groups)-1)
	fsm := machine.NewReplayFSM(group, m, rp.skips[group])
	rp.Machines = append(rp.Machines, m)
	rp.fsms = append(rp.fsms, fsm)
	rp.Indexes = append(rp.Indexes, b.Index)

	// Restore the snapshot, if the group has one.
	if b.Snapshot > 0 {
		next, stop := iter.Pull(r.fetch(ctx, names[b.Entries:]))
		defer stop()
		in := &chunkReader{next: next}
		err := machine.CatchPanic(func() error { return fsm.Restore(io.NopCloser(in)) })
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case in.err != nil:
			return in.err
		case err != nil:
			return &badObject{names[b.Entries], "it is intact, but this release cannot read the snapshot: " + err.Error()}
		}
	}

	// Apply the entries that the checkpoint stores after the snapshot.
	var entries []record
	for f := range r.fetch(ctx, names[:b.Entries]) {
		records, err := f.records(len(rp.Groups))
		if err != nil {
			return err
		}
		entries = append(entries, records...)
	}
	if len(entries) == 0 {
		return ctx.Err()
	}
	_, err := rp.apply(names[0], entries, false)
	return err
}

// chunkReader reads the chunks of a snapshot as one stream.
type chunkReader struct {
	next func() (fetched, bool)
	data []byte
	err  error
}

func (p *chunkReader) Read(b []byte) (int, error) {
	for len(p.data) == 0 && p.err == nil {
		f, ok := p.next()
		if !ok {
			return 0, io.EOF
		}
		p.data, p.err = f.payload, f.err
	}
	n := copy(b, p.data)
	p.data = p.data[n:]
	return n, p.err
}

// fetched is an object with its plain payload, or an error.
type fetched struct {
	object
	err error
}

func (f *fetched) records(groups int) ([]record, error) {
	if f.err != nil {
		return nil, f.err
	}
	return decodeRecords(f.name, f.payload, groups)
}

// fetch yields objects in order, and reports the progress. It reads ahead. It ends early if ctx ends.
func (r *restorer) fetch(ctx context.Context, names []string) iter.Seq[fetched] {
	return func(yield func(fetched) bool) {
		var wg sync.WaitGroup
		defer wg.Wait()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		var ahead []chan fetched // the downloads in flight, in order
		for len(names)+len(ahead) > 0 && ctx.Err() == nil {
			// Start downloads until fetchesAtOnce are in flight.
			for ; len(names) > 0 && len(ahead) < fetchesAtOnce; names = names[1:] {
				name := names[0]
				result := make(chan fetched, 1)
				ahead = append(ahead, result)
				wg.Go(func() {
					if o, err := r.location.get(ctx, name); err != nil {
						result <- fetched{err: err}
					} else {
						result <- fetched{object: *o}
					}
				})
			}

			// Wait for the oldest download, and decrypt and yield its object.
			f := <-ahead[0]
			ahead = ahead[1:]
			if f.err == nil {
				f.payload, f.err = f.open(r.Decrypt)
			}
			r.done++
			if r.Progress != nil {
				r.Progress(r.done, r.total)
			}
			if !yield(f) {
				return
			}
		}
	}
}
