package chart

// drawBowl draws a stadium: four sides around a pitch. A tier is a series of blocks side by side, and a side's tiers stand one
// behind another.
func drawBowl(around *stadium) *plan {
	for i := range around {
		for _, tier := range around[i].tiers {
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

// cornerRadius grows with the sides, so that small and large stadiums look alike.
func cornerRadius(around *stadium) float64 {
	widest := 0.0
	for i := range around {
		for _, tier := range around[i].tiers {
			widest = max(widest, runLength(tier))
		}
	}
	return max(150, widest/6)
}

// runLength is the width of a straight tier, with one aisle for each section.
func runLength(tier []*block) float64 {
	sum := Aisle * float64(len(tier))
	for _, b := range tier {
		sum += SeatPitch * float64(b.width)
	}
	return sum
}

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

// bisect returns the smallest value in lo…hi that fits, to within 0.01. fits must be monotonic, and true for hi.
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

// arrange spreads the first tier over the whole side. Each further tier is centred directly behind the sections in front of it,
// so it can fill the recess behind a shallow section.
func (s *stand) arrange(c curve) {
	var before []*block
	for i, tier := range s.tiers {
		aisle := Aisle
		if i == 0 {
			aisle = c.widestAisle(tier)
		}

		// Moving a tier back changes its extent, so clearing the tiers in front may take several rounds.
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

// widestAisle returns at most 2 × Aisle, because sections farther apart would look like separate stands.
func (c curve) widestAisle(tier []*block) float64 {
	// bisect finds a minimum, so search for the shortfall from 3 × Aisle.
	return 3*Aisle - bisect(Aisle, 2*Aisle, func(less float64) bool {
		return c.fits(tier, 3*Aisle-less)
	})
}

func (c curve) fits(tier []*block, aisle float64) bool {
	start := -c.limit() + aisle/2
	end := c.run(tier, 0, start, aisle)
	return end <= c.limit()-aisle/2
}

// center must search for the tier's start, because in the corners the size of a section depends on its position.
func (c curve) center(tier []*block, front, aisle float64) {
	reach := bisect(0, c.limit(), func(reach float64) bool { return c.run(tier, front, -reach, aisle) <= reach })
	c.run(tier, front, -reach, aisle)
}

// skyline returns how far behind the front line the blocks between from and to end, plus an aisle, or 0 if there are none.
func skyline(blocks []*block, from, to float64) float64 {
	behind := 0.0
	for _, b := range blocks {
		if b.to > from && b.from < to {
			behind = max(behind, b.front+RowPitch*float64(b.depth)+Aisle)
		}
	}
	return behind
}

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

// run places sections side by side at distance front from the front line. start and the result are positions along that line.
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

			// Each row is measured along its own curve, and the one that reaches farthest ends the section.
			section.to = max(section.to, c.back(c.along(position, behind)+SeatPitch*float64(strip.width), behind))
		}
		position = section.to
	}
	return position
}
