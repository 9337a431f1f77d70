// Package bookings implements what a box office does with a booking after the sale: find it ([Search]), show its [History], and
// change it. It also settles the bookings that an import has reserved ([ImportLog]).
//
// All changes take the same steps, in [PlanChange]: select the tickets, compute the refund or the surcharge, and check the
// event's rules. The result is one command for the log. A booking over several events of a series takes these steps for each
// night.
package bookings

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// Change is a change of some tickets of a booking. ActionGiveBack lists tickets for resale, and ActionTakeBack withdraws them.
type Change struct {
	Action  boxoffice.Action
	Booking uint32
	// IfRevision is checked by the engine, not by PlanChange.
	IfRevision string
	// Prepaid means that the caller has taken Payment itself. The change is then planned again if any night of the booking changes first.
	Prepaid bool

	Selection Selection // the tickets, for all actions but an exchange
	EventIDs  []string  // the nights to change; if empty, the nights of the selected tickets

	// Resolve, which may be nil, sets Selection.Places or Best from an event's chart.
	Resolve func(*catalog.Event) error
	// Night is an output of PlanChange: the event that caused its error.
	Night *catalog.Event

	// Keep is what the organizer does not refund in a cancellation.
	Keep    *payment.Money
	KeepAll bool
	// WriteOff means that the cancelled places leave their areas. The engine sees to that, not PlanChange.
	WriteOff bool

	// These fields describe an exchange. The maps' keys are seat ids or ticket ids. In Seats, an area's id stands for one place.
	Seats   map[string]string
	Areas   []AreaMove
	Types   map[string]string
	Payment boxoffice.Payment // how to pay a surcharge; the caller sets Method, Options, Grace and Seller
	To      *catalog.Event    // the night of the new seats; nil if the tickets stay on their night
	Best    *seating.Best     // the new seats of the tickets in BestFor
	BestFor []string          // the tickets that move to the best available seats
	Stay    *Stay             // the nights that a stay is to have
	// Channel lets the tickets take that channel's seats. Without it, staff may move them within the channels that they are in.
	Channel string

	Buyer    bool
	Override bool // lets staff break the event's rules

	booking *account.Booking // nil in a reissue
	granted billing.Granted  // shared by the plans of all nights
}

type AreaMove struct {
	AreaID, ToAreaID string
	Quantity         int
}

// ErrWholeBooking means that a request cancels the only event of a booking, and the event is not in a series.
var ErrWholeBooking = errors.New("usher: the whole booking is meant")

// PlanChange works out a change. Except for a reissue, v must be from Change.WithNights. The errors are those that the log would give,
// *engine.InvalidError, *pricing.Missing, and ErrWholeBooking.
func PlanChange(v txn.View, r *Change, key inventory.Key) (*PlannedChange, error) {
	r.Night = v.Event

	if r.Stay != nil {
		return planStay(v, r, key)
	}
	// Callers know a booking by its first record, which is "shown".
	if r.Action != boxoffice.ActionReissue && v.Seats().BookingIsShown(v.No, r.Booking) {
		extent := billing.ExtentOf(v, r.Booking)
		if r.needsPlanOfNights(v, extent) {
			return planNights(v, r, key)
		}
		if err := r.checkOnlyNight(v, extent); err != nil {
			return nil, err
		}
	}

	if err := cmp.Or(r.resolve(v), RefuseBooking(v, r)); err != nil {
		return nil, err
	}
	if err := r.load(v); err != nil {
		return nil, err
	}
	p, cmd, err := newPlanner(v, r)
	if err != nil {
		return nil, err
	}

	planned := &PlannedChange{ChangeTickets: cmd, booking: r.booking, currency: v.Prices.Currency}
	planned.Key = key
	planned.Command = &planned.ChangeTickets
	if err := p.plan(&planned.ChangeTickets); err != nil {
		return nil, err
	}
	if r.Action == boxoffice.ActionCancel {
		if err := r.refundTickets(planned); err != nil {
			return nil, err
		}
	}
	return planned, nil
}

func (r *Change) needsPlanOfNights(v txn.View, extent billing.Extent) bool {
	if extent == billing.OneSeries {
		return true
	}
	if extent != billing.OneEvent || v.Settings.Series == "" {
		return false
	}
	goesToOtherNight := r.To != nil && r.To.No != v.No
	return r.cancelsNights() || goesToOtherNight
}

// PlannedChange is a change that is ready for the log, unless it has a payment without a method.
type PlannedChange struct {
	boxoffice.ChangeTickets
	// Nights is set if the change needs a command for several nights. ChangeTickets then holds only the booking, the action and the
	// payment.
	Nights *boxoffice.ChangeNights

	// Command is what to commit: ChangeTickets, Nights, or the cancellation of a whole booking.
	Command command.Command

	booking  *account.Booking
	currency string         // of the event that the change is about
	refund   account.Refund // of a cancellation
}

// Preview returns what a planned cancellation or exchange would add to the booking's ledger.
func (c *PlannedChange) Preview() ledger.Preview {
	p := c.booking.Preview(c.Command)
	p.Currency = cmp.Or(p.Currency, c.currency)
	p.Fees = c.refund.Fees()
	p.Cancelled = c.refund.Itemized()
	return p
}

// Refuse predicts whether the state machine would reject the change. The result's Err is nil if it would not.
func (c *PlannedChange) Refuse(v txn.View) (res shard.Result) {
	res.Event = v.No
	if c.Nights != nil {
		res.Err = v.Office.RefuseNights(v.Now, c.Nights, &res)
	} else {
		res.Err = v.Office.RefuseChange(v.Now, &c.ChangeTickets, &res)
	}
	return res
}

type planner struct {
	txn.View
	*Change
	tickets boxoffice.Tickets // the record's tickets before the change
	to      txn.View          // of the night that has the new seats
}

func (r *Change) load(v txn.View) (err error) {
	if r.Action != boxoffice.ActionReissue {
		r.booking, err = billing.Load(v, r.Booking)
		r.granted = billing.Granted{}
	}
	return err
}

// newPlanner returns a planner, and a command that changes nothing yet. r.Booking is 0 if the booking has no record in this event yet.
func newPlanner(v txn.View, r *Change) (p *planner, cmd boxoffice.ChangeTickets, err error) {
	p = &planner{View: v, Change: r, to: v}
	cmd = boxoffice.ChangeTickets{Event: v.No, Booking: r.Booking, Action: r.Action, Settings: v.Version, Override: r.overrides()}
	if r.Booking == 0 {
		return p, cmd, nil
	}

	// At revision 0 no list is stored yet, so the command carries the whole list.
	p.tickets, err = billing.TicketsToChange(v, r.Booking)
	if p.tickets.Revision == 0 {
		cmd.From = p.tickets
	}
	cmd.Hold = v.Inventory().Booking(r.Booking).Hold
	cmd.From.Revision = p.tickets.Revision
	return p, cmd, err
}

// plan completes the command for one night, except for the money of a cancellation.
func (p *planner) plan(cmd *boxoffice.ChangeTickets) error {
	if err := p.pick(cmd); err != nil {
		return err
	}
	if err := p.price(cmd); err != nil {
		return err
	}
	return p.checkRules(cmd.After(p.Office, p.Now, p.tickets.List))
}

func (r *Change) resolve(v txn.View) error {
	if r.Resolve == nil {
		return nil
	}
	return r.Resolve(v.Event)
}

func (r *Change) overrides() bool { return r.Override && !r.Buyer }

func RefuseBooking(v txn.View, r *Change) error {
	// A reissue may name any record, not only the first, because each event has its own tickets.
	if !v.Office.Seats().BookingIsShown(v.No, r.Booking) && r.Action != boxoffice.ActionReissue {
		return inventory.ErrUnknownBooking
	}

	// A booking over unrelated events allows no change but a reissue.
	concernsOneEvent := r.Action == boxoffice.ActionReissue || billing.ExtentOf(v, r.Booking) == billing.OneEvent
	switch {
	case concernsOneEvent:
		return refuseNight(v, r)
	case r.Action == boxoffice.ActionExchange && v.Office.IsCancelled(v.No):
		return refuseNight(v, r)
	case r.Action == boxoffice.ActionCancel:
		return input.Invalid("seat_ids", "cannot be used: a booking over several events can only be cancelled as a whole, unless they are in one series")
	case r.Action == boxoffice.ActionExchange:
		return input.Invalid("seats", "cannot be moved, because it is a multi-event booking whose events are not in one series. Cancel it and book again")
	}
	return input.Invalid("booking_id", "is a booking over several events, whose tickets cannot be resold unless the events are in one series. Cancel it instead")
}

func refuseNight(v txn.View, r *Change) error {
	issuesTickets := r.Action == boxoffice.ActionExchange || r.Action == boxoffice.ActionReissue
	switch record := v.Inventory().Booking(r.Booking); {
	case issuesTickets && v.Office.IsCancelled(v.No):
		return boxoffice.ErrEventCancelled
	case record.State != inventory.BookingBooked && r.Action == boxoffice.ActionExchange:
		return boxoffice.ErrBookingCancelled
	case record.State != inventory.BookingBooked && r.Action != boxoffice.ActionTakeBack:
		return fmt.Errorf("%w: it is cancelled", inventory.ErrNotOfBooking)
	}
	return nil
}
