package machine

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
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
	Checkouts int    `json:"open_checkouts"` // payments about which Usher must still ask the provider
	Rooms     int    `json:"waiting_rooms"`
	Tickets   uint64 `json:"tickets"`  // queue tickets given since the rooms opened
	Waiting   uint64 `json:"waiting"`  // people in line or in the lobby, where they wait for the draw
	Admitted  uint64 `json:"admitted"` // admitted buyers, whether or not they have begun to shop
}

// TotalsOf returns the totals of a machine.
func TotalsOf(m Machine) Totals {
	switch m := m.(type) {
	case *Directory:
		return Totals{Charts: m.Dir.Charts(), Events: m.Dir.Len()}
	case *Seats:
		t := shardTotals(m.State, m.Office)
		addRooms(&t, m)
		return t
	}
	return Totals{}
}

func shardTotals(state *shard.State, office *boxoffice.Office) Totals {
	totals := Totals{Charts: state.Charts.Len(), Checkouts: state.CountOpenCheckouts()}
	for event := range uint32(state.Events()) {
		if state.Deleted(event) {
			continue
		}
		summary := state.Head(event) // an archived event has this too
		totals.Events++
		counts := summary.Counts()
		if office.IsCancelled(event) {
			counts.Blocked += counts.Available
			counts.Available = 0
		}
		totals.Seats += uint64(summary.Seats())
		totals.Available += uint64(counts.Available)
		totals.Held += uint64(counts.Held)
		totals.Booked += uint64(counts.Booked)
		totals.Blocked += uint64(counts.Blocked)
		cancelled := state.CancelledBookings(event)
		totals.Cancelled += uint64(cancelled)
		totals.Bookings += uint64(summary.Bookings() - cancelled)
		if !state.Archived(event) { // an archived event has neither idempotency keys nor holds
			totals.Keys += uint64(state.Event(event).Keys())
			totals.Holds += uint64(state.Event(event).ActiveHolds())
		}
	}
	return totals
}

func addRooms(t *Totals, m *Seats) {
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
	Waiting uint64
	Unused  uint64 // admissions not used yet
	Shop    uint64 // sessions: admitted buyers who have begun to shop
	Minute  uint64 // admissions of the last 60 s
}

// TotalsOfRooms returns the sums over all rooms at the time now.
func TotalsOfRooms(rooms *waitroom.Rooms, now int64) RoomTotals {
	totals := RoomTotals{Rooms: rooms.Len()}
	for room := range uint32(totals.Rooms) {
		if summary, archived := rooms.Archived(room); archived {
			totals.Joined += summary.Joined
			totals.Waiting += uint64(summary.Waiting)
			continue
		}
		info := rooms.Room(room).Info(now)
		totals.Joined += info.Joined
		totals.Lobby += uint64(info.InLobby)
		// Deferred people wait because their network has used up its share of admissions.
		totals.Waiting += uint64(info.Waiting + info.Deferred)
		totals.Unused += uint64(info.Admitted)
		totals.Shop += uint64(info.InShop)
		totals.Minute += uint64(info.AdmittedMinute)
	}
	return totals
}
