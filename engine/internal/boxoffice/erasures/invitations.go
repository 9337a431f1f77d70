package erasures

import (
	"context"
	"slices"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/waitroom"
)

func (r *run) eraseInvitations(ctx context.Context, g int, events []eventRef) error {
	seen := make(map[uint32]bool)
	for _, at := range events {
		// roomEvents stays empty if the room was seen before, or is archived without invitations.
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

func (r *run) eraseInRoom(ctx context.Context, at eventRef, room uint32) error {
	defer r.pinRoom(at.group, room)()
	var items []group.EraseItem
	if err := walk(ctx, at.group, r.viewRooms, func(rs *waitroom.Rooms) uint32 { return rs.Room(room).LastInvitation() }, func(rs *waitroom.Rooms, n uint32) {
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

// coversRoom reports whether the invitations of a waiting room may be erased. All its events must be at the erasure's venues.
// Those that the erasure is not about need the invitations until their sales end.
func (r *run) coversRoom(g int, events []uint32) (covered bool, err error) {
	if len(events) == 0 {
		return false, nil
	}
	err = r.viewOffice(g, func(o *boxoffice.Office) {
		keepsInvitations := func(no uint32) bool {
			at := eventRef{g, no}
			if r.events[at] == "" {
				return true
			}
			return !r.searches(at) && r.isOnSale(o, at)
		}
		covered = !slices.ContainsFunc(events, keepsInvitations)
	})
	return covered, err
}

func (r *run) isOnSale(o *boxoffice.Office, at eventRef) bool {
	end := o.Seats().Facts(at.event).OffsaleAt
	return end == 0 || end > max(o.Seats().Now(), r.Until[at.group])
}
