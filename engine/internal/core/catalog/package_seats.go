package catalog

import (
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/shard/seating"
)

// The nights of a package may have different charts. Their seats and areas are matched by id, and numbered as on the first night.

// packageSeats says which seats and areas a package sells: those that all nights have, at the same price.
type packageSeats struct {
	seats   seating.SeatSet
	areas   []bool
	numbers [][]uint32 // by night: each seat's number there; nil: as on the first night
	// These are by category of the first night: whether some of its seats or areas are sold, and whether some of its seats are not.
	offered, gaps map[string]bool
}

func (p *Package) seats() *packageSeats {
	p.matching.Do(func() { p.matched = p.matchSeats() })
	return p.matched
}

func (p *Package) matchSeats() *packageSeats {
	first := p.Nights[0].Chart
	isUnlike := func(ref *Event) bool { return !ref.NumbersSeatsLike(p.Nights[0]) }
	if p.IsSpan() && !slices.ContainsFunc(p.Nights, isUnlike) { // each claim has a span of its own, so it must not scan the chart
		areas := slices.Repeat([]bool{true}, len(first.Areas()))
		return &packageSeats{seats: seating.AllSeats(uint32(first.Len())), areas: areas, numbers: make([][]uint32, len(p.Nights))}
	}
	m := &packageSeats{seats: seating.NewSeatSet(uint32(first.Len())), numbers: make([][]uint32, len(p.Nights)), offered: map[string]bool{}, gaps: map[string]bool{}}
	distinct := []int{0} // most nights are like the first, and need no scan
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
	for position := range uint32(first.Shown().Len()) {
		seat := first.Number(position)
		if category := first.Category(seat); slices.ContainsFunc(distinct, func(i int) bool {
			x := p.Nights[i].Chart
			there := seat
			found := true
			if m.numbers[i] != nil {
				there, found = x.Find(first.ID(seat))
				m.numbers[i][seat] = there
			}
			return !found || !p.samePrice(i, category, x.Category(there))
		}) {
			m.gaps[category] = true
		} else {
			m.offered[category] = true
			m.seats.Add(seat)
		}
	}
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

// Categories returns, for a category of the first night, one with the same prices on each night; nil: nothing of it is sold.
// It is only for named packages.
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

// IsUniform reports whether all nights number their seats alike, and the package sells all seats of a category; empty: of the chart.
func (p *Package) IsUniform(category string) bool {
	m := p.seats()
	return !m.gaps[category] && (category != "" || len(m.gaps) == 0) && !slices.ContainsFunc(m.numbers, func(own []uint32) bool { return own != nil })
}

// Intersect removes from some of the package's seats those that a set of Nights[i] lacks.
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
