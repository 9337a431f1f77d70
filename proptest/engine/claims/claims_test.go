package claims

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/internal/property"
	_ "github.com/usherhq/usher/shard/ballast" // fewer collections
)

func TestClaimsAgainstModel(t *testing.T) {
	t.Parallel()
	s := oneNode(t)
	first := property.FirstSeed(t)
	sales := property.Rounds(t, "USHER_PROPTEST_SALES", 4, enoughSales)
	for seed := range sales {
		s.newSale(t, uint64(first+seed)).play(100)
	}
	if first != 0 || sales < enoughSales { // other seeds may miss a case by chance
		return
	}
	for _, via := range entryPoints {
		for _, what := range cases {
			if s.seen[via.name+": "+what] == 0 {
				t.Errorf("never happened through %s: %s", via.name, what)
			}
		}
	}
	t.Log(s.seen)
}

// enoughSales is how many sales it takes for each case to occur at each entry point several times.
const enoughSales = 60

// cases must all occur at each entry point. Most are codes of errors.
var cases = []string{
	"named seats", "best available", "standing places", "fee", "ticket type", "voucher", "admission", "a lost claim begins its session",
	"retry", "retry after the session", "retry after a change of settings", "retry that the settings no longer allow", "retry of seats that others have",
	"seats_unavailable", "limit_exceeded", "claim_size", "orphan_seats", "voucher_used_up", "unknown_voucher", "tickets_missing",
	"unknown_event", "unknown_seat", "unknown_area", "bad_request", "idempotency_mismatch",
	"admission_required", "admission_invalid", "admission_foreign", "admission_replayed",
}

// count notes the cases that a claim is an example of, before the model applies it.
func (x *sale) count(o outcome, v *verdict) {
	note := func(what string, applies bool) { x.seen[o.via+": "+what] += oneIf(applies) }
	e := o.event
	switch h := v.replay; {
	case h != nil:
		status := e.status()
		gone := h.status == engine.HoldReleased || h.status == engine.HoldExpired
		note("retry", true)
		note("retry after the session", e.room != "" && o.shown.ended())
		note("retry after a change of settings", e.quote(o.claim, h.seats).Amount != h.first.Amount)
		note("retry that the settings no longer allow", e.refuseBySettings(o.claim) != nil)
		note("retry of seats that others have", gone && slices.ContainsFunc(h.seats, func(n int) bool { return status[n] != "available" }))
	case v.grants():
		note("named seats", o.SeatIDs != nil)
		note("best available", o.Best != nil)
		note("standing places", o.Areas != nil)
		note("fee", e.fee > 0)
		note("ticket type", o.Tickets != nil)
		note("voucher", o.Voucher != "")
		note("admission", e.room != "")
	default:
		note(o.got.Code, true)
		note("a lost claim begins its session", v.begins && o.shown.state == unused && o.got.Code == "seats_unavailable")
	}
}
