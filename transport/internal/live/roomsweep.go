package live

import (
	"errors"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
)

func (h *roomHub) advance() error {
	start := time.Now()
	defer func() { h.server.metrics.roomTick.Observe(time.Since(start).Seconds()) }()
	h.tick++
	if len(h.subs) == 0 {
		return nil
	}

	version := h.version
	if err := h.line.View(func(view serving.LineView) { version = view.Version() }); err != nil {
		return err
	}
	changed := version != h.version

	// With a large crowd, odd ticks only continue the last sweep. Admissions are still sent at once.
	if len(h.subs) > manyFollowers && h.tick%2 != 0 {
		return h.sweep(changed)
	}

	// A change, or an update that was not due before, can concern any follower.
	h.version = version
	if changed || h.deferred {
		h.dirty = len(h.subs)
		h.deferred = false
	}

	// Some facts, such as that nothing is left to sell, change without a new version.
	if changed || h.tick%everySecond == 0 {
		if err := h.readFacts(); err != nil {
			return err
		}
	}
	const unmarkedChange = false // after a change, all followers are dirty by now
	return h.sweep(unmarkedChange)
}

// sweep updates as many dirty followers as one tick allows. unmarkedChange says that the waiting room has changed without the
// followers being marked as dirty.
func (h *roomHub) sweep(unmarkedChange bool) error {
	readsLeft := statusReadsPerTick

	if h.mustSearchAdmissions(unmarkedChange) {
		sent, err := h.sendAdmissions()
		readsLeft -= sent
		if err != nil {
			return err
		}
	}

	for checked := 0; h.dirty > 0 && checked < checksPerTick && readsLeft > 0; {
		select {
		case <-h.admissions:
			if _, err := h.sendAdmissions(); err != nil {
				return err
			}
		default:
		}
		batchSize := min(h.dirty, checksAtOnce, readsLeft, checksPerTick-checked)
		if err := h.checkNext(batchSize); err != nil {
			return err
		}
		checked += batchSize
		for _, check := range h.statuses {
			readStatus, err := h.update(check)
			if err != nil {
				return err
			}
			if readStatus {
				readsLeft--
			}
		}
	}
	return nil
}

// mustSearchAdmissions reports whether the sweep would miss newly admitted buyers, or reach them late.
func (h *roomHub) mustSearchAdmissions(unmarkedChange bool) bool {
	if h.admissionsLeft {
		return true
	}
	if h.admissions != nil {
		return false // a gateway is signalled each admission
	}

	return unmarkedChange || h.dirty > statusReadsPerTick
}

const (
	checksPerTick      = 20_000 // tickets
	checksAtOnce       = 1_000  // tickets, while the waiting room is locked
	statusReadsPerTick = 4_096  // whole statuses, which are expensive to read

	// manyFollowers is the number of followers above which the hub reacts to a change only in every other tick.
	manyFollowers = 2_000
)

// ticketStatus is the result of the cheap check of a ticket.
type ticketStatus struct {
	sub      *ticketSub
	state    engine.QueueState
	position int
	stamp    uint64 // a new stamp calls for a frame, even at the same state and position
}

// sendAdmissions tells the newly admitted followers ahead of the sweep. If it cannot tell all, it sets admissionsLeft.
func (h *roomHub) sendAdmissions() (sent int, err error) {
	notStarted := map[uint32]bool{}
	err = h.line.View(func(view serving.LineView) {
		view.Admitted(func(number uint32, _ int64, started bool) {
			if !started {
				notStarted[number] = true
			}
		})
	})

	// The loop runs backwards, because update may replace a follower with the last one.
	if len(notStarted) > 0 {
		for i := len(h.subs) - 1; i >= 0 && sent < statusReadsPerTick && err == nil; i-- {
			s := h.subs[i]
			if notStarted[s.number] && s.state != engine.QueueAdmitted {
				_, err = h.update(ticketStatus{sub: s, state: engine.QueueAdmitted})
				sent++
			}
		}
	}
	h.admissionsLeft = sent == statusReadsPerTick || err != nil
	return sent, err
}

func (h *roomHub) checkNext(count int) error {
	h.statuses = h.statuses[:0]
	err := h.line.View(func(view serving.LineView) {
		for range count {
			if h.next >= len(h.subs) {
				h.next = 0
			}
			s := h.subs[h.next]
			state, position := view.At(s.number)
			h.statuses = append(h.statuses, ticketStatus{sub: s, state: engine.QueueState(state), position: position, stamp: view.Stamp(s.number)})
			h.next++
		}
	})
	if err == nil {
		h.dirty -= count
	}
	return err
}

func (h *roomHub) update(check ticketStatus) (readStatus bool, err error) {
	s := check.sub
	action := s.compare(check.state, check.position, h.factsRevision(s), h.version, h.tick)
	if check.stamp != s.stamp && check.state != engine.QueueAdmitted {
		action = sendNow
	}
	switch action {
	case nothingNew:
		return false, nil
	case later:
		h.deferred = true
		return false, nil
	}

	status, err := h.line.Place(h.ctx, s.number)
	if errors.Is(err, engine.ErrUnknownTicket) {
		s.send(goneFrame(s))
		h.remove(s)
		return true, nil
	}
	if err != nil {
		return false, err
	}

	unchanged := action == sendIfDifferent && !s.differs(status)
	milestone := s.noteSent(status)
	s.factsRevision = h.factsRevision(s)
	s.tick = h.tick
	s.version = h.version
	s.stamp = check.stamp
	if !unchanged {
		s.send(queueFrame(nil, s.shown(status), milestone))
	}
	if ended(status.State) {
		h.remove(s)
	}
	return true, nil
}
