package heat

// Viewer is a person who is viewing an event, for example through a websocket subscription. Viewers add to the heat of their focus,
// the seats or the section that they look at. A Viewer counts for one focus at a time, and for none after Close. Its methods may be
// called repeatedly, but only by one goroutine at a time.
type Viewer struct {
	heat      *Heat
	event     Key
	shape     *Shape
	countedIn *Map // the map in which focus is counted; nil if it is not
	focus     Focus
	people    int // how many people the viewer counts as
}

// Viewer returns a new viewer of an event, with no focus.
func (h *Heat) Viewer(event Key, shape *Shape) *Viewer {
	return &Viewer{heat: h, event: event, shape: shape}
}

// Look moves the viewer to a focus, which must come from the viewer's Shape, its chart's seats and sections. The zero Focus clears
// it.
//
// Look reports whether the focus is counted, which is not the case while the heat maps are at their limits of events or memory. To
// stay within these limits, the map of the least busy event may be dropped. Its viewers then count again from their next Look.
func (v *Viewer) Look(f Focus) bool { return v.LookAs(1, f) }

// LookAs moves the viewer to a focus as Look does, and counts it as this number of people, which must be positive.
func (v *Viewer) LookAs(people int, f Focus) bool {
	if v.countedIn != nil {
		v.countedIn.removeViewer(v.focus, v.people)
	}
	v.countedIn = nil
	v.focus = f
	v.people = people
	if f.none() {
		return true
	}

	// Count the new focus in the event's heat map, which open finds or creates.
	for {
		m := v.heat.open(v.event, v.shape)
		if m == nil { // too many events have maps
			return false
		}
		if m.addViewer(f, people) {
			v.countedIn = m
			return true
		}
		if m.dropped.Load() { // the map has just been dropped, so try again with a new one
			continue
		}

		// Memory is short. The metrics count such a view as missed.
		v.heat.missed.Add(1)
		return false
	}
}

// Focus returns the viewer's current focus.
func (v *Viewer) Focus() Focus { return v.focus }

// Close stops counting the viewer.
func (v *Viewer) Close() { v.Look(Focus{}) }
