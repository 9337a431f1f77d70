package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
)

func (h *ticketHall) wantWarning(warnings []chart.Problem, where string) {
	h.Helper()
	if len(warnings) != 1 || warnings[0].Where != where {
		h.Errorf("the warnings are %+v, want one about %s", warnings, where)
	}
}

func TestRulesHoldAfterResale(t *testing.T) {
	t.Run("the holder's limit", func(t *testing.T) {
		h := newTicketHall(t, func(s *engine.EventSpec) { s.Limits = &engine.Limits{PerHolder: 2} })
		r := engine.ResaleRequest{BookingID: h.buy(namedSeats("A-1", "A-2")).BookingID}
		must(h.e.GiveBack(t.Context(), r))(h)
		h.buy(namedSeats("A-3"))
		h.want("taking both back", errOf(h.e.TakeBack(t.Context(), r)), engine.ErrLimitExceeded)
		must(h.e.TakeBack(t.Context(), engine.ResaleRequest{BookingID: r.BookingID, SeatIDs: []string{"A-1"}}))(h)

		r.Override = true
		buyer := engine.WithCaller(t.Context(), engine.Caller{Identity: &access.Identity{Role: access.Buyer, Holder: "ada"}})
		h.want("a buyer's override", errOf(h.e.TakeBack(buyer, r)), engine.ErrLimitExceeded)
		h.wantWarning(must(h.e.TakeBack(t.Context(), r))(h).Warnings, "limits.per_holder")
	})
	t.Run("ticket rules", func(t *testing.T) {
		h := newTicketHall(t, func(s *engine.EventSpec) { s.TicketRules = map[string]engine.TicketRule{"child": {}} })
		b := h.buy(familyInPit)
		adults := engine.ResaleRequest{BookingID: b.BookingID, TicketIDs: []string{b.Tickets[0].TicketID, b.Tickets[1].TicketID}}
		h.want("giving the adults back", errOf(h.e.GiveBack(t.Context(), adults)), engine.ErrTicketsMissing)
		must(h.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: b.BookingID}))(h)
		child := engine.ResaleRequest{BookingID: b.BookingID, TicketIDs: []string{b.Tickets[2].TicketID}}
		h.want("taking the child back", errOf(h.e.TakeBack(t.Context(), child)), engine.ErrTicketsMissing)
		must(h.e.TakeBack(t.Context(), engine.ResaleRequest{BookingID: b.BookingID}))(h)

		cancel := engine.CancelRequest{BookingID: b.BookingID, Tickets: []engine.TicketRequest{{AreaID: "pit", Count: 2}}, IdempotencyKey: newKey()}
		h.wantWarning(must(h.e.CancelBooking(t.Context(), cancel))(h).Warnings, "ticket_rules.child")
		must(h.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: b.BookingID}))(h) // that makes nothing worse
	})
}
