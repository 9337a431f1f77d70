package heat

// Viewer is a person who is viewing an event. It counts for one focus at a time, and for none after Close. Its methods may be
// called repeatedly, but only by one goroutine at a time.
type Viewer struct {
	heat      *Heat
	event     Key
	shape     *Shape
	countedIn *Map // the map in which focus is counted; nil if it is not
	focus     Focus
	people    int
}

// Viewer returns a new viewer of an event, with no focus.
func (h *Heat) Viewer(event Key, shape *Shape) *Viewer {
	return &Viewer{heat: h, event: event, shape: shape}
}

// Look moves the viewer to a focus of its Shape. The zero Focus clears it.
//
// Look reports false if the focus is not counted, at the limits of events or memory. If an event's map is dropped to stay within
// them, its viewers count again from their next Look.
func (v *Viewer) Look(f Focus) bool { return v.LookAs(1, f) }

// LookAs is Look for a positive number of people.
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

	for {
		m := v.heat.open(v.event, v.shape)
		if m == nil {
			return false
		}
		if m.addViewer(f, people) {
			v.countedIn = m
			return true
		}
		if m.dropped.Load() {
			continue
		}

		v.heat.missed.Add(1)
		return false
	}
}

// Focus returns the viewer's current focus.
func (v *Viewer) Focus() Focus { return v.focus }

// Close stops counting the viewer.
func (v *Viewer) Close() { v.Look(Focus{}) }
