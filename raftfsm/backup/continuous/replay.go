package continuous

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/machine"
)

// replay loads a plan's checkpoint and applies its segments. If an object is corrupt or missing, it returns a *badObject with the
// last cut before that object, or with nil if there is none.
func (r *restorer) replay(ctx context.Context, p *plan) (*State, error) {
	names := p.needed()
	objects := len(names)
	for _, stored := range p.Groups {
		objects += stored.Entries + stored.Snapshot
	}
	doneAtEnd := r.done + objects
	r.total += objects
	defer func() { r.total -= doneAtEnd - r.done }() // take back the objects that were not read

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
	reached := false
	for segment := range r.fetch(ctx, names) {
		isConsistent := seq > p.Through
		records, err := segment.records(len(p.Groups))
		var header segmentHeader
		if err == nil {
			err = segment.readHeader(&header)
		}
		if isBad(err) && isConsistent {
			return &rp.State, err
		}
		if err != nil {
			return nil, err
		}
		reached, err = rp.apply(segment.name, records, isConsistent)
		if err != nil {
			return nil, err
		}

		ends := indexes(header.To[:min(len(header.To), rp.groups)])
		mustBeAtEnds := !reached && seq >= p.Through // before Through, a group's snapshot may be ahead of the segments
		if mustBeAtEnds && !slices.Equal(rp.Indexes, ends) {
			return nil, &badObject{segment.name, fmt.Sprintf("it ends at the entries %v, but the replay is at %v", ends, rp.Indexes)}
		}
		rp.noteComplete(time.UnixMilli(header.Complete))
		seq++
	}

	// If the segments ended before the target time, say why.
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

type plan struct {
	*manifest
	name     checkpointName
	segments []listedSegment // from manifest.From, without a break
	broken   *badObject      // why segments ends before the run does, or nil
	until    time.Time       // the target time; zero: the end of the run
	skips    []machine.Skips // by group: the commands that an operator has skipped after a panic
}

type replayer struct {
	*plan
	State
	fsms   []*machine.FSM
	groups int // how many groups are replayed, from group 0
}

// errAbandoned means that another node took over while a checkpoint was being written, so the run continues with other segments
// than the checkpoint needs. Nothing is corrupt.
var errAbandoned = errors.New("the checkpoint was abandoned")

// badEntry is the error for an entry that is intact, but cannot be applied.
type badEntry struct {
	badObject
	at time.Time // of its cut; zero for an entry of a checkpoint
}

// newPlan lists the segments that follow a checkpoint without a break, up to the number upTo.
func newPlan(ctx context.Context, loc *location, checkpoint checkpointName, upTo uint64) (*plan, error) {
	m, err := loc.manifest(ctx, checkpoint)
	if err != nil {
		return nil, err
	}
	chain, err := loc.chain(ctx, m.Run, m.From, max(upTo, m.Through))
	if err != nil {
		return nil, err
	}
	p := &plan{manifest: m, name: checkpoint}
	for range m.Groups {
		p.skips = append(p.skips, machine.Skips{})
	}

	// Follow the segments from the oldest, as long as each continues the one before it.
	missing := func(seq uint64) *badObject {
		return &badObject{segmentPrefix(m.Run, seq) + "*", "it is missing"}
	}
	next := m.From
	for _, segment := range slices.Backward(chain) {
		if segment.seq < next {
			continue
		}
		n := len(p.segments)
		followsOtherWriter := n > 0 && segment.previous != p.segments[n-1].writer
		if segment.seq > next || followsOtherWriter {
			// What is missing is segment next or, after a change of writer, the predecessor that this segment names.
			p.broken = missing(min(next, segment.seq-1))
			break
		}
		if segment.seq == m.Through && segment.writer != m.Writer {
			return nil, errAbandoned
		}
		p.segments = append(p.segments, segment)
		next++
	}

	if next <= m.Through {
		return nil, missing(next)
	}
	return p, nil
}

func (p *plan) isAfterTarget(t time.Time) bool { return !p.until.IsZero() && t.After(p.until) }

func (p *plan) needed() (names []string) {
	for _, s := range p.segments {
		names = append(names, s.String())
		if s.seq >= p.Through && p.isAfterTarget(s.at) {
			break
		}
	}
	return names
}

// noteComplete warns if the cut may lack changes from before its time. complete is segmentHeader.Complete. Each call replaces the
// previous segment's warning.
func (rp *replayer) noteComplete(complete time.Time) {
	rp.Warnings = nil
	if complete.UnixMilli() > 0 && rp.Cut.Sub(complete) > incompleteAfter {
		rp.Warnings = []string{"the cut has everything only up to " + stamp(complete) + ": some later changes depend on entries that the node that shipped did not have"}
	}
}

func (r *restorer) noteGap(rp *replayer) {
	if i := slices.Index(r.checkpoints, rp.name); i+1 < len(r.checkpoints) && r.isAfterTarget(r.checkpoints[i+1].at) {
		rp.Warnings = append(rp.Warnings, fmt.Sprintf("the backup has a gap: it has no moment between %s and %s", stamp(rp.Cut), stamp(r.checkpoints[i+1].at)))
	}
}

// apply applies the records of the named object. With mayStop, it stops at the first time record after the target time, and
// returns true.
func (rp *replayer) apply(object string, records []record, mayStop bool) (reached bool, err error) {
	// This binary may have applied, without a panic, a command that an operator later skipped. The state then differs from the
	// cluster's.
	if rp.noteSkips(records, rp.Indexes) {
		return false, &badEntry{badObject: badObject{object, "it skips a command that the state already has"}}
	}
	var at time.Time
	for i := range records {
		rec := &records[i]
		switch entry := &rec.entry; {
		case !rec.at.IsZero():
			if mayStop && rp.isAfterTarget(rec.at) {
				return true, nil
			}
			at = rec.at
			rp.Cut = later(rp.Cut, at)
		case rec.group >= rp.groups:
		case rec.group >= len(rp.Indexes) || entry.Index > rp.Indexes[rec.group]+1:
			return false, &badObject{object, fmt.Sprintf("the entries of group %d before %d are missing", rec.group, entry.Index)}
		case entry.Index > rp.Indexes[rec.group]: // an earlier entry is already in the group's snapshot
			if entry.Type == raft.LogCommand {
				if err := machine.CatchPanic(func() error { return rp.fsms[rec.group].ApplyEntry(entry) }); err != nil {
					return false, &badEntry{badObject{object, "it is intact, but this release cannot apply it: " + err.Error()}, at}
				}
			}
			rp.Indexes[rec.group] = entry.Index
		}
	}
	return false, nil
}

// noteSkips notes the commands that an operator has skipped, and reports whether a new one is at or before its group's index in
// applied.
func (p *plan) noteSkips(records []record, applied []uint64) (late bool) {
	for i := range records {
		group := records[i].group
		skipped := p.skips[group].Note(&records[i].entry) // 0 if this is no new skip
		if skipped != 0 && group < len(applied) && skipped <= applied[group] {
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

// loadBase appends a group's state from the checkpoint to rp. Groups must be loaded in order.
func (r *restorer) loadBase(ctx context.Context, rp *replayer, group int) error {
	stored := rp.Groups[group]
	var names []string
	for chunk := range stored.Entries + stored.Snapshot {
		names = append(names, chunkName(rp.name.id, group, chunk))
	}
	state := machine.NewOffline(group, len(rp.Groups)-1)
	fsm := machine.NewReplayFSM(group, state, rp.skips[group])
	rp.Machines = append(rp.Machines, state)
	rp.fsms = append(rp.fsms, fsm)
	rp.Indexes = append(rp.Indexes, stored.Index)

	if stored.Snapshot > 0 {
		next, stop := iter.Pull(r.fetch(ctx, names[stored.Entries:]))
		defer stop()
		snapshot := &chunkReader{next: next}
		err := machine.CatchPanic(func() error { return fsm.Restore(io.NopCloser(snapshot)) })
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case snapshot.err != nil:
			return snapshot.err
		case err != nil:
			return &badObject{names[stored.Entries], "it is intact, but this release cannot read the snapshot: " + err.Error()}
		}
	}

	var entries []record
	for f := range r.fetch(ctx, names[:stored.Entries]) {
		records, err := f.records(len(rp.Groups))
		if err != nil {
			return err
		}
		entries = append(entries, records...)
	}
	if len(entries) == 0 {
		return ctx.Err()
	}
	const mayStop = false
	_, err := rp.apply(names[0], entries, mayStop)
	return err
}
