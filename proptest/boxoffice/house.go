package boxoffice

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/usherhq/usher/proptest/chance"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/command/commandtest"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// The house is small, so that it is often sold out.
const (
	seats    = 10
	standing = 4 // places in its one area
	minute   = 60_000
)

var (
	euro = [3]byte{'E', 'U', 'R'}
	// place stands for any one place in the area.
	place = inventory.AreaCode(0, 1)
)

// House is a group with one event, its model, and a payment provider.
type House struct {
	chance.Dice
	group, twin *machine.Seats
	now         int64
	keys        uint32 // idempotency keys that were made

	model
	provider provider
	Seen     map[string]int // how often something has happened, to show that the test reaches it
}

// NewHouse returns a house whose seats are all free.
func NewHouse(d chance.Dice) (*House, error) {
	h := &House{Dice: d, group: machine.NewSeats(), twin: newTwin(), now: 1_800_000_000_000, model: newModel(), Seen: make(map[string]int)}
	chart, plan, err := h.putChart(seats, standing, false)
	if err != nil {
		return nil, err
	}
	create := shard.CreateEvent{ID: "scala:2030-06-01", Chart: chart, Plan: plan, Epoch: [16]byte{1}, Secret: [32]byte{1}, Meta: []byte("1")}
	if _, err = h.must(command.Envelope{Cmd: &create}); err != nil {
		return nil, err
	}
	return h, h.openRoom()
}

// newTwin returns a replica that archives an event at the end of its sale.
func newTwin() *machine.Seats {
	m := machine.NewSeats()
	m.SetArchiving(machine.Archiving{})
	return m
}

// putChart stores a chart with the first seats of the house, and its plan. Only the plan of a later chart has numbers.
func (h *House) putChart(count, places uint32, later bool) (chart, plan [32]byte, err error) {
	spec := seating.PlanSpec{Categories: 1, Sections: 1, Areas: []seating.PlanArea{{Capacity: places}}}
	var numbers []uint32
	for i := range count {
		spec.Seats, numbers = append(spec.Seats, seating.PlanSeat{Row: i == 0, X: int32(i) * 10}), append(numbers, i)
	}
	if later {
		spec.Numbers = seating.NumbersOf(seats, numbers)
	}
	var sums [2][32]byte
	for i, doc := range [][]byte{fmt.Append(nil, "chart ", count), spec.Encode()} {
		sums[i] = sha256.Sum256(doc)
		chunk := shard.ChartChunk{Sum: sums[i], Blob: sums[i], Seats: count, Size: uint32(len(doc)), Data: doc}
		if _, err := h.must(command.Envelope{Cmd: &chunk}); err != nil {
			return chart, plan, err
		}
	}
	return sums[0], sums[1], nil
}

// Actions returns the steps for chance.Repeat. A step that is listed twice is twice as likely.
func (h *House) Actions() map[string]func() error {
	return map[string]func() error{
		"buy": h.buy, "buy too": h.buy, "hold": h.hold, "pay": h.pay, "release": h.release, "import": h.importBooking,
		"provider": h.provide, "provider too": h.provide, "cancel": h.cancel,
		"move": h.move, "move too": h.move, "give back": h.giveBack, "take back": h.takeBack,
		"check in": h.checkIn, "undo": h.undoCheckIn, "join": h.join, "leave": h.leave, "queue": h.moveQueue, "upgrade": h.upgrade,
		"change prices": h.changePrices, "change chart": h.changeChart, "end or go on": h.endOrGoOn, "cancel the event": h.cancelEvent,
		"change a voucher": h.changeVoucher, "a party's voucher": h.setPartyVoucher, "time passes": h.wait, "restart": h.restart,
		"erase": h.erase, "buy again": h.buy, "join too": h.join, "join again": h.join,
		"a party's voucher too": h.setPartyVoucher, "a party's voucher again": h.setPartyVoucher,
	}
}

// Play runs some random steps.
func Play(d chance.Dice, steps int) (*House, error) {
	h, err := NewHouse(d)
	if err != nil {
		return nil, err
	}
	return h, chance.Play(steps, chance.Stepper(h), h.Thaw)
}

// apply applies a command to both replicas, as it is in the log. A refusal is no error: it is in the result. The caller tells the
// model what the command was to do, and then calls follow.
func (h *House) apply(c command.Envelope) (shard.Result, error) {
	out, err := h.applyOne(c)
	if err == nil {
		err = h.finishRound()
	}
	return out, err
}

func (h *House) applyOne(c command.Envelope) (shard.Result, error) {
	if !commandtest.Fits(c) {
		return shard.Result{}, fmt.Errorf("command %d cannot be proposed", c.Cmd.Op().Number)
	}
	entry := commandtest.Entry(h.now, []command.Envelope{c})
	var results [2]shard.Result
	for i, m := range []*machine.Seats{h.group, h.twin} {
		stamp, cmds, err := commandtest.ReadEntry(entry)
		if err != nil {
			return shard.Result{}, err
		}
		var out command.Result
		if !m.Apply(m.Advance(stamp), &cmds[0], &out) {
			return shard.Result{}, fmt.Errorf("no machine knows command %d", c.Cmd.Op().Number)
		}
		results[i] = out.Result
	}
	if a, b := &results[0], &results[1]; a.Err != b.Err || a.Number != b.Number || a.Count != b.Count {
		return *a, fmt.Errorf("command %d: one replica answers %+v, the other %+v", c.Cmd.Op().Number, *a, *b)
	}
	return results[0], nil
}

// must applies a command that cannot be refused.
func (h *House) must(c command.Envelope) (shard.Result, error) {
	out, err := h.apply(c)
	if err == nil && out.Err != nil {
		err = fmt.Errorf("command %d was refused: %w", c.Cmd.Op().Number, out.Err)
	}
	return out, err
}

// expect applies a command of the office, which must be refused with want, or succeed if that is nil. done says that it has
// succeeded; it is then repeated, which must change nothing.
func (h *House) expect(want error, c boxoffice.Command) (out shard.Result, done bool, err error) {
	if out, err = h.apply(command.Envelope{Cmd: c}); err != nil {
		return out, false, err
	}
	if !errors.Is(out.Err, want) {
		return out, false, fmt.Errorf("%T%+v is answered with %v, and the model says %v", c, c, out.Err, want)
	}
	if want != nil {
		h.Seen[want.Error()]++
		return out, false, nil
	}
	digest := h.group.Digest()
	if _, err = h.must(command.Envelope{Cmd: c}); err == nil && h.group.Digest() != digest {
		err = fmt.Errorf("%T%+v has an effect when it is repeated", c, c)
	}
	return out, err == nil, err
}

// event returns the event, for reading.
func (h *House) event() *inventory.Event { return h.group.State.Event(0) }

func (h *House) newKey() (k inventory.Key) {
	h.keys++
	binary.BigEndian.PutUint32(k.Hash[:], h.keys)
	return k
}

// wait lets time pass, and does what the leader and the replicas then do by themselves.
func (h *House) wait() error {
	h.now += int64(1+h.Roll(500)) * 1000
	if h.over || chance.OneIn(h.Dice, 10) {
		if err := h.settleAll(); err != nil {
			return err
		}
		h.now += 3 * inventory.Retention
	}
	for first := true; first || h.group.State.NextDue() <= h.now; first = false {
		if _, err := h.must(command.Envelope{Cmd: &shard.Expire{Limit: 100}}); err != nil {
			return err
		}
	}
	for h.group.Office.NextDue() <= h.now || h.twin.Office.NextDue() <= h.now {
		if _, err := h.must(command.Envelope{Cmd: &boxoffice.Step{Limit: 100}}); err != nil {
			return err
		}
	}
	if _, err := h.must(command.Envelope{Cmd: &boxoffice.EndEvents{Events: []uint32{0}}}); err != nil {
		return err
	}
	return errors.Join(h.follow(), h.archive())
}

// archive lets the second replica archive what it can.
func (h *House) archive() error {
	to := h.twin.State.ArchiveTo()
	events := h.twin.State.EvictableEvents(h.now, 1)
	for i := range events {
		if err := events[i].Store(to); err != nil {
			return err
		}
	}
	h.twin.State.Evict(events)
	files := h.twin.Office.EvictableFiles(1)
	for i := range files {
		if err := files[i].Store(to); err != nil {
			return err
		}
	}
	h.Seen["archived"] += h.twin.Office.Evict(files)
	return nil
}

// restart replaces the second replica by one that was restored from its snapshot, which must be that of the first.
func (h *House) restart() error {
	var a, b bytes.Buffer
	_, errA := h.group.Freeze().WriteTo(&a)
	_, errB := h.twin.Freeze().WriteTo(&b)
	if err := errors.Join(errA, errB); err != nil {
		return err
	}
	if !bytes.Equal(a.Bytes(), b.Bytes()) {
		return errors.New("the snapshots of the replicas differ")
	}
	h.twin = newTwin()
	return h.twin.Restore(&b)
}
