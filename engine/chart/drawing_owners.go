package chart

// A drawing, such as an outline or the top of a table, can stand for a section, a table or a standing area. The section or area that
// the drawing names is its "owner"; a table is a row, so its section is the owner. This file finds owners, because a drawing belongs
// on the same floor as its owner.

// owners indexes a chart's sections by name, and its standing areas by id.
type owners struct {
	sections map[string]*Section
	areas    map[string]*Area
}

func (c *Chart) owners() owners {
	o := owners{make(map[string]*Section, len(c.Sections)), make(map[string]*Area, len(c.Areas))}
	for i := range c.Sections {
		o.sections[c.Sections[i].Name] = &c.Sections[i]
	}
	for i := range c.Areas {
		o.areas[c.Areas[i].AreaID] = &c.Areas[i]
	}
	return o
}

// floor returns the floor of a drawing's owner. It returns false if the drawing has no owner in the chart.
func (o owners) floor(d *Drawing) (string, bool) {
	ownedBySection := d.Role == RoleSection || d.Role == RoleTable
	if s := o.sections[d.Section]; s != nil && ownedBySection {
		return s.Floor, true
	}
	if a := o.areas[d.AreaID]; a != nil && d.Role == RoleArea {
		return a.Floor, true
	}
	return "", false
}

// arrangeDrawings gives each drawing that names no floor the floor of its owner, if it has an owner.
func (c *Chart) arrangeDrawings() {
	if len(c.Drawings) == 0 {
		return
	}
	o := c.owners()
	for i := range c.Drawings {
		if d := &c.Drawings[i]; d.Floor == "" {
			d.Floor, _ = o.floor(d)
		}
	}
}
