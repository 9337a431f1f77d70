package command

import (
	"bytes"
	"errors"
	"math"
	"reflect"
	"testing"

	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// TestCheckoutCommandsAreStrict checks that invalid fields are reported as damage when a command is decoded, and so are
// missing and additional bytes.
func TestCheckoutCommandsAreStrict(t *testing.T) {
	long := make([]byte, 255)
	pay := func(change func(*shard.Pay)) *Envelope {
		p := &shard.Pay{Event: 1, Hold: 2, Method: []byte("m")}
		change(p)
		return &Envelope{Cmd: p}
	}
	bad := map[string][]byte{
		"no method":       AppendCommand(nil, pay(func(p *shard.Pay) { p.Method = nil })),
		"a long method":   AppendCommand(nil, pay(func(p *shard.Pay) { p.Method = long })),
		"long options":    AppendCommand(nil, pay(func(p *shard.Pay) { p.Options = make([]byte, shard.MaxOptionsLen+1) })),
		"many parts":      AppendCommand(nil, pay(func(p *shard.Pay) { p.Parts = make([]int64, shard.MaxAmounts+1) })),
		"a long grace":    AppendCommand(nil, pay(func(p *shard.Pay) { p.Grace = inventory.MaxTTL + 1 })),
		"no report":       AppendCommand(nil, &Envelope{Cmd: &shard.Settle{}}),
		"another report":  AppendCommand(nil, &Envelope{Cmd: &shard.Settle{Word: shard.ReportRefundAccepted + 1}}),
		"many seats":      AppendCommand(nil, &Envelope{Cmd: &shard.CancelSeats{Seats: make([]uint32, seating.MaxSeatsPerHold+1)}}),
		"no subscriber":   AppendCommand(nil, &Envelope{Cmd: &shard.Deliver{Seq: 1}}),
		"ended by nobody": AppendCommand(nil, &Envelope{Cmd: &shard.EndPayment{Reason: []byte("so")}}),
		"for no reason":   AppendCommand(nil, &Envelope{Cmd: &shard.EndPayment{By: []byte("ann")}}),
		"a long name":     AppendCommand(nil, &Envelope{Cmd: &shard.EndPayment{By: long, Reason: long}}),
		"nobody refuses":  AppendCommand(nil, &Envelope{Cmd: &shard.SetAside{Seq: 1, Step: shard.AsideSet}}),
		"no step":         AppendCommand(nil, &Envelope{Cmd: &shard.SetAside{Subscriber: [16]byte{1}, Seq: 1}}),
		"a bool of 2":     append(AppendCommand(nil, &Envelope{Cmd: &shard.Deliver{Subscriber: [16]byte{1}}})[:25], 2),
		"a key that is 2": append(bytes.TrimSuffix(AppendCommand(nil, pay(func(*shard.Pay) {})), []byte{0}), 2),
		"a key of zeros":  append(append(bytes.TrimSuffix(AppendCommand(nil, pay(func(*shard.Pay) {})), []byte{0}), 1), make([]byte, 48)...),
	}
	for name, raw := range bad {
		if _, err := readEntry(End(append(Begin(nil), raw...), Head{Count: 1})); !errors.Is(err, wire.ErrBadEntry) {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, c := range everyCommand() {
		raw := AppendCommand(nil, &c)
		for n := range len(raw) {
			if _, err := readEntry(End(append(Begin(nil), raw[:n]...), Head{Count: 1})); !errors.Is(err, wire.ErrBadEntry) {
				t.Errorf("command %d cut off at %d of %d: %v", c.Cmd.Op().Number, n, len(raw), err)
			}
		}
		if _, err := readEntry(End(append(append(Begin(nil), raw...), 0), Head{Count: 1})); !errors.Is(err, wire.ErrBadEntry) {
			t.Errorf("command %d and a byte: %v", c.Cmd.Op().Number, err)
		}
	}
}

// TestCheckoutCommandsAtTheirBounds checks that commands with the largest allowed fields are accepted and decoded
// unchanged.
func TestCheckoutCommandsAtTheirBounds(t *testing.T) {
	var parts []int64
	for i := range int64(shard.MaxItems) {
		parts = append(parts, -i)
	}
	seats := make([]uint32, seating.MaxSeatsPerHold)
	for i := range seats {
		seats[i] = uint32(i)
	}
	fill := func(n int) []byte { return bytes.Repeat([]byte{0xff}, n) }
	want := []Envelope{
		{Cmd: &shard.Pay{Amount: -1, Method: fill(shard.MaxMethodLen), Options: fill(shard.MaxOptionsLen), Parts: parts, Grace: inventory.MaxTTL}},
		{Cmd: &shard.CancelSeats{Seats: seats, Refund: -1}},
		{Cmd: &shard.CancelSeats{Event: 1, Booking: 2}},
		{Cmd: &shard.Settle{Word: shard.ReportUncollected, Payment: fill(inventory.MaxPaymentLen), Amount: -1, Step: -1, Reason: fill(inventory.MaxReasonLen)}},
		{Cmd: &shard.Settle{Word: shard.ReportAuthorized, Payment: []byte{1}, Reason: []byte{2}}},
		{Cmd: &shard.EndPayment{Step: -1, By: fill(shard.MaxByLen), Reason: fill(inventory.MaxReasonLen)}},
		{Cmd: &shard.SetAside{Subscriber: [16]byte(fill(16)), Seq: math.MaxUint64, Step: shard.AsideDrop, Status: math.MaxUint16}},
	}
	for i := range want {
		if c := &want[i]; !fits(c) || c.Work() != 1 {
			t.Errorf("command %d fits: %v, work %d", c.Cmd.Op().Number, fits(c), c.Work())
		}
	}
	got, err := readEntry(entryOf(want...))
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%v: %+v", err, got)
	}
}
