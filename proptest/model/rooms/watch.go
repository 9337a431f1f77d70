package rooms

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/waitroom"
)

// Ticket states are ordered: in the lobby, waiting, admitted, in the shop, and then the final ones.

// watch compares successive readings of each room. It uses no model, and checks only the guarantees that always hold.
type watch struct{ rooms []watchedRoom }

type watchedRoom struct {
	tickets  []waitroom.TicketInfo
	info     waitroom.RoomInfo
	admitted []int64 // times of admissions
}

// check compares each room with its last reading. A room that is seen for the first time is only read.
func (w *watch) check(x *Run) error {
	for no := range x.models {
		if no == len(w.rooms) {
			w.rooms = append(w.rooms, watchedRoom{admitted: slices.Clone(x.models[no].Admissions)})
			w.rooms[no].read(x.rooms.Room(uint32(no)), x.now)
			continue
		}
		if err := w.rooms[no].check(x.rooms.Room(uint32(no)), x); err != nil {
			return fmt.Errorf("room %d: %w", no, err)
		}
	}
	return nil
}

func (w *watchedRoom) read(r *waitroom.Room, now int64) {
	w.info = r.Info(now)
	w.tickets = w.tickets[:0]
	for n := uint32(1); ; n++ {
		t, ok := r.Ticket(n, now)
		if !ok {
			return
		}
		w.tickets = append(w.tickets, t)
	}
}

func (w *watchedRoom) check(r *waitroom.Room, x *Run) error {
	was := watchedRoom{tickets: slices.Clone(w.tickets), info: w.info}
	w.read(r, x.now)
	if err := w.checkVersion(&was); err != nil {
		return err
	}
	var justAdmitted []int
	for i, t := range w.tickets {
		before := was.stateOf(i, &t)
		inside := t.State == waitroom.Admitted || t.State == waitroom.InShop
		switch {
		case before > waitroom.Waiting && t.State < before:
			return fmt.Errorf("ticket %d goes from state %d back to %d", i+1, before, t.State)
		case t.State == waitroom.Forgotten: // it has no place any more
		case before <= waitroom.Waiting && inside:
			justAdmitted = append(justAdmitted, i)
			w.admitted = append(w.admitted, x.now)
		case i < len(was.tickets) && was.tickets[i].Ordinal != 0 && was.tickets[i].Ordinal != t.Ordinal:
			return fmt.Errorf("a place in line may not change, but ticket %d had place %d and now has %d", i+1, was.tickets[i].Ordinal, t.Ordinal)
		}
	}
	if len(justAdmitted) == 0 {
		return nil
	}
	if err := w.checkLimits(x.now); err != nil {
		return err
	}
	return w.checkOrder(r, justAdmitted)
}

// stateOf returns the state of the ticket at index i in this reading. If t is newer, that is the state of the ticket that it has
// taken over, or else Waiting.
func (w *watchedRoom) stateOf(i int, t *waitroom.TicketInfo) waitroom.TicketState {
	if i < len(w.tickets) {
		return w.tickets[i].State
	}
	for _, old := range w.tickets {
		if t.Ordinal != 0 && old.Ordinal == t.Ordinal && old.Lane == t.Lane {
			return old.State
		}
	}
	return waitroom.Waiting
}

// checkVersion checks that every change increases the version, since readers rely on it.
func (w *watchedRoom) checkVersion(was *watchedRoom) error {
	changed := len(w.tickets) != len(was.tickets) || infoDiffers(&w.info, &was.info)
	for i := range min(len(w.tickets), len(was.tickets)) {
		a := w.tickets[i]
		b := was.tickets[i]
		// These fields depend on the seats, not on the room.
		a.Possible = false
		b.Possible = false
		a.Over = false
		b.Over = false
		changed = changed || a != b
	}
	missedChange := changed && w.info.Version == was.info.Version
	if missedChange || w.info.Version < was.info.Version {
		return fmt.Errorf("every change must increase the version, but something changed and it went from %d to %d", was.info.Version, w.info.Version)
	}
	return nil
}

func infoDiffers(a, b *waitroom.RoomInfo) bool {
	state := a.State != b.State || a.Phase != b.Phase || a.KeyNo != b.KeyNo || len(a.Events) != len(b.Events)
	pace := a.Pace != b.Pace || a.Pacing != b.Pacing || a.Config.Auto != b.Config.Auto
	limits := a.Config.MaxActive != b.Config.MaxActive || a.Config.NewPerMinute != b.Config.NewPerMinute || a.Config.Session != b.Config.Session
	if state || pace || limits {
		return true
	}
	if a.Channel != "" {
		return false // a channel's line only shows the general room's invitations
	}
	return a.Invitations != b.Invitations || a.Invited != b.Invited
}

func (w *watchedRoom) checkLimits(now int64) error {
	info := w.info
	if info.Phase == waitroom.Before || info.State == waitroom.Paused || info.State == waitroom.Closed {
		return fmt.Errorf("nobody may be admitted in phase %d, state %d", info.Phase, info.State)
	}
	if n := info.Admitted + info.InShop; n > info.Config.MaxActive {
		return fmt.Errorf("%d people are inside, but only %d may be", n, info.Config.MaxActive)
	}
	recent := 0
	for _, at := range w.admitted {
		if at > now-60_000 {
			recent++
		}
	}
	if recent > int(info.Config.NewPerMinute) {
		return fmt.Errorf("%d people were admitted within 60 s, but only %d may be", recent, info.Config.NewPerMinute)
	}
	return nil
}

// checkOrder checks that nobody was admitted before an earlier holder in the same lane, unless no seats are left for that holder.
func (w *watchedRoom) checkOrder(r *waitroom.Room, justAdmitted []int) error {
	last := map[uint8]uint64{}
	for _, i := range justAdmitted {
		last[w.tickets[i].Lane] = max(last[w.tickets[i].Lane], w.tickets[i].Ordinal)
	}
	for i, t := range w.tickets {
		if t.State == waitroom.Waiting && t.Possible && t.Ordinal < last[t.Lane] {
			return fmt.Errorf("place %d of lane %d was admitted, though ticket %d with the lower place %d still waits", last[t.Lane], t.Lane, i+1, t.Ordinal)
		}
	}
	return nil
}
