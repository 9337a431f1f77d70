package live

import "github.com/usherhq/usher/engine"

// This file sends an event's seat changes to browsers. Each event that somebody watches has a hub: one goroutine that
// wakes when seats change, and calls advance at most once in a tick (50 ms by default). All code here runs on that
// goroutine, so it takes no lock of the hub. Sending a frame only queues it for a websocket, and never waits for a client.
//
// An event's version counts its seat changes. Versions are comparable only within an epoch, which changes when, for
// example, the event is restored from a backup. A snapshot is the status of all seats at one version, and a delta lists
// the seats that changed between two versions. Both also give the free places of the event's standing areas.
//
// A subscription begins as a newcomer, whose browser has no seat map, or an old one from before it reconnected. Once it
// has been brought up to date it is a follower, and needs only deltas. h.turns holds the followers, because in a large
// crowd they take turns: each tick serves only some, and the others get a larger delta later.

// advance brings the hub to the event's current version, and sends the changes to followers and newcomers. It reads the
// event once for all of them. It returns errEpochMoved if the epoch changed during the read; the hub then tries again.
func (h *hub) advance() error {
	// Find out where the event stands now.
	current, err := h.seats.SeatVersion(h.ctx, h.eventID)
	if err != nil {
		return err
	}
	if current.Epoch != h.epoch {
		if err := h.enterEpoch(current); err != nil {
			return err
		}
	}

	// Without newcomers, there may be nothing to read.
	hasNewcomers := len(h.newcomers) > 0
	if !hasNewcomers && current.Version == h.version {
		// No seat has changed. But in a large crowd followers take turns, and some may still wait for earlier changes.
		h.sendTurns()
		return nil
	}
	if !hasNewcomers && h.turns.len() == 0 {
		// Nobody watches the seats. Skip the changes, and forget the counts of the areas, which are now out of date.
		h.version = current.Version
		h.areas = nil
		return nil
	}

	// Decide what each newcomer needs, and read that together with what the followers need.
	plan := h.planNewcomers(current)
	update, err := h.readUpdate(plan)
	if err != nil {
		return err
	}
	h.updateAreas(update)

	// Serve the followers first, which moves the hub to the new version. The newcomers then join them at that version.
	h.sendToFollowers(update)
	h.sendToNewcomers(plan, update)
	return nil
}

// enterEpoch starts over in the event's new epoch. The followers' versions mean nothing there, and the event may even
// have another chart, so all followers become newcomers who need a snapshot.
func (h *hub) enterEpoch(current engine.Cursor) error {
	// The ID may belong to a new event, created after the old one was deleted, so the hub needs a new watcher to wake it.
	// A hub that combines the seat maps of several nights keeps its watcher.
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

	// Forget all that belongs to the old epoch.
	h.epoch = current.Epoch
	h.version = current.Version
	h.areas = nil
	for _, s := range h.turns.all() {
		h.turns.remove(s)
		h.newcomers = append(h.newcomers, s)
	}
	h.turns.backlog = backlog{}
	h.heat.restart() // the overlay that shows how contested the seats are depends on the chart too
	return nil
}

const (
	// These limits bound the work of one tick. The newcomers beyond them are served in the next tick.
	newcomersPerTick = 1024 // newcomers that the hub considers
	versionsPerTick  = 64   // different versions from which they resume

	// maxResumeSeats is the number of changed seats above which a snapshot is shorter than a delta.
	maxResumeSeats = 16384
)

// newcomerPlan groups the newcomers by what they get in this tick.
type newcomerPlan struct {
	needSnapshot   []*seatSub            // these have no usable seat map
	resuming       map[uint64][]*seatSub // these need only a delta; the key is the version that they have
	resumeVersions []uint64              // the keys of resuming, in a fixed order
	postponed      []*seatSub            // these wait for the next tick
}

// planNewcomers decides what each newcomer gets in this tick. current is the event's version on this server.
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
			// This replica has not caught up in time.
			plan.needSnapshot = append(plan.needSnapshot, s)
		}
	}
	plan.postponed = append(plan.postponed, h.newcomers[considered:]...)
	return plan
}

// resume plans a delta from the given version for a newcomer. It postpones the newcomer if that would exceed versionsPerTick.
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

// seatUpdate is what one tick has read of the event.
type seatUpdate struct {
	version       uint64          // the event's new version, at which all the deltas end
	sinceHub      engine.Delta    // from the hub's version, for the followers
	sinceResumed  []engine.Delta  // from each of the plan's resumeVersions, in their order
	snapshot      *engine.SeatMap // nil if this tick needs none
	sinceSnapshot engine.Delta    // from the snapshot's version
}

// readUpdate reads the snapshot and the deltas that the followers and the planned newcomers need.
//
// Seats keep changing meanwhile. So it reads the snapshot first, and then all deltas in one call, including the delta
// since the snapshot. A newcomer thus misses no change, and gets no change twice.
func (h *hub) readUpdate(plan newcomerPlan) (seatUpdate, error) {
	var update seatUpdate
	fromVersions := append([]uint64{h.version}, plan.resumeVersions...)

	// Resuming newcomers may need the counts of all areas. If the hub does not know them, it takes them from a snapshot.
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

	// Read the deltas, and make sure that both reads belong to the hub's epoch.
	changes, err := h.seats.Changes(h.ctx, h.eventID, fromVersions...)
	if err != nil {
		return seatUpdate{}, err
	}
	snapshotOfOtherEpoch := update.snapshot != nil && update.snapshot.Epoch != h.epoch
	if changes.Epoch != h.epoch || snapshotOfOtherEpoch {
		return seatUpdate{}, errEpochMoved
	}

	// The deltas come in the order of fromVersions.
	update.version = changes.Version
	update.sinceHub = changes.Deltas[0]
	update.sinceResumed = changes.Deltas[1 : 1+len(plan.resumeVersions)]
	if update.snapshot != nil {
		update.sinceSnapshot = changes.Deltas[len(changes.Deltas)-1]
	}
	return update, nil
}

// updateAreas brings the hub's count of the free places in each standing area to the update's version.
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

// sendToFollowers moves the hub to the event's new version, and serves the followers whose turn it is. With few
// followers, that is all of them. The others get the delta's changes from the backlog when their turn comes.
func (h *hub) sendToFollowers(update seatUpdate) {
	if update.version != h.version {
		h.turns.recordDelta(update.sinceHub, h.version)
		h.version = update.version
		clear(h.deltas) // these cached frames end at the previous version
	}
	h.sendTurns()
}

// sendToNewcomers carries out the plan. If newcomers remain, it asks for another tick.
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

// sendMissedChanges sends newcomers who resume from the same version the changes since then, and makes them followers.
func (h *hub) sendMissedChanges(subs []*seatSub, missed engine.Delta) {
	// After very many changes a snapshot is shorter. Without their version, the newcomers get one in the next tick.
	if len(missed.Seats) > maxResumeSeats {
		for _, s := range subs {
			s.since = nil
		}
		h.newcomers = append(h.newcomers, subs...)
		return
	}

	// A broadcast encodes its message once, and shares the bytes among the subscriptions.
	delta := deltaBroadcast(h.eventID, h.items, missed)
	allAreas := areasBroadcast(h.eventID, h.version, h.areas)
	for _, s := range subs {
		// The "recovered" frame responds to the subscription, and tells the browser to keep its seat map.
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

// sendSnapshot sends newcomers the whole seat map and the changes since it was read, and makes them followers.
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

// addFollower makes a follower of a newcomer that has been sent the seats up to the hub's version.
func (h *hub) addFollower(s *seatSub) {
	s.since = nil
	h.turns.add(s, h.version)
	h.stale.sendIfStale(s) // warns the browser if this server has lost contact with the leader
}
