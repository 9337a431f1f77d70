package command

import (
	"bytes"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// TestOpsAreComplete checks that each op has an example, and so a golden file, and that a state machine applies it unless it
// occurs only in snapshots. Package boxoffice has the examples of its own ops. opcode.Define rejects a duplicate number.
func TestOpsAreComplete(t *testing.T) {
	shown := map[*opcode.Op]bool{}
	for _, e := range everyCommand() {
		shown[e.Cmd.Op()] = true
	}
	for _, op := range opcode.All() {
		c := op.New()
		if !shown[op] && !op.SnapshotOnly && !op.Office {
			t.Errorf("op %d, of %T, has no example in everyCommand", op.Number, c)
		}
		_, skip := c.(*Skip) // package machine applies it
		if applied := group.Applies(c) || directory.Applies(c) || skip; applied == op.SnapshotOnly {
			t.Errorf("%T is applied: %v, and only in snapshots: %v", c, applied, op.SnapshotOnly)
		}
	}
}

// TestOpsGolden checks that no op changes its number or its cluster version.
func TestOpsGolden(t *testing.T) {
	var lines []string
	for _, op := range opcode.All() {
		space := "op"
		if op.Office {
			space = "office op"
		}
		lines = append(lines, fmt.Sprintf("%s %3d since %d %T\n", space, op.Number, op.Since, op.New()))
	}
	slices.Sort(lines)
	const file = "testdata/ops.txt"
	got := strings.Join(lines, "")
	if *update {
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if want, err := os.ReadFile(file); err != nil || got != string(want) {
		t.Errorf("the ops differ from %s (%v). A new op needs a cluster version that no release has; then use -update.\n%s", file, err, got)
	}
}

func TestSinceFollowsFields(t *testing.T) {
	for i, c := range []struct {
		Envelope
		since uint32
	}{
		{Envelope{Cmd: &shard.Hold{}}, 1},
		{Envelope{Cmd: &shard.Upgrade{Version: opcode.Newest}}, opcode.Newest},
		{Envelope{Cmd: &boxoffice.ChangeEvent{}}, 8},
	} {
		if got := c.Since(); got != c.since {
			t.Errorf("case %d, a %T, needs version %d, want %d", i, c.Cmd, got, c.since)
		}
	}
}

// TestForwarded checks that leaders accept all commands from other nodes, except those that only leaders propose, and only in groups
// that can apply them.
func TestForwarded(t *testing.T) {
	own := []string{"Expire", "Tick", "Checksum", "Admit", "CreateCluster", "Membership", "AuditChunk", "AuditEntries", "AuditOrigin", "Deletion", "StoredFootprint", "Tombstones", "Request", "Skip", "Erasure", "ChartVersion", "Draft", "SetAncestry", "Isolate", "PutCreations"}
	for _, op := range opcode.All() {
		c := op.New()
		name := reflect.TypeOf(c).Elem().Name()
		toDirectory := Forwardable(c, 0)
		toShards := Forwardable(c, 1)
		if slices.Contains(own, name) == (toDirectory || toShards) {
			t.Errorf("%T is forwarded: %v", c, toDirectory || toShards)
		}
		if (toDirectory && toShards) != (name == "ChartChunk" || name == "Filler") {
			t.Errorf("%T is forwarded to both kinds of groups: %v", c, toDirectory && toShards)
		}
	}
	if Forwardable(nil, 0) || Forwardable(nil, 1) {
		t.Error("a request without a command is forwarded")
	}
}

// TestHoldCodecMatchesFields compares the hand-written codec of holds with shard.Hold.Fields, on both sides of each limit.
func TestHoldCodecMatchesFields(t *testing.T) {
	var holds []shard.Hold
	for _, holder := range []int{0, 254, 255, inventory.MaxHolderLen, inventory.MaxHolderLen + 1} {
		for _, seats := range []int{1, 1000, 1001} {
			for _, ttl := range []int64{-1, 0, 1<<32 - 1, 1 << 32} {
				h := shard.Hold{Event: 7, Holder: bytes.Repeat([]byte{'h'}, holder), Seats: slices.Repeat([]uint32{70_000}, seats), TTL: ttl}
				lease := h
				admitted := h
				lease.Lease = true
				admitted.Admitted = true
				admitted.Key = inventory.Key{Hash: [16]byte{1}, Print: [32]byte{2}}
				guest := admitted
				noBuyer := h
				guest.Buyer = true
				guest.Mark = marked.Mark
				noBuyer.Mark = marked.Mark
				holds = append(holds, h, lease, admitted, guest, noBuyer)
			}
		}
	}
	for i, h := range holds {
		number := h.Op().Number
		want, err := new(fields.Fields).Encode([]byte{number}, &h, number)
		if got := appendHold(nil, &h); !bytes.Equal(got, want) || holdFits(&h) != (err == nil) {
			t.Fatalf("hold %d is written as\n%x, want\n%x; it fits: %v, but Fields says %v", i, got, want, holdFits(&h), err)
		}
		// Both decoders must agree on every prefix of the input, and on each flipped bit near its ends.
		data := append(want[1:], 0, 0)
		for at := range data {
			if at < 16 || at > len(data)-60 {
				compareHoldDecoders(t, data[:at], number)
				for bit := range 8 {
					data[at] ^= 1 << bit
					compareHoldDecoders(t, data, number)
					data[at] ^= 1 << bit
				}
			}
		}
	}
}

func compareHoldDecoders(t *testing.T, data []byte, number uint8) {
	encoded := func(h *shard.Hold) []byte { return appendHold(make([]byte, 0, 1+len(data)), h) }
	var got, want shard.Hold
	if size := readShortHold(data, number, &got); size > 0 {
		rest, err := new(fields.Fields).Decode(data, &want, number)
		if err != nil || len(rest) != len(data)-size || !bytes.Equal(encoded(&got), encoded(&want)) {
			t.Fatalf("%x is read as %+v; Fields reads %+v, %v", data, got, want, err)
		}
	}
}

// TestFrequentCommandsAllocateNothing checks the decoder, and the encoder of holds. The other encoders use a sync.Pool, which
// the race detector empties at random.
func TestFrequentCommandsAllocateNothing(t *testing.T) {
	for _, e := range everyCommand() {
		switch e.Cmd.(type) {
		case *shard.Hold, *shard.Release, *shard.Extend, *shard.Book, *shard.Settle:
		default:
			continue
		}
		if b, ok := e.Cmd.(*shard.Book); ok && b.Parts != nil || e.Audit != nil { // the state keeps an audit entry
			continue
		}
		var r Reader
		buf := entryOf(e)
		if n := testing.AllocsPerRun(100, func() {
			if _, ok := e.Cmd.(*shard.Hold); ok && e.Terms == nil {
				buf = End(AppendCommand(Begin(buf), &e), Head{Count: 1})
			}
			if r.Open(buf) != nil || len(r.NextBlock()) != 1 {
				t.Fatal(r.Err)
			}
		}); n > 0 {
			t.Errorf("a %T takes %v allocations", e.Cmd, n)
		}
	}
}

// TestBlocksReuseTheMemoryOfPrefixes: each claim has its own terms and former key while its block is valid, also if it shares the
// terms of the block before. Only ticket types are allocated, and they stay as they are.
func TestBlocksReuseTheMemoryOfPrefixes(t *testing.T) {
	var claims []Envelope
	for i := range 4 * blockSize {
		seat := uint32(i - i/blockSize) // the first of a block is as the last one before
		terms := boxoffice.EventTerms{Types: []boxoffice.TicketType{{Name: "child", Count: 1, OfSeat: true, Seat: seat}}}
		terms.Discount.Percent = seat % 3
		claims = append(claims, Envelope{
			Cmd:   &shard.Hold{Seats: []uint32{seat}, Holder: []byte("ada"), Key: inventory.Key{Hash: [16]byte{1}}},
			Terms: &boxoffice.Terms{Events: []boxoffice.EventTerms{terms}}, FormerKey: &[16]byte{1, byte(i)},
		})
	}
	var r Reader
	entry := entryOf(claims...)
	read := func(each func(*Envelope)) {
		if err := r.Open(entry); err != nil {
			t.Fatal(err)
		}
		for block := r.NextBlock(); len(block) > 0; block = r.NextBlock() {
			for i := range block {
				each(&block[i].Envelope)
			}
		}
	}
	var kept [][]boxoffice.TicketType
	read(func(e *Envelope) {
		if !reflect.DeepEqual(*e, claims[len(kept)]) {
			t.Errorf("claim %d has the terms %+v and the former key %x", len(kept), e.Terms, e.FormerKey)
		}
		kept = append(kept, e.Terms.Events[0].Types)
	})
	if n := testing.AllocsPerRun(10, func() { read(func(*Envelope) {}) }); int(n) > len(claims) {
		t.Errorf("%v allocations for %d claims", n, len(claims))
	}
	for i, c := range claims {
		if !slices.Equal(kept[i], c.Terms.Events[0].Types) {
			t.Errorf("the ticket types of claim %d have become %v", i, kept[i])
		}
	}
}

// TestClaimsOfABlockShareNoMemory reads each claim before another one with the same op, which must not overwrite it.
func TestClaimsOfABlockShareNoMemory(t *testing.T) {
	for _, first := range everyCommand() {
		claim, ok := first.Cmd.(*shard.Claim)
		if !ok {
			continue
		}
		second := *claim
		second.Holder = []byte("somebody else")
		var r Reader
		if err := r.Open(entryOf(first, Envelope{Cmd: &second})); err != nil {
			t.Fatal(err)
		}
		if got := r.NextBlock()[0].Envelope; !bytes.Equal(entryOf(got), entryOf(first)) {
			t.Errorf("op %d: %+v is read as %+v", claim.Op().Number, claim, got.Cmd)
		}
	}
}
