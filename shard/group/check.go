package group

import (
	"cmp"
	"fmt"

	"github.com/usherhq/usher/waitroom"
)

// Check verifies every invariant, and returns the first violation.
func (g *Group) Check() error {
	if err := g.State.Check(); err != nil {
		return err
	}
	if err := g.Rooms.Check(); err != nil {
		return err
	}
	if err := g.Office.Check(); err != nil {
		return err
	}
	return cmp.Or(g.checkEvents(), g.checkOffers(), g.checkRoomRules())
}

// CheckLive is Check without the archived events and rooms.
func (g *Group) CheckLive() error {
	if err := g.State.CheckLive(); err != nil {
		return err
	}
	if err := g.Rooms.CheckLive(); err != nil {
		return err
	}
	if err := g.Office.CheckLive(); err != nil {
		return err
	}
	return cmp.Or(g.checkEvents(), g.checkOffers(), g.checkRoomRules())
}

func (g *Group) checkEvents() error {
	for room := range uint32(g.Rooms.Len()) {
		if _, archived := g.Rooms.Archived(room); archived {
			continue // its events are in the archive, too
		}
		info := g.Rooms.Room(room).Info(g.Now())
		for _, event := range info.Events {
			if int(event) >= g.State.Events() {
				return fmt.Errorf("waiting room %q belongs to event %d, but the number of events is %d", info.ID, event, g.State.Events())
			}
		}
	}
	return nil
}

// checkOffers verifies that an active hold is pending if, and only if, exactly one admission has it as its pending offer. An
// offer whose hold has ended may still be pending in its room.
func (g *Group) checkOffers() (err error) {
	type holdID struct{ event, hold uint32 }

	// The callback cannot stop the scan, so it leaves a violation in err.
	offered := make(map[holdID]bool)
	for room := range uint32(g.Rooms.Len()) {
		if _, archived := g.Rooms.Archived(room); archived {
			continue
		}
		g.Rooms.Room(room).EachAdmission(func(ticket uint32, _ int64, _ bool) {
			offer, pending := g.Rooms.PendingOffer(waitroom.TicketRef{Room: room, Ticket: ticket})
			id := holdID{offer.Event, offer.Hold}
			if int(offer.Event) >= g.State.Events() || offered[id] {
				err = fmt.Errorf("ticket %d of room %d has the offer %+v", ticket, room, offer)
			} else if pending {
				offered[id] = true
			}
		})
	}

	for event := range uint32(g.State.Events()) {
		if g.State.Archived(event) {
			continue
		}
		e := g.State.Event(event)
		for number := e.NextHeld(0); number != 0; number = e.NextHeld(number) {
			hold, _ := e.Hold(number)
			if hold.Pending() != offered[holdID{event, number}] {
				return fmt.Errorf("hold %d of event %d is pending either there (%t) or in a waiting room, but not in both", number, event, hold.Pending())
			}
		}
	}
	return err
}

// checkRoomRules verifies that each event whose sale has not ended follows its waiting room's shared limit and guarantee.
func (g *Group) checkRoomRules() error {
	now := g.Now()
	for event := range uint32(g.State.Events()) {
		room, hasRoom := g.Rooms.ForEvent(event)
		if !hasRoom || g.seats().Over(event, now) {
			continue
		}
		e := g.State.Event(event)
		roomHasLimit := g.State.TourOf(event).Limit != 0
		if e.InTour(now) != roomHasLimit || e.Guarantees(now) != g.Rooms.Room(room).Guarantees() {
			return fmt.Errorf("event %d does not follow the limit or the guarantee of room %d", event, room)
		}
	}
	return nil
}
