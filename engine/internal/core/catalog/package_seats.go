package catalog

import (
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/shard/seating"
)

// packageSeats says which seats and areas a package sells: those that all nights have, at the same price. The nights may have
// different charts, so seats and areas are matched by id, and numbered as on the first night.
type packageSeats struct {
	seats   seating.SeatSet
	areas   []bool
	numbers [][]uint32      // by night: each seat's number on that night; nil if they are those of the first night
	offered map[string]bool // by category of the first night: some of its seats or areas are sold
	gaps    map[string]bool // by category of the first night: some of its seats are not sold
}

func (p *Package) seats() *packageSeats {
	p.matching.Do(func() { p.matched = p.matchSeats() })
	return p.matched
}

func (p *Package) matchSeats() *packageSeats {
	first := p.Nights[0].Chart

	// Each claim has a span of its own, so the case of nights that are all alike must not scan the chart.
	isUnlike := func(night *Event) bool { return !night.NumbersSeatsLike(p.Nights[0]) }
	if p.IsSpan() && !slices.ContainsFunc(p.Nights, isUnlike) {
		areas := slices.Repeat([]bool{true}, len(first.Areas()))
		return &packageSeats{seats: seating.AllSeats(uint32(first.Len())), areas: areas, numbers: make([][]uint32, len(p.Nights))}
	}

	m := &packageSeats{
		seats: seating.NewSeatSet(uint32(first.Len())), numbers: make([][]uint32, len(p.Nights)),
		offered: map[string]bool{}, gaps: map[string]bool{},
	}
	distinct := p.distinctNights(m)
	p.addSeats(m, distinct)
	p.addAreas(m, distinct)
	return m
}

// distinctNights returns the nights that must be scanned: the first, and those with another chart or other prices. It also makes
// the tables in m.numbers that addSeats fills in.
func (p *Package) distinctNights(m *packageSeats) []int {
	first := p.Nights[0].Chart
	distinct := []int{0} // a category may have no price even on the first night
	for i, night := range p.Nights {
		twin := slices.IndexFunc(p.Nights, night.NumbersSeatsLike)
		priceDiffers := func(c chart.Category) bool { return p.samePrice(i, c.Name, c.Name) != p.samePrice(0, c.Name, c.Name) }
		switch {
		case p.IsSpan() && twin < i: // a span compares no prices, so nights with the same chart share one scan and one table
			m.numbers[i] = m.numbers[twin]
		case !night.NumbersSeatsLike(p.Nights[0]):
			distinct = append(distinct, i)
			m.numbers[i] = make([]uint32, first.Len())
		case slices.ContainsFunc(first.Chart().Categories, priceDiffers):
			distinct = append(distinct, i)
		}
	}
	return distinct
}

func (p *Package) addSeats(m *packageSeats, distinct []int) {
	first := p.Nights[0].Chart
	for position := range uint32(first.Shown().Len()) {
		seat := first.Number(position)
		category := first.Category(seat)
		unsoldOnNight := func(i int) bool {
			nightChart := p.Nights[i].Chart
			there := seat
			found := true
			if m.numbers[i] != nil {
				there, found = nightChart.Find(first.ID(seat))
				m.numbers[i][seat] = there
			}
			return !found || !p.samePrice(i, category, nightChart.Category(there))
		}
		if slices.ContainsFunc(distinct, unsoldOnNight) {
			m.gaps[category] = true
		} else {
			m.offered[category] = true
			m.seats.Add(seat)
		}
	}
}

func (p *Package) addAreas(m *packageSeats, distinct []int) {
	for _, a := range p.Nights[0].Chart.Areas() {
		unsoldOnNight := func(i int) bool {
			there, found := p.Nights[i].Chart.FindArea(a.AreaID)
			return !found || !p.samePrice(i, a.Category, p.Nights[i].Chart.Areas()[there].Category)
		}
		sold := !slices.ContainsFunc(distinct, unsoldOnNight)
		m.areas = append(m.areas, sold)
		m.offered[a.Category] = m.offered[a.Category] || sold
	}
}

// samePrice compares the package's prices for category on the first night and for other on Nights[i]. It is false if category has
// no price. A span accepts any pair, because each of its nights has its own prices.
func (p *Package) samePrice(i int, category, other string) bool {
	if p.IsSpan() {
		return true
	}
	firstPrices := p.Nights[0].Prices.Packages[p.Name]
	nightPrices := p.Nights[i].Prices.Packages[p.Name]
	price, same := firstPrices.Prices[category]
	same = same && price == nightPrices.Prices[other]
	if i == 0 {
		return same
	}
	for name := range firstPrices.TicketTypes {
		x, _ := firstPrices.Price(category, name)
		y, _ := nightPrices.Price(other, name)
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

// Seats returns a copy of the seats that the package sells.
func (p *Package) Seats() seating.SeatSet { return slices.Clone(p.seats().seats) }

// NumbersOn returns each seat's number on night i, or nil if that night numbers its seats as the first does. Only the numbers of the
// seats that the package sells are valid.
func (p *Package) NumbersOn(i int) []uint32 { return p.seats().numbers[i] }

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
	hasGaps := m.gaps[category]
	if category == "" {
		hasGaps = len(m.gaps) > 0
	}
	return !hasGaps && !slices.ContainsFunc(m.numbers, func(own []uint32) bool { return own != nil })
}

// Intersect removes from seats, which is numbered as on the first night, those that are not in ofNight, which is numbered as on
// Nights[i].
func (p *Package) Intersect(seats seating.SeatSet, i int, ofNight seating.SeatSet) {
	numbers := p.seats().numbers[i]
	if numbers == nil {
		seats.And(ofNight)
		return
	}
	for seat, there := range numbers {
		if seats.Has(uint32(seat)) && !ofNight.Has(there) {
			seats.Remove(uint32(seat))
		}
	}
}
