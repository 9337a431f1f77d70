package continuous

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/raftfsm/clock"
)

// The coordinator decides which node ships. It is the leader of the lowest group that has a leader, so the backup needs no
// election of its own. It ships until it cannot reach the store, and then assigns the job to a node that can. The other nodes ask
// it who ships, and how far that one is. Nodes may disagree for a moment, which costs only duplicate uploads.

// Run ships the backup, or follows the progress of the node that does, until ctx ends.
func (s *Shipper) Run(ctx context.Context) {
	var coordinator, shipper string
	self := s.cfg.Node.ID()

	noop := func() {}
	stopAsking := noop
	stopShipping := noop
	defer func() { stopAsking(); stopShipping() }()
	for clock.Sleep(ctx, s.tick) {
		s.sample()
		s.warn()

		if next := s.chooseCoordinator(); next != coordinator {
			stopAsking()
			s.setProblem("shipper", nil)
			coordinator = next
			stopAsking = noop
			s.assign(next) // the coordinator ships until it names another node
			switch {
			case next == "" || s.cfg.Alone: // there is nobody to ask
			case next == self:
				stopAsking = start(ctx, s.coordinate)
			default:
				stopAsking = start(ctx, func(ctx context.Context) { s.follow(ctx, next) })
			}
		}

		if next := s.assignee(); next != shipper {
			stopShipping()
			shipper = next
			stopShipping = noop
			s.setShipper(next)
			if next == self {
				stopShipping = start(ctx, s.ship)
			}
		}
	}
}

const (
	askTimeout = 2 * time.Second
	// handOverAfter is how long the shipper may fail before another node is tried. It doubles with each handover that does not help,
	// up to maxHandOverAfter.
	handOverAfter    = 5 * time.Second
	maxHandOverAfter = time.Minute
)

func (s *Shipper) chooseCoordinator() (id string) {
	n := s.cfg.Node
	if s.cfg.Alone {
		id = n.ID()
	}
	for no := 0; no < n.Groups() && id == ""; no++ {
		id = n.Group(no).Leader()
	}
	return id
}

// assign takes effect at Run's next tick.
func (s *Shipper) assign(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.assigned = id
}

// assignee returns the node that should ship, or "". This node does not ship until it has caught up, because it may still learn
// that its cluster must not serve, as when a restored cluster has replaced it.
func (s *Shipper) assignee() string {
	s.mu.Lock()
	id := s.assigned
	s.mu.Unlock()
	if id == s.cfg.Node.ID() && s.cfg.Node.CaughtUp() != nil {
		return ""
	}
	return id
}

// keepAsking calls ask twice in each interval, and more often while a caller waits for the store.
func (s *Shipper) keepAsking(ctx context.Context, ask func()) {
	var asked time.Time
	for clock.Sleep(ctx, s.tick) {
		if s.flushWaiters.Load() > 0 || time.Since(asked) >= s.cfg.Interval/2 {
			asked = time.Now()
			ask()
		}
	}
}

func (s *Shipper) follow(ctx context.Context, coordinator string) {
	s.keepAsking(ctx, func() {
		if theirs, ok := s.copyProgress(ctx, coordinator); ok {
			s.assign(cmp.Or(theirs.Shipper, coordinator))
		}
	})
}

func (s *Shipper) coordinate(ctx context.Context) {
	shipper := s.cfg.Node.ID()
	segment := ""
	lastHealthyAt := time.Now()
	failureLimit := handOverAfter
	s.keepAsking(ctx, func() {
		if shipper != s.cfg.Node.ID() {
			s.copyProgress(ctx, shipper)
		}

		// A new segment proves that the shipper works.
		switch current := s.ownProgress(); {
		case current.Segment != segment:
			segment = current.Segment
			lastHealthyAt = time.Now()
			failureLimit = handOverAfter
		case !current.Failing:
			lastHealthyAt = time.Now()
		case time.Since(lastHealthyAt) > failureLimit:
			next := s.findSuccessor(ctx, shipper, hasBackup)
			if next == "" && current.Stored == nil { // there is no backup yet, so an empty location will do
				next = s.findSuccessor(ctx, shipper, isEmpty)
			}
			if next != "" {
				s.cfg.Logger.Warn("usher: a node cannot ship the continuous backup, so another takes over", "node", shipper, "successor", next, "err", current.Error)
				shipper = next
				failureLimit = min(2*failureLimit, maxHandOverAfter)
				s.assign(next)
			}
			lastHealthyAt = time.Now()
		}
	})
}

// access is what a node finds when it probes the store.
type access int

const (
	noAccess  access = iota
	isEmpty          // the location is empty, and the node knows of no backup that should be there
	hasBackup        // the location has this cluster's backup, and the node can write to it
)

// findSuccessor returns another node with the given access to the store, or "". If the store is down for all, the shipper must
// stay: it has segments in memory that the logs may no longer have.
func (s *Shipper) findSuccessor(ctx context.Context, shipper string, atLeast access) string {
	for _, id := range s.cfg.Node.MemberIDs() {
		var theirs progress
		switch id {
		case shipper:
		case s.cfg.Node.ID():
			theirs.Access = s.probe(ctx)
		default:
			theirs, _ = s.ask(ctx, id, withProbe)
		}
		if theirs.Access >= atLeast {
			return id
		}
	}
	return ""
}

// probe tests this node's access to the store by rewriting the cluster's owner object.
func (s *Shipper) probe(ctx context.Context) access {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	id, err := s.cfg.Node.BackupID(ctx)
	if err != nil || s.refuseCopy() != nil {
		return noAccess
	}
	const attempts = 1
	loc := s.quietLocation(attempts)
	ownerObject := object{name: ownerDir + id.String()}
	owners, err := loc.names(ctx, ownerDir)
	hasNoOwner := err == nil && len(owners) == 0
	if hasNoOwner && s.ownProgress().Stored == nil {
		return isEmpty
	}
	isOurs := slices.Contains(owners, ownerObject.name)
	if isOurs && loc.put(ctx, ownerObject.name, ownerObject.encode(nil)) == nil {
		return hasBackup
	}
	return noAccess
}

func (s *Shipper) serveProgress(ctx context.Context, probe bool) any {
	p := s.ownProgress()
	if probe {
		p.Access = s.probe(ctx)
	}
	return p
}

const (
	withProbe    = true
	withoutProbe = false
)

func (s *Shipper) ask(ctx context.Context, id string, probe bool) (theirs progress, err error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	err = s.cfg.Node.AskBackupProgress(ctx, id, probe, &theirs)
	return theirs, err
}

// copyProgress returns another node's progress, and adopts it unless this node ships. If the other node has not read the store
// yet, only its errors are adopted, so that this node does not forget what it knows.
func (s *Shipper) copyProgress(ctx context.Context, id string) (theirs progress, ok bool) {
	theirs, err := s.ask(ctx, id, withoutProbe)
	if err != nil {
		if ctx.Err() == nil {
			s.setProblem("shipper", fmt.Errorf("node %s should ship the backup, but is down or has no backup location: %w", id, err))
		}
		return theirs, false
	}
	s.setProblem("shipper", nil)
	s.update(func(p *progress) {
		if s.shipper == s.cfg.Node.ID() {
			return
		}
		hasReadStore := theirs.Stored != nil || !theirs.Broken.IsZero()
		if hasReadStore {
			*p = theirs
		}
		p.Conflict = theirs.Conflict
		p.Error = theirs.Error
		p.Failing = theirs.Failing || theirs.Shipper == ""
	})
	return theirs, true
}
