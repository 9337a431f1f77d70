package live

import "github.com/usherhq/usher/engine"

// An event's hub calls advance at most once in a tick. All this code runs on the hub's goroutine, and takes no lock of the hub.
//
// A subscription begins as a newcomer, whose browser has no seat map or an old one. Once it is up to date it is a follower, and
// needs only deltas. In a large crowd followers take turns: each tick serves only some, and the others get a larger delta later.

// advance brings the hub, its followers and its newcomers to the event's current version, with one read for all. It returns
// errEpochMoved if the epoch changed during the read, and the hub then tries again.
func (h *hub) advance() error {
	current, err := h.seats.SeatVersion(h.ctx, h.eventID)
	if err != nil {
		return err
	}
	if current.Epoch != h.epoch {
		if err := h.enterEpoch(current); err != nil {
			return err
		}
	}

	hasNewcomers := len(h.newcomers) > 0
	if !hasNewcomers && current.Version == h.version {
		// Followers may still wait for their turn at earlier changes.
		h.sendTurns()
		return nil
	}
	if !hasNewcomers && h.turns.len() == 0 {
		// Nobody watches the seats, so the changes are skipped.
		h.version = current.Version
		h.areas = nil
		return nil
	}

	plan := h.planNewcomers(current)
	update, err := h.readUpdate(plan)
	if err != nil {
		return err
	}
	h.updateAreas(update)

	// Serving the followers moves the hub to the new version, at which the newcomers join them.
	h.sendToFollowers(update)
	h.sendToNewcomers(plan, update)
	return nil
}

// enterEpoch makes all followers newcomers who need a snapshot. Their versions mean nothing in the new epoch, and the chart may differ.
func (h *hub) enterEpoch(current engine.Cursor) error {
	// The ID may belong to a new event, created after the old one was deleted, which needs a new watcher.
	isSingleEvent := h.nights == nil
	if isSingleEvent {
		watcher, err := h.server.backend.Signals(h.ctx, h.eventID, current.Epoch)
		if err != nil {
			return err
		}
		h.watcher.Close()
		h.watcher = watcher
		h.wake() // another tick picks up the changes from before the new watcher began
	}

	h.epoch = current.Epoch
	h.version = current.Version
	h.areas = nil
	for _, s := range h.turns.all() {
		h.turns.remove(s)
		h.newcomers = append(h.newcomers, s)
	}
	h.turns.backlog = backlog{}
	h.heat.restart() // the heat depends on the chart too
	return nil
}

const (
	// These limits bound the work of one tick.
	newcomersPerTick = 1024
	versionsPerTick  = 64 // different versions from which newcomers resume

	// maxResumeSeats is the number of changed seats above which a snapshot is shorter than a delta.
	maxResumeSeats = 16384
)

type newcomerPlan struct {
	needSnapshot   []*seatSub
	resuming       map[uint64][]*seatSub // by the version that they have
	resumeVersions []uint64              // the keys of resuming, in a fixed order
	postponed      []*seatSub
}

func (h *hub) planNewcomers(current engine.Cursor) newcomerPlan {
	plan := newcomerPlan{resuming: map[uint64][]*seatSub{}}
	considered := min(len(h.newcomers), newcomersPerTick)
	for _, s := range h.newcomers[:considered] {
		known := s.since // the version that the browser says it has, or nil
		switch {
		case known == nil || known.epoch != h.epoch:
			plan.needSnapshot = append(plan.needSnapshot, s)
		case known.version <= current.Version:
			plan.resume(s, known.version)
		case known.waited < h.server.Timing.Behind:
			// The browser got its version from another node, which is ahead. Give this replica a few ticks to catch up.
			known.waited++
			plan.postponed = append(plan.postponed, s)
		default:
			plan.needSnapshot = append(plan.needSnapshot, s)
		}
	}
	plan.postponed = append(plan.postponed, h.newcomers[considered:]...)
	return plan
}

func (p *newcomerPlan) resume(s *seatSub, version uint64) {
	if p.resuming[version] == nil {
		if len(p.resumeVersions) == versionsPerTick {
			p.postponed = append(p.postponed, s)
			return
		}
		p.resumeVersions = append(p.resumeVersions, version)
	}
	p.resuming[version] = append(p.resuming[version], s)
}

type seatUpdate struct {
	version       uint64          // the event's new version, at which all the deltas end
	sinceHub      engine.Delta    // from the hub's version, for the followers
	sinceResumed  []engine.Delta  // from each of the plan's resumeVersions, in their order
	snapshot      *engine.SeatMap // nil if this tick needs none
	sinceSnapshot engine.Delta    // from the snapshot's version
}

// readUpdate reads the snapshot first, and then all deltas in one call, including the delta since the snapshot. Although seats
// keep changing, a newcomer thus misses no change, and gets none twice.
func (h *hub) readUpdate(plan newcomerPlan) (seatUpdate, error) {
	var update seatUpdate
	fromVersions := append([]uint64{h.version}, plan.resumeVersions...)

	// Resuming newcomers may need the counts of all areas, which only a snapshot has.
	needsAreas := len(plan.resumeVersions) > 0 && h.areas == nil
	if len(plan.needSnapshot) > 0 || needsAreas {
		const anyVersion = 0
		snapshot, err := h.seats.SeatMap(h.ctx, h.eventID, anyVersion)
		if err != nil {
			return seatUpdate{}, err
		}
		update.snapshot = snapshot
		fromVersions = append(fromVersions, snapshot.Version)
	}

	changes, err := h.seats.Changes(h.ctx, h.eventID, fromVersions...)
	if err != nil {
		return seatUpdate{}, err
	}
	snapshotOfOtherEpoch := update.snapshot != nil && update.snapshot.Epoch != h.epoch
	if changes.Epoch != h.epoch || snapshotOfOtherEpoch {
		return seatUpdate{}, errEpochMoved
	}

	update.version = changes.Version
	update.sinceHub = changes.Deltas[0]
	update.sinceResumed = changes.Deltas[1 : 1+len(plan.resumeVersions)]
	if update.snapshot != nil {
		update.sinceSnapshot = changes.Deltas[len(changes.Deltas)-1]
	}
	return update, nil
}

func (h *hub) updateAreas(update seatUpdate) {
	changed := update.sinceHub.Areas
	if update.snapshot != nil {
		h.areas = AllAreas(update.snapshot)
		h.items = update.snapshot.Areas
		changed = update.sinceSnapshot.Areas
	}
	if h.areas == nil {
		return // the counts stay unknown until the next snapshot
	}
	for _, area := range changed {
		h.areas[area.Index] = area
	}
}

func (h *hub) sendToFollowers(update seatUpdate) {
	if update.version != h.version {
		h.turns.recordDelta(update.sinceHub, h.version)
		h.version = update.version
		clear(h.deltas) // these cached frames end at the previous version
	}
	h.sendTurns()
}

func (h *hub) sendToNewcomers(plan newcomerPlan, update seatUpdate) {
	h.newcomers = plan.postponed
	for i, version := range plan.resumeVersions {
		h.sendMissedChanges(plan.resuming[version], update.sinceResumed[i])
	}
	if update.snapshot != nil {
		h.sendSnapshot(plan.needSnapshot, update.snapshot, update.sinceSnapshot)
	}
	if len(h.newcomers) > 0 {
		h.wake()
	}
}

func (h *hub) sendMissedChanges(subs []*seatSub, missed engine.Delta) {
	// Without their version, the newcomers get a snapshot in the next tick.
	if len(missed.Seats) > maxResumeSeats {
		for _, s := range subs {
			s.since = nil
		}
		h.newcomers = append(h.newcomers, subs...)
		return
	}

	delta := deltaBroadcast(h.eventID, h.items, missed)
	allAreas := areasBroadcast(h.eventID, h.version, h.areas)
	for _, s := range subs {
		// The "recovered" frame tells the browser to keep its seat map.
		s.send(recoveredFrame(s.id, h.eventID, h.epoch, h.version))
		if !delta.isEmpty {
			delta.send(s)
		}
		// In the binary protocol, a delta's areas follow it in a separate frame. A browser that lost its connection
		// between the two has the delta's version but old counts, so it gets the counts of all areas.
		if s.conn.binary {
			allAreas.sendAreas(s)
		}
		h.addFollower(s)
	}
}

func (h *hub) sendSnapshot(subs []*seatSub, seatMap *engine.SeatMap, sinceSnapshot engine.Delta) {
	snapshot := snapshotBroadcast(seatMap)
	if h.nights != nil {
		snapshot.includeSeatCount(seatMap) // a gateway that relays a map of several nights needs the count
	}
	delta := deltaBroadcast(h.eventID, h.items, sinceSnapshot)
	for _, s := range subs {
		snapshot.send(s)
		if !delta.isEmpty {
			delta.send(s)
		}
		h.addFollower(s)
	}
}

func (h *hub) addFollower(s *seatSub) {
	s.since = nil
	h.turns.add(s, h.version)
	h.stale.sendIfStale(s)
}
