package boxoffice

import (
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/waitroom"
)

// These steps of a House test how the waiting room (the "queue") delays the waiting list. A party on the waiting list must get no offer
// of seats while somebody who was in the queue before it is still waiting or shopping.
//
// A House is the model test of one event's sale; the event has the number 0. must applies a command that cannot be rejected. follow updates
// the model with a command's side effects, and Seen counts the cases that the run has reached. A party's field `behind` is the newest queue
// ticket at the time when the party joined. Its field `ticket` is its own queue ticket.

// queue is the model of the event's waiting room, as far as the waiting list depends on it. Claims need no admission here, and
// nobody's time runs out. Package rooms tests the rest, and invitations.
type queue struct {
	state    waitroom.State
	newest   uint32   // the number of the last queue ticket issued
	visitors []uint32 // the tickets that wait or are admitted
}

func (h *House) openRoom() error {
	cfg := waitroom.Config{MaxActive: 1, NewPerMinute: 60, FirstUse: minute, Session: minute}
	_, err := h.must(command.Envelope{Cmd: &waitroom.OpenRoom{ID: "event/scala", Config: cfg}})
	return err
}

// isolated reports whether the replicas have been upgraded to shard.IsolationVersion. From that version on, people in the waiting room can
// delay offers to the waiting list.
func (h *House) isolated() bool { return h.First.State.Version() >= shard.IsolationVersion }

// upgrade raises the group's version: first to IsolationVersion, and the next time to CapturedResaleVersion. These are the two versions
// that change this model's rules.
func (h *House) upgrade() error {
	next := uint32(shard.IsolationVersion)
	if h.isolated() {
		next = shard.CapturedResaleVersion
	}
	_, err := h.must(command.Envelope{Cmd: &shard.Upgrade{Version: next}})
	return err
}

func (q *queue) takesVisitors() bool { return q.state == waitroom.Open || q.state == waitroom.Paused }

// visit lets a visitor join the queue. It returns the queue ticket's number, or 0 if the room takes no visitors.
func (h *House) visit(id [16]byte) (uint32, error) {
	_, err := h.must(command.Envelope{Cmd: &waitroom.Join{Entrants: []waitroom.Entrant{{ID: id}}}})
	if err != nil || h.over || !h.queue.takesVisitors() {
		return 0, err
	}
	h.queue.newest++
	h.queue.visitors = append(h.queue.visitors, h.queue.newest)
	return h.queue.newest, nil
}

// moveQueue lets a visitor come or go, or changes the state of the room.
func (h *House) moveQueue() (err error) {
	q := &h.queue
	switch {
	case q.state != waitroom.Open || property.OneIn(h.Dice, 6):
		q.state = property.Pick(h.Dice, waitroom.Open, waitroom.Open, waitroom.Open, waitroom.Paused, waitroom.Closed, waitroom.Draining)
		_, err = h.must(command.Envelope{Cmd: &waitroom.Set{Mask: waitroom.SetState, State: q.state}})
	case len(q.visitors) == 0 || property.OneIn(h.Dice, 4):
		_, err = h.visit(h.NewKey().Hash)
	default:
		i := h.Roll(len(q.visitors))
		_, err = h.must(command.Envelope{Cmd: &waitroom.Leave{Ticket: q.visitors[i]}})
		q.visitors = slices.Delete(q.visitors, i, i+1)
	}
	return errors.Join(err, h.follow())
}

// isHeldUp reports whether a party must get no offer because of the waiting room.
func (h *House) isHeldUp(p *party) bool {
	isAhead := func(ticket uint32) bool { return ticket <= p.behind && ticket != p.ticket }
	stopped := h.queue.state == waitroom.Paused || h.queue.state == waitroom.Closed
	isDelayed := stopped || slices.ContainsFunc(h.queue.visitors, isAhead)
	return h.isolated() && isDelayed
}

// finishRound completes a round of offers to the waiting list that one log entry could not finish, and checks that no claim succeeds
// in between. The house is so small that this happens only if a mutant lowers the work that an entry may do.
func (h *House) finishRound() error {
	for steps := 0; h.First.Office.IsOffering(0); steps++ {
		if steps > 2*len(h.parties) {
			return fmt.Errorf("the offers to %d parties take more than %d steps", len(h.parties), steps)
		}
		out, err := h.Apply(h.now, command.Envelope{Cmd: &shard.Hold{Seats: h.randomSeats(1), TTL: minute, Holder: []byte("quick")}})
		if err == nil && !errors.Is(out.Err, boxoffice.ErrOffering) {
			err = fmt.Errorf("a claim during the offers is answered with %v", out.Err)
		}
		if err == nil && property.OneIn(h.Dice, 3) {
			err = h.Restart()
		}
		if err == nil {
			_, err = h.Apply(h.now, command.Envelope{Cmd: &boxoffice.Step{Limit: 100}})
		}
		if err != nil {
			return err
		}
	}
	return nil
}
