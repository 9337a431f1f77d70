package till

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// A closing is an entry of the audit log, which cannot reject a conflicting one. So Close writes its entry, reads the log back,
// and confirms the entry only if no overlapping closing came first. Times are those of the audit log's clock.

// ErrClosed means that a span does not begin where the till's last closing ended: somebody else has closed it meanwhile.
var ErrClosed = checkout.ErrTillClosed

const (
	cash = "cash"
	card = "card"
)

const (
	action    = "POST /v1/till/closings"
	maxCounts = 12
	maxAmount = 1 << 50         // so that sums stay exact in JavaScript
	clockSkew = 5 * time.Second // by which the node that made a report may be ahead of this one
)

// Count is what a person has found in the drawer, or on the card terminal's receipt. Amounts are in minor units.
type Count struct {
	Method   string `json:"method"` // cash or card
	Currency string `json:"currency"`
	Float    int64  `json:"float"`   // what was there at the beginning of the span
	Counted  int64  `json:"counted"` // what is there at its end, with the float
}

// CloseRequest closes a span. To is required, and is usually that of the Report that the person has counted against.
type CloseRequest struct {
	Span
	Counts []Count // one for each currency in which cash or cards have moved money or tax
	Reason string  // such as for a difference
}

// Closing is the record of a closed span.
type Closing struct {
	Span
	Items    []Balance `json:"items"`
	ClosedAt time.Time `json:"closed_at,omitzero"`
	ClosedBy string    `json:"closed_by,omitempty"`
	Reason   string    `json:"reason,omitempty"`
	// TaxOmitted says that Items lack their tax, because the audit log had no room for so many rates. The span's Report has it.
	TaxOmitted bool `json:"tax_omitted,omitempty"`
}

// Balance compares a count with the ledgers.
type Balance struct {
	Count
	Paid       int64 `json:"paid"`
	PaidOut    int64 `json:"paid_out"`
	Expected   int64 `json:"expected"`   // Float + Paid − PaidOut
	Difference int64 `json:"difference"` // Counted − Expected
	// Tax is the tax in Paid − PaidOut; nil if there is none.
	Tax *tax.Breakdown `json:"tax,omitempty"`
}

// Close records a till's counts beside its sums from the ledgers. The same request by the same person returns the first closing.
// Errors: ErrClosed, access.ErrForbidden for a caller that is limited to some events, *engine.InvalidError, consensus errors.
func (s *Service) Close(ctx context.Context, q CloseRequest) (Closing, error) {
	ctx = engine.WithConsistency(ctx, engine.Linearizable)
	if err := s.check(ctx, &q); err != nil {
		return Closing{}, err
	}

	// To may be up to clockSkew ahead. Wait until then, since a sale after the sums are read but before To would be in no closing.
	for s.audit.Now().Before(q.To) {
		replicas.Pause(ctx)
		if !clock.Sleep(ctx, 10*time.Millisecond) {
			return Closing{}, &outcome.Error{Outcome: outcome.NotApplied, Err: ctx.Err()}
		}
	}

	all, err := s.closingsOf(ctx, q.Seller)
	if err != nil {
		return Closing{}, err
	}
	if first, found := q.findIn(ctx, all); found {
		return first.Closing, nil
	}
	if len(all) > 0 {
		last := slices.MaxFunc(all, func(a, b record) int { return a.To.Compare(b.To) })
		if q.From.IsZero() {
			q.From = last.To
		}
		if !q.From.Equal(last.To) || !q.To.After(last.To) {
			return Closing{}, fmt.Errorf("%w: its next span begins at %s", ErrClosed, last.To.Format(time.RFC3339Nano))
		}
	}
	number, err := s.write(ctx, &q, all)
	if err != nil {
		return Closing{}, err
	}
	return s.confirm(ctx, &q, number)
}

func (s *Service) confirm(ctx context.Context, q *CloseRequest, number uint32) (Closing, error) {
	// The entry is in the log, and counts unless another came first. So it is read back even if the caller has left.
	lasting, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	all, err := s.closingsOf(lasting, q.Seller)
	if err != nil {
		return Closing{}, &outcome.Error{Outcome: outcome.Unknown, Err: err}
	}

	// If the entry has lost to another attempt of the same request, that attempt's closing is the result.
	first, found := q.findIn(ctx, all)
	if first.number == number {
		s.audit.End(number, http.StatusCreated, "")
	} else {
		s.audit.Reject(number, http.StatusConflict)
	}
	if !found {
		return Closing{}, ErrClosed
	}
	return first.Closing, nil
}

func (s *Service) check(ctx context.Context, q *CloseRequest) error {
	switch {
	case q.To.IsZero() || q.To.After(s.audit.Now().Add(clockSkew)):
		return input.Invalid("to", "must be a time that has passed")
	case len(q.Counts) > maxCounts:
		return input.Invalid("counts", "has %d items, at most %d are allowed", len(q.Counts), maxCounts)
	}
	for i, c := range q.Counts {
		field := fmt.Sprintf("counts[%d].", i)
		isTooLarge := min(c.Float, c.Counted) < -maxAmount || max(c.Float, c.Counted) > maxAmount
		isNegativeCash := c.Method == cash && c.Counted < 0
		switch {
		case c.Method != cash && c.Method != card:
			return input.Invalid(field+"method", "%q is not cash or card", c.Method)
		case !payment.IsCurrency(c.Currency):
			return input.Invalid(field+"currency", "%q is not an ISO 4217 code", c.Currency)
		case isTooLarge, c.Float < 0, isNegativeCash:
			return input.Invalid(field+"counted", "or its float is out of range: only a card terminal's sum can be negative")
		case slices.ContainsFunc(q.Counts[:i], func(d Count) bool { return d.Method == c.Method && d.Currency == c.Currency }):
			return input.Invalid(field+"method", "is counted twice in %s", c.Currency)
		}
	}
	q.Counts = slices.SortedFunc(slices.Values(q.Counts), func(a, b Count) int { return compareKinds(a.Currency, a.Method, b.Currency, b.Method) })
	return q.complete(ctx)
}

// record is a closing's note in the audit log. The entry itself has the time, the person and the reason.
type record struct {
	Closing
	Venues []string `json:"venues,omitempty"` // whose events it covers; empty: all
	// After is the number of the till's newest closing when the sums were read, or 0 if there was none.
	After uint32    `json:"after,omitempty"`
	Tax   storedTax `json:"tax,omitzero"`

	number    uint32
	confirmed bool // its writer has seen that no other closing came first
}

// venuesOf returns nil if the caller may act for all venues.
func venuesOf(ctx context.Context) []string {
	if i := engine.CallerFrom(ctx).Identity; i != nil {
		return i.Venues
	}
	return nil
}

// concerns reports whether the closing shares a venue with venues, where none means all. Two organizers can each have a "till 1".
func (r *record) concerns(venues []string) bool {
	return len(venues) == 0 || len(r.Venues) == 0 || slices.ContainsFunc(r.Venues, func(v string) bool { return slices.Contains(venues, v) })
}

func (r *record) isWithin(venues []string) bool {
	if len(venues) == 0 {
		return true
	}
	if len(r.Venues) == 0 {
		return false
	}
	isOutside := func(v string) bool { return !slices.Contains(venues, v) }
	return !slices.ContainsFunc(r.Venues, isOutside)
}

func (r *record) overlaps(earlier record) bool {
	if !earlier.concerns(r.Venues) {
		return false
	}
	endsAfterStart := earlier.To.After(r.From)
	wasUnseen := r.After != 0 && earlier.number > r.After // it was written after r's sums were read
	return endsAfterStart || wasUnseen
}

type spanStarts struct {
	byVenue map[string]time.Time
	others  time.Time
}

// spanStartsOf returns when a span begins in each venue. That is from, unless a closing ended exactly then: each venue then
// begins where its own last closing ended. If a till was closed for venue A at 18:00 and for B at 12:00, B's afternoon would
// otherwise be in no span.
func spanStartsOf(from time.Time, closings []record) spanStarts {
	if last := lastUntil(closings, from); last == nil || !last.To.Equal(from) {
		return spanStarts{others: from}
	}
	starts := spanStarts{byVenue: map[string]time.Time{}}
	for _, closing := range slices.SortedStableFunc(slices.Values(closings), func(x, y record) int { return x.To.Compare(y.To) }) {
		if closing.To.After(from) {
			continue
		}
		if len(closing.Venues) == 0 {
			clear(starts.byVenue)
			starts.others = closing.To
		}
		for _, venue := range closing.Venues {
			starts.byVenue[venue] = closing.To
		}
	}
	return starts
}

func (b spanStarts) in(venue string) time.Time { return cmp.Or(b.byVenue[venue], b.others) }

func (b spanStarts) earliest(venues []string) time.Time {
	if len(venues) == 0 {
		return b.others
	}
	return b.in(slices.MinFunc(venues, func(x, y string) int { return b.in(x).Compare(b.in(y)) }))
}

// closingsOf returns a till's valid closings in the caller's venues, the oldest first. Of concurrent closings of the same money,
// only the first in the log is valid.
func (s *Service) closingsOf(ctx context.Context, seller string) ([]record, error) {
	venues := venuesOf(ctx)
	all, err := s.recordsOf(ctx, seller, venues)

	// An unconfirmed closing that also covers other venues may have lost to a closing of those venues.
	if slices.ContainsFunc(all, func(r record) bool { return !r.confirmed && !r.isWithin(venues) }) {
		all, err = s.recordsOf(ctx, seller, nil)
	}

	valid := all[:0]
	for _, r := range all {
		if r.confirmed || !slices.ContainsFunc(valid, r.overlaps) {
			valid = append(valid, r)
		}
	}
	return slices.DeleteFunc(valid, func(r record) bool { return !r.concerns(venues) }), err
}

func (s *Service) recordsOf(ctx context.Context, seller string, venues []string) ([]record, error) {
	entries, err := s.audit.Notes(ctx, action, seller, venues)
	all := make([]record, 0, len(entries))
	for _, e := range entries {
		r := record{number: e.Number, confirmed: e.Status == http.StatusCreated}
		if json.Unmarshal([]byte(e.Note), &r) == nil {
			r.ClosedAt, r.ClosedBy = e.At, e.Name
			r.Tax.restore(r.Items)
			_, r.Reason, _ = strings.Cut(e.Reason, "\n") // the first line is a summary
			all = append(all, r)
		}
	}
	return all, err
}

func lastUntil(all []record, until time.Time) (last *record) {
	for i := range all {
		r := &all[i]
		if r.To.After(until) {
			continue
		}
		if last == nil || !r.To.Before(last.To) {
			last = r
		}
	}
	return last
}

// Closings returns a till's closings that the audit log still has, the newest first. seller is as in a Span. Errors: as for Report.
func (s *Service) Closings(ctx context.Context, seller string) ([]Closing, error) {
	seller, err := sellerOf(ctx, seller)
	if err != nil {
		return nil, err
	}
	all, err := s.closingsOf(engine.WithConsistency(ctx, engine.Linearizable), seller)
	var shown []Closing
	for _, r := range slices.Backward(all) {
		if r.isWithin(venuesOf(ctx)) {
			shown = append(shown, r.Closing)
		}
	}
	return shown, err
}

func (q *CloseRequest) findIn(ctx context.Context, all []record) (record, bool) {
	for _, r := range all {
		sameStart := q.From.IsZero() || r.From.Equal(q.From)
		sameSpan := sameStart && r.To.Equal(q.To)
		sameCaller := r.ClosedBy == entryOf(ctx).Name && r.isWithin(venuesOf(ctx))
		sameCounts := slices.EqualFunc(r.Items, q.Counts, func(b Balance, c Count) bool { return b.Count == c })
		if sameSpan && sameCaller && sameCounts {
			return r, true
		}
	}
	return record{}, false
}

func entryOf(ctx context.Context) access.AuditEntry {
	e := access.AuditEntry{Action: action}
	caller := engine.CallerFrom(ctx)
	if caller.Address.IsValid() {
		e.Address = caller.Address.String()
	}
	if i := caller.Identity; i != nil {
		e.KeyID, e.Name = i.KeyID, i.Name
	}
	return e
}

func (s *Service) write(ctx context.Context, q *CloseRequest, earlier []record) (uint32, error) {
	const noEntries = 0
	sums, err := s.sum(ctx, q.Span, earlier, noEntries)
	if err != nil {
		return 0, err
	}
	r := record{Span: q.Span, Items: make([]Balance, len(q.Counts)), Venues: venuesOf(ctx)}
	if len(earlier) > 0 {
		r.After = earlier[len(earlier)-1].number
	}

	for i, c := range q.Counts {
		r.Items[i] = Balance{Count: c, Expected: c.Float, Difference: c.Counted - c.Float}
	}
	for _, it := range sums.Items {
		at := slices.IndexFunc(q.Counts, func(c Count) bool { return c.Method == it.Method && c.Currency == it.Currency })
		isCountable := it.Method == cash || it.Method == card
		hasTax := it.Tax != nil && len(it.Tax.Rates) > 0
		hasMoved := it.Paid+it.PaidOut > 0 || hasTax
		if at >= 0 {
			b := &r.Items[at]
			b.Paid = it.Paid
			b.PaidOut = it.PaidOut
			b.Expected += it.Net
			b.Difference -= it.Net
			r.Tax.add(at, it.Tax)
		} else if isCountable && hasMoved {
			return 0, input.Invalid("counts", "has no count for %s in %s", it.Method, it.Currency)
		}
	}

	// Drop the tax if the note would be too long, or a till with many rates could never be closed.
	number, err := s.store(ctx, &r, q.Reason)
	if _, tooLong := errors.AsType[*access.FieldError](err); tooLong && r.Tax.Sums != nil {
		r.Tax = storedTax{}
		r.TaxOmitted = true
		return s.store(ctx, &r, q.Reason)
	}
	return number, err
}

func (s *Service) store(ctx context.Context, r *record, reason string) (uint32, error) {
	note, _ := json.Marshal(r)
	e := entryOf(ctx)
	e.Note = string(note)
	e.Reason = strings.TrimSpace(r.summary() + "\n" + reason)
	return s.audit.BeginNote(ctx, e)
}

// summary is one line, for those who read the audit log.
func (c *Closing) summary() string {
	text := fmt.Sprintf("Closed the till %q", c.Seller)
	if !c.From.IsZero() {
		text += " from " + c.From.Format(time.RFC3339)
	}
	text += " until " + c.To.Format(time.RFC3339)
	for _, b := range c.Items {
		money := func(amount int64) payment.Money { return payment.Money{Amount: amount, Currency: b.Currency} }
		text += fmt.Sprintf("; %s: counted %v, expected %v", b.Method, money(b.Counted), money(b.Expected))
	}
	return text + "."
}
