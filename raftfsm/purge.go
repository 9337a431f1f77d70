package raftfsm

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/group"
)

// Erased personal data survives in older log entries, snapshots and archived events. To purge it, each node takes a snapshot,
// deletes its older entries and snapshots, and reports to the directory.
//
// The erasure of a person or an event concerns all groups, because even a rejected claim leaves its data in a log. The removal of
// details from a booking concerns only that booking's group. Finished erasures have rising sequence numbers, and each group
// counts its removals, so two numbers say how far a group is purged.

const (
	// EraseWithin is the default of Config.EraseWithin.
	EraseWithin = 24 * time.Hour

	purgePoll    = 250 * time.Millisecond
	purgeBackoff = 2 * time.Second
	// purgeTrailing is the least number of entries that stay behind a purge's snapshot. A follower that lacks the entry just
	// before new ones rejects them, and the leader would end up sending a whole snapshot.
	purgeTrailing = 2
	// purgeSettle is how long the log stays after the snapshot, for followers that are slightly behind.
	purgeSettle = time.Second
	// backupWait is how much longer the log stays, at most, for a continuous backup, which would otherwise have a gap. While the
	// purge keeps the node from being ready, the limit is backupWaitAtStart.
	backupWait        = 10 * time.Minute
	backupWaitAtStart = 5 * time.Second
)

type purger struct {
	node          *Node
	jobs          *jobs.Runner          // nil until start
	startupPurged atomic.Bool           // set once nothing is left that was erased before the node started
	failure       atomic.Pointer[error] // points to nil after a successful round

	// The other fields belong to the job.
	purged        []directory.Purged // by group; nil until the groups are ready
	removalSeenAt int64              // when the oldest removal that is not purged was first seen, in unix ms; 0 if there is none
	failedAt      time.Time
}

func (p *purger) start(n *Node) {
	p.jobs = n.cfg.Jobs.NewRunner(n.life)
	p.node = n
	p.jobs.Poll(purgePoll, p.poll)
}

// stop requires that the node's life has ended. It waits for the job, which uses the stores.
func (p *purger) stop() {
	if p.jobs != nil {
		p.jobs.Close()
	}
}

type backlog struct {
	reported []directory.Purged // as last reported to the directory, by group
	groups   []*Group
	removals bool
	erasures uint32 // the sequence number of the newest finished erasure
	due      int64  // when the first of the erasures must be purged, unix ms; 0 if there is none
}

// backlog compares the state with purged or, if that is nil, with this node's last report. It leaves out halted replicas, which
// can take no snapshot.
func (p *purger) backlog(purged []directory.Purged) (b backlog, err error) {
	n := p.node
	var erasures []*directory.Erasure
	if err := n.Group(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		b.reported = d.PurgedBy(n.cfg.NodeID)
		b.erasures = d.FinishedErasures()
		erasures = d.Erasures()
	}); err != nil {
		return b, err
	}
	if purged == nil {
		purged = b.reported
	}

	purgedUpTo := b.erasures
	for no, g := range n.groups {
		removals, err := g.removals()
		if err != nil {
			continue // the replica has halted
		}
		hasNewRemovals := removals > purged[no].Removals
		hasNewErasures := purged[no].Erasures < b.erasures
		if hasNewRemovals || hasNewErasures {
			b.groups = append(b.groups, g)
			b.removals = b.removals || hasNewRemovals
			purgedUpTo = min(purgedUpTo, purged[no].Erasures)
		}
	}
	if purgedUpTo < b.erasures {
		b.due = earliestPurge(erasures, purgedUpTo)
	}
	return b, nil
}

// earliestPurge returns when the first erasure after the sequence number purgedUpTo must be purged, in unix ms, or 0 if there is none.
func earliestPurge(erasures []*directory.Erasure, purgedUpTo uint32) (due int64) {
	for _, e := range erasures {
		if e.Sequence <= purgedUpTo {
			continue
		}
		if due == 0 || e.PurgeAt() < due {
			due = e.PurgeAt()
		}
	}
	return due
}

func (g *Group) removals() (count uint64, err error) {
	if g.no == directoryGroup {
		return 0, g.fsm.HaltedErr()
	}
	err = g.View(func(s *shard.State) { count = s.Removals() })
	return count, err
}

// ready returns an ErrStarting until the node has purged what was erased before it started. The groups must be ready.
func (p *purger) ready() error {
	if p.startupPurged.Load() {
		return nil
	}
	if b, err := p.backlog(nil); err != nil || len(b.groups) == 0 {
		p.startupPurged.Store(true)
		return nil
	}
	if err := p.failure.Load(); err != nil && *err != nil {
		return fmt.Errorf("%w: erased personal data must first be purged from the data directory: %v", outcome.ErrStarting, *err)
	}
	return fmt.Errorf("%w: erased personal data is being purged from the data directory", outcome.ErrStarting)
}

func (p *purger) poll() time.Duration {
	n := p.node
	if n.groupsReady() != nil {
		return jobs.Never
	}
	b, err := p.backlog(p.purged)
	if err != nil {
		return jobs.Never
	}
	if p.purged == nil {
		p.purged = slices.Clone(b.reported)
	}

	if time.Since(p.failedAt) < purgeBackoff {
		return jobs.Never
	}
	if p.isDue(&b) {
		err = p.purge(&b)
		p.failure.Store(new(err))
	}
	if err == nil {
		p.startupPurged.Store(true)
	}

	if !slices.Equal(p.purged, b.reported) {
		err = errors.Join(err, n.Group(directoryGroup).commit(&directory.NotePurged{NodeID: n.cfg.NodeID, Groups: slices.Clone(p.purged)}))
	}
	if err != nil && n.life.Err() == nil {
		p.failedAt = time.Now()
		n.cfg.Logger.Warn("usher: could not purge erased personal data from the data directory; retrying", "err", err)
	}
	return jobs.Never
}

// isDue reports whether to purge now. After a start any backlog is due, because readiness waits for the purge. Later, an erasure
// or a removal waits for half of its allowed time, so that one purge covers many. A removal's time counts from when isDue first
// sees it.
func (p *purger) isDue(b *backlog) bool {
	now := p.node.Group(directoryGroup).Now()
	if !b.removals {
		p.removalSeenAt = 0
	} else if p.removalSeenAt == 0 {
		p.removalSeenAt = now
	}

	if len(b.groups) == 0 {
		return false
	}
	isStarting := !p.startupPurged.Load()
	erasureDue := b.due != 0 && now >= b.due
	removalDue := p.removalSeenAt != 0 && now >= p.removalSeenAt+p.node.cfg.EraseWithin.Milliseconds()/2
	return isStarting || erasureDue || removalDue
}

// purge handles one group at a time, so that sales compete with at most one snapshot.
func (p *purger) purge(b *backlog) (errs error) {
	var cuts []logCut
	for _, g := range b.groups {
		c, err := g.beginPurge()
		if err != nil && g.leaderPanic(p.node.life) != nil {
			continue // the group cannot be purged, and the node must become ready without it
		}
		if err != nil {
			errs = errors.Join(errs, fmt.Errorf("group %d: %w", g.no, err))
			continue
		}
		cuts = append(cuts, c)
	}

	if len(cuts) > 0 && !p.node.cfg.InMemory && !p.awaitReaders() {
		return outcome.ErrClosed
	}
	for _, c := range cuts {
		if err := c.finish(); err != nil {
			errs = errors.Join(errs, fmt.Errorf("group %d: %w", c.g.no, err))
			continue
		}
		p.purged[c.g.no] = directory.Purged{Erasures: b.erasures, Removals: c.removals}
	}
	if errs == nil {
		p.removalSeenAt = 0
	}
	return errs
}

// awaitReaders gives followers and the continuous backup time to read the entries that are about to be deleted. It returns
// false if the node stops.
func (p *purger) awaitReaders() bool {
	n := p.node
	if !clock.Sleep(n.life, purgeSettle) {
		return false
	}
	if flush := n.flushBackup.Load(); flush != nil {
		wait := min(backupWait, n.cfg.EraseWithin/8)
		if !p.startupPurged.Load() {
			wait = backupWaitAtStart
		}
		ctx, cancel := context.WithTimeout(n.life, wait)
		defer cancel()
		_ = (*flush)(ctx) // the erasure has a deadline, and the backup reports its own gap
	}
	return n.life.Err() == nil
}

// logCut is a purge of one replica that has taken its snapshot.
type logCut struct {
	g        *Group
	removals uint64 // the group's count of removals that this purge covers
	index    uint64 // the erased data is in no entry after this index, and in no state from this index on
	boundary uint64 // the last entry that is deleted, at the end of a log file
}

func (g *Group) beginPurge() (c logCut, err error) {
	c.g = g
	if g.node.cfg.InMemory {
		c.removals, err = g.removals()
		return c, err
	}

	if err := g.commit(&group.Filler{}); err != nil { // the replica then has the commands of every finished erasure
		return c, err
	}
	c.removals, err = g.removals()
	if err != nil {
		return c, err
	}
	c.index, err = g.snapshotFiles().Newest() // Applied may not know yet of a snapshot that was installed
	if err != nil {
		return c, err
	}
	c.index = max(c.index, g.Applied())

	// The log is deleted in whole files, so the file that holds the entry c.index must end first.
	c.boundary, err = g.endLogFile(c.index)
	if err != nil {
		return c, err
	}

	if err := g.Snapshot(); err != nil {
		return c, err
	}
	if snapshotEnd := g.snapshotIndex(); snapshotEnd <= max(c.boundary, c.index) {
		return c, fmt.Errorf("the snapshot ends at entry %d, and must have entry %d", snapshotEnd, max(c.boundary, c.index)+1)
	}
	return c, nil
}

// endLogFile ends the log file that holds the entry index, and returns that file's last entry.
func (g *Group) endLogFile(index uint64) (boundary uint64, err error) {
	// Boundary asks the log to end an open file with the next append, which a no-op entry supplies.
	boundary, hasEnded := g.logFiles().Boundary(index)
	for !hasEnded {
		if err := g.commit(&group.Filler{}); err != nil {
			return 0, err
		}
		boundary, hasEnded = g.logFiles().Boundary(index)
	}

	for entriesAfter := 0; entriesAfter < purgeTrailing; {
		if err := g.commit(&group.Filler{}); err != nil {
			return 0, err
		}
		if g.Applied() > boundary {
			entriesAfter++
		}
	}
	return boundary, nil
}

func (c *logCut) finish() error {
	g := c.g
	if g.node.cfg.InMemory {
		return nil
	}
	first, err := g.aheadLog.FirstIndex()
	if err == nil && first != 0 && first <= c.boundary {
		err = g.aheadLog.DeleteRange(first, c.boundary)
	}
	if err != nil {
		return err
	}
	return errors.Join(g.logFiles().Purge(c.index), g.snapshotFiles().RemoveBefore(c.index), g.fsm.WipeArchive())
}

// logFiles and snapshotFiles return the stores of a replica that is not in memory.
func (g *Group) logFiles() store.Purger              { return g.stores.Log.(store.Purger) }
func (g *Group) snapshotFiles() *store.SnapshotStore { return g.snapshots.(*store.SnapshotStore) }

func (g *Group) commit(c command.Command) error {
	ctx, cancel := context.WithTimeout(g.node.life, proposeTimeout)
	defer cancel()
	r := propose.NewRequest()
	r.Cmd = c
	if err := g.node.Propose(ctx, g.no, r); err != nil {
		return err
	}
	defer r.Free()
	return errors.Join(r.Result.Err, g.WaitApplied(ctx, g.node.Floor(g.no)))
}

// Unpurged returns the nodes whose files may still have data of an erasure. d is this node's directory, in ViewDirectory.
func (n *Node) Unpurged(d *directory.Directory, e *directory.Erasure) []string {
	return d.Unpurged(e, n.cfg.Voters)
}

func (n *Node) erasureWarning() (text string) {
	if err := n.purger.failure.Load(); err != nil && *err != nil {
		text = fmt.Sprintf("erased personal data cannot be purged from the data directory: %v", *err)
	}
	now := n.Group(directoryGroup).Now()
	_ = n.Group(directoryGroup).ViewDirectory(func(d *directory.Directory) { // a halted directory has a warning of its own
		erasures := d.Erasures()
		if hasOverdueOpenErasure(erasures, d.OpenErasures(), now) {
			text = "an erasure has missed its deadline, because a group is halted or has no leader: see `usher cluster status`"
			return
		}
		if text != "" {
			return // this node's own failure comes before the delay of other nodes
		}
		if nodes := n.lateNodes(d, erasures, now); len(nodes) > 0 {
			text = fmt.Sprintf("an erasure has missed its deadline on %s: start each of these nodes, or remove it and wipe its disk", strings.Join(nodes, ", "))
		}
	})
	return text
}

// hasOverdueOpenErasure reports whether an open erasure has missed its deadline. An erasure is open, and has no sequence number,
// until it has finished in all groups. open counts such erasures.
func hasOverdueOpenErasure(erasures []*directory.Erasure, open int, now int64) bool {
	for _, e := range slices.Backward(erasures) {
		if open == 0 {
			break
		}
		if e.Sequence != 0 {
			continue
		}
		if e.Deadline < now {
			return true
		}
		open--
	}
	return false
}

// lateNodes checks only the newest overdue erasure, because nodes purge in order.
func (n *Node) lateNodes(d *directory.Directory, erasures []*directory.Erasure, now int64) []string {
	for _, e := range slices.Backward(erasures) {
		if isFinished := e.Sequence != 0; isFinished && e.Deadline < now {
			return n.Unpurged(d, e)
		}
	}
	return nil
}
