package seats

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// SearchRun is a random sale of a chart that is too large for the [Model]. The state machine keeps rankings from one search to
// the next. The run compares each result with that of [seating.Plan.FindBest] or [seating.Plan.Substitute], which start from nothing.
type SearchRun struct {
	property.Dice
	S       *shard.State
	Reached map[string]int

	spec     seating.PlanSpec
	now      int64
	charts   byte             // the number of charts stored, which stands in for their checksums
	requests []inventory.Item // the requests that come again and again, as in a real sale
	holds    []inventory.Granted
}

const searchEvents = 2

func PlaySearches(d property.Dice, spec *seating.PlanSpec, steps, checkEvery int) (*SearchRun, error) {
	x := &SearchRun{Dice: d, S: shard.New(), Reached: make(map[string]int), spec: *spec}
	x.now = x.S.Advance(runStart)
	chart, plan, err := x.putPlan(spec)
	for i := range searchEvents {
		var out shard.Result
		rules := inventory.Rules{Orphans: seating.Orphans(x.Roll(3))}
		x.S.Apply(x.now, &shard.CreateEvent{ID: fmt.Sprint("night-", i), Chart: chart, Plan: plan, Rules: rules}, &out)
		err = errors.Join(err, out.Err)
	}
	for range 1 + x.Roll(12) {
		x.requests = append(x.requests, x.request())
	}
	for step := 1; step <= steps && err == nil; step++ {
		if err = x.step(); err == nil && step%checkEvery == 0 {
			err = x.S.Check()
		}
		if err != nil {
			err = fmt.Errorf("step %d: %w", step, err)
		}
	}
	return x, err
}

func (x *SearchRun) putPlan(spec *seating.PlanSpec) (chart, plan [32]byte, err error) {
	put := func(doc []byte) [32]byte {
		x.charts++
		c := shard.ChartChunk{Sum: [32]byte{x.charts}, Blob: sha256.Sum256(doc), Seats: uint32(len(spec.Seats)), Size: uint32(len(doc)), Data: doc}
		err = errors.Join(err, x.S.PutChart(&c))
		return c.Sum
	}
	chart, plan = put([]byte("chart")), put(spec.Encode())
	return chart, plan, err
}

// step does one random thing. Commands other than searches may be refused: they only have to stir the seats.
func (x *SearchRun) step() error {
	var out shard.Result
	event := uint32(x.Roll(5) / 4)
	switch n := x.Roll(1000); {
	case n < 600:
		return x.claim(property.Pick(x.Dice, x.requests...))
	case n < 640:
		return x.claim(x.request())
	case n < 680:
		return x.claim(inventory.Item{Event: event, Seats: x.seats(event, 5), IfGone: inventory.GoneReplace, Channel: x.channel()})
	case n < 790:
		x.S.Apply(x.now, &shard.Hold{Event: event, Seats: x.seats(event, 4), TTL: x.ttl(), Holder: []byte("bob")}, &out)
	case n < 900:
		x.endHold()
	case n < 930:
		x.now = x.S.Advance(x.now + int64(x.Roll(2000)))
	case n < 935:
		x.S.Apply(x.now, &shard.Expire{Limit: uint32(1 + x.Roll(20))}, &out)
	case n < 965:
		x.S.Apply(x.now, &shard.Block{Event: event, Seats: x.seats(event, 12), Unblock: property.OneIn(x.Dice, 2)}, &out)
	case n < 980:
		no := byte(1 + x.Roll(2))
		x.S.Apply(x.now, &shard.Allot{Event: event, Seats: x.seats(event, 30), Name: []byte{'a' + no}, Hash: [16]byte{no}}, &out)
	case n < 982:
		x.S.Own(event).ChangeChannels(inventory.ChannelChanges{{Name: "b", End: true}})
	case n < 984:
		x.overrunRing(event)
	case n < 986:
		return x.growChart(event)
	case n < 988:
		b, err := property.Snapshot(x.S.Freeze())
		if err == nil {
			x.S, err = load(b)
		}
		return err
	default:
		x.S.Freeze()
	}
	return nil
}

func (x *SearchRun) ttl() int64 {
	return property.Pick[int64](x.Dice, 5_000, inventory.MaxTTL, inventory.MaxTTL)
}

func (x *SearchRun) channel() [16]byte {
	return [16]byte{property.Pick[byte](x.Dice, 0, 0, 0, 0, 0, 0, 1, 2)}
}

func (x *SearchRun) seats(event uint32, limit int) []uint32 {
	count := int(x.S.Event(event).Seats())
	first := x.Roll(count)
	if len(x.holds) > 0 && property.OneIn(x.Dice, 2) {
		first = min(int(property.Pick(x.Dice, x.holds...).Seats[0])+x.Roll(12), count-1)
	}
	return seatsFrom(first, min(1+x.Roll(limit), count-first))
}

func (x *SearchRun) request() inventory.Item {
	q := &seating.Best{Quantity: uint16(1 + x.Roll(6)), Apart: property.OneIn(x.Dice, 3), AcrossAisle: property.OneIn(x.Dice, 3)}
	if property.OneIn(x.Dice, 8) {
		q.Quantity = property.Pick(x.Dice, uint16(1+x.Roll(16)), uint16(58+x.Roll(8)))
	}
	if property.OneIn(x.Dice, 2) {
		q.Category = uint16(1 + x.Roll(int(x.spec.Categories)))
	}
	if property.OneIn(x.Dice, 4) {
		q.Section = uint16(1 + x.Roll(int(x.spec.Sections)))
	}
	switch near := x.Roll(len(x.spec.Seats)); x.Roll(5) {
	case 0:
		q.NearSeat = uint32(1 + near)
	case 1:
		q.NearPoint = true
		q.X = x.spec.Seats[near].X
		q.Y = property.Pick(x.Dice, x.spec.Seats[near].Y, seating.MaxCoordinate)
	}
	if property.OneIn(x.Dice, 6) {
		q.Accessible = uint16(x.Roll(2))
		q.Companion = min(uint16(x.Roll(3)), q.Quantity-q.Accessible)
	}
	return inventory.Item{Event: uint32(x.Roll(5) / 4), Best: q, Orphans: seating.Orphans(x.Roll(7) / 3), Channel: x.channel()}
}

// claim compares a claim's result and its early rejection with the plain search.
func (x *SearchRun) claim(it inventory.Item) error {
	c := &shard.Claim{Items: []inventory.Item{it}, TTL: x.ttl(), Holder: []byte("ann")}
	var early, out shard.Result
	refused := x.S.RefuseClaim(x.now, c, &early)

	x.S.EndExpired(x.now, it.Event)
	e := x.S.Event(it.Event)
	free := seating.SeatSet(e.FreeForKey(it.Channel))
	policy := max(e.Rules().Orphans, it.Orphans)
	var want []uint32
	if it.Best != nil {
		want, _ = e.Plan().FindBest(it.Best, free, policy, nil)
	} else {
		want, _ = e.Plan().Substitute(it.Seats, free, policy, &seating.Buffers{})
	}

	x.S.Apply(x.now, c, &out)
	namedSeatsFree := it.Best == nil && slices.Equal(want, it.Seats)
	switch {
	case refused && early.Err != out.Err:
		return fmt.Errorf("%+v, %+v: rejected early with %v, but the result is %v", it, it.Best, early.Err, out.Err)
	case out.Err == inventory.ErrUnknownChannel, namedSeatsFree && out.Err != nil:
		return nil // no search was involved in this rejection
	case want == nil && out.Err == inventory.ErrSeatsUnavailable:
		x.Reached["nothing found"]++
		if refused && it.Best != nil && e.Counts().Available >= uint32(it.Best.Quantity) {
			x.Reached["rejected early although seats are left"]++
		}
		return nil
	case out.Err != nil || !slices.Equal(out.Granted[0].Seats, want):
		return fmt.Errorf("%+v, %+v, policy %d: got %+v, %v, want %v", it, it.Best, policy, out.Granted, out.Err, want)
	}
	x.holds = append(x.holds, out.Granted[0])
	x.Reached["found"]++
	for what, is := range map[string]bool{
		"found in pieces":          !e.ChartHasChanged() && int(want[len(want)-1]-want[0]) >= len(want),
		"found for a channel":      e.ChannelIn(want) != 0,
		"found in a changed chart": e.ChartHasChanged(),
	} {
		if is {
			x.Reached[what]++
		}
	}
	return nil
}

func (x *SearchRun) endHold() {
	if len(x.holds) == 0 {
		return
	}
	var out shard.Result
	h := property.Pick(x.Dice, x.holds...)
	if property.OneIn(x.Dice, 2) {
		x.S.Apply(x.now, &shard.Release{Event: h.Event, Hold: h.Hold}, &out)
		return
	}
	x.S.Apply(x.now, &shard.Book{Event: h.Event, Hold: h.Hold}, &out)
	if out.Err == nil && property.OneIn(x.Dice, 2) {
		x.S.Apply(x.now, &shard.Cancel{Event: h.Event, Booking: out.Number}, &out)
	}
}

// overrunRing makes so many changes that the event's ring of recent changes loses the first ones, so that a cached ranking cannot
// catch up from it.
func (x *SearchRun) overrunRing(event uint32) {
	x.endHold()
	x.endHold()
	var out shard.Result
	seats := x.seats(event, 12)
	until := x.S.Event(event).Version() + 5000
	// Each command but the first changes a seat. The limit on i ends the loop if a mutant changes none.
	for i := 0; i <= 5000 && out.Err == nil && x.S.Event(event).Version() < until; i++ {
		x.S.Apply(x.now, &shard.Block{Event: event, Seats: seats, Unblock: i%2 == 1}, &out)
	}
}

func (x *SearchRun) growChart(event uint32) error {
	e := x.S.Event(event)
	if e.ChartHasChanged() {
		return nil
	}
	spec := x.spec
	old := int(e.Seats())
	row := make([]seating.PlanSeat, 1+x.Roll(70))
	for i := range row {
		row[i] = seating.PlanSeat{Row: i == 0, X: int32(i), Y: spec.FocalY}
	}
	kept := old
	if st := e.Status(uint32(old - 1)); st == inventory.Available || st == inventory.Blocked {
		kept--
	}
	spec.Seats = append(row, spec.Seats[:kept]...)

	// The old seats keep their numbers, and the new row gets the numbers after them.
	spec.Numbers = seating.NumbersOf(uint32(old+len(row)), append(seatsFrom(old, len(row)), seatsFrom(0, kept)...))
	chart, plan, err := x.putPlan(&spec)
	return errors.Join(err, x.S.ChangeChart(x.now, event, &inventory.ChartChange{Chart: chart, Sum: plan}, nil, &shard.Result{}))
}

// DrawHall returns a random plan of up to about this many seats. Rows may be longer than a word of 64 seats.
func DrawHall(d property.Dice, seats int) *seating.PlanSpec {
	s := &seating.PlanSpec{Categories: 3, Sections: 4, FocalX: int32(d.Roll(30)), FocalY: int32(d.Roll(30))}

	// For special, tables and aisles, a value of n means once in n times.
	longest := property.Pick(d, 6, 20, 20, 150)
	special := property.Pick(d, 4, 30, 1000)
	tables := property.Pick(d, 4, 1000)
	aisles := property.Pick(d, 8, 200)
	grid := property.Pick[int32](d, 3, 1000, 1000) // a small grid has many equal distances
	for y, total := int32(0), 1+seats/2+d.Roll(seats/2); len(s.Seats) < total; y++ {
		seat := seating.PlanSeat{Y: y % grid, Section: uint16(4 * len(s.Seats) / total), Category: uint16(d.Roll(3))}
		isTable := property.OneIn(d, tables)
		length := 1 + d.Roll(longest)
		if isTable {
			length = 1 + d.Roll(6)
		}
		for i := range length {
			seat.Row = i == 0
			seat.Whole = isTable && i == 0
			seat.X = int32(i) % grid
			seat.Aisle = i > 0 && !isTable && property.OneIn(d, aisles)
			seat.Accessible, seat.Companion = property.OneIn(d, special), property.OneIn(d, special)
			if property.OneIn(d, aisles) {
				seat.Category = uint16(d.Roll(3))
			}
			s.Seats = append(s.Seats, seat)
		}
	}
	return s
}
