package bookings

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Night is a booking's record in one event.
type Night struct {
	txn.View
	Booking uint32         // 0 if the booking has no record in the event yet
	End     shard.NightEnd // 0 while the night is open
}

// planNights plans a change to a booking whose nights can change independently.
func planNights(v txn.View, r *Change, key inventory.Key) (*PlannedChange, error) {
	nights := NightsOf(v, r.Booking)
	chosen, err := r.selectNights(nights)
	if err != nil {
		return nil, err
	}
	if err := r.load(v); err != nil {
		return nil, err
	}
	if err := r.refuseLateKeep(chosen); err != nil {
		return nil, err
	}

	cmd := &boxoffice.ChangeNights{Event: v.No, Booking: r.Booking, Key: key}
	for _, night := range chosen {
		if r.To != nil && r.To.No != night.No {
			err = r.planArrival(cmd, night, nights)
		} else {
			err = r.planNight(cmd, night)
		}
		if err != nil {
			return nil, err
		}
	}

	plan := &PlannedChange{Nights: cmd, Command: cmd, booking: r.booking, currency: cmp.Or(v.Prices.Currency, r.Night.Prices.Currency)}
	if r.Action == boxoffice.ActionCancel && len(cmd.Nights) > 0 {
		if err := r.refundNights(plan); err != nil {
			return nil, err
		}
	}
	if r.Action == boxoffice.ActionExchange {
		r.guardVoucher(v, cmd)
	}
	if r.Prepaid { // a concurrent move on another night must not spend the same payment
		cmd.Revision = v.Office.RevisionOfNights(v.No, r.Booking)
	}
	r.setPayment(plan, cmp.Or(r.Night.Prices.Currency, r.booking.Currency(), v.Prices.Currency))
	return plan, nil
}

func (r *Change) guardVoucher(v txn.View, cmd *boxoffice.ChangeNights) {
	cmd.Revisions = r.revisionsOfVoucherNights(v)

	// In a stay, all nights may share the voucher's amount.
	if r.booking.IsStay() && r.booking.Sale().Voucher != "" {
		cmd.Revision = v.Office.RevisionOfNights(v.No, r.Booking)
	}
}

func (r *Change) planNight(cmd *boxoffice.ChangeNights, s selected) error {
	if r.cancelsNights() && s.hasEnded() {
		return nil
	}

	// A command that cancels a whole night needs no list of tickets.
	request, err := r.only(s, s.View)
	if err != nil {
		return err
	}
	p, nightCmd, err := newPlanner(s.View, request)
	if err := cmp.Or(err, refuseNight(s.View, request)); err != nil {
		return err
	}
	if !r.cancelsNights() {
		if err := p.plan(&nightCmd); err != nil {
			return err
		}
	}
	if r.Action == boxoffice.ActionTakeBack && len(nightCmd.Resales) == 0 {
		return nil
	}

	// A night states only the amount of its surcharge, since one payment covers all nights.
	nightCmd.Refund = min(nightCmd.Refund, s.Seats().RefundableFor(s.No, s.Booking)) // imported tickets may be worth more than was paid
	nightCmd.Payment = boxoffice.Payment{Amount: nightCmd.Payment.Amount}
	cmd.Nights = append(cmd.Nights, nightCmd)
	cmd.Payment.Amount += nightCmd.Payment.Amount
	return nil
}

// setPayment completes the payment once the nights have added up its amount.
func (r *Change) setPayment(plan *PlannedChange, currency string) {
	cmd := plan.Nights
	if due := cmd.Payment.Amount; due > 0 {
		cmd.Payment = r.Payment
		cmd.Payment.Amount = due
		cmd.Payment.TTL = int64(r.Night.Settings.HoldSeconds) * 1000
	}
	copy(cmd.Payment.Currency[:], currency)
	plan.ChangeTickets = boxoffice.ChangeTickets{Event: cmd.Event, Booking: r.Booking, Action: r.Action, Payment: cmd.Payment}
}

// NightsOf returns the records of a booking, or only the first if others are in other groups. v must be from txn.WithNights.
func NightsOf(v txn.View, booking uint32) (all []Night) {
	for _, p := range billing.RecordsOf(v, booking) {
		all = append(all, Night{v.At(p.Event), p.Booking, p.End})
	}
	return all
}

// checkOnlyNight checks EventIDs for a booking whose nights cannot change independently.
func (r *Change) checkOnlyNight(v txn.View, extent billing.Extent) error {
	switch {
	case len(r.EventIDs) == 0:
		return nil
	case extent != billing.OneEvent:
		return input.Invalid("event_ids", "cannot be used, because the booking's events are not in one series. It can only be cancelled as a whole")
	}
	if err := r.checkEventIDs([]Night{{View: v}}); err != nil || !r.cancelsNights() {
		return err
	}
	return ErrWholeBooking
}

func (r *Change) checkEventIDs(nights []Night) error {
	for _, id := range r.EventIDs {
		if !slices.ContainsFunc(nights, func(n Night) bool { return n.ID == id }) {
			return input.Invalid("event_ids", "%.200q is not an event of this booking", id)
		}
	}
	return nil
}

func (r *Change) cancelsNights() bool {
	return r.Action == boxoffice.ActionCancel && r.Selection.IsAll()
}

func (r *Change) names() (tickets, places []string) {
	tickets, places = slices.Clone(r.Selection.TicketIDs), slices.Clone(r.Selection.SeatIDs)
	for _, id := range slices.Concat(input.SortedKeys(r.Seats), input.SortedKeys(r.Types), r.BestFor) {
		if isTicketID(id) {
			tickets = append(tickets, id)
		} else {
			places = append(places, id)
		}
	}
	for _, a := range r.Selection.Areas {
		places = append(places, a.AreaID)
	}
	for _, t := range r.Selection.Types {
		places = append(places, t.AreaID)
	}
	for _, a := range r.Areas {
		places = append(places, a.AreaID)
	}
	return tickets, places
}

func (n Night) hasEnded() bool {
	return n.End != 0 || n.Inventory().Booking(n.Booking).State != inventory.BookingBooked
}

func (n Night) hasTicket(id string) bool {
	t, ok := publicid.ParseTicket(asIssued(id))
	return ok && t.Group == n.Group && t.Event == n.No
}

// offers reports whether the action could apply to a ticket in one of the places, or to any ticket if none is given.
func (n Night) offers(action boxoffice.Action, places []string) bool {
	eligible := n.Inventory().BookingSeats(n.Booking)
	if action == boxoffice.ActionTakeBack {
		eligible = nil
		for _, r := range n.Office.Resales(n.No, n.Booking) {
			if r.Status == boxoffice.ResaleOpen {
				eligible = append(eligible, r.Seat)
			}
		}
	}
	return slices.ContainsFunc(eligible, func(code uint32) bool { return len(places) == 0 || slices.Contains(places, n.PlaceID(code)) })
}

type selected struct {
	Night
	byPlace bool // the request's seats and areas apply to it, and not only its ticket ids
}

// selectNights returns the nights that a request is about. A request names them by their events or their tickets, or else by seats
// that the booking has on only one night.
func (r *Change) selectNights(nights []Night) (chosen []selected, _ error) {
	if err := r.checkEventIDs(nights); err != nil {
		return nil, err
	}
	tickets, places := r.names()
	nightsWithPlaces := 0

	for _, n := range nights {
		if len(r.EventIDs) > 0 && !slices.Contains(r.EventIDs, n.ID) {
			continue
		}
		choice := selected{Night: n, byPlace: r.selectsByPlace(n, tickets, places)}
		if choice.byPlace {
			nightsWithPlaces++
		}
		if choice.byPlace || slices.ContainsFunc(tickets, n.hasTicket) {
			chosen = append(chosen, choice)
		}
	}

	for _, id := range tickets {
		if !slices.ContainsFunc(chosen, func(choice selected) bool { return choice.hasTicket(id) }) {
			return nil, fmt.Errorf("%w: %s", inventory.ErrNotOfBooking, id)
		}
	}
	needsOneNight := r.To != nil || r.Best != nil
	switch {
	case nightsWithPlaces > 1 && len(r.EventIDs) == 0 && len(places) > 0:
		return nil, input.Invalid("event_ids", "is required, because the booking has these seats on %d nights. Or name the tickets by their ids", nightsWithPlaces)
	case len(chosen) > 1 && needsOneNight:
		return nil, input.Invalid("event_ids", "must name the one night whose tickets get the best seats, or are exchanged for another night")
	case len(chosen) == 0:
		// Planning the first open night will report what is wrong with the request.
		firstOpen := max(slices.IndexFunc(nights, func(n Night) bool { return n.End == 0 }), 0)
		chosen = append(chosen, selected{Night: nights[firstOpen], byPlace: true})
	case nightsWithPlaces == 0 && len(places) > 0:
		// The named places must not be silently ignored.
		chosen[0].byPlace = true
	}
	return chosen, nil
}

// selectsByPlace reports whether the request's seats and areas apply to a night. A request that names no tickets or places means
// all places.
func (r *Change) selectsByPlace(n Night, tickets, places []string) bool {
	namesOnlyTickets := len(places) == 0 && len(tickets) > 0
	if namesOnlyTickets {
		return false
	}
	if len(r.EventIDs) > 0 {
		return true
	}
	resellsEverything := len(places) == 0 && r.Action == boxoffice.ActionGiveBack
	if resellsEverything && n.Inventory().SaleOver(n.Now) {
		return false
	}
	return n.offers(r.Action, places)
}

// only returns a copy of the request that is narrowed to the night s. Seats are looked up in the chart of seatsIn, which in an
// exchange is the new night.
func (r *Change) only(s selected, seatsIn txn.View) (*Change, error) {
	r.Night = s.Event
	if s.byPlace || r.Best != nil {
		if err := r.resolve(seatsIn); err != nil {
			return nil, err
		}
	}

	// Drop the tickets and places of other nights, and the money, which is settled once for all nights.
	isForOtherNight := func(id string) bool {
		if isTicketID(id) {
			return !s.hasTicket(id)
		}
		return !s.byPlace
	}
	narrowed := *r
	if !s.byPlace {
		narrowed.Selection = Selection{}
		narrowed.Areas = nil
	}
	narrowed.Booking = s.Booking
	narrowed.Keep = nil
	narrowed.KeepAll = false
	narrowed.Payment = boxoffice.Payment{}
	narrowed.Selection.TicketIDs = slices.DeleteFunc(slices.Clone(r.Selection.TicketIDs), isForOtherNight)
	narrowed.Seats = maps.Clone(r.Seats)
	narrowed.Types = maps.Clone(r.Types)
	for _, m := range []map[string]string{narrowed.Seats, narrowed.Types} {
		maps.DeleteFunc(m, func(id, _ string) bool { return isForOtherNight(id) })
	}
	return &narrowed, nil
}
