package seats

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/command/commandtest"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/opcode"
)

// commandOf converts an Op to its form in the log.
func commandOf(op Op) command.Envelope {
	if c, ok := op.(*Repeated); ok {
		return command.Envelope{Cmd: c.Op.(shard.Command), FormerKey: &c.Former}
	}
	return command.Envelope{Cmd: op.(shard.Command)}
}

// commands returns a random batch from the generators, mixed with commands of the directory.
func commands(d property.Dice, x *Run) (cmds []command.Envelope) {
	makers := []func() Op{x.hold, x.extend, x.release, x.book, x.cancel, x.block, x.expire, x.create, x.illegal, x.claim, x.claim, x.allot,
		x.begin, x.decide, x.resolve, x.ack, x.pay, x.payAgain, x.anyReport, x.anyReport, x.cancelSome, x.endPayment, x.deliver, x.setAside, x.repeat}
	for range d.Roll(8) {
		switch d.Roll(12) {
		case 0:
			cmds = append(cmds, command.Envelope{Cmd: &shard.Tick{}})
		case 1:
			cmds = append(cmds, command.Envelope{Cmd: &directory.NameChart{ChartID: "bowl", Sum: [32]byte{byte(d.Roll(9))}}})
		case 2:
			p := directory.PlaceEvent{Series: "tour"[:d.Roll(5)], ChartID: "bowl", Create: *x.create().(*shard.CreateEvent)}
			cmds = append(cmds, command.Envelope{Cmd: &p})
		case 3:
			cmds = append(cmds, command.Envelope{Cmd: &directory.ActivateEvent{EventID: "v:2026-01-01"}})
		case 4:
			k := shard.ChartChunk{Sum: [32]byte{1}, Blob: [32]byte{2}, Seats: 7, Size: 99, Offset: uint32(d.Roll(99)), Data: []byte("chart")[:d.Roll(6)]}
			cmds = append(cmds, command.Envelope{Cmd: &k})
		default:
			if c := commandOf(makers[d.Roll(len(makers))]()); commandtest.Fits(c) {
				cmds = append(cmds, c)
			}
		}
	}
	return cmds
}

// sameCommands compares batches. An empty slice equals nil.
func sameCommands(a, b []command.Envelope) bool { return formatCommands(a) == formatCommands(b) }

// formatCommands formats a batch, including the values behind its pointers.
func formatCommands(cmds []command.Envelope) string {
	var b strings.Builder
	for _, e := range cmds {
		if c, ok := e.Cmd.(*shard.Claim); ok {
			claim := *c
			claim.Items = slices.Clone(claim.Items)
			for i := range claim.Items {
				fmt.Fprintf(&b, "%+v\n", claim.Items[i].Best)
				claim.Items[i].Best = nil
			}
			e.Cmd = &claim
		}
		fmt.Fprintf(&b, "%T%+v %v %v %+v\n", e.Cmd, e.Cmd, e.FormerKey, e.Admission, e.Terms)
	}
	return b.String()
}

func TestEntryRoundTrip(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		x, err := NewRun(property.Rapid(t))
		for i := 0; err == nil && i < 5; i++ {
			err = x.Do(x.hold())
		}
		for i := 0; err == nil && i < 3; i++ {
			err = x.checkout()
		}
		if err != nil {
			t.Fatal(err)
		}
		cmds := commands(x.Dice, x)
		stamp := int64(x.Roll(1<<30)) << x.Roll(32)
		data := commandtest.Entry(stamp, cmds)
		gotStamp, got, err := commandtest.ReadEntry(data)
		if err != nil || gotStamp != stamp || !sameCommands(got, cmds) {
			t.Fatalf("%d %s\nreads as %d %s, %v", stamp, formatCommands(cmds), gotStamp, formatCommands(got), err)
		}
		if len(data) > 0 {
			spoilt := bytes.Clone(data)
			spoilt[x.Roll(len(data))] ^= byte(1 + x.Roll(255))
			wantBadEntry(t, spoilt)
			wantBadEntry(t, data[:x.Roll(len(data))])
		}
	})
}

func wantBadEntry(t rapid.TB, data []byte) {
	t.Helper()
	if _, cmds, err := commandtest.ReadEntry(data); !errors.Is(err, wire.ErrBadEntry) || cmds != nil {
		t.Fatalf("a corrupt entry reads as %+v, %v", cmds, err)
	}
}

func resum(data []byte) []byte {
	body := data[:len(data)-4]
	return binary.LittleEndian.AppendUint32(bytes.Clone(body), crc32.Checksum(body, crc32.MakeTable(crc32.Castagnoli)))
}

// checkOneEncoding checks that if data can be decoded, encoding the result gives data again. So no two
// batches have the same bytes. The one exception is an op that is newer than its fields need: the shorter one is written.
func checkOneEncoding(t *testing.T, data []byte) {
	t.Helper()
	stamp, cmds, err := commandtest.ReadEntry(data)
	if err != nil {
		if !errors.Is(err, wire.ErrBadEntry) {
			t.Fatalf("a corrupt entry returned an unexpected error: %v", err)
		}
		return
	}
	data = withoutCauses(t, data)
	again := commandtest.Entry(stamp, cmds)
	copy(again[10:26], data[10:26]) // origin and sequence
	again = resum(again)
	if !bytes.Equal(again, data) && !isShorterForm(again, data, cmds) {
		t.Fatalf("%x\nreads as %+v, which is written\n%x", data, cmds, again)
	}
}

// withoutCauses returns a valid entry without its vector clock, which is no part of its commands.
func withoutCauses(t *testing.T, data []byte) []byte {
	t.Helper()
	const header, flagCauses = 30, 1
	if data[1]&flagCauses == 0 {
		return data
	}
	commands, _, err := command.SplitVector(data[header : len(data)-command.EntryTrailer])
	if err != nil {
		t.Fatalf("%x was accepted, but its vector clock is corrupt: %v", data, err)
	}
	plain := bytes.Clone(data[:header+len(commands)+command.EntryTrailer])
	plain[1] &^= flagCauses
	return resum(plain)
}

// isShorterForm reports whether again has the commands that were read from data, and differs first at an op with a shorter form.
func isShorterForm(again, data []byte, cmds []command.Envelope) bool {
	at := 0
	for at < len(again)-1 && again[at] == data[at] {
		at++
	}
	long, short := opcode.Find(data[at], false), opcode.Find(again[at], false)
	_, got, err := commandtest.ReadEntry(again)
	return len(again) < len(data) && long != nil && short != nil && reflect.TypeOf(long.New()) == reflect.TypeOf(short.New()) &&
		err == nil && sameCommands(got, cmds)
}

// FuzzEntry: bytes that are not an entry cause no panic and are never accepted. The test gives the fuzzer's
// input a valid checksum, since otherwise none would pass that check.
func FuzzEntry(f *testing.F) {
	for _, data := range goldenEntries(f) {
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		checkOneEncoding(t, data)
		if len(data) >= 4 {
			checkOneEncoding(t, resum(data))
		}
	})
}

// TestEntryBits flips every bit of every golden entry, with and without a corrected checksum.
func TestEntryBits(t *testing.T) {
	for _, data := range goldenEntries(t) {
		if stamp, cmds, err := commandtest.ReadEntry(data); err != nil || !bytes.Equal(commandtest.Entry(stamp, cmds), data) {
			t.Errorf("%x is not read and written as in version 1: %v", data, err)
		}
		for at := range data {
			for bit := range 8 {
				spoilt := bytes.Clone(data)
				spoilt[at] ^= 1 << bit
				wantBadEntry(t, spoilt)
				checkOneEncoding(t, resum(spoilt))
			}
		}
		for n := range data {
			wantBadEntry(t, data[:n])
			if n >= 4 {
				checkOneEncoding(t, resum(data[:n]))
			}
		}
	}
}

// goldenEntries returns entries of version 1: one for each of its commands, one with none, and one with all. Such bytes are in users'
// logs, so the file never changes. TestEntryGolden in package command checks what the fields of each command mean.
func goldenEntries(tb testing.TB) (all [][]byte) {
	text, err := os.ReadFile("testdata/entry_v1.golden")
	if err != nil {
		tb.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		data, err := hex.DecodeString(strings.Fields(line)[1])
		if err != nil {
			tb.Fatal(err)
		}
		all = append(all, data)
	}
	return all
}
