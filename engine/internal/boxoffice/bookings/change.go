// Package bookings has what a box office does with a booking after the sale: find it ([Search]), show its [History], and
// change it.
//
// A change cancels some tickets, moves them, changes their types, lists them for resale, takes them back, or reissues them.
// All take the same steps, in [PlanChange]: select the tickets (change_pick.go), compute the refund or the extra payment
// (refund.go), and check the event's rules (change_rules.go). The result is one boxoffice.ChangeTickets.
package bookings

import (
	"fmt"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// Change is a change of some tickets of a booking.
type Change struct {
	Action  boxoffice.Action
	Booking uint32
	// IfRevision is as in engine.CancelRequest. The engine checks it, not PlanChange.
	IfRevision string

	Selection Selection // the tickets, for all actions but an exchange

	// These two are for a cancellation, as in engine.CancelRequest.
	Keep    *payment.Money
	KeepAll bool

	// These fields describe an exchange. The maps' keys are seat ids or ticket ids. In Seats, an area's id stands for one place.
	Seats   map[string]string
	Areas   []AreaMove
	Types   map[string]string
	Payment boxoffice.Payment // its Method, Options, Grace and Seller
	Best    *seating.Best     // the new seats of the tickets in BestFor
	BestFor []string
	// Channel is the name of a channel whose seats the tickets may take. With OwnChannels they may also take those of the channels that
	// they are in.
	Channel     string
	OwnChannels bool

	Buyer    bool // the caller is a buyer
	Override bool // the caller accepts that the change breaks the event's rules; buyers cannot
	// Mixed means that the cluster may have older nodes, which know only positional commands: see change_positional.go.
	Mixed bool
}

// AreaMove moves places from one area to another.
type AreaMove struct {
	AreaID, ToAreaID string
	Quantity         int
}

// PlannedChange is a change that is ready for the log, unless it has a payment without a method.
type PlannedChange struct {
	boxoffice.ChangeTickets
	// Command is the ChangeTickets, or what stands for it in a cluster with older nodes.
	Command command.Command
}

// planner has what the steps of PlanChange share.
type planner struct {
	txn.View
	*Change
	tickets    boxoffice.Tickets
	positional bool // the result must be a positional command
}

// PlanChange works out a change. The errors are those that the log would give, *engine.InvalidError, and *pricing.Missing.
func PlanChange(v txn.View, r *Change, key inventory.Key) (*PlannedChange, error) {
	p := &planner{View: v, Change: r}
	if err := RefuseBooking(v, r); err != nil {
		return nil, err
	}
	var err error
	if p.tickets, err = billing.TicketsToChange(v, r.Booking); err != nil {
		return nil, err
	}
	p.positional = r.Mixed && p.tickets.Revision == 0 && r.isPositional() // revision 0: no ticket list is stored yet

	out := &PlannedChange{ChangeTickets: boxoffice.ChangeTickets{
		Event: v.No, Booking: r.Booking, Action: r.Action, Settings: v.Version, Hold: v.Inventory().Booking(r.Booking).Hold,
		From: boxoffice.Tickets{Revision: p.tickets.Revision}, Override: r.overrides(), Key: key,
	}}
	cmd := &out.ChangeTickets
	if p.tickets.Revision == 0 {
		cmd.From = p.tickets
	}
	if err := p.pick(cmd); err != nil {
		return nil, err
	}
	if err := p.price(cmd); err != nil {
		return nil, err
	}
	if err := p.checkRules(cmd.After(v.Office, v.Now, p.tickets.List)); err != nil {
		return nil, err
	}
	if out.Command = cmd; p.positional && cmd.Tax == "" {
		out.Command = p.asPositional(cmd)
	}
	return out, nil
}

func (r *Change) overrides() bool { return r.Override && !r.Buyer }

// RefuseBooking returns an error if the booking does not allow this kind of change, and otherwise nil.
func RefuseBooking(v txn.View, r *Change) error {
	if !v.Office.Seats().BookingIsShown(v.No, r.Booking) && r.Action != boxoffice.ActionReissue { // each event has its own tickets
		return inventory.ErrUnknownBooking
	}
	switch b := v.Inventory().Booking(r.Booking); {
	case (r.Action == boxoffice.ActionExchange || r.Action == boxoffice.ActionReissue) && v.Office.IsCancelled(v.No):
		return boxoffice.ErrEventCancelled
	case b.Bundle != 0 && r.Action == boxoffice.ActionCancel:
		return input.Invalid("seat_ids", "cannot be used: a booking over several events can only be cancelled as a whole")
	case b.Bundle != 0 && r.Action == boxoffice.ActionExchange:
		return input.Invalid("seats", "cannot be moved, because it is a multi-event booking. Cancel it and book again")
	case b.Bundle != 0 && r.Action != boxoffice.ActionReissue:
		return input.Invalid("booking_id", "is a booking over several events, whose tickets cannot be resold. Cancel it instead")
	case b.State != inventory.BookingBooked && r.Action == boxoffice.ActionExchange:
		return boxoffice.ErrBookingCancelled
	case b.State != inventory.BookingBooked && r.Action != boxoffice.ActionTakeBack:
		return fmt.Errorf("%w: it is cancelled", inventory.ErrNotOfBooking)
	}
	return nil
}
