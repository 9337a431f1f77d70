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
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Every change of a stay takes the same steps. The request becomes a table of the nights and places that the booking is to have.
// The difference between that table and the booking becomes one command, which package billing prices.
//
// The span runs from the new first night through the new last night. The booking has a record in each night that it has ever had,
// and a night is open until it is cancelled or exchanged.

// Stay says which nights a stay is to have: either by its ends, as event ids, or in Nights.
type Stay struct {
	FirstID string // empty: the first night stays the first
	LastID  string
	Nights  []StayNight // of distinct events, in any order

	// WithNights sets these fields.
	span    []*catalog.Event
	order   *boxoffice.OrderSeen // what span was listed from
	offsets map[uint32]int       // for a shift: how far each open night is from the first, by event number
	caller  *access.Identity     // whose scope must include the added nights

	added []*catalog.Event // the events on which the stay gains places; set by PlanChange
}

// StayNight is a night that a stay is to have. Without Places it keeps its tickets, or gets those of the night before.
type StayNight struct {
	EventID string
	Places  []StayPlace
}

type StayPlace struct{ ID, Type string }

const directoryGroup = 0

// errNightsChanged means that the booking's nights have changed since listSpan read them. WithNights then tries again.
var errNightsChanged = fmt.Errorf("%w while its new nights were listed", boxoffice.ErrBookingChanged)

type stayPlanner struct {
	txn.View // of the booking's first event
	*Change
	records []Night     // all nights that the booking has had, as in Change.booking
	open    []*ownNight // by date
	passes  int         // how many passes the booking has had
	change  billing.StayChange

	successors map[[2]*chart.Index]map[string]string // caches chart.Index.Successors, which reads two whole charts
}

func planStay(v txn.View, r *Change, key inventory.Key) (*PlannedChange, error) {
	open, err := r.openNights(v)
	if err != nil {
		return nil, err
	}
	if r.Stay.keepsFirst() && open[0].No != r.Stay.span[0].No {
		return nil, errNightsChanged
	}
	if err := r.load(v); err != nil {
		return nil, err
	}
	cmd := &boxoffice.ChangeNights{Event: v.No, Booking: r.Booking, Key: key, Stay: new(boxoffice.Stay)}
	cmd.Revision = v.Office.RevisionOfNights(v.No, r.Booking)
	p := &stayPlanner{View: v, Change: r, records: NightsOf(v, r.Booking), change: billing.StayChange{Command: cmd}}
	p.successors = make(map[[2]*chart.Index]map[string]string)
	if err := p.readTickets(open); err != nil {
		return nil, err
	}

	table, err := p.wantedTable()
	if err != nil {
		return nil, err
	}
	if err := p.planDifference(table); err != nil {
		return nil, err
	}
	if len(cmd.Stay.Added) > 0 {
		cmd.Order = r.Stay.order
		cmd.Span = unitNights(r.Stay.span)
	}
	currency, err := billing.PriceStay(v, r.booking, p.change)
	if err != nil {
		return nil, err
	}
	plan := &PlannedChange{Nights: cmd, Command: cmd, booking: r.booking, currency: currency}
	r.setPayment(plan, currency)
	return plan, nil
}

func (s *Stay) keepsFirst() bool { return s.FirstID == "" && s.Nights == nil }

// WithNights calls fn with the view that PlanChange needs. ref is the booking's first event.
func (r *Change) WithNights(ctx context.Context, ref *catalog.Event, fn func(txn.View) error) (err error) {
	if r.Stay == nil {
		return txn.WithNights(ctx, ref, r.Booking, r.To, fn)
	}
	for range txn.MaxTries {
		err = r.listSpan(ctx, ref)
		if err == nil {
			err = txn.WithNightsAnd(ctx, ref, r.Booking, r.Stay.span, fn)
		}
		if !errors.Is(err, errNightsChanged) {
			break
		}
	}
	return r.Stay.withOwnField(err)
}

// withOwnField makes an error about the stay's ends name the field nights, if the request has used that instead.
func (s *Stay) withOwnField(err error) error {
	problem, isInvalid := errors.AsType[*invalid.FieldError](err)
	if isInvalid && s.Nights != nil && slices.Contains([]string{"through", "event_id", "seats"}, problem.Field) {
		return input.Refused(problem.Subcode, "nights", "%s", problem.Problem)
	}
	return err
}

func (r *Change) listSpan(ctx context.Context, ref *catalog.Event) error {
	var had []*catalog.Event
	if err := txn.WithNights(ctx, ref, r.Booking, nil, func(v txn.View) error {
		open, err := r.openNights(v)
		for _, night := range open {
			had = append(had, night.Event)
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
	firstID, lastID, err := r.Stay.ends(ctx, had[0])
	if err != nil {
		return err
	}
	span, err := ref.Catalog.Span(ctx, firstID, lastID)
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
	r.Stay.offsets = nil
	if r.Stay.isShift(had[0], had[len(had)-1]) {
		r.Stay.offsets, err = ref.Catalog.Offsets(had)
	}
	return err
}

// ends returns the ids of the new first and last night.
func (s *Stay) ends(ctx context.Context, first *catalog.Event) (firstID, lastID string, _ error) {
	if s.Nights == nil {
		return cmp.Or(s.FirstID, first.ID), s.LastID, nil
	}
	var events []*catalog.Event
	for _, night := range s.Nights {
		ref, err := first.Catalog.Visible(ctx, night.EventID)
		if err != nil {
			return "", "", err
		}
		events = append(events, ref)
	}
	return slices.MinFunc(events, catalog.InOrder).ID, slices.MaxFunc(events, catalog.InOrder).ID, nil
}

// openNights returns a stay's open nights by date, at least one. It rejects a booking that is no stay.
func (r *Change) openNights(v txn.View) ([]Night, error) {
	if !v.Seats().BookingIsShown(v.No, r.Booking) {
		return nil, inventory.ErrUnknownBooking
	}
	record := v.Inventory().Booking(r.Booking)
	soldAs := billing.TermsOfSale(v, r.Booking).Package
	soldNights := len(v.Bundle(r.Booking).AsSold().Parts)
	wasSoldSeparately := soldAs == nil && soldNights > 1
	switch {
	case record.State != inventory.BookingBooked:
		return nil, boxoffice.ErrBookingCancelled
	case soldAs.IsNamed():
		return nil, input.Refused(invalid.NotAStay, "through", "cannot change the nights of the package %s. Exchange or cancel single nights instead", soldAs.Name)
	case v.Settings.Series == "", billing.ExtentOf(v, r.Booking) == billing.UnrelatedEvents, wasSoldSeparately:
		return nil, input.Refused(invalid.NotAStay, "through", "needs a booking that was sold as a span, or for one event of a series")
	case record.Money == inventory.MoneyElsewhere:
		return nil, input.Refused(invalid.NotAStay, "through", "cannot change an imported booking, whose fees and discounts are unknown")
	}
	open := slices.DeleteFunc(NightsOf(v, r.Booking), func(n Night) bool { return n.End != 0 })
	if len(open) == 0 {
		return nil, boxoffice.ErrBookingCancelled
	}
	slices.SortFunc(open, func(a, b Night) int { return catalog.InOrder(a.Event, b.Event) })
	return open, nil
}

func (r *Change) plannerOf(night Night) (*planner, boxoffice.ChangeTickets, error) {
	one := *r
	one.Booking = night.Booking
	return newPlanner(night.View, &one)
}

// NightsInTheWay returns the ids of the nights on which a planned change of a stay needs places that are not free.
func (c *PlannedChange) NightsInTheWay(v txn.View) (ids []string) {
	for i := range c.Nights.Stay.Added {
		added := &c.Nights.Stay.Added[i]
		night := v.At(added.Night.Event)
		if night.Inventory().UnavailableIn(added.Night.Channel, v.Now, added.Takes(v.Office), new(inventory.Outcome)) != nil {
			ids = append(ids, night.ID)
		}
	}
	return ids
}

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
