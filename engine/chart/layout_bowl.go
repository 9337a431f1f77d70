package chart

// This file gives coordinates to the seats of a stadium whose chart has none. Each side follows a curve: a straight piece between two
// rounded corners (layout_curve.go). Positions are lengths along that curve from the middle of the side, and distances behind it.
//
// A "block" is a section whose width and depth have been measured in seats and rows, and a "strip" is one of its rows. A "tier" is a
// series of blocks side by side, and a "stand" holds the tiers of one side. The "front line" is the curve of the first row.
// c.limit() is the position at which a side ends. A curve's field half is half the length of its straight piece, and across is the
// same for the neighbouring sides.

// drawBowl draws a stadium: four sides around a pitch, with sections side by side and tiers one behind another.
func drawBowl(around *stadium) *plan {
	for i := range around {
		for _, tier := range around[i].tiers {
			// Line up the rows of the tier's sections by their numbers.
			align(tier)
		}
	}

	// Make the pitch just large enough for every tier to fit along its side.
	radius := cornerRadius(around)
	long := halfLength(radius, around[north], around[south])
	short := halfLength(radius, around[east], around[west])
	drawn := newPlan()
	for i := range around {
		c := curve{half: long, across: short, radius: radius, at: side(i)}
		if c.at == east || c.at == west {
			c.half = short
			c.across = long
		}
		around[i].arrange(c)
		around[i].draw(drawn, c)
	}
	const clear = 40.0 // between the pitch and the first row
	x := long + radius - clear
	y := short + radius - clear
	drawn.inner = box{-x, -y, x, y}
	return drawn
}

// cornerRadius returns a radius that grows with the sides, so that small and large stadiums look alike.
func cornerRadius(around *stadium) float64 {
	widest := 0.0
	for i := range around {
		for _, tier := range around[i].tiers {
			widest = max(widest, runLength(tier))
		}
	}
	return max(150, widest/6)
}

// runLength returns the length of a tier whose sections stand side by side on a straight line, with one aisle for each.
func runLength(tier []*block) float64 {
	sum := Aisle * float64(len(tier))
	for _, b := range tier {
		sum += SeatPitch * float64(b.width)
	}
	return sum
}

// halfLength returns half the length of the shortest straight piece on which every tier of two opposite sides fits.
func halfLength(radius float64, sides ...stand) float64 {
	const shortest = 100.0
	longest := shortest
	for _, s := range sides {
		for _, tier := range s.tiers {
			longest = max(longest, runLength(tier))
		}
	}
	return bisect(shortest, longest, func(half float64) bool {
		c := curve{half: half, radius: radius}
		for _, s := range sides {
			for _, tier := range s.tiers {
				if !c.fits(tier, Aisle) {
					return false
				}
			}
		}
		return true
	})
}

// bisect returns the smallest value in lo…hi, to within 0.01, for which fits returns true. fits must be true for hi, and for every
// value above one for which it is true.
func bisect(lo, hi float64, fits func(float64) bool) float64 {
	for hi-lo > 0.01 {
		if mid := (lo + hi) / 2; fits(mid) {
			hi = mid
		} else {
			lo = mid
		}
	}
	return hi
}

// arrange gives each section its piece of the side and its distance from the front. The first tier takes the whole side, with wider
// aisles if there is room. Each further tier is centred and stands directly behind the sections in front of it. For example, if a
// section with few rows stands between two deeper ones, a tier of VIP boxes can fill the recess behind it.
func (s *stand) arrange(c curve) {
	var before []*block
	for i, tier := range s.tiers {
		aisle := Aisle
		if i == 0 {
			aisle = c.widestAisle(tier)
		}

		// Move the tier back until it clears the tiers in front. Moving it changes its extent, so this may take several rounds.
		front := 0.0
		for {
			c.center(tier, front, aisle)
			behind := skyline(before, tier[0].from-Aisle/2, tier[len(tier)-1].to+Aisle/2)
			if behind <= front {
				break
			}
			front = behind
		}
		before = append(before, tier...)
	}
}

// widestAisle returns the widest aisle with which the tier still fits, at most 2 × Aisle. Sections farther apart would look like separate stands.
func (c curve) widestAisle(tier []*block) float64 {
	// bisect finds a smallest value, so search for the amount by which the aisle is less than 3 × Aisle.
	return 3*Aisle - bisect(Aisle, 2*Aisle, func(less float64) bool {
		return c.fits(tier, 3*Aisle-less)
	})
}

// fits reports whether a tier on the front line fits within the side, with this aisle between its sections and half of it at each end.
func (c curve) fits(tier []*block, aisle float64) bool {
	start := -c.limit() + aisle/2
	end := c.run(tier, 0, start, aisle)
	return end <= c.limit()-aisle/2
}

// center places a tier so that both ends of the side have the same free length. In the corners the size of a section depends on its position, so the
// start is found by search.
func (c curve) center(tier []*block, front, aisle float64) {
	// Find the least reach for which a tier that starts at -reach ends by +reach.
	reach := bisect(0, c.limit(), func(reach float64) bool { return c.run(tier, front, -reach, aisle) <= reach })
	c.run(tier, front, -reach, aisle)
}

// skyline looks at the blocks that stand between the positions from and to. It returns how far behind the front line the deepest of
// them ends, plus an aisle. It returns 0 if there are none.
func skyline(blocks []*block, from, to float64) float64 {
	behind := 0.0
	for _, b := range blocks {
		if b.to > from && b.from < to {
			behind = max(behind, b.front+RowPitch*float64(b.depth)+Aisle)
		}
	}
	return behind
}

// draw places the seats, with each row in the middle of its section's piece. A row is longer than the front line in the corners, so
// c.along(s, d) converts position s on the front line to the length along the parallel curve d behind it.
func (s *stand) draw(p *plan, c curve) {
	for _, tier := range s.tiers {
		for _, section := range tier {
			for _, strip := range section.strips {
				behind := section.front + RowPitch*float64(strip.depth)
				first := (c.along(section.from, behind)+c.along(section.to, behind))/2 - SeatPitch*float64(strip.width-1)/2
				for k, slot := range strip.slots {
					x, y := c.point(first+SeatPitch*float64(slot), behind)
					p.put(&strip.row.Seats[k], x, y)
				}
			}
		}
	}
}

// run places sections side by side, with their first rows at distance front from the stadium's front line. start, and the end that
// it returns, are positions along that line: see curve.
func (c curve) run(tier []*block, front, start, aisle float64) float64 {
	position := start
	for i, section := range tier {
		if i > 0 {
			position += aisle
		}
		section.from = position
		section.to = position
		section.front = front
		for _, strip := range section.strips {
			behind := front + RowPitch*float64(strip.depth)

			// Measure the row along its own curve, and let c.back convert its end to a position on the front line. The section ends
			// with the row that reaches farthest.
			section.to = max(section.to, c.back(c.along(position, behind)+SeatPitch*float64(strip.width), behind))
		}
		position = section.to
	}
	return position
}
