package webhooks

import (
	"encoding/base64"
	"math"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// FuzzPosition: a text is accepted as a position in the feed only if FormatPositions made exactly
// that text.
func FuzzPosition(f *testing.F) {
	positions := []Position{{Era: 1 << 63, Seq: 0}, {Era: 7, Seq: 300}}
	f.Add(FormatPositions(positions), []byte{1, 2, 0x80, 1}, 0)
	f.Add("", []byte{0x80}, 8)
	f.Add("AQ", slices.Repeat([]byte{0xff}, 11), 17)
	f.Add(publicid.SealPosition([]byte{1, 2}, "bookings"), make([]byte, 2*replicas.MaxGroups+2), 40)
	f.Fuzz(func(t *testing.T, text string, numbers []byte, bit int) {
		if at, ok := ParsePositions(text); ok && len(at) > replicas.MaxGroups {
			t.Fatalf("%q is %d places", text, len(at))
		}
		// Any numbers with the right checksum.
		sealed := publicid.SealPosition(numbers, feedList)
		at, ok := ParsePositions(sealed)
		if !ok {
			return
		}
		if len(at) > replicas.MaxGroups || len(at)*2 > len(numbers) {
			t.Fatalf("%x is %d places", numbers, len(at))
		}
		anew := FormatPositions(at)
		if again, ok := ParsePositions(anew); !ok || !slices.Equal(again, at) {
			t.Fatalf("%x is %v, written anew %v, %v", numbers, at, again, ok)
		}
		if _, ok := ParsePositions(publicid.SealPosition(numbers, "bookings")); ok {
			t.Fatalf("%x of a list of bookings is taken for a place in the feed", numbers)
		}
		raw, err := base64.RawURLEncoding.DecodeString(anew)
		if err != nil {
			t.Fatal(err)
		}
		i := uint(bit) % uint(8*len(raw))
		raw[i/8] ^= 1 << (i % 8)
		if at, ok := ParsePositions(base64.RawURLEncoding.EncodeToString(raw)); ok {
			t.Fatalf("%q with bit %d changed is %v", anew, i, at)
		}
	})
}

func TestMessageIDs(t *testing.T) {
	key := shard.FeedKey{Secret: [16]byte{1}, After: 2}
	id := func(key shard.FeedKey, era, seq uint64, at int64) string {
		e := Entry{Feed{Group: 1, Era: era, key: key}, inventory.FeedEntry{Seq: seq, At: at}}
		if parsed, ok := parseMessageID(e.ID()); !ok || parsed != e.id() || parsed.group() != 1 {
			t.Errorf("%s is parsed as %x, %v", e.ID(), parsed, ok)
		}
		return e.ID()
	}
	const released = "msg_0400000000000000000000000010" // of the second change of group 1
	if before, after := id(shard.FeedKey{}, 0, 2, 7), id(key, 0, 2, 7); before != released || after != released {
		t.Errorf("a change from before the key had the id %s, and has %s", before, after)
	}
	const era = math.MaxUint64
	if all := []string{id(key, era, 2, 7), id(key, era, 3, 8), id(key, era, 9, 9), id(key, era, 10, 1<<47)}; !slices.IsSorted(all) {
		t.Errorf("the ids of a booking do not increase: %q", all)
	}
	one := id(key, 0, 3, 8)
	if len(one) != len(released) || one == id(shard.FeedKey{Secret: [16]byte{2}}, 0, 3, 8) || one == id(key, 1, 3, 8) || one == id(key, 0, 4, 8) {
		t.Errorf("%s has another length, or is also the id in another installation, era or position", one)
	}
}
