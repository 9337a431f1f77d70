package erasures

import (
	"context"
	"encoding/binary"
	"slices"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// line is a waiting room's line that has contacts: the addresses at which people in a ballot are told of their turn.
type line struct {
	eventRef // any of its events
	room     uint32
	index    int // in its family, which is all lines of one waiting room
	events   []uint32
}

func appendLine(lines []line, rs *waitroom.Rooms, g int, no uint32) []line {
	if _, archived := rs.Archived(no); archived || rs.Room(no).LastContact() == 0 { // a room with contacts is not evicted
		return lines
	}
	events := rs.Room(no).Info(0).Events
	return append(lines, line{eventRef: eventRef{g, events[0]}, room: no, index: slices.Index(rs.Family(events[0]), no), events: events})
}

func (l *line) find(ctx context.Context, c cluster, matches func(room *waitroom.Room, n uint32) bool) (items []group.EraseItem, _ error) {
	view := func(g int, f func(*waitroom.Room)) error {
		return c.viewRooms(g, func(rs *waitroom.Rooms) { f(rs.Room(l.room)) })
	}
	err := walk(ctx, l.group, view, (*waitroom.Room).LastContact, func(room *waitroom.Room, n uint32) {
		if room.Contact(n) != nil && matches(room, n) {
			items = append(items, group.EraseItem{Kind: group.EraseContact, Number: waitroom.TicketSubject(l.index, n)})
		}
	})
	return items, err
}

func (r *run) eraseContacts(ctx context.Context, g int, events []eventRef) error {
	var lines []line
	seen := make(map[uint32]bool)
	for _, at := range events {
		if err := r.viewRooms(g, func(rs *waitroom.Rooms) {
			for _, no := range rs.Family(at.event) {
				if !seen[no] {
					lines = appendLine(lines, rs, g, no)
					seen[no] = true
				}
			}
		}); err != nil {
			return err
		}
	}
	for i := range lines {
		if err := r.eraseInLine(ctx, &lines[i]); err != nil {
			return err
		}
	}
	return nil
}

// eraseInLine erases a line's contacts. The erasure of an event spares people who also wait for another event that is still on sale.
func (r *run) eraseInLine(ctx context.Context, l *line) error {
	searched := func(event uint32) bool { return r.searches(eventRef{l.group, event}) }
	spared := make(map[uint32]bool)
	if err := r.viewOffice(l.group, func(o *boxoffice.Office) {
		for _, event := range l.events {
			spared[event] = r.Kind == directory.OfEvent && !searched(event) && r.isOnSale(o, eventRef{l.group, event})
		}
	}); err != nil {
		return err
	}

	var notes []directory.ErasedRecord
	items, err := l.find(ctx, r, func(room *waitroom.Room, n uint32) bool {
		ticket, _ := room.Admission(n)
		contact := room.Contact(n)
		tag := binary.LittleEndian.Uint64(ticket.Entrant[:])
		note := eventRef{l.group, l.room}.record(group.EraseContact, n) // a note names the room, because a room's events can change
		if !r.owns([]byte(contact.Holder), contact.Email) && !slices.Contains(r.noted[note], tag) {
			return false
		}
		wanted := room.WantedEvents(n)
		stillWaits := slices.ContainsFunc(wanted, func(event uint32) bool { return spared[event] })
		if stillWaits || !slices.ContainsFunc(wanted, searched) {
			return false
		}
		note.Tag = tag
		notes = append(notes, note)
		return true
	})

	// Note the contacts first, so that the erasure can be repeated after a restore.
	for some := range slices.Chunk(notes, directory.MaxErasedRecords) {
		if err == nil && r.takesNotes() {
			err = r.commit(ctx, directoryGroup, &directory.NoteErased{ID: r.ID, Records: some})
		}
	}
	if err != nil {
		return err
	}
	return r.erase(ctx, l.eventRef, items)
}

// ExpireContacts starts the job that removes a group's contacts once all the events that they wait for have ended or were cancelled.
// A ticket whose turn never comes would keep its contact forever. The end of the sale is too early, since a sale can resume.
func (s *Service) ExpireContacts(term *jobs.Runner, g int) {
	swept := make(map[uint32][]uint32) // by room, the events that had ended at its last sweep
	term.Poll(time.Minute, func() time.Duration {
		var lines []line
		_ = s.viewRooms(g, func(rs *waitroom.Rooms) { // a halted replica has none
			for no := range uint32(rs.Len()) {
				if _, archived := rs.Archived(no); !archived {
					lines = appendLine(lines, rs, g, no)
				}
			}
		})
		for _, l := range lines {
			ended := s.endedEvents(&l)
			if slices.Equal(ended, swept[l.room]) {
				continue
			}
			if err := s.expireInLine(term.Context(), &l, ended); err != nil {
				s.Logger.Debug("usher: could not remove the addresses of an ended ballot; retrying", "group", g, "err", err)
				break
			}
			swept[l.room] = ended
		}
		return jobs.Never
	})
}

func (s *Service) endedEvents(l *line) (ended []uint32) {
	_ = s.viewOffice(l.group, func(o *boxoffice.Office) { // a halted replica has none
		for _, no := range l.events {
			if hasEnded(o, no) {
				ended = append(ended, no)
			}
		}
	})
	return ended
}

func hasEnded(o *boxoffice.Office, event uint32) bool {
	seats := o.Seats()
	if seats.Archived(event) || seats.Deleted(event) {
		return true
	}
	return o.IsCancelled(event) || seats.NewestNews(event).Kind == inventory.NewsEventEnded
}

func (s *Service) expireInLine(ctx context.Context, l *line, ended []uint32) error {
	items, err := l.find(ctx, s, func(room *waitroom.Room, n uint32) bool {
		for _, event := range room.WantedEvents(n) {
			if !slices.Contains(ended, event) {
				return false
			}
		}
		return true
	})
	for some := range slices.Chunk(items, group.MaxErase) {
		if err == nil {
			err = s.commit(ctx, l.group, &group.Erase{Event: l.event, Items: some})
		}
	}
	return err
}
