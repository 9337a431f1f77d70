package boxoffice

import (
	"bytes"
	"errors"
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

// busyHall returns the hall with a record in most of its ledgers.
func busyHall(t *testing.T) *world {
	w := newHall(t, inventory.Rules{})
	w.book(w.claim("cat", inventory.AreaCode(0, 2)))
	w.giveBack(1, 0)
	w.join("pam", Wish{Quantity: 2, Category: 1})
	for _, c := range []Command{
		&CheckIn{Ticket: TicketRef{1, 2, 1}, Door: "north"},
		&ChangeOrder{Event: 1, Booking: 2, Change: OrderChange{Order: Order{Names: []SeatName{{Seat: 1, Name: "Bob"}}}}},
		&ChangeEvent{Event: 1, Meta: []byte("new"), Priced: true},
	} {
		if out := w.do(c); out.Err != nil {
			t.Fatalf("%T: %v", c, out.Err)
		}
	}
	return w
}

func TestEveryFlippedBitOfAnOfficeIsFound(t *testing.T) {
	w := busyHall(t)
	var b bytes.Buffer
	if _, err := w.o.Freeze().WriteTo(&b); err != nil {
		t.Fatal(err)
	}
	for bit := range 8 * b.Len() {
		damaged := bytes.Clone(b.Bytes())
		damaged[bit/8] ^= 1 << (bit % 8)
		if _, err := Restore(bytes.NewReader(damaged), w.s); !errors.Is(err, ErrBadSnapshot) {
			t.Fatalf("bit %d of %d bytes: %v", bit, b.Len(), err)
		}
	}
}

// FuzzCommand: whatever command can be read is refused or applied, and leaves a state that can be restored.
func FuzzCommand(f *testing.F) {
	for _, e := range encodings {
		f.Add(e.command.Op().Number, fields.Append(nil, e.command))
	}
	move := &MoveBooking{Event: 1, Booking: 2, Hold: 2, Settings: 2, Exchange: Exchange{[]Pair{{1, 0}}, []Place{{Amount: 900}}}, Refund: 100}
	f.Add(move.Op().Number, fields.Append(nil, move))
	f.Fuzz(func(t *testing.T, number uint8, data []byte) {
		c, err := read(number, data)
		if err != nil {
			return
		}
		w := busyHall(t)
		w.do(c)
		w.now += 3 * inventory.Retention
		w.s.Apply(w.s.Advance(w.now), &shard.Expire{Limit: 100}, &shard.Result{})
		w.do(&Step{Limit: 100})
	})
}
