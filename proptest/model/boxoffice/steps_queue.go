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

// queue models the waiting room as far as the waiting list depends on it. Claims need no admission here, and nobody's time runs
// out. Package rooms tests the rest.
type queue struct {
	state    waitroom.State
	newest   uint32
	visitors []uint32 // the tickets that wait or are admitted
}

func (h *House) openRoom() error {
	cfg := waitroom.Config{MaxActive: 1, NewPerMinute: 60, FirstUse: minute, Session: minute}
	_, err := h.must(command.Envelope{Cmd: &waitroom.OpenRoom{ID: "event/scala", Config: cfg}})
	return err
}

// isolated reports whether the group has the version in which the waiting room delays offers to the waiting list.
func (h *House) isolated() bool { return h.First.State.Version() >= shard.IsolationVersion }

// upgrade steps through the two versions that change this model's rules.
func (h *House) upgrade() error {
	next := uint32(shard.IsolationVersion)
	if h.isolated() {
		next = shard.CapturedResaleVersion
	}
	_, err := h.must(command.Envelope{Cmd: &shard.Upgrade{Version: next}})
	return err
}

func (q *queue) takesVisitors() bool { return q.state == waitroom.Open || q.state == waitroom.Paused }

// visit returns the new queue ticket's number, or 0 if the room takes no visitors.
func (h *House) visit(id [16]byte) (uint32, error) {
	_, err := h.must(command.Envelope{Cmd: &waitroom.Join{Entrants: []waitroom.Entrant{{ID: id}}}})
	if err != nil || h.over || !h.queue.takesVisitors() {
		return 0, err
	}
	h.queue.newest++
	h.queue.visitors = append(h.queue.visitors, h.queue.newest)
	return h.queue.newest, nil
}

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

// isHeldUp reports whether a party must get no offer, because the room is stopped or somebody who joined it earlier is still there.
func (h *House) isHeldUp(p *party) bool {
	isAhead := func(ticket uint32) bool { return ticket <= p.behind && ticket != p.ticket }
	stopped := h.queue.state == waitroom.Paused || h.queue.state == waitroom.Closed
	isDelayed := stopped || slices.ContainsFunc(h.queue.visitors, isAhead)
	return h.isolated() && isDelayed
}

// finishRound completes a round of offers that one log entry could not finish, and checks that no claim succeeds in between. In
// so small a house, a round is left unfinished only if a mutant lowers an entry's work limit.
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
