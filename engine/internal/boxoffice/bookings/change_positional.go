package bookings

import (
	"slices"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Nodes older than raftfsm.Version16 know only positional commands, which identify a ticket by its seat or by its position in an
// area. During an upgrade, a change is planned as usual, and this file then translates it to such a command.
//
// Places are given as "codes": a seat's number, or a standing area's number packed with a count. A ticket's Seat is the code that all
// places of its area share, its Key is the code that it was sold with, and its Code is the one that admits now. ActionGiveBack lists
// tickets for resale, and ActionTakeBack withdraws them.

// isPositional reports whether positional commands can express the request.
func (r *Change) isPositional() bool {
	for from := range r.Seats {
		if isTicketID(from) {
			return false
		}
	}
	keepsMoney := r.Keep != nil || r.KeepAll
	usesNewerFields := len(r.Selection.Types)+len(r.Selection.TicketIDs)+len(r.Types)+len(r.BestFor)+len(r.Channel) > 0
	return r.Action != boxoffice.ActionReissue && !keepsMoney && !usesNewerFields
}

// asPositional translates a change to a positional command. The booking must not have a stored ticket list yet.
func (p *planner) asPositional(change *boxoffice.ChangeTickets) command.Command {
	before := p.tickets.List
	after := change.After(p.Office, p.Now, p.tickets.List)
	freed, _ := boxoffice.TicketDifference(before, after)
	switch p.Action {
	case boxoffice.ActionCancel:
		cancel := shard.CancelSeats{Event: change.Event, Booking: change.Booking, Seats: freed, Refund: change.Refund, Key: change.Key}
		if differInArea(before.Valid()) { // the refund depends on which places are left
			return &boxoffice.CancelPlaces{Cancel: cancel, Has: before.Seats()}
		}
		return &cancel
	case boxoffice.ActionGiveBack:
		// The command also lists the places of the tickets that are valid before the change.
		validPlaces := slices.DeleteFunc(positionalPlaces(before), func(p boxoffice.Place) bool { return before[before.Find(p.Seat)].Ended })
		return &boxoffice.GiveBack{Event: change.Event, Booking: change.Booking, Seats: freed, Has: validPlaces, Key: change.Key}
	case boxoffice.ActionTakeBack:
		return &boxoffice.TakeBack{Event: change.Event, Booking: change.Booking, Seats: p.Selection.Places, Key: change.Key}
	}

	// The change is a move. List the places that stay, and then pair each old place with its new place. A ticket has changed if its
	// Code has.
	move := &boxoffice.MoveBooking{Event: change.Event, Booking: change.Booking, Hold: change.Hold, Settings: change.Settings, Refund: change.Refund, Payment: change.Payment, Key: change.Key}
	places := positionalPlaces(after)
	for i, t := range before {
		if !t.Ended && t.Code == after[i].Code {
			move.Places, _ = boxoffice.WithPlace(move.Places, places[i])
		}
	}
	for i, t := range before {
		if t.Code != after[i].Code {
			pair := boxoffice.Pair{From: t.Key}
			places[i].Seat = after[i].Seat
			move.Places, pair.To = boxoffice.WithPlace(move.Places, places[i])
			move.Pairs = append(move.Pairs, pair)
		}
	}
	return move
}

// positionalPlaces converts tickets to the places of a positional command. Each place's Seat is the ticket's Key.
func positionalPlaces(tickets boxoffice.TicketList) []boxoffice.Place {
	places := make([]boxoffice.Place, len(tickets))
	for i, t := range tickets {
		places[i] = boxoffice.Place{Seat: t.Key, Type: t.Type, Amount: t.Amount, Off: t.Off}
	}
	return places
}

// differInArea reports whether two places of one area have cost different amounts.
func differInArea(valid boxoffice.TicketList) bool {
	for i := 1; i < len(valid); i++ {
		if valid[i].Seat == valid[i-1].Seat && valid[i].Amount != valid[i-1].Amount {
			return true
		}
	}
	return false
}
