package bookings

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/seating"
)

// planDifference fills in the command that turns the stay into the table, without its money.
func (p *stayPlanner) planDifference(table []*wantedNight) error {
	for _, night := range p.open {
		if slices.ContainsFunc(table, func(w *wantedNight) bool { return w.own == night }) {
			continue
		}
		if err := p.dropNight(night); err != nil {
			return err
		}
	}
	if err := p.checkSize(table); err != nil {
		return err
	}
	p.Stay.added = nil
	for _, w := range table {
		var err error
		if d := w.difference(); len(d.exchanged)+len(d.ended)+len(d.arriving) > 0 {
			err = p.changeNight(w, d)
		} else {
			err = p.keepNight(w)
		}
		if err != nil {
			return err
		}
	}
	if cmd := p.change.Command; len(cmd.Nights)+len(cmd.Stay.Added) == 0 {
		return p.errNoChange(table)
	}
	return nil
}

type difference struct {
	exchanged []pair // by the index of the ticket
	ended     []*ownTicket
	arriving  []*wantedTicket
}

type pair struct {
	wanted *wantedTicket
	own    *ownTicket
}

// difference compares a night with what the stay has on it. As many tickets as possible stay as they are, and a guest's ticket is
// exchanged rather than replaced, so that it keeps its name and its check-in.
func (w *wantedNight) difference() (d difference) {
	for i := range w.tickets {
		d.arriving = append(d.arriving, &w.tickets[i])
	}
	if w.own == nil {
		return d
	}
	isSameGuest := func(x pair) bool { return x.wanted.like == nil || x.wanted.like.mayBeGuestOf(x.own) }
	var pairs []pair
	pairs, d.arriving, d.ended = match(d.arriving, w.own.tickets,
		func(x pair) bool { return x.wanted.like == x.own },
		func(x pair) bool { return isSameGuest(x) && x.isUnchanged() },
		func(x pair) bool { return isSameGuest(x) && x.wanted.place == x.own.Seat },
		isSameGuest,
	)
	d.exchanged = slices.DeleteFunc(pairs, pair.isUnchanged)
	slices.SortFunc(d.exchanged, func(a, b pair) int { return cmp.Compare(a.own.index, b.own.index) })
	slices.SortFunc(d.ended, func(a, b *ownTicket) int { return cmp.Compare(a.index, b.index) })
	return d
}

func (x pair) isUnchanged() bool {
	return x.wanted.place == x.own.Seat && x.wanted.typeName == x.own.Type
}

// match pairs wanted tickets with present ones, by one test after the other, and returns those that are left. Tickets that are checked
// in are paired first, because they cannot end.
func match(wanted []*wantedTicket, own []*ownTicket, tests ...func(pair) bool) (pairs []pair, _ []*wantedTicket, _ []*ownTicket) {
	used := slices.DeleteFunc(slices.Clone(own), func(t *ownTicket) bool { return !t.used })
	own = append(used, slices.DeleteFunc(slices.Clone(own), func(t *ownTicket) bool { return t.used })...)
	for _, fits := range tests {
		var left []*wantedTicket
		for _, w := range wanted {
			i := slices.IndexFunc(own, func(t *ownTicket) bool { return fits(pair{w, t}) })
			if i < 0 {
				left = append(left, w)
				continue
			}
			pairs = append(pairs, pair{w, own[i]})
			own = slices.Delete(own, i, i+1)
		}
		wanted = left
	}
	return pairs, wanted, own
}

// errNoChange names the stay's gaps, which the caller may have meant to fill.
func (p *stayPlanner) errNoChange(table []*wantedNight) error {
	var gaps []string
	for _, ref := range p.Stay.span {
		if !slices.ContainsFunc(table, func(w *wantedNight) bool { return w.No == ref.No }) {
			gaps = append(gaps, ref.ID)
		}
	}
	if len(gaps) == 0 || p.Stay.Nights != nil {
		return input.Refused(invalid.NothingChanges, "through", "would leave the stay with the nights that it has")
	}
	return input.Refused(invalid.NothingChanges, "through", "would leave the stay with the nights that it has, which lack %s. To buy a night back, list all nights in nights",
		strings.Join(gaps, ", "))
}

func (p *stayPlanner) checkSize(table []*wantedNight) error {
	records := len(p.records) // a dropped night keeps its record, and uses it again if it is added back
	places := 0
	for _, w := range table {
		places += len(w.tickets)
		if w.Booking == 0 {
			records++
		}
	}
	switch {
	case records > shard.MaxItems:
		return input.Refused(invalid.TooManyNights, "through", "would give the booking %d nights, with those that it has dropped, and the limit is %d. Make a new booking", records, shard.MaxItems)
	case places > seating.MaxSeatsPerHold:
		return input.Refused(invalid.TooManyTickets, "through", "would give the booking %d tickets on all its nights, and the limit is %d", places, seating.MaxSeatsPerHold)
	}
	return nil
}

func (p *stayPlanner) dropNight(night *ownNight) error {
	p.Night = night.Event
	if night.Office.Cancellation(night.No).Refund {
		return boxoffice.ErrEventCancelled
	}
	if night.Office.Resells(night.No, night.Booking) {
		return input.Refused(invalid.ListedForResale, "through", "would drop %s, which has tickets for resale. Take them back, or cancel that night", night.ID)
	}
	_, leave, err := p.plannerOf(night.Night)
	leave.Action = boxoffice.ActionCancel
	leave.Changes = indexesOf(night.tickets)
	p.change.Command.Nights = append(p.change.Command.Nights, leave)
	return err
}

func indexesOf(tickets []*ownTicket) (changes []boxoffice.TicketChange) {
	for _, t := range tickets {
		changes = append(changes, boxoffice.TicketChange{Index: uint32(t.index)})
	}
	return changes
}

// keepNight notes a night that stays as it is, since it may take over a share of the voucher.
func (p *stayPlanner) keepNight(w *wantedNight) error {
	_, unchanged, err := p.plannerOf(w.Night)
	if !w.Office.IsCancelled(w.No) {
		p.change.Kept = append(p.change.Kept, unchanged)
	}
	return err
}

func (p *stayPlanner) changeNight(w *wantedNight, d difference) error {
	p.Night = w.Event
	p.findGuests(w, d)
	if err := p.checkNight(w, d); err != nil {
		return err
	}
	source, _, errSource := p.plannerOf(w.model.Night)
	target, arrive, errTarget := p.plannerOf(w.Night)
	if err := cmp.Or(errSource, errTarget); err != nil {
		return err
	}

	// List the changes, and check their result against the night's rules.
	var edit boxoffice.NightEdit
	var moving []boxoffice.TicketChange
	for _, x := range d.exchanged {
		change := boxoffice.TicketChange{Index: uint32(x.own.index), Seat: x.wanted.place, Type: x.wanted.typeName}
		edit.Exchanged = append(edit.Exchanged, change)
		if change.Seat != x.own.Seat {
			moving = append(moving, change)
		}
	}
	edit.Ended = indexesOf(d.ended)
	for _, t := range d.arriving {
		arrive.Changes = append(arrive.Changes, boxoffice.TicketChange{Seat: t.place, Type: t.typeName})
	}
	after := target.tickets.List.Receive(arrive.Changes, plannedIssueStep).Exchange(edit.Exchanged, plannedIssueStep).End(edit.Ended)
	source.to = w.View
	if err := cmp.Or(source.checkChannel(), target.checkDistinct(after), target.checkRules(after)); err != nil {
		return err
	}

	// The places may come from the channels that the model night's tickets are in.
	_, needed := boxoffice.TicketDifference(target.tickets.List, after)
	taking := boxoffice.ChangeTickets{Changes: slices.Concat(moving, arrive.Changes)}
	channels := source.channelsOfArrivals(&taking, source.tickets.List.Seats(), needed)
	arrive.Channel = taking.Channel
	arrive.FromChannel = taking.FromChannel
	var taken []uint32
	for i, change := range moving {
		if channels[i] != "" {
			taken = append(taken, change.Seat)
		}
	}
	p.change.Taken = append(p.change.Taken, taken)
	p.change.Channels = append(p.change.Channels, channels[len(moving):])

	added := boxoffice.AddedNight{Night: arrive, Model: uint8(p.booking.NightOf(w.model.No))}
	if !w.isNew() {
		added.Edit = &edit
	}
	var soldThrough []string
	added.Copies, soldThrough = p.copiesOf(w, d)
	p.change.Sold = append(p.change.Sold, soldThrough)
	p.change.Command.Stay.Added = append(p.change.Command.Stay.Added, added)
	if len(d.arriving) > len(d.ended) {
		p.Stay.added = append(p.Stay.added, w.Event)
	}
	return nil
}

func (p *stayPlanner) checkNight(w *wantedNight, d difference) error {
	if w.isNew() && !p.Stay.caller.Reaches(w.ID) {
		return fmt.Errorf("%w: the stay would gain an event outside of the caller's scope", access.ErrForbidden)
	}
	if err := checkOtherNight(w.model.Night, w.Night); err != nil {
		return err
	}
	if w.own != nil && w.Office.Resells(w.No, w.Booking) {
		return input.Refused(invalid.ListedForResale, "through", "would change %s, which has tickets for resale. Take them back first", w.ID)
	}
	newTypes := slices.Clone(d.arriving)
	for _, x := range d.exchanged {
		if x.wanted.typeName != x.own.Type {
			newTypes = append(newTypes, x.wanted)
		}
	}
	for _, t := range newTypes {
		if err := p.checkType(w, t); err != nil {
			return err
		}
	}
	return nil
}

// checkType rejects a type that a night lacks. A buyer may keep a reserved type, but not ask for it.
func (p *stayPlanner) checkType(w *wantedNight, t *wantedTicket) error {
	offered := w.Prices.Settings
	if p.Buyer && t.typeField != "" {
		offered = w.Prices.ForBuyers
	}
	problem, isUnknown := errors.AsType[*pricing.Problem](offered.CheckType(t.typeField, t.typeName))
	switch {
	case !isUnknown || t.typeName == "":
		return nil
	case t.typeField == "":
		return input.Refused(invalid.TypeNotOffered, "ticket_types", "must give %s another type: %s has no %s", t.like.placeID(), w.ID, t.typeName)
	}
	return input.Refused(invalid.TypeNotOffered, t.typeField, "on %s: %s", w.ID, problem.What)
}
