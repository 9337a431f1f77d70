package heat

import (
	"fmt"
	"slices"
)

// MaxFocus is the maximum number of seats in one viewer's focus.
const MaxFocus = 64

// Focus is what a viewer is viewing: some seats, or a section. The zero Focus is empty.
type Focus struct {
	seats   []uint32 // ascending, each once
	section int      // counted from 1; 0 for none
	shape   *Shape
}

// OnSeats returns the focus on 1…MaxFocus seats.
func (s *Shape) OnSeats(seats []uint32) (Focus, error) {
	if len(seats) == 0 || len(seats) > MaxFocus {
		return Focus{}, fmt.Errorf("heat: a viewer can look at 1 to %d seats, not at %d", MaxFocus, len(seats))
	}
	own := slices.Clone(seats)
	slices.Sort(own)
	if last := own[len(own)-1]; int64(last) >= int64(s.seats) {
		return Focus{}, fmt.Errorf("heat: there is no seat %d: the chart has %d, counted from 0", last, s.seats)
	}
	return Focus{seats: slices.Compact(own), shape: s}, nil
}

// OnSection returns the focus on a section, counted from 0.
func (s *Shape) OnSection(section int) (Focus, error) {
	if section < 0 || section >= s.Sections() {
		return Focus{}, fmt.Errorf("heat: there is no section %d: the chart has %d, counted from 0", section, s.Sections())
	}
	return Focus{section: section + 1, shape: s}, nil
}

// Target returns what a focus is on: seats, which are ascending and must not be changed, or else a section. section is −1 if there is
// none. A focus of a different shape is on nothing.
func (s *Shape) Target(f Focus) (seats []uint32, section int) {
	if f.hasOtherShape(s) {
		return nil, -1
	}
	return f.seats, f.section - 1
}

func (f Focus) hasOtherShape(s *Shape) bool {
	if f.shape == nil || f.shape == s { // the zero Focus fits any shape
		return false
	}
	return f.shape.seats != s.seats || !slices.Equal(f.shape.starts, s.starts)
}

func (f Focus) none() bool { return f.section == 0 && len(f.seats) == 0 }

// addViewer returns false, and counts nothing, if the map has ended or has no room for the pages.
func (m *Map) addViewer(f Focus, people int) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.dropped.Load() {
		return false
	}
	for _, s := range f.seats { // all pages first, so that all seats are counted or none
		if m.page(s) == nil {
			return false
		}
	}
	m.count(f, people)
	return true
}

// removeViewer does nothing on a map that has ended, whose counts are gone.
func (m *Map) removeViewer(f Focus, people int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.dropped.Load() {
		m.count(f, -people)
	}
}

// count requires mu.
func (m *Map) count(f Focus, delta int) {
	m.viewers += delta
	if f.section > 0 {
		m.sectionViewers[f.section-1] += int32(delta)
	}
	last := -1 // the seats are sorted, so each section is counted once
	for _, s := range f.seats {
		p := m.pages[s>>pageBits].Load() // a page with viewers is not dropped
		p.viewers[s%pageSeats] += int32(delta)
		p.viewerSum += delta
		if section := m.shape.section(s); section != last {
			m.sectionViewers[section] += int32(delta)
			last = section
		}
	}
}
