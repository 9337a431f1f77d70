package engine

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// The log lists places as codes: a seat's code is its number, and an area's code packs the area's number with a quantity.

type itemBuilder struct {
	ref     *catalog.Event
	in      ItemRequest // a copy, because a pointer would make every request escape to the heap
	found   []uint32    // the numbers of in.SeatIDs, kept by the item; nil if not looked up yet
	mode    Mode
	routed  bool // the engine chose the mode, so the request need not fit it
	accept  Accept
	orphans Orphans // empty leaves the policy to the event
	path    string
}

// build fills in an empty item, and returns its number of seats and standing places.
func (b *itemBuilder) build(it *inventory.Item) (people int, err error) {
	it.Event = b.ref.No
	if b.orphans != "" {
		it.Orphans = settings.OrphanPolicies[b.orphans]
	}
	it.IfGone, err = b.ifGone()
	if err != nil {
		return 0, err
	}

	it.Seats, people, err = b.places()
	if err != nil {
		return 0, err
	}
	if b.in.Best != nil {
		it.Best, err = b.best()
		if err != nil {
			return 0, err
		}
		people += b.in.Best.Quantity
		it.IfGone = inventory.GoneRefuse
	}
	switch {
	case people == 0 && b.ref.Settings.IsStock():
		return 0, b.invalid("counts", "is required")
	case people > MaxSeatsPerHold && b.ref.Settings.IsStock():
		return 0, b.invalid("counts", "%d units, at most %d are allowed", people, MaxSeatsPerHold)
	case people == 0:
		return 0, b.invalid("seat_ids", "is required, unless the request has best or areas")
	case people > MaxSeatsPerHold:
		return 0, b.invalid("seat_ids", "%d seats and places, at most %d are allowed", people, MaxSeatsPerHold)
	}

	if err := b.versions(it); err != nil {
		return 0, err
	}

	// A channel's key enters the log only as a hash.
	if b.in.ChannelKey != "" {
		if err := input.CheckText(b.path+"channel_key", b.in.ChannelKey); err != nil {
			return 0, err
		}
		it.Channel = settings.ChannelHash(b.ref.ID, b.in.ChannelKey)
	}
	return people, nil
}

func (b *itemBuilder) invalid(field, format string, args ...any) error {
	return input.Invalid(b.path+field, format, args...)
}

func (b *itemBuilder) ifGone() (inventory.IfGone, error) {
	switch b.accept {
	case "", AcceptSubstitute:
		if b.mode == ModeSkipLocked {
			return inventory.GoneReplace, nil
		}
		return inventory.GoneRefuse, nil
	case AcceptExact:
		return inventory.GoneRefuse, nil
	case AcceptSuggest:
		return inventory.GoneSuggest, nil
	}
	return 0, input.Invalid("accept", "%q is not one of exact, suggest, substitute", b.accept)
}

// places returns the seats' codes, followed by one code for each area.
func (b *itemBuilder) places() (codes []uint32, people int, err error) {
	if b.in.SeatIDs != nil && b.in.Best != nil {
		return nil, 0, b.invalid("best", "cannot be combined with seat_ids")
	}
	if len(b.in.SeatIDs) > 0 {
		codes, err = input.Seats(b.ref.Chart, b.in.SeatIDs, MaxSeatsPerHold, b.found)
		if err != nil {
			return nil, 0, input.WithPath(b.path, err)
		}
	}
	people = len(codes)
	if len(b.in.Areas) == 0 {
		return codes, people, nil
	}
	areas, err := areaCodes(b.ref, b.in.Areas, MaxSeatsPerHold, b.path)
	if err != nil {
		return nil, 0, err
	}
	return append(codes, areas...), people + int(inventory.People(areas)), nil
}

// areaCodes returns the codes in ascending order.
func areaCodes(ref *catalog.Event, wanted []AreaRequest, maxQuantity int, path string) ([]uint32, error) {
	areas := make([]uint32, 0, len(wanted))
	for i, a := range wanted {
		no, ok := ref.Chart.FindArea(a.AreaID)
		switch {
		case !ok:
			return nil, ref.UnknownArea(a.AreaID)
		case a.Quantity < 1 || a.Quantity > maxQuantity:
			field := fmt.Sprintf("areas[%d].quantity", i)
			if ref.Settings.IsStock() {
				field = "counts." + a.AreaID
			}
			return nil, input.Invalid(path+field, "%d is not between 1 and %d", a.Quantity, maxQuantity)
		}
		areas = append(areas, inventory.AreaCode(uint32(no), uint32(a.Quantity)))
	}

	slices.Sort(areas)
	for i := 1; i < len(areas); i++ {
		before, _, _ := inventory.SplitCode(areas[i-1])
		area, _, _ := inventory.SplitCode(areas[i])
		if area == before {
			return nil, input.Invalid(path+"areas", "area %s is listed twice", ref.Chart.Areas()[area].AreaID)
		}
	}
	return areas, nil
}

func (b *itemBuilder) versions(it *inventory.Item) error {
	if b.in.IfVersion != nil {
		it.Since = *b.in.IfVersion
		it.IfSince = true
	}

	hasVersions := b.in.Expected != nil || it.IfSince
	if !hasVersions {
		choseOptimistic := b.mode == ModeOptimistic && !b.routed
		acceptsOthers := b.accept != "" && b.accept != AcceptExact
		if choseOptimistic && acceptsOthers {
			return b.invalid("accept", "must be exact in mode optimistic")
		}
		return nil
	}

	// Versions apply only to named seats.
	if it.Best != nil || it.IfGone == inventory.GoneReplace {
		return b.invalid("expected", "cannot be combined with best or with substitutes")
	}
	if b.in.Expected == nil {
		return nil
	}
	return b.seatVersions(it)
}

func (b *itemBuilder) seatVersions(it *inventory.Item) error {
	it.Versions = make([]uint64, len(it.Seats))
	seats := len(it.Seats) - len(b.in.Areas)
	if len(b.in.Expected) != seats || len(b.in.Areas) > 0 {
		return b.invalid("expected", "has %d versions for %d seats; use if_version for areas", len(b.in.Expected), seats)
	}
	seen := make([]bool, seats)
	for i, expected := range b.in.Expected {
		no, inChart := b.ref.Chart.Find(expected.SeatID)
		at, requested := slices.BinarySearch(it.Seats, no)
		if !inChart || !requested || seen[at] {
			return b.invalid(fmt.Sprintf("expected[%d].seat_id", i), "%q is not one of seat_ids, or is listed twice", expected.SeatID)
		}
		seen[at] = true
		it.Versions[at] = expected.Version
	}
	return nil
}

// best converts the search. Its result numbers categories, sections and seats from 1, because 0 means any.
func (b *itemBuilder) best() (*seating.Best, error) {
	in := b.in.Best
	out := &seating.Best{Apart: in.Apart, AcrossAisle: in.AcrossAisle}

	// The accessible and companion seats are among Quantity.
	for _, field := range []struct {
		name     string
		value    int
		min, max int
		to       *uint16
	}{
		{"quantity", in.Quantity, 1, MaxSeatsPerHold, &out.Quantity},
		{"accessible", in.Accessible, 0, in.Quantity, &out.Accessible},
		{"companion", in.Companion, 0, in.Quantity - in.Accessible, &out.Companion},
	} {
		if field.value < field.min || field.value > field.max {
			return nil, b.invalid("best."+field.name, "%d is not between %d and %d", field.value, field.min, max(field.min, field.max))
		}
		*field.to = uint16(field.value)
	}
	if in.Apart && in.Quantity > inventory.MaxApart {
		return nil, b.invalid("best.quantity", "%d: a party that may sit apart has at most %d", in.Quantity, inventory.MaxApart)
	}

	seatMap := b.ref.Chart.Chart()
	if in.Category != "" {
		i := slices.IndexFunc(seatMap.Categories, func(c chart.Category) bool { return c.Name == in.Category })
		if i < 0 {
			return nil, b.invalid("best.category", "the chart has no category %q", in.Category)
		}
		out.Category = uint16(i + 1)
	}
	if in.Section != "" {
		i := slices.IndexFunc(seatMap.Sections, func(s chart.Section) bool { return s.Name == in.Section })
		if i < 0 {
			return nil, b.invalid("best.section", "the chart has no section %q", in.Section)
		}
		out.Section = uint16(i + 1)
	}
	return out, b.near(out)
}

func (b *itemBuilder) near(out *seating.Best) error {
	in := b.in.Best
	switch {
	case in.Near != "" && in.NearPoint != nil:
		return b.invalid("best.near", "must be a seat or a point, not both")
	case in.Near != "":
		no, ok := b.ref.Chart.Find(in.Near)
		if !ok {
			return &invalid.UnknownSeatError{SeatIDs: []string{in.Near}}
		}
		out.NearSeat = no + 1
	case in.NearPoint != nil:
		out.NearPoint = true
		out.X, out.Y = b.ref.Scale.ConvertNearest(in.NearPoint.X, in.NearPoint.Y)
	}
	return nil
}

func resolvePlaces(ref *catalog.Event, seatIDs []string, areas []AreaRequest) ([]uint32, error) {
	b := itemBuilder{ref: ref, in: ItemRequest{SeatIDs: seatIDs, Areas: areas}}
	codes, people, err := b.places()
	if people > MaxSeatsPerHold {
		return nil, b.invalid("seat_ids", "%d seats and places, at most %d are allowed", people, MaxSeatsPerHold)
	}
	return codes, err
}

func placesOf(ref *catalog.Event, codes []uint32) (ids []string, areas []AreaRequest) {
	return appendPlaces(make([]string, 0, len(codes)), ref, codes)
}

func appendPlaces(ids []string, ref *catalog.Event, codes []uint32) (_ []string, areas []AreaRequest) {
	// The event may have moved to another chart since ref was read.
	ref, codes = ref.Covering(codes)
	for _, code := range codes {
		if area, quantity, isArea := inventory.SplitCode(code); isArea {
			areas = append(areas, AreaRequest{AreaID: ref.Chart.Areas()[area].AreaID, Quantity: int(quantity)})
		} else {
			ids = append(ids, ref.Chart.ID(code))
		}
	}
	return ids, areas
}

func countsOf(eventID string, areas []AreaRequest) Counts {
	if len(areas) == 0 || !settings.IsStockID(eventID) {
		return nil
	}
	counts := make(Counts, len(areas))
	for _, a := range areas {
		counts[a.AreaID] = a.Quantity
	}
	return counts
}

// totalCounts adds up the units of all stocks. It returns nil if there are none.
func totalCounts(items []HoldItem) (total Counts) {
	for i := range items {
		if items[i].Counts == nil {
			continue
		}
		if total == nil {
			total = make(Counts)
		}
		for item, units := range items[i].Counts {
			total[item] += units
		}
	}
	return total
}
