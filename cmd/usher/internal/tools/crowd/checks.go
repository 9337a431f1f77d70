package crowd

import (
	"errors"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/tools/bench"
	"github.com/usherhq/usher/engine"
)

// outcome holds both sides of a finished sale: what people were told, and the nodes' state.
type outcome struct {
	records   []personRecord
	maps      int // live seat maps that were compared with the true map
	wrongMaps int // compared maps that differed

	room  engine.Room
	seats engine.SeatMap
}

// admitted counts the people who have left the line, which nobody does except by admission.
func (o *outcome) admitted() int { return o.room.Joined - o.room.Waiting }

type checks struct {
	bench.Audit
	Bookings      int `json:"bookings"`
	Rechecked     int `json:"rechecked_places"`
	LostPositions int `json:"lost_places"`
	Maps          int `json:"compared_maps"`
	WrongMaps     int `json:"wrong_maps"`
}

func (c *checks) add(o *outcome) {
	o.auditSeats(&c.Audit, engine.SeatBooked)
	c.Maps += o.maps
	c.WrongMaps += o.wrongMaps
	c.addPositions(o)
}

// addPositions counts the lost positions. The drawn positions must be 1 to the size of the crowd, each once.
func (c *checks) addPositions(o *outcome) {
	c.LostPositions += max(o.room.Joined-len(o.records), len(o.records)-o.room.Joined)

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

// keptPosition reports whether a person kept the drawn position. Everybody waits in one line, and leaves it only by admission.
func keptPosition(r personRecord, admitted int) bool {
	if r.Moved {
		return false
	}
	if hadTurn := r.Drawn <= admitted; r.Paid != hadTurn { // everybody pays when their turn comes, and nobody before
		return false
	}
	if r.Rechecked { // the person must have moved forward with the line
		return r.Position == max(0, r.Drawn-admitted)
	}
	return true
}

// auditSeats counts the seats that were granted twice, that lack the wanted status, or that are taken without a buyer who knows it.
func (o *outcome) auditSeats(sum *bench.Audit, want engine.SeatStatus) {
	ledger := bench.NewEvent("", o.seats.Seats)
	for _, r := range o.records {
		for _, seat := range r.Seats {
			ledger.Grant(seat)
		}
	}

	againstWanted := ledger.Compare(&o.seats, func(s engine.SeatStatus) bool { return s == want })
	againstTaken := ledger.Compare(&o.seats, func(s engine.SeatStatus) bool { return s == engine.SeatHeld || s == engine.SeatBooked })
	sum.DoubleAllocations += againstWanted.DoubleAllocations
	sum.LostGrants += max(againstWanted.LostGrants, againstTaken.LostGrants)
}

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
