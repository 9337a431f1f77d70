package bookings

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// checkRules applies the rules of a claim to a booking's new tickets. A booking may already break a rule, after an import or an
// override, or because the rule is newer. A change then must not make that worse.
//
// The limits per holder and per invitation depend on the holder's other holds and bookings, which may change at any moment, so
// the state machine checks them.
func (p *planner) checkRules(tickets boxoffice.TicketList) error {
	if p.overrides() {
		return nil
	}
	if err := checkResalePolicy(p.View, p.Action); err != nil {
		return err
	}
	before, after := violationsOf(p.View, p.tickets.List), violationsOf(p.View, tickets)

	// The change must not split a table that was whole.
	field := "seat_ids"
	countsAsSplit := func(uint32) bool { return true }
	switch p.Action {
	case boxoffice.ActionExchange:
		field = "seats"
	// A buyer who never had the whole table may still take back their own seats, provided that none stays listed.
	case boxoffice.ActionTakeBack:
		listed := p.listed().list
		countsAsSplit = func(seat uint32) bool {
			return slices.ContainsFunc(listed, func(t candidate) bool { return t.Seat == seat })
		}
	}
	for _, seat := range after.restOfTables {
		if !slices.Contains(before.restOfTables, seat) && countsAsSplit(seat) {
			return input.Refused(invalid.SplitsTable, field, "would leave the booking with only some seats of %s, which is sold whole", tableOf(p.Chart, seat))
		}
	}

	// Nor may it leave more tickets without their companions.
	if after.unaccompanied > before.unaccompanied && !p.isStaffOnly() {
		return after.missing
	}
	return nil
}

type violations struct {
	missing       *pricing.Missing
	unaccompanied int      // tickets that lack a required companion, such as a child without an adult
	restOfTables  []uint32 // the missing seats of tables of which the booking has only some seats
}

func violationsOf(v txn.View, tickets boxoffice.TicketList) (broken violations) {
	count := make(map[string]int)
	for _, t := range tickets.Valid() {
		count[t.Type]++
	}
	broken.missing = v.Prices.Company(count)
	broken.unaccompanied = v.Prices.Unaccompanied(count)
	if plan := v.Inventory().Plan(); plan != nil {
		broken.restOfTables = plan.RestOfWhole(billing.SeatsOf(tickets.Seats()), nil)
		broken.restOfTables = slices.DeleteFunc(broken.restOfTables, func(seat uint32) bool { return int(seat) >= v.Chart.Len() })
	}
	return broken
}

// isStaffOnly reports whether the request is one that only staff can make. Ticket rules do not stop those: an adult who
// cannot come must be refunded, whoever then takes the child.
func (r *Change) isStaffOnly() bool {
	if r.Buyer {
		return false
	}
	return r.Action == boxoffice.ActionCancel || r.Action == boxoffice.ActionExchange
}

// tableOf names a seat's table, which in a chart is a row.
func tableOf(x *chart.Index, seat uint32) string { return x.Section(seat) + " " + x.Row(seat) }

// Warnings lists the rules that a booking breaks after a change by staff, whom those rules did not stop.
// v must be from txn.WithNights.
func Warnings(v txn.View, r *Change) (all []chart.Problem, _ error) {
	all = append(r.lateExchange(v), r.offSaleWarnings(v)...)
	for _, n := range NightsOf(v, r.Booking) {
		ofNight := *r
		ofNight.Booking = n.Booking
		more, err := warningsOf(n.View, &ofNight)
		if err != nil {
			return nil, err
		}
		all = append(all, slices.DeleteFunc(more, func(p chart.Problem) bool { return slices.Contains(all, p) })...)
	}
	return all, nil
}

func tourWarnings(v txn.View, holder []byte) []chart.Problem {
	tour := v.Seats().TourOf(v.No)
	has := v.Seats().CountInTour(tour, func(night *inventory.Event) uint32 { return night.PlacesOf(holder) })
	if has <= tour.Limit {
		return nil
	}
	return []chart.Problem{{Where: "waiting_room.per_holder", Problem: fmt.Sprintf("overridden: the holder has %d seats over all nights, and may have %d", has, tour.Limit)}}
}

func productWarnings(v txn.View, booking uint32) (warnings []chart.Problem) {
	ev := v.Inventory()
	for _, code := range ev.BookingSeats(booking) {
		area, _, inArea := inventory.SplitCode(code)
		if !inArea {
			continue
		}
		if left := ev.ProductLeft(ev.BookingHolder(booking), area); left < 0 {
			where := "limits.per_product." + settings.ProductOf(v.Chart.Areas()[area].AreaID)
			warnings = append(warnings, chart.Problem{Where: where, Problem: fmt.Sprintf("overridden: the holder has %d more than is allowed", -left)})
		}
	}
	return slices.Compact(warnings)
}

func warningsOf(v txn.View, r *Change) (all []chart.Problem, err error) {
	ev := v.Inventory()
	mayBreakRules := r.overrides() || r.isStaffOnly()
	if !mayBreakRules || ev.Booking(r.Booking).State != inventory.BookingBooked {
		return nil, nil
	}
	tickets, err := billing.Tickets(v, r.Booking)
	if err != nil {
		return nil, err
	}

	// Staff can break a ticket rule without an override. The other rules need one.
	broken := violationsOf(v, tickets.List)
	if broken.missing != nil {
		all = append(all, chart.Problem{Where: "ticket_rules." + broken.missing.Type, Problem: "overridden: " + broken.missing.Error()})
	}
	if !r.overrides() {
		return all, nil
	}
	all = append(all, resalePolicyWarnings(v, r)...)
	for _, seat := range broken.restOfTables {
		p := chart.Problem{Where: "seat_ids", Problem: fmt.Sprintf("overridden: %s is only sold whole", tableOf(v.Chart, seat))}
		if !slices.Contains(all, p) {
			all = append(all, p)
		}
	}

	if r.Action == boxoffice.ActionTakeBack || r.Action == boxoffice.ActionExchange {
		all = slices.Concat(all, v.BrokenPromises(), tourWarnings(v, ev.BookingHolder(r.Booking)), productWarnings(v, r.Booking))
	}
	if r.Action == boxoffice.ActionTakeBack {
		all = append(all, limitWarnings(v, ev.BookingHolder(r.Booking))...)
	}
	return all, nil
}

func limitWarnings(v txn.View, holder []byte) []chart.Problem {
	// Asking for no more places fails only if the holder is already over a limit. Number is the limit of an invitation, or 0.
	const noMorePlaces = 0
	var over inventory.Outcome
	if v.Seats().RefuseMore(v.No, holder, noMorePlaces, &over) == nil {
		return nil
	}
	if over.Number != 0 {
		return []chart.Problem{{Where: "invitation", Problem: fmt.Sprintf("overridden: the holder has %d seats, and is invited for %d", over.Count, over.Number)}}
	}
	limit := v.Inventory().Rules().PerHolder
	return []chart.Problem{{Where: "limits.per_holder", Problem: fmt.Sprintf("overridden: the holder has %d seats, and may have %d", over.Count, limit)}}
}
