package crowd

import (
	"errors"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/tools/bench"
	"github.com/usherhq/usher/engine"
)

// This file judges a sale of usher bench crowd. It compares what the simulated people were told with the nodes' final state: nobody
// may have lost their position in the waiting room, no seat may be sold twice, and every live seat map must be right.

// outcome holds both sides of a finished sale: what people were told, and the nodes' state.
type outcome struct {
	// These fields come from the people.
	records   []personRecord
	maps      int // live seat maps that were compared with the true map
	wrongMaps int // compared maps that differed

	// These fields come from the nodes.
	room  engine.Room
	seats engine.SeatMap
}

// admitted returns how many people the waiting room has admitted. Nobody leaves the line in any other way.
func (o *outcome) admitted() int { return o.room.Joined - o.room.Waiting }

// checks holds the counts by which a report judges its sales.
type checks struct {
	bench.Audit
	Bookings      int `json:"bookings"`
	Rechecked     int `json:"rechecked_places"`
	LostPositions int `json:"lost_places"`
	Maps          int `json:"compared_maps"`
	WrongMaps     int `json:"wrong_maps"`
}

// add judges the seats, the maps and the positions of one sale, and adds the counts to c.
func (c *checks) add(o *outcome) {
	o.auditSeats(&c.Audit, engine.SeatBooked)
	c.Maps += o.maps
	c.WrongMaps += o.wrongMaps
	c.addPositions(o)
}

// addPositions counts the lost positions. The drawn positions must be the numbers from 1 to the size of the crowd, each once.
func (c *checks) addPositions(o *outcome) {
	// The room must have exactly one entry for each person.
	c.LostPositions += max(o.room.Joined-len(o.records), len(o.records)-o.room.Joined)

	// Each person must have a position of their own, and must have kept it.
	taken := make([]bool, len(o.records)+1)
	for _, r := range o.records {
		inRange := r.Drawn >= 1 && r.Drawn < len(taken)
		if !inRange || taken[r.Drawn] || !keptPosition(r, o.admitted()) {
			c.LostPositions++
		} else {
			taken[r.Drawn] = true
		}
		if r.Rechecked {
			c.Rechecked++
		}
		if r.Paid {
			c.Bookings++
		}
	}
}

// keptPosition reports whether a person kept the position that they got in the waiting room's draw. Everybody waits in one queue, and
// leaves it only by being admitted. admitted is the number of people who have left it so.
func keptPosition(r personRecord, admitted int) bool {
	if r.Moved { // two responses disagreed about the drawn position
		return false
	}
	if hadTurn := r.Drawn <= admitted; r.Paid != hadTurn { // everybody pays when their turn comes, and nobody before
		return false
	}
	if r.Rechecked { // the person fetched their position again at the end, and must have moved forward with the queue
		return r.Position == max(0, r.Drawn-admitted)
	}
	return true
}

// auditSeats adds to sum the seats that were granted twice, that were granted but do not have the wanted status, and that are
// held or booked without a buyer who knows it.
func (o *outcome) auditSeats(sum *bench.Audit, want engine.SeatStatus) {
	ledger := bench.NewEvent("", o.seats.Seats)
	for _, r := range o.records {
		for _, seat := range r.Seats {
			ledger.Grant(seat)
		}
	}

	// Compare the seats that people were granted with the seat map twice: with the seats that have the wanted status, and with all
	// seats that are held or booked. The worse result counts.
	againstWanted := ledger.Compare(&o.seats, func(s engine.SeatStatus) bool { return s == want })
	againstTaken := ledger.Compare(&o.seats, func(s engine.SeatStatus) bool { return s == engine.SeatHeld || s == engine.SeatBooked })
	sum.DoubleAllocations += againstWanted.DoubleAllocations
	sum.LostGrants += max(againstWanted.LostGrants, againstTaken.LostGrants)
}

// Verdict returns an error for any fault.
func (c checks) Verdict() error {
	return errors.Join(c.faults(), bench.Fault(c.Bookings == 0, "nothing was sold"))
}

func (c checks) faults() error {
	return errors.Join(c.Audit.Verdict(),
		bench.Fault(c.LostPositions > 0, "%s lost", cli.Counted(c.LostPositions, "place")),
		bench.Fault(c.WrongMaps > 0, "%s wrong at the end", cli.Counted(c.WrongMaps, "seat map")),
	)
}

func (c checks) print(t *cli.Term) {
	t.Printf("  %d bookings; lost places %d (%d fetched again); wrong maps %d of %d\n", c.Bookings, c.LostPositions, c.Rechecked, c.WrongMaps, c.Maps)
	c.PrintAudit(t, false)
}
