package chart

// owners indexes the sections and areas that drawings can stand for. A drawing belongs on its owner's floor.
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
