package engine

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// itemBuilder converts an ItemRequest to the log's form.
type itemBuilder struct {
	ref     *eventRef
	in      ItemRequest // a pointer would make every request escape to the heap
	found   []uint32    // the result of chart.Index.FindAll for in.SeatIDs, which the item keeps; nil: they are not found yet
	mode    Mode
	routed  bool // the router chose the mode, so the request cannot contradict it
	accept  Accept
	orphans Orphans
	path    string // of the item in the request, with a final dot
}

func (b *itemBuilder) bad(field, format string, args ...any) error {
	return &InvalidError{b.path + field, fmt.Sprintf(format, args...)}
}

// build sets an empty item, and returns its number of seats and places.
func (b *itemBuilder) build(it *inventory.Item) (people int, err error) {
	if it.Event = b.ref.no; b.orphans != "" {
		it.Orphans = orphanPolicies[b.orphans]
	}
	if it.IfGone, err = b.fan(); err != nil {
		return 0, err
	}
	if it.Seats, people, err = b.places(); err != nil {
		return 0, err
	}
	if b.in.Best != nil {
		if it.Best, err = b.best(); err != nil {
			return 0, err
		}
		people += b.in.Best.Quantity
		it.IfGone = inventory.GoneRefuse // a search for the best seats has no substitutes
	}
	switch {
	case people == 0:
		return 0, b.bad("seat_ids", "is required, or best, or areas")
	case people > MaxSeatsPerHold:
		return 0, b.bad("seat_ids", "%d seats and places, at most %d are possible", people, MaxSeatsPerHold)
	}
	if err := b.versions(it); err != nil {
		return 0, err
	}
	if b.in.ChannelKey != "" {
		if err := checkText(b.path+"channel_key", b.in.ChannelKey); err != nil {
			return 0, err
		}
		it.Channel = channelHash(b.ref.id, b.in.ChannelKey)
	}
	return people, nil
}

// fan returns what the claim does if seats are taken: what the caller accepts, or else the mode's default.
func (b *itemBuilder) fan() (inventory.IfGone, error) {
	switch b.accept {
	case "", AcceptSubstitute:
		if b.mode == ModeSkipLocked {
			return inventory.GoneReplace, nil
		}
		return inventory.GoneRefuse, nil // the caller accepts substitutes, but this mode takes none
	case AcceptExact:
		return inventory.GoneRefuse, nil
	case AcceptSuggest:
		return inventory.GoneSuggest, nil
	}
	return 0, &InvalidError{"accept", fmt.Sprintf("%q is not one of exact, suggest, substitute", b.accept)}
}

// places returns the codes of the seats and areas in the log.
func (b *itemBuilder) places() (codes []uint32, people int, err error) {
	if b.in.SeatIDs != nil && b.in.Best != nil {
		return nil, 0, b.bad("best", "is instead of seat_ids")
	}
	if len(b.in.SeatIDs) > 0 {
		codes, err = b.ref.resolveFound(b.in.SeatIDs, MaxSeatsPerHold, b.found)
		if err != nil {
			return nil, 0, withPath(b.path, err)
		}
	}
	if people = len(codes); len(b.in.Areas) == 0 {
		return codes, people, nil
	}
	areas := make([]uint32, 0, len(b.in.Areas))
	for i, a := range b.in.Areas {
		no, ok := b.ref.chart.FindArea(a.AreaID)
		switch {
		case !ok:
			return nil, 0, fmt.Errorf("%w: %s", ErrUnknownArea, a.AreaID)
		case a.Quantity < 1 || a.Quantity > MaxSeatsPerHold:
			return nil, 0, b.bad(fmt.Sprintf("areas[%d].quantity", i), "%d is not between 1 and %d", a.Quantity, MaxSeatsPerHold)
		}
		areas = append(areas, inventory.AreaCode(uint32(no), uint32(a.Quantity)))
		people += a.Quantity
	}
	slices.Sort(areas)
	for i := 1; i < len(areas); i++ {
		before, _, _ := inventory.SplitCode(areas[i-1])
		if a, _, _ := inventory.SplitCode(areas[i]); a == before {
			return nil, 0, b.bad("areas", "area %s twice", b.ref.chart.Areas()[a].AreaID)
		}
	}
	return append(codes, areas...), people, nil
}

// versions sets the versions at which the caller read the seats.
func (b *itemBuilder) versions(it *inventory.Item) error {
	if b.in.IfVersion != nil {
		it.Since, it.IfSince = *b.in.IfVersion, true
	}
	reads := b.in.Expected != nil || it.IfSince
	switch {
	case b.mode == ModeOptimistic && !b.routed && !reads && b.accept != "" && b.accept != AcceptExact:
		return b.bad("accept", "mode optimistic takes what was read, or nothing")
	case reads && (it.Best != nil || it.IfGone == inventory.GoneReplace):
		return b.bad("expected", "what was read is exactly what is taken: not with best, nor with substitutes")
	case b.in.Expected == nil:
		return nil
	}
	it.Versions = make([]uint64, len(it.Seats))
	seats := len(it.Seats) - len(b.in.Areas)
	if len(b.in.Expected) != seats || len(b.in.Areas) > 0 {
		return b.bad("expected", "%d versions of %d seats; areas go with if_version", len(b.in.Expected), seats)
	}
	known := make([]bool, seats)
	for i, x := range b.in.Expected {
		no, ok := b.ref.chart.Find(x.SeatID)
		at, among := slices.BinarySearch(it.Seats, no)
		if !ok || !among || known[at] {
			return b.bad(fmt.Sprintf("expected[%d].seat_id", i), "%q is not one of seat_ids, or is there twice", x.SeatID)
		}
		known[at], it.Versions[at] = true, x.Version
	}
	return nil
}

func (b *itemBuilder) best() (*seating.Best, error) {
	in := b.in.Best
	out := &seating.Best{Apart: in.Apart, AcrossAisle: in.AcrossAisle}
	for _, f := range []struct {
		name     string
		v        int
		min, max int
		to       *uint16
	}{
		{"quantity", in.Quantity, 1, MaxSeatsPerHold, &out.Quantity},
		{"accessible", in.Accessible, 0, in.Quantity, &out.Accessible},
		{"companion", in.Companion, 0, in.Quantity - in.Accessible, &out.Companion},
	} {
		if f.v < f.min || f.v > f.max {
			return nil, b.bad("best."+f.name, "%d is not between %d and %d", f.v, f.min, max(f.min, f.max))
		}
		*f.to = uint16(f.v)
	}
	if in.Apart && in.Quantity > inventory.MaxApart {
		return nil, b.bad("best.quantity", "%d: a party that may sit apart has at most %d", in.Quantity, inventory.MaxApart)
	}
	c := b.ref.chart.Chart()
	if in.Category != "" {
		i := slices.IndexFunc(c.Categories, func(x chart.Category) bool { return x.Name == in.Category })
		if i < 0 {
			return nil, b.bad("best.category", "the chart has no category %q", in.Category)
		}
		out.Category = uint16(i + 1)
	}
	if in.Section != "" {
		i := slices.IndexFunc(c.Sections, func(x chart.Section) bool { return x.Name == in.Section })
		if i < 0 {
			return nil, b.bad("best.section", "the chart has no section %q", in.Section)
		}
		out.Section = uint16(i + 1)
	}
	return out, b.near(out)
}

func (b *itemBuilder) near(out *seating.Best) error {
	in := b.in.Best
	switch {
	case in.Near != "" && in.NearPoint != nil:
		return b.bad("best.near", "is a seat or a point")
	case in.Near != "":
		no, ok := b.ref.chart.Find(in.Near)
		if !ok {
			return &UnknownSeatError{[]string{in.Near}}
		}
		out.NearSeat = no + 1
	case in.NearPoint != nil:
		out.NearPoint = true
		out.X, out.Y = b.ref.scale.ConvertNearest(in.NearPoint.X, in.NearPoint.Y)
	}
	return nil
}

// resolve converts up to limit seat ids to numbers in ascending order.
func (ref *eventRef) resolve(ids []string, limit int) ([]uint32, error) {
	return ref.resolveFound(ids, limit, nil)
}

// resolveFound is resolve in the memory of seats, which has the result of chart.Index.FindAll for the ids, or is nil.
func (ref *eventRef) resolveFound(ids []string, limit int, seats []uint32) ([]uint32, error) {
	if len(ids) == 0 || len(ids) > limit {
		return nil, &InvalidError{"seat_ids", fmt.Sprintf("%d seats, 1…%d are possible", len(ids), limit)}
	}
	if seats == nil {
		seats = make([]uint32, len(ids))
		ref.chart.FindAll(ids, seats)
	}
	var unknown []string
	for i, n := range seats {
		if n == chart.NoSeat {
			unknown = append(unknown, ids[i])
		}
	}
	if unknown != nil {
		return nil, &UnknownSeatError{unknown}
	}
	if !slices.IsSorted(seats) {
		slices.Sort(seats)
	}
	for i := 1; i < len(seats); i++ {
		if seats[i] == seats[i-1] {
			id := ref.chart.ID(seats[i])
			first := slices.Index(ids, id)
			return nil, &InvalidError{fmt.Sprintf("seat_ids[%d]", first+1+slices.Index(ids[first+1:], id)), fmt.Sprintf("seat %s twice", id)}
		}
	}
	return seats, nil
}
