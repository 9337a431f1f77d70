package bookings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// wantedNight is a row of the table of what a stay is to have.
type wantedNight struct {
	Night
	own     *ownNight // nil if the stay lacks the night
	model   *ownNight // the night whose guests the tickets are for; nil only if there are no tickets
	tickets []wantedTicket
}

type wantedTicket struct {
	like      *ownTicket // the ticket of the model night that it continues, if that is known
	placeID   string     // empty: the place of like
	typeName  string
	typeField string // the request's field that has named the type; empty if it is the type of like
	place     uint32
}

func (w *wantedNight) isNew() bool { return w.own == nil || len(w.own.tickets) == 0 }

func (w *wantedNight) copy(model *ownNight) {
	w.model = model
	for _, t := range model.tickets {
		w.tickets = append(w.tickets, wantedTicket{like: t, typeName: t.Type})
	}
}

func (p *stayPlanner) wantedTable() (table []*wantedNight, err error) {
	if p.Stay.Nights != nil {
		table, err = p.tableOfNights()
	} else {
		table, err = p.tableOfEnds()
	}
	if err != nil {
		return nil, err
	}
	if err := p.checkNewNights(table); err != nil {
		return nil, err
	}
	for _, w := range table {
		if err := p.findPlaces(w); err != nil {
			return nil, err
		}
	}
	return table, nil
}

// checkNewNights applies the rules of a sale where the stay gains a night, so that a stay which already skips a date can still change.
func (p *stayPlanner) checkNewNights(table []*wantedNight) error {
	for i := 1; i < len(table); i++ {
		night := table[i-1]
		next := table[i]
		if night.own != nil && next.own != nil {
			continue
		}
		if err := catalog.PricedAlike(night.Event, next.Event); err != nil {
			return err
		}

		// A request may leave nights out on purpose: by listing the others, or by shifting a stay that has a gap.
		isLeftOut := func(ref *catalog.Event) bool {
			return catalog.InOrder(night.Event, ref) < 0 && catalog.InOrder(ref, next.Event) < 0
		}
		if p.Stay.Nights != nil || slices.ContainsFunc(p.Stay.span, isLeftOut) {
			continue
		}
		if err := catalog.NoDateMissing(night.Event, next.Event); err != nil {
			return err
		}
	}
	return nil
}

func (p *stayPlanner) row(ref *catalog.Event) *wantedNight {
	w := &wantedNight{Night: Night{View: p.At(ref.No)}}
	if i := p.booking.NightOf(ref.No); i >= 0 {
		w.Night = p.records[i]
	}
	if i := slices.IndexFunc(p.open, func(n *ownNight) bool { return n.No == ref.No }); i >= 0 {
		w.own = p.open[i]
	}
	return w
}

func (p *stayPlanner) tableOfNights() (table []*wantedNight, _ error) {
	positions := p.positionsInSpan()
	for position, ref := range p.Stay.span {
		i := slices.IndexFunc(p.Stay.Nights, func(n StayNight) bool { return n.EventID == ref.ID })
		if i < 0 {
			continue
		}
		w := p.row(ref)
		table = append(table, w)
		places := p.Stay.Nights[i].Places
		if len(places) == 0 && w.own != nil {
			w.copy(w.own)
			continue
		}
		model, err := p.nearest(positions, position)
		if err != nil {
			return nil, err
		}
		if len(places) == 0 {
			w.copy(model)
			continue
		}
		w.model = model
		for _, place := range places {
			w.tickets = append(w.tickets, wantedTicket{placeID: place.ID, typeName: place.Type, typeField: fmt.Sprintf("nights[%d]", i)})
		}
	}
	if len(table) < len(p.Stay.Nights) {
		return nil, input.Invalid("nights", "must all be events of the stay's series")
	}
	return table, nil
}

// tableOfEnds handles a request that names the first and the last night. New nights at either end copy the nearest night of the
// stay, and its gaps remain.
func (p *stayPlanner) tableOfEnds() (table []*wantedNight, err error) {
	positions := p.positionsInSpan()
	if p.Stay.isShift(p.open[0].Event, p.open[len(p.open)-1].Event) {
		positions, err = p.shiftedPositions()
		if err != nil {
			return nil, err
		}
	}
	inSpan := slices.DeleteFunc(slices.Clone(positions), func(at positioned) bool { return !p.Stay.hasPosition(at.position) })
	for position, ref := range p.Stay.span {
		i, isOwn := slices.BinarySearchFunc(inSpan, position, func(at positioned, position int) int { return cmp.Compare(at.position, position) })
		w := p.row(ref)
		switch isGap := 0 < i && i < len(inSpan); {
		case isOwn:
			w.copy(inSpan[i].night)
		case isGap:
			continue
		default:
			model, err := p.nearest(positions, position)
			if err != nil {
				return nil, err
			}
			w.copy(model)
		}
		table = append(table, w)
	}
	return table, p.applyNamed(table)
}

// positioned is a night with its index in the new span, which is out of range if the night is outside it.
type positioned struct {
	night    *ownNight
	position int
}

func (s *Stay) hasPosition(position int) bool { return 0 <= position && position < len(s.span) }

func (s *Stay) isShift(first, last *catalog.Event) bool {
	byFirst := catalog.InOrder(s.span[0], first)
	byLast := catalog.InOrder(s.span[len(s.span)-1], last)
	return s.Nights == nil && byFirst*byLast > 0
}

func (p *stayPlanner) positionsInSpan() (all []positioned) {
	for _, night := range p.open {
		position, isInSpan := slices.BinarySearchFunc(p.Stay.span, night.Event, catalog.InOrder)
		if !isInSpan && position == 0 {
			position = -1
		}
		all = append(all, positioned{night, position})
	}
	return all
}

func (p *stayPlanner) shiftedPositions() (all []positioned, _ error) {
	for i, night := range p.open {
		offset, isKnown := p.Stay.offsets[night.No]
		if !isKnown || i == 0 && offset != 0 {
			return nil, errNightsChanged
		}
		if len(night.tickets) > 0 {
			all = append(all, positioned{night, offset})
		}
	}
	return all, nil
}

// nearest returns the model for a position: the last night with tickets up to it, or else the first one after it. Nights outside the
// new span count only if none in it has tickets.
func (p *stayPlanner) nearest(positions []positioned, position int) (*ownNight, error) {
	models := slices.DeleteFunc(slices.Clone(positions), func(at positioned) bool { return len(at.night.tickets) == 0 })
	if len(models) == 0 {
		return nil, fmt.Errorf("%w: it has no seats left", inventory.ErrNotOfBooking)
	}
	isOutside := func(at positioned) bool { return !p.Stay.hasPosition(at.position) }
	if inSpan := slices.DeleteFunc(slices.Clone(models), isOutside); len(inSpan) > 0 {
		models = inSpan
	}
	for _, at := range slices.Backward(models) {
		if at.position <= position {
			return at.night, nil
		}
	}
	return models[0].night, nil
}

func (p *stayPlanner) applyNamed(table []*wantedNight) error {
	if max(len(p.Change.Seats), len(p.Areas), len(p.Types)) > seating.MaxSeatsPerHold {
		return input.Invalid("seats", "must name at most %d seats and places", seating.MaxSeatsPerHold)
	}
	meant, err := p.nightsMeant(table)
	if err != nil {
		return err
	}
	for _, from := range ticketIDsFirst(p.Change.Seats) {
		if err := p.moveWanted(meant, from, p.Change.Seats[from], 1); err != nil {
			return err
		}
	}
	for i, a := range p.Areas {
		if a.Quantity < 1 || a.Quantity > seating.MaxSeatsPerHold {
			return input.Invalid(fmt.Sprintf("areas[%d].quantity", i), "%d is not between 1 and %d", a.Quantity, seating.MaxSeatsPerHold)
		}
		for _, w := range meant {
			if _, err := areaIn(w.View, a.ToAreaID); err != nil {
				return fmt.Errorf("%w on %s", err, w.ID)
			}
		}
		if err := p.moveWanted(meant, a.AreaID, a.ToAreaID, a.Quantity); err != nil {
			return err
		}
	}
	for _, id := range ticketIDsFirst(p.Types) {
		if err := p.retypeWanted(table, meant, id); err != nil {
			return err
		}
	}
	return nil
}

func (p *stayPlanner) nightsMeant(table []*wantedNight) ([]*wantedNight, error) {
	for _, id := range p.EventIDs {
		if !slices.ContainsFunc(table, func(w *wantedNight) bool { return w.ID == id }) {
			return nil, input.Invalid("event_ids", "%.200q is not a night of the changed stay", id)
		}
	}
	if len(p.EventIDs) > 0 {
		return slices.DeleteFunc(slices.Clone(table), func(w *wantedNight) bool { return !slices.Contains(p.EventIDs, w.ID) }), nil
	}
	if added := slices.DeleteFunc(slices.Clone(table), func(w *wantedNight) bool { return !w.isNew() || len(w.tickets) == 0 }); len(added) > 0 {
		return added, nil
	}

	// A request that is repeated must not go on to change the nights that it left alone the first time.
	if table[0].own == p.open[0] && table[len(table)-1].own == p.open[len(p.open)-1] {
		return nil, p.errNoChange(table)
	}
	return table, nil
}

func (p *stayPlanner) moveWanted(nights []*wantedNight, from, to string, quantity int) error {
	named, err := p.named(nights, from, quantity, func(t *wantedTicket) bool { return t.placeID == "" })
	for _, n := range named {
		n.ticket.placeID = to
	}
	if err == nil && to == "" {
		return input.Invalid("seats", "must give %s a seat or an area", from)
	}
	return err
}

// retypeWanted gives a ticket or a seat its type in Types, on the nights that are meant.
//
// If a new night lacks the old type, that type was the fare of the old span, and cannot stay on a part of the new one. Unless the
// request names its nights, the new type then replaces it throughout, provided that all nights have the new type.
func (p *stayPlanner) retypeWanted(table, meant []*wantedNight, id string) error {
	field := "ticket_types." + id
	name := strings.TrimSpace(p.Types[id])
	isUntouched := func(t *wantedTicket) bool { return t.typeField == "" }
	named, err := p.named(meant, id, 1, isUntouched)
	if err != nil {
		return err
	}
	if !isTicketID(id) && named[0].ticket.like.InArea() {
		return input.Invalid(field, "is an area: name one of its tickets by its ticket_id")
	}
	isOldFare := slices.ContainsFunc(named, func(n namedTicket) bool { return n.night.isNew() && !offersType(n.night.View, n.ticket.typeName) })
	isNewFare := name != "" && !slices.ContainsFunc(table, func(w *wantedNight) bool { return !offersType(w.View, name) })
	if isOldFare && isNewFare && len(p.EventIDs) == 0 {
		named, err = p.named(table, id, 1, isUntouched)
	}
	for _, n := range named {
		n.ticket.typeName = name
		n.ticket.typeField = field
	}
	return err
}

func offersType(v txn.View, name string) bool {
	return name == "" || v.Prices.CheckType("", name) == nil
}

type namedTicket struct {
	night  *wantedNight
	ticket *wantedTicket
}

// named returns the tickets that an id stands for, on each night that has that many. A ticket's id stands for its guest's ticket
// on every night.
func (p *stayPlanner) named(nights []*wantedNight, id string, quantity int, isFree func(*wantedTicket) bool) (all []namedTicket, _ error) {
	tests, err := p.testsFor(id)
	if err != nil {
		return nil, err
	}
	for _, w := range nights {
		var found []namedTicket
		for _, matches := range tests {
			for i := len(w.tickets) - 1; i >= 0 && len(found) < quantity; i-- {
				if t := &w.tickets[i]; isFree(t) && matches(t.like) {
					found = append(found, namedTicket{w, t})
				}
			}
		}
		if len(found) == quantity {
			all = append(all, found...)
		}
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%w: %s", inventory.ErrNotOfBooking, id)
	}
	return all, nil
}

// testsFor returns the ways to recognize the tickets that an id stands for, the most exact first.
func (p *stayPlanner) testsFor(id string) ([]func(*ownTicket) bool, error) {
	if !isTicketID(id) {
		return []func(*ownTicket) bool{func(t *ownTicket) bool { return t.placeID() == id }}, nil
	}
	named, err := p.ticketByID(id)
	return []func(*ownTicket) bool{
		func(t *ownTicket) bool { return t == named },
		func(t *ownTicket) bool { return t.pass != noPass && t.pass == named.pass },
		func(t *ownTicket) bool {
			return t.mayBeGuestOf(named) && t.placeID() == named.placeID() && t.Type == named.Type
		},
	}, err
}

func (p *stayPlanner) findPlaces(w *wantedNight) (err error) {
	for i := range w.tickets {
		t := &w.tickets[i]
		if t.placeID == "" && t.like.night.No == w.No { // the chart may have dropped the place since
			t.place = t.like.Seat
			continue
		}
		id := t.placeID
		if id == "" {
			id = p.placeIDOn(w.Event, t.like)
		}
		t.place, err = placeIn(w.View, id)
		if err != nil {
			return fmt.Errorf("%w on %s. Name the place for that night", err, w.ID)
		}
	}
	return nil
}

// placeIDOn returns the id of a ticket's place on another night. A renamed place is recognized by its earlier ids, or by its label.
func (p *stayPlanner) placeIDOn(other *catalog.Event, t *ownTicket) string {
	if same, found := t.night.SamePlaceIn(other, t.Seat); found {
		return other.PlaceID(same)
	}
	charts := [2]*chart.Index{t.night.Chart, other.Chart}
	if p.successors[charts] == nil {
		p.successors[charts] = t.night.Chart.Successors(other.Chart)
	}
	return cmp.Or(p.successors[charts][t.placeID()], t.placeID())
}
