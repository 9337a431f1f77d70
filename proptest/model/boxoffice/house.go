package boxoffice

import (
	"errors"
	"fmt"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file sets up a House, the model test of one event's sale, and has the helpers with which its steps apply commands. A step predicts
// a command's result from the model, applies the command to two replicas, and then updates the model.
//
// The replicas are called First and Second. Only Second archives the event and is restored from snapshots, and it must still agree
// with First. The event has the number 0.

// The house is small, so that it is often sold out.
const (
	seats    = 10
	standing = 4      // places in its one area
	minute   = 60_000 // ms
)

var (
	euro = [3]byte{'E', 'U', 'R'}
	// place stands for any one place in the area.
	place = inventory.AreaCode(0, 1)
)

// House is a group with one event, its model, and a payment provider.
type House struct {
	property.Dice
	*twins[*machine.Seats]
	now int64 // unix ms

	model
	provider provider
	Seen     map[string]int // how often something has happened, to show that the test reaches it
}

// NewHouse returns a house whose seats are all free.
func NewHouse(d property.Dice) (*House, error) {
	h := &House{Dice: d, twins: newTwins(machine.NewSeats(), newArchivingReplica), now: 1_800_000_000_000, model: newModel(), Seen: make(map[string]int)}
	chart, plan, err := h.PutChart(h.now, seats, 0, standing)
	if err != nil {
		return nil, err
	}
	create := shard.CreateEvent{ID: "scala:2030-06-01", Chart: chart, Plan: plan, Epoch: [16]byte{1}, Secret: [32]byte{1}, Meta: []byte("1")}
	if _, err = h.must(command.Envelope{Cmd: &create}); err != nil {
		return nil, err
	}
	return h, h.openRoom()
}

// newArchivingReplica returns a replica that archives an event at the end of its sale.
func newArchivingReplica() *machine.Seats {
	m := machine.NewSeats()
	m.SetArchiving(machine.Archiving{})
	return m
}

// Actions returns the steps for property.Repeat. A step that is listed twice is twice as likely.
func (h *House) Actions() map[string]func() error {
	return map[string]func() error{
		"buy": h.buy, "buy too": h.buy, "hold": h.hold, "pay": h.pay, "release": h.release, "import": h.importBooking,
		"provider": h.stepProvider, "provider too": h.stepProvider, "cancel": h.cancel,
		"move": h.move, "move too": h.move, "give back": h.giveBack, "take back": h.takeBack,
		"check in": h.checkIn, "undo": h.undoCheckIn, "join": h.join, "leave": h.leave, "queue": h.moveQueue, "upgrade": h.upgrade,
		"change prices": h.changePrices, "change chart": h.changeChart, "end or go on": h.endOrReopenSale, "cancel the event": h.cancelEvent,
		"change a voucher": h.changeVoucher, "a party's voucher": h.setPartyVoucher, "time passes": h.wait, "restart": h.Restart,
		"confirm": h.confirm, "erase": h.erase, "mail": h.sendMail, "buy again": h.buy, "join too": h.join, "join again": h.join,
		"a party's voucher too": h.setPartyVoucher, "a party's voucher again": h.setPartyVoucher,
	}
}

// apply applies a command to both replicas, and completes any offers to the waiting list that it has started. A rejection is not an
// error: it is in the result. The caller then updates the model, and calls follow to add the command's side effects.
func (h *House) apply(c command.Envelope) (shard.Result, error) {
	out, err := h.Apply(h.now, c)
	if err == nil {
		err = h.finishRound()
	}
	return out, err
}

// must applies a command that cannot be refused.
func (h *House) must(c command.Envelope) (shard.Result, error) {
	out, err := h.apply(c)
	if err == nil && out.Err != nil {
		err = fmt.Errorf("command %d was refused: %w", c.Cmd.Op().Number, out.Err)
	}
	return out, err
}

// expect applies a box office command, which must be rejected with want, or succeed if want is nil. done reports a success. A successful
// command is applied a second time, which must change nothing.
func (h *House) expect(want error, c boxoffice.Command) (out shard.Result, done bool, err error) {
	out, err = h.apply(command.Envelope{Cmd: c})
	if err != nil {
		return out, false, err
	}
	if !errors.Is(out.Err, want) {
		return out, false, fmt.Errorf("%T%+v is answered with %v, and the model says %v", c, c, out.Err, want)
	}
	if want != nil {
		h.Seen[want.Error()]++
		return out, false, nil
	}
	digest := h.First.Digest()
	if _, err = h.must(command.Envelope{Cmd: c}); err == nil && h.First.Digest() != digest {
		err = fmt.Errorf("%T%+v has an effect when it is repeated", c, c)
	}
	return out, err == nil, err
}

// event returns the event, for reading.
func (h *House) event() *inventory.Event { return h.First.State.Event(0) }

// wait lets time pass, and does what the leader and the replicas then do by themselves.
func (h *House) wait() error {
	h.now += int64(1+h.Roll(500)) * 1000
	// Once the sale is over, and sometimes before, wait until ended holds are forgotten, so that the event can be archived.
	if h.over || property.OneIn(h.Dice, 10) {
		if err := h.settleAll(); err != nil {
			return err
		}
		h.now += 3 * inventory.Retention
	}

	// Expire holds, and run the office's timed work, until nothing is due.
	for {
		if _, err := h.must(command.Envelope{Cmd: &shard.Expire{Limit: 100}}); err != nil {
			return err
		}
		if h.First.State.NextDue() > h.now {
			break
		}
	}
	for h.First.Office.NextDue() <= h.now || h.Second.Office.NextDue() <= h.now {
		if _, err := h.must(command.Envelope{Cmd: &boxoffice.Step{Limit: 100}}); err != nil {
			return err
		}
	}
	if _, err := h.must(command.Envelope{Cmd: &boxoffice.EndEvents{Events: []uint32{0}}}); err != nil {
		return err
	}
	return errors.Join(h.follow(), h.archive())
}

// archive lets the second replica store in its archive, and evict from memory, what it can: first the event's seats, and then its
// "file", which is the box office's data about the event.
func (h *House) archive() error {
	to := h.Second.State.ArchiveTo()
	events := h.Second.State.EvictableEvents(h.now, 1)
	for i := range events {
		if err := events[i].Store(to); err != nil {
			return err
		}
	}
	h.Second.State.Evict(events)
	files := h.Second.Office.EvictableFiles(1)
	for i := range files {
		if err := files[i].Store(to); err != nil {
			return err
		}
	}
	h.Seen["archived"] += h.Second.Office.Evict(files)
	return h.evictPages()
}

// evictPages lets the second replica evict the old bookings of an event whose sale has no end.
func (h *House) evictPages() error {
	for {
		pages := h.Second.Office.EvictablePages(h.now, 2)
		for i := range pages {
			if err := pages[i].Store(h.Second.State.ArchiveTo()); err != nil {
				return err
			}
		}
		if len(pages) == 0 {
			return nil
		}
		h.Seen["page evicted"] += h.Second.State.EvictPages(pages)
	}
}
