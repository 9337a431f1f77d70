package seats

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/usherhq/usher/proptest/chance"
	"github.com/usherhq/usher/raftfsm/causal"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/command/commandtest"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// commandOf converts an Op to its form in the log.
func commandOf(op Op) command.Envelope {
	if c, ok := op.(*Repeated); ok {
		return command.Envelope{Cmd: c.Op.(shard.Command), FormerKey: &c.Former}
	}
	return command.Envelope{Cmd: op.(shard.Command)}
}

// fitsInLog reports whether a command can be encoded. Whoever creates a command must refuse longer strings, and
// times beyond 32 bits.
func fitsInLog(op Op) bool {
	switch c := op.(type) {
	case *shard.Hold:
		return len(c.Holder) <= 255 && c.TTL >= 0 && c.TTL < 1<<32 && len(c.Seats) < 1<<16
	case *shard.Claim:
		return len(c.Holder) <= 255 && c.TTL >= 0 && c.TTL < 1<<32 && !slices.ContainsFunc(c.Items, func(it inventory.Item) bool {
			return it.Versions != nil && len(it.Versions) != len(it.Seats)
		})
	case *shard.Resolve:
		return len(c.Payment) <= 255
	case *shard.Allot:
		return len(c.Reason) <= 255
	case *shard.Book:
		return len(c.Payment) <= 255
	case *shard.Block:
		return len(c.Reason) <= 255 && len(c.Seats) < 1<<16
	case *shard.CreateEvent:
		return len(c.ID) <= 255
	case *shard.Pay:
		return len(c.Method) > 0 && len(c.Method) <= shard.MaxMethodLen && len(c.Options) <= shard.MaxOptionsLen &&
			len(c.Parts) <= shard.MaxItems && c.Grace >= 0 && c.Grace <= inventory.MaxTTL
	case *shard.Settle:
		return c.Word >= shard.ReportAuthorized && c.Word <= shard.ReportUncollected && len(c.Reason) <= inventory.MaxReasonLen
	case *shard.EndPayment:
		return len(c.By) > 0 && len(c.By) <= shard.MaxByLen && len(c.Reason) > 0 && len(c.Reason) <= inventory.MaxReasonLen
	case *shard.Deliver:
		return c.Subscriber != [16]byte{}
	case *Repeated:
		return fitsInLog(c.Op)
	case *shard.SetAside:
		return c.Subscriber != [16]byte{} && c.Step >= shard.AsideSet && c.Step <= shard.AsideDrop
	}
	return true
}

// commands returns a random batch from the generators, mixed with commands of the directory.
func commands(d chance.Dice, x *Run) (cmds []command.Envelope) {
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
			if op := makers[d.Roll(len(makers))](); fitsInLog(op) {
				cmds = append(cmds, commandOf(op))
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
		x, err := NewRun(chance.Rapid(t), NewReal(), nil)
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
	if again = resum(again); !bytes.Equal(again, data) && !isShorterForm(again, data, cmds) {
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
	commands, _, err := causal.Split(data[header : len(data)-command.EntryTrailer])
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
	for _, g := range goldenEntries() {
		f.Add(g.data)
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
	for _, g := range goldenEntries() {
		for at := range g.data {
			for bit := range 8 {
				spoilt := bytes.Clone(g.data)
				spoilt[at] ^= 1 << bit
				wantBadEntry(t, spoilt)
				checkOneEncoding(t, resum(spoilt))
			}
		}
		for n := range g.data {
			wantBadEntry(t, g.data[:n])
			if n >= 4 {
				checkOneEncoding(t, resum(g.data[:n]))
			}
		}
	}
}

const goldenFile = "testdata/entry_v1.golden"

var update = flag.Bool("update", false, "write "+goldenFile+" again; a changed entry breaks every existing log")

type golden struct {
	name string
	data []byte
	cmds []command.Envelope
}

// goldenEntries returns one entry for each command, and one with all commands.
func goldenEntries() (all []golden) {
	key := inventory.Key{Hash: [16]byte{1, 2, 3}, Print: [32]byte{4, 5, 6}}
	create := shard.CreateEvent{
		ID: "wembley:2024-08-16:19:30", Chart: [32]byte{1}, Epoch: [16]byte{2}, Secret: [32]byte{3},
		TokenBase: 1 << 40, OnsaleAt: 1_700_000_000_000, MaxKeys: 99, Meta: []byte(`{"name":"Final"}`),
	}
	ops := []Op{
		&shard.Hold{Event: 1, Seats: []uint32{2, 3, 70_000}, TTL: 480_000, Holder: []byte("ann"), Key: key},
		&shard.Hold{Event: 1, Seats: []uint32{2}, TTL: 480_000, Holder: []byte("bob")},
		&shard.Extend{Event: 1, Hold: 2, Token: 3, TTL: 4_000, Key: key},
		&shard.Release{Event: 1, Hold: 2, Token: 3, Key: key},
		&shard.Release{Event: 1, Hold: 2, Token: 3, Declined: true},
		&shard.Book{Event: 1, Hold: 2, Token: 3, Amount: 12_50, Currency: [3]byte{'E', 'U', 'R'}, Payment: []byte("pay_1"), Key: key},
		&shard.Cancel{Event: 1, Booking: 2, Key: key},
		&shard.Block{Event: 1, Seats: []uint32{5, 6}, Reason: []byte("camera"), Key: key},
		&shard.Block{Event: 1, Seats: []uint32{5, 6}, Unblock: true},
		&shard.Expire{Limit: 1_000}, &create,
		&shard.ChartChunk{Sum: [32]byte{1}, Blob: [32]byte{2}, Seats: 3, Size: 9, Offset: 4, Data: []byte("chart")},
	}
	var cmds []command.Envelope
	for _, op := range ops {
		cmds = append(cmds, commandOf(op))
	}
	cmds = append(cmds,
		command.Envelope{Cmd: &shard.Tick{}},
		command.Envelope{Cmd: &directory.NameChart{ChartID: "bowl", Sum: [32]byte{1}}},
		command.Envelope{Cmd: &directory.PlaceEvent{Series: "tour", ChartID: "bowl", Create: create}},
		command.Envelope{Cmd: &directory.ActivateEvent{EventID: create.ID}})
	for i, c := range cmds {
		all = append(all, goldenOf(fmt.Sprintf("op%d_%d", c.Cmd.Op().Number, i), []command.Envelope{c}))
	}
	return append(all, goldenOf("none", nil), goldenOf("all", cmds))
}

func goldenOf(name string, cmds []command.Envelope) golden {
	return golden{name, commandtest.Entry(1_700_000_000_000, cmds), cmds}
}

// TestGoldenEntries reads entries of version 1. Such bytes are in users' logs: if the format changes, add a
// new version beside this one, and do not update the file.
func TestGoldenEntries(t *testing.T) {
	var lines strings.Builder
	for _, g := range goldenEntries() {
		fmt.Fprintf(&lines, "%s %s\n", g.name, hex.EncodeToString(g.data))
	}
	if *update {
		if err := os.WriteFile(goldenFile, []byte(lines.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(goldenFile)
	if err != nil {
		t.Fatal(err)
	}
	if lines.String() != string(want) {
		t.Errorf("entries are not written as version 1 was:\n%s", lines.String())
	}
	written := strings.Fields(string(want))
	for i, g := range goldenEntries() {
		data, err := hex.DecodeString(written[2*i+1])
		if err != nil {
			t.Fatal(err)
		}
		if _, cmds, err := commandtest.ReadEntry(data); err != nil || !sameCommands(cmds, g.cmds) {
			t.Errorf("%s reads as %+v, %v", g.name, cmds, err)
		}
	}
}
