package publicid

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

// TestIDsOfEras: an id is valid only with the cipher of its number's era.
func TestIDsOfEras(t *testing.T) {
	secret := [32]byte{1}
	first := inventory.Era{}
	second := inventory.Era{Hold: 5, Booking: 3, Salt: [16]byte{2}}
	third := inventory.Era{Hold: 9, Booking: 3, Salt: [16]byte{3}}
	other := inventory.Era{Hold: 5, Booking: 3, Salt: [16]byte{4}} // from another restore of the same backup
	var all []Ciphers
	for _, eras := range [][]inventory.Era{{first}, {first, second}, {first, second, third}, {first, other}} {
		c, err := NewCiphers(secret, eras)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, c)
	}
	for _, c := range []struct {
		kind     Kind
		number   uint32
		made, at int // indexes in all: which ciphers made the id, and which check it
		known    bool
	}{
		{Hold, 4, 0, 2, true}, {Hold, 5, 0, 1, false}, {Hold, 5, 0, 2, false}, {Hold, 5, 1, 2, true}, {Hold, 8, 1, 2, true},
		{Hold, 9, 1, 2, false}, {Hold, 9, 2, 2, true}, {Hold, 5, 1, 3, false}, {Hold, 4, 1, 3, true},
		{Booking, 2, 0, 2, true}, {Booking, 3, 0, 1, false}, {Booking, 3, 1, 1, true}, {Booking, 3, 1, 2, false},
	} {
		id := all[c.made].ID(c.kind, 1, 7, c.number)
		raw, ok := Parse(c.kind, id)
		if !ok || raw.MadeWith(&all[c.at]) != c.known {
			t.Errorf("%+v: parsed %v, known is otherwise", c, ok)
		}
	}
}

// TestEncode: encode writes the same as Encoding, and decode reads only that.
func TestEncode(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		raw := make([]byte, 1+rng.IntN(40))
		for i := range raw {
			raw[i] = byte(rng.Uint32())
		}
		got := make([]byte, Encoding.EncodedLen(len(raw)))
		encode(got, raw)
		if want := Encoding.EncodeToString(raw); string(got) != want {
			t.Fatalf("%x is %s, want %s", raw, got, want)
		}
		back := make([]byte, len(raw))
		if !decode(back, string(got)) || !bytes.Equal(back, raw) {
			t.Fatalf("%s is %x, want %x", got, back, raw)
		}
		got[rng.IntN(len(got))] = byte(rng.Uint32())
		read, err := Encoding.DecodeString(string(got))
		if want := err == nil && Encoding.EncodeToString(read) == string(got); decode(back, string(got)) != want {
			t.Errorf("%q: want %v", got, want)
		}
		if decode(back, string(got)+"0") || decode(back, string(got[1:])) {
			t.Errorf("%q: accepted with another length", got)
		}
	}
}

// A restore before cluster version 17 has no time. Its tickets keep their ids, among which the lost ones sort.
func TestTicketsOfAnUndatedEra(t *testing.T) {
	undated := inventory.Era{Booking: 3, Salt: [16]byte{2}}
	old := ciphersOf(t, 1)
	restored := ciphersOf(t, 1, undated)
	again := ciphersOf(t, 1, undated, inventory.Era{Booking: 5, At: 1})
	if kept := restored.Ticket(64, 1, 4, 0); len(kept) != ticketLen || again.Ticket(64, 1, 4, 0) != kept {
		t.Errorf("%s has changed", kept)
	}
	if lost := old.Ticket(64, 1, 9, 0); lost > restored.SoldAfter(64, 1, 5) || lost > again.SoldAfter(64, 1, 5) {
		t.Errorf("%s looks newer than the list", lost)
	}
}
