// Package till tells what one seller has taken and paid out in a span of time, over all events in the caller's scope, and records
// when that till is closed.
//
// A till is identified by a case-insensitive name: the Seller of payments and the PaidOutBy of payouts. Its money comes from the
// ledgers, and its closings are entries of the audit log. Each span begins where the last one ended, so that a payment is in
// exactly one. A closing covers only its caller's venues; money in other venues stays in the next span.
package till

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/spelling"
)

// Service reads and closes tills. Its methods are safe for concurrent use, and their reads are linearizable.
type Service struct {
	reports *report.Service
	audit   *access.Access
}

// New returns the service for an engine's Reports and Access.
func New(reports *report.Service, audit *access.Access) *Service { return &Service{reports, audit} }

// Span selects a till's money from From until before To.
type Span struct {
	Seller string    `json:"seller"`        // empty in a request: the caller's name
	From   time.Time `json:"from,omitzero"` // zero in a request: the end of the last closing before To, if there is one
	To     time.Time `json:"to"`            // zero in a request: now
}

// Report is the money of a span.
type Report struct {
	Span
	Items       []Item   `json:"items"`                  // by currency and method; never nil
	Entries     []Entry  `json:"entries"`                // the newest first; never nil
	EntryCount  int      `json:"entry_count"`            // includes the entries that a limit has left out
	LastClosing *Closing `json:"last_closing,omitempty"` // nil if there is none that the caller may see
	// ClosedUntil is the end of the last closing before To, even of one that the caller may not see; zero: there is none.
	ClosedUntil time.Time `json:"closed_until,omitzero"`
}

// Item sums up one payment method in one currency. Amounts are in minor units.
type Item struct {
	Method   string `json:"method"`
	Currency string `json:"currency"`
	Tickets  int    `json:"tickets"` // that were sold, also if they have been cancelled since
	Paid     int64  `json:"paid"`
	PaidOut  int64  `json:"paid_out"`
	Net      int64  `json:"net"` // Paid less PaidOut
	// Tax is the tax in Net; nil if no entry has any.
	Tax *tax.Breakdown `json:"tax,omitempty"`
}

// Entry is money that has entered or left a till. A booking over several events has one for each event.
type Entry struct {
	At        time.Time `json:"at"`
	Type      string    `json:"type"` // sale, move, payout or tax_adjustment
	BookingID string    `json:"booking_id"`
	EventID   string    `json:"event_id"`
	Tickets   int       `json:"tickets"` // of a sale
	Method    string    `json:"method"`
	Currency  string    `json:"currency"`
	Amount    int64     `json:"amount"` // minor units; negative for a payout
	// Tax is the tax in Amount, with the same sign; nil if its payment has none.
	Tax *tax.Breakdown `json:"tax,omitempty"`
}

const (
	payout        = "payout"
	taxAdjustment = string(ledger.TaxAdjustment)
)

// Report returns the payments that a seller has taken in a span, and the refunds that they have paid out, whoever made those sales.
// Errors: *engine.InvalidError, read errors.
func (s *Service) Report(ctx context.Context, q Span) (Report, error) {
	return s.ReportUpTo(ctx, q, math.MaxInt)
}

// ReportUpTo is like Report, but lists only this many of the newest entries. The sums include all.
func (s *Service) ReportUpTo(ctx context.Context, q Span, entries int) (Report, error) {
	ctx = engine.WithConsistency(ctx, engine.Linearizable)
	q.To = cmp.Or(q.To, s.audit.Now())
	if err := q.complete(ctx); err != nil {
		return Report{}, err
	}
	all, err := s.closingsOf(ctx, q.Seller)
	if err != nil {
		return Report{}, err
	}
	last := lastUntil(all, q.To)
	if last != nil && q.From.IsZero() {
		q.From = last.To
	}
	r, err := s.sum(ctx, q, all, max(entries, 0))
	if last != nil {
		r.ClosedUntil = last.To
		if last.isWithin(venuesOf(ctx)) {
			r.LastClosing = &last.Closing
		}
	}
	return r, err
}

func (q *Span) complete(ctx context.Context) (err error) {
	if !localtime.InRange(q.From) {
		return input.Invalid("from", "%v", localtime.ErrRange)
	}
	if !localtime.InRange(q.To) {
		return input.Invalid("to", "%v", localtime.ErrRange)
	}
	q.From = q.From.UTC().Truncate(time.Millisecond)
	q.To = q.To.UTC().Truncate(time.Millisecond)
	q.Seller, err = sellerOf(ctx, q.Seller)
	if err == nil && q.To.Before(q.From) {
		err = input.Invalid("from", "is after the end of the span")
	}
	return err
}

func sellerOf(ctx context.Context, stated string) (string, error) {
	name := input.NFC(strings.TrimSpace(stated))
	identity := engine.CallerFrom(ctx).Identity
	if identity != nil && len(identity.Events) > 0 {
		return "", fmt.Errorf("%w: a till covers whole venues, and the caller is limited to some events", access.ErrForbidden)
	}
	if name == "" && identity != nil && identity.Name != "" {
		return strings.ToValidUTF8(identity.Name[:min(len(identity.Name), shard.MaxJournalName)], ""), nil
	}
	if name == "" || !input.Printable(name, shard.MaxJournalName) {
		return "", input.Invalid("seller", "must be 1 to %d bytes of printable characters", shard.MaxJournalName)
	}
	return name, nil
}

func (q *Span) has(seller string, at time.Time) bool {
	if at.Before(q.From) || !at.Before(q.To) {
		return false
	}
	return seller == q.Seller || spelling.Caseless(seller) == spelling.Caseless(q.Seller)
}

// bytesOf estimates the memory of entries in a list that grows.
func bytesOf(entries []Entry) (n int) {
	for i := range entries {
		n += 300
		if entries[i].Tax != nil {
			n += 64 + 48*cap(entries[i].Tax.Rates)
		}
	}
	return n
}

// sum reads the money of a span, and keeps up to limit entries. The earlier closings decide where the span begins in each venue.
func (s *Service) sum(ctx context.Context, q Span, closings []record, limit int) (Report, error) {
	r := Report{Span: q, Items: []Item{}, Entries: []Entry{}}
	begins := spanStartsOf(q.From, closings)
	ctx, stop := context.WithCancel(ctx)
	defer stop()

	exchanges := make(map[exchange]Entry)
	var memoryErr error
	counted := 0
	err := s.reports.Ledgers(ctx, report.LedgerQuery{Since: begins.earliest(venuesOf(ctx)), Seller: q.Seller}, func(share report.Share) {
		spanInVenue := Span{q.Seller, begins.in(access.VenueOf(share.EventID)), q.To}
		r.addShare(share, spanInVenue, exchanges)
		if len(r.Entries)/2 > limit { // trimming sorts, so it waits for twice as many entries as needed
			r.keepNewest(limit)
		}
		if len(r.Entries) > counted && memoryErr == nil {
			memoryErr = replicas.Use(ctx, bytesOf(r.Entries[counted:]))
			counted = len(r.Entries)
			if memoryErr != nil {
				stop()
			}
		}
	})
	if err := cmp.Or(memoryErr, err); err != nil {
		return Report{}, err
	}
	r.addExchanges(exchanges)
	r.keepNewest(limit)
	slices.Reverse(r.Entries)
	slices.SortFunc(r.Items, func(a, b Item) int { return compareKinds(a.Currency, a.Method, b.Currency, b.Method) })
	return r, nil
}

// keepNewest leaves the n newest entries, the oldest first.
func (r *Report) keepNewest(n int) {
	slices.SortStableFunc(r.Entries, func(a, b Entry) int { return a.At.Compare(b.At) })
	r.Entries = slices.Delete(r.Entries, 0, max(len(r.Entries)-n, 0))
}

func compareKinds(currencyA, methodA, currencyB, methodB string) int {
	// Trimming makes "cash" sort first.
	return cmp.Or(cmp.Compare(currencyA, currencyB), cmp.Compare(strings.TrimPrefix(methodA, cash), strings.TrimPrefix(methodB, cash)))
}

// exchange identifies the two transfers by which tickets move to another event of a series. No money enters the till, but the tax
// may change.
type exchange struct {
	bookingID string
	at        int64 // unix ms
}

func (r *Report) addShare(share report.Share, span Span, exchanges map[exchange]Entry) {
	for taking := range account.Takings(share.Ledger) {
		if !span.has(taking.Person, taking.When) {
			continue
		}
		e := Entry{At: taking.When, BookingID: share.BookingID, EventID: share.EventID, Method: taking.With, Currency: share.Currency, Amount: taking.Sum.Amount, Tax: taking.Sum.Tax}
		switch taking.Type {
		case ledger.Payment:
			e.Type = string(taking.Reason)
			if taking.Reason == ledger.Sale {
				e.Tickets = share.Sold
			}
			r.add(e)
		case ledger.Refund:
			e.Type = payout
			r.add(e)
		case ledger.TaxAdjustment:
			e.Type = taxAdjustment
			r.add(e)
		default:
			key := exchange{share.BookingID, taking.When.UnixMilli()}
			other, hasOther := exchanges[key]
			if hasOther && taking.Type == ledger.TransferOut {
				e.EventID = other.EventID
			}
			e.Type = taxAdjustment
			e.Tax = tax.Sum(0, other.Tax, e.Tax)
			exchanges[key] = e
		}
	}
}

func (r *Report) addExchanges(exchanges map[exchange]Entry) {
	byTime := func(a, b Entry) int { return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.BookingID, b.BookingID)) }
	for _, e := range slices.SortedFunc(maps.Values(exchanges), byTime) {
		if len(e.Tax.Rates) > 0 {
			r.add(e)
		}
	}
}

func (r *Report) add(e Entry) {
	at := slices.IndexFunc(r.Items, func(it Item) bool { return it.Method == e.Method && it.Currency == e.Currency })
	if at < 0 {
		at = len(r.Items)
		r.Items = append(r.Items, Item{Method: e.Method, Currency: e.Currency})
	}
	it := &r.Items[at]
	it.Tickets += e.Tickets
	it.Paid += max(e.Amount, 0)
	it.PaidOut += max(-e.Amount, 0)
	it.Net += e.Amount
	it.Tax = tax.Sum(it.Net, it.Tax, e.Tax)

	// One payout can settle several refunds, which become one entry.
	if n := len(r.Entries); n > 0 && e.Type == payout {
		last := &r.Entries[n-1]
		like := e
		like.Amount, like.Tax = last.Amount, last.Tax
		if like == *last {
			last.Amount += e.Amount
			last.Tax = tax.Sum(last.Amount, last.Tax, e.Tax)
			return
		}
	}
	r.Entries = append(r.Entries, e)
	r.EntryCount++
}
