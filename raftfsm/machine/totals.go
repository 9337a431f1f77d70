package machine

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/waitroom"
)

// Totals counts what is in a group's state. The directory, group 0, fills in only Charts and Events (the events that it has
// assigned to groups).
type Totals struct {
	Charts    int    `json:"charts"`
	Events    int    `json:"events"`
	Seats     uint64 `json:"seats"`
	Available uint64 `json:"available"`
	Held      uint64 `json:"held"`
	Booked    uint64 `json:"booked"`
	Blocked   uint64 `json:"blocked"`
	Holds     uint64 `json:"holds"`    // active ones
	Bookings  uint64 `json:"bookings"` // not cancelled
	Cancelled uint64 `json:"cancelled_bookings"`
	Keys      uint64 `json:"idempotency_keys"`
	Checkouts int    `json:"open_checkouts"` // those about which Usher must still ask the provider
	Rooms     int    `json:"waiting_rooms"`
	Tickets   uint64 `json:"tickets"`  // queue tickets given since the rooms opened
	Waiting   uint64 `json:"waiting"`  // people in line or in the lobby
	Admitted  uint64 `json:"admitted"` // admissions not used yet, and sessions
}

// TotalsOf returns the totals of a machine.
func TotalsOf(m Machine) Totals {
	switch m := m.(type) {
	case *Directory:
		return Totals{Charts: m.Dir.Charts(), Events: m.Dir.Len()}
	case *Seats:
		t := shardTotals(m.State)
		t.addRooms(m)
		return t
	}
	return Totals{}
}

func shardTotals(s *shard.State) Totals {
	t := Totals{Charts: s.Charts.Len(), Checkouts: s.CountOpenCheckouts()}
	for no := range uint32(s.Events()) {
		if s.Deleted(no) {
			continue
		}
		e := s.Head(no)
		t.Events++
		c := e.Counts()
		t.Seats += uint64(e.Seats())
		t.Available += uint64(c.Available)
		t.Held += uint64(c.Held)
		t.Booked += uint64(c.Booked)
		t.Blocked += uint64(c.Blocked)
		cancelled := s.CancelledBookings(no)
		t.Cancelled += uint64(cancelled)
		t.Bookings += uint64(e.Bookings() - cancelled)
		if !s.Archived(no) { // an archived event has neither keys nor holds
			t.Keys += uint64(s.Event(no).Keys())
			t.Holds += uint64(s.Event(no).ActiveHolds())
		}
	}
	return t
}

func (t *Totals) addRooms(m *Seats) {
	r := TotalsOfRooms(m.Rooms, m.Now())
	t.Rooms = r.Rooms
	t.Tickets = r.Joined
	t.Waiting = r.Lobby + r.Waiting
	t.Admitted = r.Unused + r.Shop
}

// RoomTotals holds sums over the waiting rooms of a group.
type RoomTotals struct {
	Rooms   int
	Joined  uint64 // queue tickets given since the rooms opened
	Lobby   uint64 // people who wait for the draw
	Waiting uint64 // people in line
	Unused  uint64 // admissions not used yet
	Shop    uint64 // sessions
	Minute  uint64 // admissions of the last 60 s
}

// TotalsOfRooms returns the sums over all rooms at the time now.
func TotalsOfRooms(rs *waitroom.Rooms, now int64) RoomTotals {
	t := RoomTotals{Rooms: rs.Len()}
	for no := range uint32(t.Rooms) {
		if left, archived := rs.Archived(no); archived {
			t.Joined += uint64(left.Joined)
			t.Waiting += uint64(left.Waiting)
			continue
		}
		info := rs.Room(no).Info(now)
		t.Joined += uint64(info.Joined)
		t.Lobby += uint64(info.InLobby)
		t.Waiting += uint64(info.Waiting + info.Deferred)
		t.Unused += uint64(info.Admitted)
		t.Shop += uint64(info.InShop)
		t.Minute += uint64(info.AdmittedMinute)
	}
	return t
}
