package billing

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// sale is a group in which booking 1 has three seats for 300, which checkout 1 has authorized but not captured.
type sale struct {
	*testing.T
	office *boxoffice.Office
}

var eur = [3]byte{'E', 'U', 'R'}

func newSale(t *testing.T, version uint32, method string) *sale {
	s := &sale{t, boxoffice.New(shard.New())}
	chart := &shard.ChartChunk{Sum: [32]byte{1}, Blob: sha256.Sum256([]byte("x")), Seats: 10, Size: 1, Data: []byte("x")}
	s.do(chart, &shard.CreateEvent{ID: "hall:2030-06-01", Chart: chart.Sum, Epoch: [16]byte{1}}, &shard.Upgrade{Version: version},
		&shard.Hold{Seats: []uint32{1, 2, 3}, TTL: 60_000, Holder: []byte("ann")},
		&shard.Pay{Hold: 1, Amount: 300, Currency: eur, Method: []byte(method), Seller: "till"}, report(shard.ReportAuthorized, 0))
	return s
}

func report(word shard.Report, step int64) *shard.Settle {
	return &shard.Settle{Checkout: 1, Word: word, Payment: []byte("p"), Amount: 300, Currency: eur, Step: step}
}

// do applies commands. After each it continues with what a snapshot restores, which checks all invariants.
func (s *sale) do(commands ...shard.Command) {
	s.Helper()
	for _, c := range commands {
		var out shard.Result
		var snapshot bytes.Buffer
		seats := s.office.Seats()
		now := seats.Advance(seats.Now() + 1)
		seats.Apply(now, c, &out)
		s.office.After(now)
		_, seatsErr := seats.Freeze().WriteTo(&snapshot)
		_, officeErr := s.office.Freeze().WriteTo(&snapshot)
		seats, err := shard.Restore(&snapshot, nil, 0)
		if err == nil {
			s.office, err = boxoffice.Restore(&snapshot, seats)
		}
		if err := errors.Join(out.Err, seatsErr, officeErr, err); err != nil {
			s.Fatalf("%T: %v", c, err)
		}
	}
}

// want compares the booking's entries, each as "type reason amount state".
func (s *sale) want(entries ...string) account.Statement {
	s.Helper()
	c := &catalog.Catalog{CollectedByShop: func(method string) bool { return method == "cash" }}
	b, err := LoadMoney(txn.View{Event: &catalog.Event{Catalog: c}, Office: s.office}, 1)
	if err != nil {
		s.Fatal(err)
	}
	a := b.Statement()
	var got []string
	for _, e := range a.Ledger.Entries {
		got = append(got, fmt.Sprint(e.Type, " ", e.Reason, " ", e.Amount, " ", e.State))
	}
	if !slices.Equal(got, entries) {
		s.Errorf("the ledger has %q, want %q", got, entries)
	}
	return a
}

func TestMoneyToKeepIsStillCaptured(t *testing.T) {
	s := newSale(t, shard.TicketsVersion, "bank")
	s.do(&shard.CancelSeats{Booking: 1, Keep: 50})
	s.want("payment sale 300 pending", "kept cancellation 50 succeeded", "refund cancellation 250 pending")
	s.do(report(shard.ReportCaptured, 0), report(shard.ReportRefunded, 0))
	a := s.want("payment sale 300 succeeded", "kept cancellation 50 succeeded", "refund cancellation 250 succeeded")
	if a.Refunded != 250 || a.Ledger.Entries[2].Seller != "till" {
		t.Errorf("the account is %+v", a)
	}
}

func TestMoneyThatWasNeverCapturedDoesNotCount(t *testing.T) {
	for keep, word := range map[int64]shard.Report{0: shard.ReportVoided, 50: shard.ReportUncollected} {
		s := newSale(t, shard.TicketsVersion, "bank")
		s.do(&shard.CancelSeats{Booking: 1, Keep: keep}, report(word, 0))
		if l := s.want("payment sale 300 cancelled").Ledger; l.Paid != 0 || l.Net != 0 {
			t.Errorf("keeping %d, the totals are %+v", keep, l)
		}
	}
}

func TestRefundsFromBeforeTheJournal(t *testing.T) {
	s := newSale(t, shard.IsolationVersion, "cash")
	s.do(report(shard.ReportCaptured, 0), &shard.CancelSeats{Booking: 1, Seats: []uint32{1}, Refund: 100}, report(shard.ReportRefunded, 0))
	s.want("payment sale 300 succeeded", "refund  100 succeeded")
	s.do(&shard.Upgrade{Version: shard.TicketsVersion}, &shard.CancelSeats{Booking: 1})
	a := s.want("payment sale 300 succeeded", "refund  100 succeeded", "refund cancellation 200 owed")
	if p := a.Debts[0].Payout; p.From != 100 || p.Amount != 200 {
		t.Errorf("the payout would be %+v", p)
	}
}

func TestRefundThatAnOperatorEnds(t *testing.T) {
	s := newSale(t, shard.TicketsVersion, "bank")
	s.do(report(shard.ReportCaptured, 0), &shard.CancelSeats{Booking: 1, Seats: []uint32{1}, Refund: 100}, &shard.CancelSeats{Booking: 1},
		&shard.EndPayment{Checkout: 1, By: []byte("eve"), Reason: []byte("transfer")})
	e := s.want("payment sale 300 succeeded", "refund cancellation 100 succeeded", "refund cancellation 200 pending").Ledger.Entries
	if e[1].PaidOutBy != "eve" || e[2].PaidOutBy != "" {
		t.Errorf("the entries are %+v", e)
	}
}
