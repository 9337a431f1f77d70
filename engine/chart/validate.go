package chart

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/usherhq/usher/internal/jsonread"
)

// Validate checks that ids and names are well formed and unique, categories exist, sizes are within the limits, seats have both
// coordinates or none, floors are named everywhere or nowhere, and views and drawings are valid.
//
// The error is a *BadChart with one problem for each invalid seat or field, in chart order. It lists the first 100,000 and counts
// the rest. Locations are paths in Usher's JSON format.
func (c *Chart) Validate() error { return c.ValidateNaming(Place.String) }

// ValidateNaming is Validate for a chart from another format. name returns an element's location in that document.
func (c *Chart) ValidateNaming(name func(Place) string) error {
	const categoriesRead = true
	return bad(c.check(name, categoriesRead))
}

func (c *Chart) check(name func(Place) string, categoriesRead bool) []Problem {
	v := &checker{
		name:             name,
		categoriesUnread: !categoriesRead,
		ids:              make(map[string]Place, c.Seats()+len(c.Areas)),
		categories:       make(map[string]Place, len(c.Categories)),
		sections:         make(map[string]Place, len(c.Sections)),
		views:            c.Views,
		viewChecked:      make([]bool, len(c.Views)),
	}

	// The categories come first, because seats and areas refer to them.
	v.text(Place{Field: "name"}, c.Name)
	for i := range c.Categories {
		v.category(Place{Kind: ACategory, I: i}, &c.Categories[i])
	}
	for i := range c.Sections {
		v.section(Place{Kind: ASection, I: i}, &c.Sections[i])
	}
	for i := range c.Areas {
		v.area(Place{Kind: AnArea, I: i}, &c.Areas[i])
	}
	for i := range c.FocalPoints {
		v.position(Place{Kind: AFocalPoint, I: i}, &c.FocalPoints[i].X, &c.FocalPoints[i].Y)
	}

	v.floors(c)
	v.units(c)
	v.drawings(c)
	v.whole(c)

	if v.unlisted > 0 {
		more := fmt.Sprintf("has %d more problems, not listed", v.unlisted)
		v.problems = append(v.problems, Problem{Where: v.name(Place{}), Problem: more})
	}
	return v.problems
}

type checker struct {
	name     func(Place) string
	problems []Problem
	unlisted int

	// These maps hold where each id or name first occurred.
	ids, categories, sections map[string]Place

	categoriesUnread bool
	hints            map[string]string

	views       []string
	viewChecked []bool
}

func (v *checker) whole(c *Chart) {
	switch n := c.Seats(); {
	case n > MaxSeats:
		v.note(Place{}, "has %d seats; at most %d can be sold", n, MaxSeats)
	case n == 0 && len(c.Areas) == 0:
		v.note(Place{}, "has no seat and no area")
	case len(c.Areas) > MaxAreas:
		v.note(Place{}, "has %d areas; at most %d can be sold", len(c.Areas), MaxAreas)
	case max(len(c.Sections), len(c.Categories)) > MaxGroups:
		v.note(Place{}, "has %d sections and %d categories; at most %d of each can be sold", len(c.Sections), len(c.Categories), MaxGroups)
	}
}

func (v *checker) category(p Place, c *Category) {
	v.text(p.of("name"), c.Name)
	v.unique(p.of("name"), "category", c.Name, v.categories)
	v.text(p.of("display_name"), c.DisplayName)
	if !isColor(c.Color) {
		v.note(p.of("color"), "%s is not a colour of the form #rgb or #rrggbb", quoteShort(c.Color))
	}
}

func (v *checker) section(p Place, s *Section) {
	v.text(p.of("name"), s.Name)
	v.unique(p.of("name"), "section", s.Name, v.sections)
	v.text(p.of("display_name"), s.DisplayName)
	if s.Unnamed && s.DisplayName != "" {
		v.note(p.of("unnamed"), "a section with a display_name is not unnamed")
	}
	v.view(p, s.View)
	v.position(p, s.X, s.Y)
	rows := make(map[string]Place, len(s.Rows))
	drawn := s.hasPositions()
	for j := range s.Rows {
		at := Place{Kind: ARow, I: p.I, J: j}
		v.row(at, &s.Rows[j], rows)
		for k := range s.Rows[j].Seats {
			v.seat(Place{Kind: ASeat, I: p.I, J: j, K: k}, &s.Rows[j].Seats[k], drawn)
		}
	}
}

// row allows an empty name, because a section's only row often has none.
func (v *checker) row(p Place, r *Row, rows map[string]Place) {
	v.text(p.of("name"), r.Name)
	v.view(p, r.View)
	if int(r.Kind) >= len(rowKinds) {
		v.note(p.of("kind"), "%d is not a kind of row", r.Kind)
	}
	if r.Whole && len(r.Seats) > MaxWhole {
		v.note(p.of("whole"), "has %d seats; at most %d can be sold together", len(r.Seats), MaxWhole)
	}
	if first, taken := rows[r.Name]; taken {
		v.note(p.of("name"), "row %s is already at %s", quoteShort(r.Name), v.name(first))
		return
	}
	rows[r.Name] = p
}

// seat requires coordinates if its section has any (drawn), because generated positions could collide with the given ones.
func (v *checker) seat(p Place, s *Seat, drawn bool) {
	v.id(p.of("seat_id"), s.SeatID)
	v.text(p.of("number"), s.Number)
	v.knownCategory(p.of("category"), s.Category)
	v.view(p, s.View)
	v.position(p, s.X, s.Y)
	if drawn && s.X == nil && s.Y == nil {
		v.note(p.of("x"), "x and y are missing: other seats of the section have them")
	}
}

func (v *checker) area(p Place, a *Area) {
	v.id(p.of("area_id"), a.AreaID)
	v.text(p.of("name"), a.Name)
	v.knownCategory(p.of("category"), a.Category)
	v.position(p, a.X, a.Y)
	if a.Capacity < 0 || a.Capacity > MaxCapacity {
		v.note(p.of("capacity"), "capacity %d is not between 0 and %d", a.Capacity, MaxCapacity)
	}
}

// units checks the areas' units, which have their own namespace, since no claim names them.
func (v *checker) units(c *Chart) {
	taken := make(map[string]Place)
	for i, a := range c.Areas {
		p := Place{Kind: AnArea, I: i}
		if len(a.Units) > 0 && a.Capacity > len(a.Units) {
			v.note(p.of("capacity"), "capacity %d is above the area's %d units", a.Capacity, len(a.Units))
		}
		for _, name := range a.Units {
			if IsID(name) {
				v.unique(p.of("units"), "unit", name, taken)
			} else {
				v.note(p.of("units"), "%s is not a valid unit: use 1–%d of the characters A-Z a-z 0-9 . _ -", quoteShort(name), MaxID)
			}
		}
	}
	if len(taken) > MaxUnits {
		v.note(Place{}, "has %d units; at most %d can be assigned", len(taken), MaxUnits)
	}
}

// id puts seats and areas in one namespace, so that an id alone is unambiguous.
func (v *checker) id(p Place, id string) {
	if !IsID(id) {
		v.note(p, "%s is not a valid id: use 1–%d of the characters A-Z a-z 0-9 . _ -", quoteShort(id), MaxID)
		return
	}
	if first, taken := v.ids[id]; taken {
		v.note(p, "%s is already the id at %s", quoteShort(id), v.name(first))
		return
	}
	v.ids[id] = p
}

func (v *checker) unique(p Place, what, name string, taken map[string]Place) {
	if name == "" {
		v.note(p, "%s name is empty", what)
		return
	}
	if first, twice := taken[name]; twice {
		v.note(p, "%s %s is already at %s", what, quoteShort(name), v.name(first))
		return
	}
	taken[name] = p
}

func (v *checker) knownCategory(p Place, category string) {
	if _, ok := v.categories[category]; !ok && !v.categoriesUnread {
		v.note(p, "%s is not a category of this chart%s", quoteShort(category), v.suggestCategory(category))
	}
}

// maxHints limits the unknown categories that get a hint, because there may be as many as seats.
const maxHints = 10

func (v *checker) suggestCategory(category string) string {
	if hint, cached := v.hints[category]; cached || len(v.hints) >= maxHints {
		return hint
	}
	if v.hints == nil {
		v.hints = map[string]string{}
	}
	v.hints[category] = categoryHint(category, slices.Sorted(maps.Keys(v.categories)))
	return v.hints[category]
}

func categoryHint(unknown string, known []string) string {
	if len(known) == 0 {
		return ""
	}
	isSimilar := func(name string) bool { return strings.EqualFold(withoutSpaces(name), withoutSpaces(unknown)) }
	if i := slices.IndexFunc(known, isSimilar); i >= 0 && unknown != "" {
		return ": write it as " + quoteShort(known[i]) + ", as in the list of categories"
	}
	const maxListed = 5
	var listed []string
	for _, name := range known[:min(len(known), maxListed)] {
		listed = append(listed, quoteShort(name))
	}
	if len(known) > maxListed {
		listed = append(listed, fmt.Sprintf("%d more", len(known)-maxListed))
	}
	return ", which has " + strings.Join(listed, ", ")
}

func withoutSpaces(text string) string { return strings.Join(strings.Fields(text), "") }

func (v *checker) text(p Place, s string) {
	if flaw := textProblem(s); flaw != "" {
		v.note(p, "%s %s", p.Field, flaw)
	}
}

func (v *checker) position(p Place, x, y *float64) {
	if x != nil && !isCoordinate(*x) {
		v.note(p.of("x"), "%v is not a finite number of at most ±%.0f", *x, MaxCoordinate)
	}
	if y != nil && !isCoordinate(*y) {
		v.note(p.of("y"), "%v is not a finite number of at most ±%.0f", *y, MaxCoordinate)
	}
	if x == nil && y != nil {
		v.note(p.of("x"), "x is missing: a position needs both x and y")
	}
	if x != nil && y == nil {
		v.note(p.of("y"), "y is missing: a position needs both x and y")
	}
}

func (v *checker) note(p Place, format string, args ...any) {
	if len(v.problems) >= jsonread.MaxProblems {
		v.unlisted++
		return
	}
	v.problems = append(v.problems, Problem{Where: v.name(p), Problem: fmt.Sprintf(format, args...)})
}
