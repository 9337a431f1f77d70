package chart

// Floors returns the chart's floors in the order in which its sections and then its areas first name them, or nil. Floors may overlap.
func (c *Chart) Floors() (floors []string) {
	seen := map[string]bool{"": true}
	c.eachFloor(func(_ Place, floor string) {
		if !seen[floor] {
			seen[floor] = true
			floors = append(floors, floor)
		}
	})
	return floors
}

func (c *Chart) eachFloor(visit func(p Place, floor string)) {
	for i := range c.Sections {
		visit(Place{Kind: ASection, I: i, Field: "floor"}, c.Sections[i].Floor)
	}
	for i := range c.Areas {
		visit(Place{Kind: AnArea, I: i, Field: "floor"}, c.Areas[i].Floor)
	}
}

// Floor returns seat i's floor, or "" in a chart without floors. Call it on the result of [Index.Shown].
func (x *Index) Floor(i uint32) string { return x.chart.Sections[x.rowOf(i).section].Floor }

// floors requires all sections and areas to name a floor, or none, because buyers choose a floor by its name.
func (v *checker) floors(c *Chart) {
	named := len(c.Floors()) > 0
	c.eachFloor(func(p Place, floor string) {
		v.text(p, floor)
		if named && withoutSpaces(floor) == "" {
			v.note(p, "floor is missing: other sections or areas of the chart name one")
		}
	})
}

func byFloor(sections []*Section) (floors [][]*Section) {
	at := map[string]int{}
	for _, s := range sections {
		i, known := at[s.Floor]
		if !known {
			i = len(floors)
			at[s.Floor] = i
			floors = append(floors, nil)
		}
		floors[i] = append(floors[i], s)
	}
	return floors
}

// floorBounds returns each floor's bounding box, or the whole chart's for a floor without positions.
func (c *Chart) floorBounds() func(floor string) box {
	all := c.bounds()
	boxes := map[string]*box{}
	c.eachFloor(func(p Place, floor string) {
		if boxes[floor] == nil {
			boxes[floor] = new(emptyBox())
		}

		if p.Kind == ASection {
			boxes[floor].section(&c.Sections[p.I])
		} else {
			boxes[floor].areas(c.Areas[p.I : p.I+1])
		}
	})
	return func(floor string) box {
		if b := boxes[floor]; !b.empty() {
			return *b
		}
		return all
	}
}
