package erasures

import (
	"context"
	"slices"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/waitroom"
)

// This file erases a person's data from the invitations of waiting rooms. An invitation has a code, which may be an e-mail address,
// and may have a holder id. A "run" is one attempt to apply an erasure, which is about one person or, with the kind OfEvent, about all
// buyers of one event.

// eraseInvitations erases the person's invitations in the waiting rooms of the given events of group g. Events can share a room, which
// is searched only once.
func (r *run) eraseInvitations(ctx context.Context, g int, events []eventRef) error {
	seen := make(map[uint32]bool)
	for _, at := range events {
		// Find the event's room. roomEvents stays empty if the room was seen before, or is archived without invitations.
		var room uint32
		var roomEvents []uint32
		if err := r.viewRooms(g, func(rs *waitroom.Rooms) {
			no, ok := rs.ForEvent(at.event)
			if !ok || seen[no] {
				return
			}
			if left, archived := rs.Archived(no); archived && left.Invitations == 0 {
				return
			}
			room = no
			roomEvents = slices.Clone(rs.EventsWith(at.event))
			seen[no] = true
		}); err != nil {
			return err
		}
		if covered, err := r.coversRoom(g, roomEvents); err != nil {
			return err
		} else if !covered {
			continue
		}
		if err := r.eraseInRoom(ctx, at, room); err != nil {
			return err
		}
	}
	return nil
}

// eraseInRoom erases invitations in the waiting room of an event.
func (r *run) eraseInRoom(ctx context.Context, at eventRef, room uint32) error {
	defer r.pinRoom(at.group, room)()
	var items []group.EraseItem
	if err := walk(ctx, at.group, r.viewRooms, func(rs *waitroom.Rooms) uint32 { return rs.Room(room).LastInvitation() }, func(rs *waitroom.Rooms, n uint32) {
		// Erase the invitation's code if it is the person's holder id or address. When all buyers of an event are erased, erase every
		// code that is an e-mail address. If the code can stay but the holder id belongs to the person, replace that id with a
		// pseudonym.
		invitation, ok := rs.Room(room).InvitationAt(n)
		if !ok {
			return
		}
		code, holder := []byte(invitation.Code), []byte(invitation.Holder)
		isAddressOfAnyBuyer := r.Kind == directory.OfEvent && isAddress(code)
		switch {
		case r.is(code) || isAddressOfAnyBuyer:
			items = append(items, group.EraseItem{Kind: group.EraseInvitationCode, Number: n})
		case len(holder) > 0 && !isErased(holder) && r.owns(holder, ""):
			items = append(items, group.EraseItem{Kind: group.EraseInvitation, Number: n, Holder: r.pseudonym(holder)})
		}
	}); err != nil {
		return err
	}
	return r.erase(ctx, at, items)
}

// coversRoom reports whether the invitations of a waiting room with these events may be erased. Two conditions apply. All the events
// must be at the erasure's venues. And if the room also serves events that the erasure is not about, their sales must have ended,
// because they need the invitations until then.
func (r *run) coversRoom(g int, events []uint32) (covered bool, err error) {
	if len(events) == 0 {
		return false, nil
	}
	err = r.viewOffice(g, func(o *boxoffice.Office) {
		keepsInvitations := func(no uint32) bool {
			at := eventRef{g, no}
			if r.events[at] == "" { // r.events has only the events at the erasure's venues
				return true
			}
			return !r.searches(at) && r.isOnSale(o, at)
		}
		covered = !slices.ContainsFunc(events, keepsInvitations)
	})
	return covered, err
}

// isOnSale reports whether an event's sale has no end, or ends after both the present time and the erasure's cutoff.
func (r *run) isOnSale(o *boxoffice.Office, at eventRef) bool {
	end := o.Seats().Facts(at.event).OffsaleAt
	return end == 0 || end > max(o.Seats().Now(), r.Until[at.group])
}
