package chart

// Successors finds the seats and areas that have only changed their ids on the chart next, and maps their old ids to the new ones.
// A seat is recognized by its section, row and number, and an area by its floor and name. Ids that both charts have take no part,
// and neither does a label that several of the remaining seats share.
func (x *Index) Successors(next *Index) map[string]string {
	old := x.Shown()
	next = next.Shown()
	added := next.labelsLackingIn(old)
	newIDs := map[string]string{}
	for label, oldID := range old.labelsLackingIn(next) {
		if newID := added[label]; oldID != "" && newID != "" {
			newIDs[oldID] = newID
		}
	}
	return newIDs
}

type placeLabel struct{ section, row, number, floor, area string }

// labelsLackingIn returns the ids that other lacks, by label. The id of an ambiguous label is "".
func (x *Index) labelsLackingIn(other *Index) map[placeLabel]string {
	ids := map[placeLabel]string{}
	add := func(label placeLabel, id string) {
		if _, ambiguous := ids[label]; ambiguous {
			id = ""
		}
		ids[label] = id
	}
	for seat := range uint32(x.Len()) {
		if _, has := other.Find(x.ID(seat)); !has {
			add(placeLabel{section: Look(x.Section(seat)), row: Look(x.Row(seat)), number: Look(x.Seat(seat).Number)}, x.ID(seat))
		}
	}
	for _, a := range x.Areas() {
		if _, has := other.FindArea(a.AreaID); !has && a.Name != "" {
			add(placeLabel{floor: Look(a.Floor), area: Look(a.Name)}, a.AreaID)
		}
	}
	return ids
}
