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

// House tests the sale of one event, which has the number 0. Only the replica Second archives the event and is restored from
// snapshots, and it must still agree with First.
type House struct {
	property.Dice
	*twins[*machine.Seats]
	now int64 // unix ms

	model
	provider provider
	Seen     map[string]int
}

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

func newArchivingReplica() *machine.Seats {
	m := machine.NewSeats()
	m.SetArchiving(machine.Archiving{})
	return m
}

// Actions lists a step twice to make it twice as likely.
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

// apply applies a command, and completes the waiting list offers that it starts. A rejection is in the result, not the error. The
// caller must update the model, and then call follow.
func (h *House) apply(c command.Envelope) (shard.Result, error) {
	out, err := h.Apply(h.now, c)
	if err == nil {
		err = h.finishRound()
	}
	return out, err
}

func (h *House) must(c command.Envelope) (shard.Result, error) {
	out, err := h.apply(c)
	if err == nil && out.Err != nil {
		err = fmt.Errorf("command %d was refused: %w", c.Cmd.Op().Number, out.Err)
	}
	return out, err
}

// expect applies a command that must fail with want, or succeed if want is nil. done reports a success. A successful command is
// applied again, and must then change nothing.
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

func (h *House) event() *inventory.Event { return h.First.State.Event(0) }

// wait lets time pass, and runs the timed work of the leader and the replicas.
func (h *House) wait() error {
	h.now += int64(1+h.Roll(500)) * 1000
	// The event can be archived only once its ended holds are forgotten.
	if h.over || property.OneIn(h.Dice, 10) {
		if err := h.settleAll(); err != nil {
			return err
		}
		h.now += 3 * inventory.Retention
	}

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

// archive lets the second replica evict what it can: first the event's seats, and then the office's file.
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
