//go:build slow

package boxoffice

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

// TestChannelsAgainstAModel ends and makes far more channels than an event has numbers for, while seats are held and released.
func TestChannelsAgainstAModel(t *testing.T) {
	w := newWorld(t)
	r := rand.New(rand.NewPCG(1, 2))
	m := channelModel{keys: map[string][16]byte{}}
	some := func() inventory.SeatRuns {
		return inventory.RunsOf(slices.DeleteFunc([]uint32{0, 1, 2, 3, 4, 5, 6, 7, 8, 9}, func(uint32) bool { return r.IntN(6) > 0 }))
	}
	for step := range 6000 {
		var out shard.Result
		switch seat := r.Uint32N(10); {
		case r.IntN(2) == 0:
			c := inventory.ChannelChange{Name: string(rune('a' + r.IntN(3))), End: r.IntN(3) == 0, Hash: [16]byte{1, byte(step), byte(step >> 8)}}
			c.SetSeats = !c.End && r.IntN(4) > 0
			if c.SetSeats {
				c.Seats, c.IfFree = some(), some()
			}
			cmd, err := read(2, fields.Append(nil, &ChangeEvent{Meta: []byte("new"), Channels: inventory.ChannelChanges{c}}))
			if err != nil {
				t.Fatal(err)
			}
			out = w.do(cmd)
			if m.change(&c) != (out.Err == nil) || out.Err != nil && !errors.Is(out.Err, inventory.ErrSeatsUnavailable) {
				t.Fatalf("step %d: %+v: %v", step, c, out.Err)
			}
		case m.hold[seat] == 0:
			w.s.Apply(w.now, &shard.Claim{Items: []inventory.Item{{Seats: []uint32{seat}, Channel: m.keys[m.keptFor[seat]]}}, TTL: 60_000, Holder: []byte("ann")}, &out)
			m.hold[seat] = out.Number
			m.soldIn[seat] = m.keptFor[seat]
			if out.Err != nil {
				t.Fatalf("step %d: seat %d: %v", step, seat, out.Err)
			}
		default:
			w.s.Apply(w.now, &shard.Release{Hold: m.hold[seat]}, &out)
			m.hold[seat] = 0
		}
		e := w.s.Event(0)
		for s := range uint32(10) {
			status := inventory.Available
			priced := m.keptFor[s]
			if m.hold[s] != 0 {
				status = inventory.Held
				priced = m.soldIn[s]
			} else if priced != "" {
				status = inventory.Blocked
			}
			if e.Status(s) != status || e.KeptFor(s) != m.keptFor[s] || e.Channel(s) != priced {
				t.Fatalf("step %d: seat %d has status %d, is kept for %q and priced as %q; the model: %+v", step, s, e.Status(s), e.KeptFor(s), e.Channel(s), m)
			}
		}
	}
	var snapshot bytes.Buffer
	if _, err := w.s.Freeze().WriteTo(&snapshot); err != nil {
		t.Fatal(err)
	}
	if again, err := shard.Restore(&snapshot, nil, 0); err != nil || again.Digest() != w.s.Digest() || w.s.Event(0).Channels() != inventory.MaxChannels {
		t.Errorf("restored with %d channels: %v", w.s.Event(0).Channels(), err)
	}
}
