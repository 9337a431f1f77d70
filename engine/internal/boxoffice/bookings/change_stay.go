package bookings

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// A stay is a booking of consecutive events ("nights") of a series, as in a hotel. This file plans a change of its first or last
// night: which nights it drops and adds, and the places on the added nights. Package billing prices them. planStay is the entry point.
//
// An added night copies its places from an existing night, its "model".
//
// The "span" is the list of events from the new first night through the new last night. The booking has a record in each night that it
// has ever had, and a night is "open" until it is cancelled or exchanged. A *catalog.Event is this node's copy of an event's settings,
// and No is the event's number in its Raft group. Errors name the request's field "through", which is the new last night.

// Stay holds the new first and last night of a stay, as event ids.
type Stay struct {
	FirstID string // empty: the first night stays the first
	LastID  string

	span   []*catalog.Event     // the events from the new first night through the new last night; set by WithNights
	order  *boxoffice.OrderSeen // what span was listed from; set by WithNights
	caller *access.Identity     // whose scope must include the added nights; set by WithNights
	added  []*catalog.Event     // the events of span that the stay gains; set by PlanChange
}

// directoryGroup is the number of the Raft group that lists all events.
const directoryGroup = 0

// errFirstNightChanged means that the booking's first night has changed since listSpan listed the span. WithNights then tries again.
var errFirstNightChanged = fmt.Errorf("%w while its new nights were listed", boxoffice.ErrBookingChanged)

// planStay plans a change that has r.Stay set.
func planStay(v txn.View, r *Change, key inventory.Key) (*PlannedChange, error) {
	open, err := r.openNights(v)
	if err != nil {
		return nil, err
	}
	if r.Stay.FirstID == "" && open[0].No != r.Stay.span[0].No {
		return nil, errFirstNightChanged
	}
	if err := r.load(v); err != nil {
		return nil, err
	}
	kept, dropped := r.Stay.divide(open)
	if err := r.checkStay(dropped); err != nil {
		return nil, err
	}

	// Build the command from the dropped, the remaining and the added nights, and price it.
	cmd := &boxoffice.ChangeNights{Event: v.No, Booking: r.Booking, Key: key, Stay: new(boxoffice.Stay)}
	cmd.Revision = v.Office.RevisionOfNights(v.No, r.Booking)
	if len(r.Stay.added) > 0 {
		cmd.Order = r.Stay.order
		cmd.Span = unitNights(r.Stay.span)
	}
	change := billing.StayChange{Command: cmd}
	for _, night := range dropped {
		if err := r.dropNight(cmd, night); err != nil {
			return nil, err
		}
	}
	for _, night := range kept {
		_, unchanged, err := r.plannerOf(night)
		if err != nil {
			return nil, err
		}
		if !v.Office.IsCancelled(night.No) {
			change.Kept = append(change.Kept, unchanged)
		}
	}
	if err := r.addNights(v, &change, kept, open); err != nil {
		return nil, err
	}
	currency, err := billing.PriceStay(v, r.booking, change)
	if err != nil {
		return nil, err
	}
	plan := &PlannedChange{Nights: cmd, Command: cmd, booking: r.booking, currency: currency}
	r.setPayment(plan, currency)
	return plan, nil
}

// WithNights calls fn with the view that PlanChange needs. ref is the booking's first event.
func (r *Change) WithNights(ctx context.Context, ref *catalog.Event, fn func(txn.View) error) (err error) {
	if r.Stay == nil {
		return txn.WithNights(ctx, ref, r.Booking, r.To, fn)
	}
	for range txn.MaxTries {
		if err := r.listSpan(ctx, ref); err != nil {
			return err
		}
		err = txn.WithNightsAnd(ctx, ref, r.Booking, r.Stay.span, fn)
		if !errors.Is(err, errFirstNightChanged) {
			break
		}
	}
	return err
}

// listSpan finds the events from the stay's new first night through its new last night.
func (r *Change) listSpan(ctx context.Context, ref *catalog.Event) error {
	firstID := r.Stay.FirstID
	if err := txn.WithNights(ctx, ref, r.Booking, nil, func(v txn.View) error {
		open, err := r.openNights(v)
		if err == nil {
			firstID = cmp.Or(firstID, open[0].ID)
		}
		return err
	}); err != nil {
		return err
	}

	// Unlike a hold, the change is not checked again before it is paid, so it must know of the newest night. The log rejects it if one
	// comes later.
	order, err := ref.Catalog.BeforeOrder(ref.Series())
	if err != nil {
		return err
	}
	if err := ref.Replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable); err != nil {
		return err
	}
	span, err := ref.Catalog.Span(ctx, firstID, r.Stay.LastID)
	if err != nil {
		return err
	}
	if !ref.SameSeries(span.Nights[0]) {
		return input.Invalid("event_id", "%s is not in one series with %s. Cancel the booking and book again", firstID, ref.ID)
	}
	catalog.RelyOn(order, span.Nights)
	r.Stay.order = order
	r.Stay.span = span.Nights
	r.Stay.caller = ref.Catalog.Identity(ctx)
	return nil
}

// openNights returns the nights of a stay that have not ended, by date. There is at least one. It rejects a booking that is no stay.
func (r *Change) openNights(v txn.View) ([]Night, error) {
	if !v.Seats().BookingIsShown(v.No, r.Booking) {
		return nil, inventory.ErrUnknownBooking
	}
	record := v.Inventory().Booking(r.Booking)
	soldAs := billing.TermsOfSale(v, r.Booking).Package // nil unless sold as a package or a span; only a package has a name
	soldNights := len(v.Bundle(r.Booking).AsSold().Parts)
	wasSoldSeparately := soldAs == nil && soldNights > 1 // several events were booked together, but not as a span
	switch {
	case record.State != inventory.BookingBooked:
		return nil, boxoffice.ErrBookingCancelled
	case soldAs.IsNamed():
		return nil, input.Invalid("through", "cannot change the nights of the package %s. Exchange or cancel single nights instead", soldAs.Name)
	case v.Settings.Series == "", billing.ExtentOf(v, r.Booking) == billing.UnrelatedEvents, wasSoldSeparately:
		return nil, input.Invalid("through", "needs a booking that was sold as a span, or for one event of a series")
	case record.Money == inventory.MoneyElsewhere:
		return nil, input.Invalid("through", "cannot change an imported booking, whose fees and discounts are unknown")
	}
	open := slices.DeleteFunc(NightsOf(v, r.Booking), func(n Night) bool { return n.End != 0 })
	if len(open) == 0 {
		return nil, boxoffice.ErrBookingCancelled
	}
	slices.SortFunc(open, func(a, b Night) int { return catalog.InOrder(a.Event, b.Event) })
	return open, nil
}

// divide splits the open nights into those that are kept and those that are dropped, and sets s.added. An event between two kept
// nights is not added: the booking has given it up before, or has never had it.
func (s *Stay) divide(open []Night) (kept, dropped []Night) {
	for _, night := range open {
		if slices.ContainsFunc(s.span, func(ref *catalog.Event) bool { return ref.No == night.No }) {
			kept = append(kept, night)
		} else {
			dropped = append(dropped, night)
		}
	}
	s.added = slices.DeleteFunc(slices.Clone(s.span), func(ref *catalog.Event) bool {
		return len(kept) > 0 && catalog.InOrder(ref, kept[0].Event) >= 0 && catalog.InOrder(ref, kept[len(kept)-1].Event) <= 0
	})
	return kept, dropped
}

// checkStay rejects a change that does nothing, or adds nights that the caller or the booking cannot have.
func (r *Change) checkStay(dropped []Night) error {
	added := r.Stay.added
	switch {
	case len(added)+len(dropped) == 0:
		return input.Invalid("through", "would leave the stay with the nights that it has")
	case len(added) == 0 && len(r.Seats)+len(r.Areas)+len(r.Types) > 0:
		return input.Invalid("seats", "are for the nights that through adds, and it adds none. Move the other nights without through")
	}

	// Count the records that the booking will have. A dropped night keeps its record, and uses it again if it is added back.
	records := len(r.booking.Nights)
	for _, ref := range added {
		if !r.Stay.caller.Reaches(ref.ID) {
			return fmt.Errorf("%w: the stay would gain an event outside of the caller's scope", access.ErrForbidden)
		}
		if r.booking.NightOf(ref.No) < 0 {
			records++
		}
	}
	if records > shard.MaxItems {
		return input.Invalid("through", "would give the booking %d nights, with those that it has dropped, and the limit is %d. Make a new booking", records, shard.MaxItems)
	}
	return nil
}

// plannerOf returns the planner for one night of the booking, and a command for that night that changes nothing yet.
func (r *Change) plannerOf(night Night) (*planner, boxoffice.ChangeTickets, error) {
	one := *r
	one.Booking = night.Booking
	return newPlanner(night.View, &one)
}

// dropNight adds the end of all tickets of a night to the command.
func (r *Change) dropNight(cmd *boxoffice.ChangeNights, night Night) error {
	r.Night = night.Event
	if night.Office.Cancellation(night.No).Refund {
		return boxoffice.ErrEventCancelled
	}
	if night.Office.Resells(night.No, night.Booking) {
		return input.Invalid("through", "would drop %s, which has tickets for resale. Take them back, or cancel that night", night.ID)
	}
	p, leave, err := r.plannerOf(night)
	if err != nil {
		return err
	}
	leave.Action = boxoffice.ActionCancel
	for i, t := range p.tickets.List {
		if !t.Ended {
			leave.Changes = append(leave.Changes, boxoffice.TicketChange{Index: uint32(i)})
		}
	}
	cmd.Nights = append(cmd.Nights, leave)
	return nil
}

// addNights adds the new nights to a change. The model of each is the next later night that is kept, or else the last kept night. If
// no kept night has seats, the models are chosen in the same way from all open nights.
func (r *Change) addNights(v txn.View, change *billing.StayChange, kept, open []Night) error {
	if len(r.Stay.added) == 0 {
		return nil
	}

	// Only a night that still has seats can be a model.
	isEmpty := func(n Night) bool { return len(n.Inventory().BookingSeats(n.Booking)) == 0 }
	models := slices.DeleteFunc(slices.Clone(kept), isEmpty)
	if len(models) == 0 {
		models = slices.DeleteFunc(slices.Clone(open), isEmpty)
	}
	if len(models) == 0 {
		return fmt.Errorf("%w: it has no seats left", inventory.ErrNotOfBooking)
	}

	// Read the passes. A pass is the one code for the same seat on all nights. The passes' "issue" is a serial number that rises when
	// their codes are replaced, and new tickets join the latest.
	nights := NightsOf(v, r.Booking)
	passes := make([]tickets.Night, len(nights))
	for i, night := range nights {
		var err error
		passes[i], err = tickets.NightOf(night.View, night.Booking)
		if err != nil {
			return err
		}
		change.Command.Stay.Issue = max(change.Command.Stay.Issue, passes[i].Issue())
	}

	// Add the nights, and count the tickets that the booking will then have.
	places := 0
	for _, night := range kept {
		places += int(inventory.People(night.Inventory().BookingSeats(night.Booking)))
	}
	for _, ref := range r.Stay.added {
		to := Night{View: v.At(ref.No)}
		if i := r.booking.NightOf(ref.No); i >= 0 {
			to = nights[i]
		}
		model := models[len(models)-1]
		if later := slices.IndexFunc(models, func(n Night) bool { return catalog.InOrder(n.Event, ref) > 0 }); later >= 0 {
			model = models[later]
		}
		if err := r.addNight(change, model, to, passes); err != nil {
			return err
		}
		places += int(inventory.People(model.Inventory().BookingSeats(model.Booking)))
	}
	if places > seating.MaxSeatsPerHold {
		return input.Invalid("through", "would give the booking %d tickets on all its nights, and the limit is %d", places, seating.MaxSeatsPerHold)
	}
	return nil
}

// addNight adds one night with the places and types of its model. passes describes the booking's nights, in the order of their
// records.
func (r *Change) addNight(change *billing.StayChange, model, to Night, passes []tickets.Night) error {
	r.Night = to.Event
	if err := checkOtherNight(model, to); err != nil {
		return err
	}
	source, _, errSource := r.plannerOf(model)
	target, arrive, errTarget := r.plannerOf(to)
	if err := cmp.Or(errSource, errTarget); err != nil {
		return err
	}

	// Choose the places on the new night, and check them against its rules. departures returns, for each ticket of the model, the place
	// that the request names or else the place with the same id.
	source.to = to.View
	var err error
	arrive.Changes, err = source.valid().departures()
	if err != nil {
		return err
	}
	after := target.tickets.List.Receive(arrive.Changes, plannedIssueStep)
	if err := cmp.Or(target.checkDistinct(after), target.checkRules(after)); err != nil {
		return err
	}
	_, neededPlaces := boxoffice.TicketDifference(target.tickets.List, after)
	change.Channels = append(change.Channels, source.channelsOfArrivals(&arrive, source.tickets.List.Seats(), neededPlaces))

	// Link each new ticket to the pass of the ticket that it copies. The command stores the pass's position plus 1, so 0 means no pass.
	const noPass = -1
	modelIndex := r.booking.NightOf(model.No)
	added := boxoffice.AddedNight{Night: arrive, Model: uint8(modelIndex)}
	var soldThrough []string
	for _, c := range arrive.Changes {
		ticket := &r.booking.Nights[modelIndex].Tickets[c.Index]
		position := passes[modelIndex].PositionOf(int(c.Index))
		if position < 0 && ticket.SoldAs >= 0 {
			// An exchange has taken the ticket off its pass, so use the pass of the ticket as it was sold.
			position = passes[ticket.SoldOn].PositionOf(ticket.SoldAs)
		}
		// A ticket stores the issue numbers of only its last two reissues, in Reissue and Revoked. If both were reissues of this ticket
		// alone, IsPassIssue is false for both. The ticket then no longer shows whether its pass was replaced before that.
		hasForgottenPass := !boxoffice.IsPassIssue(ticket.Reissue) && !boxoffice.IsPassIssue(ticket.Revoked)
		if hasForgottenPass && change.Command.Stay.Issue == 0 {
			// The pass may have been replaced, and its old code must not admit anybody on the new night.
			position = noPass
		}
		added.Copies = append(added.Copies, boxoffice.Model{Key: ticket.Key, Pass: uint32(position + 1)})
		soldThrough = append(soldThrough, ticket.Channel)
	}
	change.Sold = append(change.Sold, soldThrough)
	change.Command.Stay.Added = append(change.Command.Stay.Added, added)
	return nil
}

// NightsInTheWay returns the ids of the nights that a planned change of a stay adds, and whose places are not free.
func (c *PlannedChange) NightsInTheWay(v txn.View) (ids []string) {
	for i := range c.Nights.Stay.Added {
		added := &c.Nights.Stay.Added[i].Night
		night := v.At(added.Event)
		places := boxoffice.TicketList(nil).Receive(added.Changes, plannedIssueStep).Seats()
		if night.Inventory().UnavailableIn(added.Channel, v.Now, places, new(inventory.Outcome)) != nil {
			ids = append(ids, night.ID)
		}
	}
	return ids
}

// offSaleWarnings returns a warning for each night that an override has added to a stay although it is not on sale.
func (r *Change) offSaleWarnings(v txn.View) (all []chart.Problem) {
	if r.Stay == nil || !r.overrides() {
		return nil
	}
	for _, ref := range r.Stay.added {
		if !v.Loaded(ref.No) {
			continue
		}
		night := v.At(ref.No).Inventory()
		if night.SaleOver(v.Now) || v.Now < night.OnsaleAt() {
			all = append(all, chart.Problem{Where: "through", Problem: fmt.Sprintf("overridden: %s is not on sale", ref.ID)})
		}
	}
	return all
}
