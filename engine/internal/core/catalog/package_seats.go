package catalog

import (
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/shard/seating"
)

// This file decides which seats and areas a package sells. A package is several events of a series, its nights, that are sold
// together with the same seat; a span is a package without a name or prices of its own. The nights may have different charts. So
// their seats and areas are matched by id, and numbered as on the first night.

// packageSeats says which seats and areas a package sells: those that all nights have, at the same price.
type packageSeats struct {
	seats   seating.SeatSet
	areas   []bool          // by the area's number
	numbers [][]uint32      // by night: each seat's number on that night; nil if they are those of the first night
	offered map[string]bool // by category of the first night: some of its seats or areas are sold
	gaps    map[string]bool // by category of the first night: some of its seats are not sold
}

// seats returns what the package sells. It is worked out on first use.
func (p *Package) seats() *packageSeats {
	p.matching.Do(func() { p.matched = p.matchSeats() })
	return p.matched
}

// matchSeats compares the charts and prices of all nights.
func (p *Package) matchSeats() *packageSeats {
	first := p.Nights[0].Chart

	// A span whose nights are all alike sells everything. Each claim has a span of its own, so this case must not scan the chart.
	isUnlike := func(ref *Event) bool { return !ref.NumbersSeatsLike(p.Nights[0]) }
	if p.IsSpan() && !slices.ContainsFunc(p.Nights, isUnlike) {
		areas := slices.Repeat([]bool{true}, len(first.Areas()))
		return &packageSeats{seats: seating.AllSeats(uint32(first.Len())), areas: areas, numbers: make([][]uint32, len(p.Nights))}
	}

	// Find the nights that must be compared with the first: those with another chart or other prices. Most nights need no scan.
	m := &packageSeats{seats: seating.NewSeatSet(uint32(first.Len())), numbers: make([][]uint32, len(p.Nights)), offered: map[string]bool{}, gaps: map[string]bool{}}
	distinct := []int{0}
	for i, ref := range p.Nights {
		if twin := slices.IndexFunc(p.Nights, ref.NumbersSeatsLike); p.IsSpan() && twin < i {
			m.numbers[i] = m.numbers[twin] // a span matches no prices, so one scan for each chart is enough
		} else if !ref.NumbersSeatsLike(p.Nights[0]) {
			distinct = append(distinct, i)
			m.numbers[i] = make([]uint32, first.Len())
		} else if slices.ContainsFunc(first.Chart().Categories, func(c chart.Category) bool { return p.samePrice(i, c.Name, c.Name) != p.samePrice(0, c.Name, c.Name) }) {
			distinct = append(distinct, i)
		}
	}

	// A seat is sold if each of these nights has it at the same price. The scan also records the seat's number on each night.
	for position := range uint32(first.Shown().Len()) {
		seat := first.Number(position)
		category := first.Category(seat)
		unsoldOnNight := func(i int) bool {
			x := p.Nights[i].Chart
			there := seat
			found := true
			if m.numbers[i] != nil {
				there, found = x.Find(first.ID(seat))
				m.numbers[i][seat] = there
			}
			return !found || !p.samePrice(i, category, x.Category(there))
		}
		if slices.ContainsFunc(distinct, unsoldOnNight) {
			m.gaps[category] = true
		} else {
			m.offered[category] = true
			m.seats.Add(seat)
		}
	}

	// The same applies to an area.
	for _, a := range first.Areas() {
		sold := !slices.ContainsFunc(distinct, func(i int) bool {
			there, found := p.Nights[i].Chart.FindArea(a.AreaID)
			return !found || !p.samePrice(i, a.Category, p.Nights[i].Chart.Areas()[there].Category)
		})
		m.areas = append(m.areas, sold)
		m.offered[a.Category] = m.offered[a.Category] || sold
	}
	return m
}

// samePrice reports whether a category of the first night and one of Nights[i] are both sold, and cost
// the same for all ticket types. A span sells any pair, because each of its nights has its own prices.
func (p *Package) samePrice(i int, category, other string) bool {
	if p.IsSpan() {
		return true
	}
	a := p.Nights[0].Prices.Packages[p.Name]
	b := p.Nights[i].Prices.Packages[p.Name]
	price, same := a.Prices[category]
	same = same && price == b.Prices[other]
	if i == 0 {
		return same
	}
	for name := range a.TicketTypes {
		x, _ := a.Price(category, name)
		y, _ := b.Price(other, name)
		same = same && x == y
	}
	return same
}

// Sells reports whether the package sells a seat or, if seatID is empty, the places of an area.
func (p *Package) Sells(seatID, areaID string) bool {
	if seatID == "" {
		no, found := p.Nights[0].Chart.FindArea(areaID)
		return found && p.seats().areas[no]
	}
	no, found := p.Nights[0].Chart.Find(seatID)
	return found && p.seats().seats.Has(no)
}

// Seats returns the seats that the package sells. The caller owns the result.
func (p *Package) Seats() seating.SeatSet { return slices.Clone(p.seats().seats) }

// Categories returns, for a category of the first night, the name of a category with the same prices on each night. It returns nil
// if nothing of the category is sold. It is only for named packages.
func (p *Package) Categories(category string) (names []string) {
	for i := 0; i < len(p.Nights) && p.seats().offered[category]; i++ {
		name := category
		if all := p.Nights[i].Chart.Chart().Categories; !p.samePrice(i, category, name) {
			name = all[slices.IndexFunc(all, func(c chart.Category) bool { return p.samePrice(i, category, c.Name) })].Name
		}
		names = append(names, name)
	}
	return names
}

// IsUniform reports whether all nights number their seats alike, and the package sells all seats of a category. An empty category
// means the whole chart.
func (p *Package) IsUniform(category string) bool {
	m := p.seats()
	sellsAll := !m.gaps[category] && (category != "" || len(m.gaps) == 0)
	return sellsAll && !slices.ContainsFunc(m.numbers, func(own []uint32) bool { return own != nil })
}

// Intersect removes from seats, which are numbered as on the first night, those that are not in ofNight, which is numbered as on
// Nights[i].
func (p *Package) Intersect(seats seating.SeatSet, i int, ofNight seating.SeatSet) {
	numbers := p.seats().numbers[i]
	if numbers == nil {
		seats.And(ofNight)
	}
	for seat, there := range numbers {
		if seats.Has(uint32(seat)) && !ofNight.Has(there) {
			seats.Remove(uint32(seat))
		}
	}
}
