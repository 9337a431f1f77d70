package boxoffice

import (
	"encoding/hex"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

// TestRecordsOfTaxDoNotChange pins the bytes that snapshots and digests have.
func TestRecordsOfTaxDoNotChange(t *testing.T) {
	zeros := func(n int) string { return strings.Repeat("00", n) }
	for want, record := range map[string]fields.Value{
		"0106" + zeros(5) + "016e02": &JournalRecord{shard.JournalEntry{Payment: 1, Kind: shard.JournalTax}, "n", 2},
		zeros(9) + "016e":            &moveRecord{Tax: "n"},
		zeros(11) + "01":             &Resale{Taxed: true},
		zeros(16) + "01010166":       &termsRecord{rest: &moreTerms{Counter: &CounterSale{Waived: []string{"f"}}}},
	} {
		data := fields.Append(nil, record)
		read := reflect.New(reflect.TypeOf(record).Elem()).Interface().(fields.Value)
		if err := fields.Read(data, read); err != nil || hex.EncodeToString(data) != want || !reflect.DeepEqual(read, record) {
			t.Errorf("%T is written as %x, want %s, and reads as %+v: %v", record, data, want, read, err)
		}
	}
}

func TestTaxIsJournaledWhenItsMoneyMoves(t *testing.T) {
	w := newWorld(t)
	sell := func(seats ...uint32) {
		hold, err := w.hold(nil, seats...)
		if err != nil {
			t.Fatal(err)
		}
		w.s.Apply(w.now, &shard.Book{Hold: hold}, new(shard.Result))
		w.o.After(w.now)
	}
	wantJournal := func(want ...*JournalRecord) {
		t.Helper()
		w.s, w.o = w.restore(nil)
		if got := w.o.JournalOfAll(0, []uint32{1}); !reflect.DeepEqual(got, want) {
			t.Fatalf("the journal has %+v, want %+v", got, want)
		}
	}
	sell(1, 2, 3)
	from := Tickets{SoldAs: 1, List: TicketList{SoldTicket(1), SoldTicket(2), SoldTicket(3)}}
	for i, action := range []Action{ActionCancel, ActionGiveBack} {
		from.Revision = uint32(i)
		if out := w.do(&ChangeTickets{Booking: 1, Action: action, Settings: 1, Hold: 1, From: from, Changes: []TicketChange{{Index: uint32(i)}}, Tax: "n"}); out.Err != nil {
			t.Fatal(out.Err)
		}
	}
	entry := shard.JournalEntry{Payment: 1, Kind: shard.JournalTax, At: w.now}
	cancelled := &JournalRecord{JournalEntry: entry, Tax: "n"}
	wantJournal(cancelled)
	sell(2)
	wantJournal(cancelled, &JournalRecord{JournalEntry: entry, Resold: 2})
}

// TestLargestPayoutFits: a booking with as many payments as it can have is paid out in one command, by a person with the longest name.
func TestLargestPayoutFits(t *testing.T) {
	c := &PayOut{Event: 1 << 16, Booking: 1 << 20, Key: inventory.Key{Hash: [16]byte{1}, Print: [32]byte{31: 1}}}
	for i := range uint32(maxPaidChanges + 2) {
		c.Payouts = append(c.Payouts, shard.JournalEntry{
			Payment: 1<<20 + i, Kind: shard.JournalPayout, Reason: shard.TenderCard, From: 10_000_00, Amount: 10_000_00, By: strings.Repeat("x", shard.MaxJournalName),
		})
	}
	want := c.Payouts
	c.Compact()
	data := fields.Append(nil, c)
	var read PayOut
	if err := fields.Read(data, &read); err != nil || len(data) > MaxCommand || !slices.Equal(read.entries(), want) {
		t.Errorf("%d bytes, which read as %d payouts: %v", len(data), len(read.entries()), err)
	}
}
