package live

import (
	"errors"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
)

const (
	// checksPerTick bounds the tickets that are checked in a tick, checksAtOnce those that are checked while the waiting
	// room is locked, and placesPerTick the whole places that are read, each for one client.
	checksPerTick = 20_000
	checksAtOnce  = 1_000
	placesPerTick = 4_096
	// manyFollowers is the number above which the hub checks all of them only in every other tick.
	manyFollowers = 2_000
)

// ticketStatus is the state of a follower's ticket.
type ticketStatus struct {
	sub      *sub
	state    engine.QueueState
	position int
	stamp    uint64
}

// stampOf returns [engine.LineView.Stamp], or 0 for a view without that method.
func stampOf(v backend.LineView, n uint32) uint64 {
	if s, ok := v.(interface{ Stamp(n uint32) uint64 }); ok {
		return s.Stamp(n)
	}
	return 0
}

// advance is one tick: it polls the waiting room and sends what has changed.
func (h *roomHub) advance() error {
	start := time.Now()
	defer func() { h.server.metrics.roomTick.Observe(time.Since(start).Seconds()) }()
	h.tick++
	if len(h.subs) == 0 {
		return nil
	}
	version := h.version
	if err := h.line.View(func(v backend.LineView) { version = v.Version() }); err != nil {
		return err
	}
	changed := version != h.version
	if len(h.subs) > manyFollowers && h.tick%2 != 0 {
		return h.sweep(changed)
	}
	h.version = version
	if changed || h.deferred {
		h.dirty = len(h.subs)
		h.deferred = false
	}
	// Some facts change without a new version, for example that nothing is left to sell. So they are also read once a
	// second.
	if changed || h.tick%ticksSecond == 0 {
		if err := h.readFacts(); err != nil {
			return err
		}
	}
	return h.sweep(false)
}

// sweep updates as many dirty followers (those not checked since the waiting room last changed) as one tick allows. admitting
// says that followers who are not marked as dirty may have been admitted.
func (h *roomHub) sweep(admitting bool) error {
	budget := placesPerTick
	// The sweep may need several ticks to reach the newly admitted. A mirror signals them, so its hub need not search.
	if h.admissionsLeft || h.admissions == nil && (admitting || h.dirty > budget) {
		sent, err := h.sendAdmissions()
		budget -= sent
		if err != nil {
			return err
		}
	}
	for checked := 0; h.dirty > 0 && checked < checksPerTick && budget > 0; {
		select {
		case <-h.admissions:
			if _, err := h.sendAdmissions(); err != nil {
				return err
			}
		default:
		}
		n, err := h.checkNext(min(h.dirty, checksAtOnce, budget, checksPerTick-checked))
		if err != nil {
			return err
		}
		checked += n
		for _, l := range h.statuses {
			read, err := h.update(l)
			if err != nil {
				return err
			}
			if read {
				budget--
			}
		}
	}
	return nil
}

// admissionLister is a view of a line that can list its admissions; see [engine.LineView.Admitted].
type admissionLister interface {
	Admitted(fn func(n uint32, deadline int64, started bool))
}

// sendAdmissions tells the newly admitted, ahead of the sweep.
func (h *roomHub) sendAdmissions() (sent int, err error) {
	unusedAdmissions := map[uint32]bool{}
	err = h.line.View(func(v backend.LineView) {
		if lister, ok := v.(admissionLister); ok {
			lister.Admitted(func(n uint32, _ int64, started bool) {
				if !started {
					unusedAdmissions[n] = true
				}
			})
		}
	})
	// Backwards, because update may replace a follower with the last one.
	for i := len(h.subs) - 1; i >= 0 && len(unusedAdmissions) > 0 && sent < placesPerTick && err == nil; i-- {
		if s := h.subs[i]; unusedAdmissions[s.ticket.n] && s.ticket.state != engine.QueueAdmitted {
			_, err = h.update(ticketStatus{sub: s, state: engine.QueueAdmitted})
			sent++
		}
	}
	h.admissionsLeft = sent == placesPerTick || err != nil
	return sent, err
}

// checkNext reads how the tickets of the next n followers stand, all at one moment.
func (h *roomHub) checkNext(n int) (int, error) {
	h.statuses = h.statuses[:0]
	err := h.line.View(func(v backend.LineView) {
		for range n {
			if h.next >= len(h.subs) {
				h.next = 0
			}
			s := h.subs[h.next]
			state, position := v.At(s.ticket.n)
			h.statuses = append(h.statuses, ticketStatus{s, state, position, stampOf(v, s.ticket.n)})
			h.next++
		}
	})
	if err == nil {
		h.dirty -= n
	}
	return n, err
}

// update sends one follower what is new. read reports whether the follower's whole place was read for that.
func (h *roomHub) update(l ticketStatus) (read bool, err error) {
	f := l.sub.ticket
	v := f.compare(l.state, l.position, h.factsRevision(f), h.version, h.tick)
	if l.stamp != f.stamp && l.state != engine.QueueAdmitted {
		v = sendNow
	}
	switch v {
	case nothingNew:
		return false, nil
	case later:
		h.deferred = true
		return false, nil
	}
	p, err := h.line.Place(h.ctx, f.n)
	if errors.Is(err, engine.ErrUnknownTicket) {
		h.endFollower(l.sub)
		return true, nil
	}
	if err != nil {
		return false, err
	}
	quiet := v == maybeStarted && !f.differs(p)
	milestone := f.noteSent(p)
	f.factsRevision = h.factsRevision(f)
	f.tick = h.tick
	f.version = h.version
	f.stamp = l.stamp
	if !quiet {
		h.send(l.sub, queueFrame(nil, p, milestone))
	}
	if ended(p.State) {
		h.remove(l.sub)
	}
	return true, nil
}

// endFollower sends the last frame about a ticket that no longer exists.
func (h *roomHub) endFollower(s *sub) {
	h.send(s, goneFrame(s.ticket))
	h.remove(s)
}

func (h *roomHub) send(s *sub, f frame) {
	f.sub = s
	s.conn.send(f)
}
