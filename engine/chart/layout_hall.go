package chart

import (
	"math"
	"strings"
	"unicode"
)

// This file gives coordinates to the seats of a theatre whose chart has none. A "block" is a section whose width and depth have been
// measured in seats and rows, and a "strip" is one of its rows. SeatPitch and RowPitch are the distances between seats and between
// rows. The resulting plan has a focus, the point that the seats face.

// drawHall draws sections as a theatre: the stage at the top, and all rows facing it, each section's first row in front. Sections
// whose names differ only after the last "-", "_" or space ("stalls-left", "stalls-right") stand side by side, and other sections one
// behind another. If that gives more than four groups, the names are ignored. The sections are then placed side by side in their
// order, and a new line of sections begins whenever the hall's width is filled. The focus is the middle of the stage's edge.
func drawHall(sections []*Section) *plan {
	drawn := newPlan()
	y := 0.0
	var groups [][]*block
	for _, floor := range byFloor(sections) {
		groups = append(groups, groupSideBySide(floor)...)
	}

	// Draw each group centred on x = 0, behind the group before it. align lines up the rows of a group's sections by their numbers,
	// and runLength is the group's width, with one aisle for each section.
	for _, sideBySide := range groups {
		align(sideBySide)
		x := -(runLength(sideBySide) - Aisle) / 2
		deepest := 0
		for _, b := range sideBySide {
			b.arrangeSeats(drawn, x, y)
			x += SeatPitch*float64(b.width) + Aisle
			deepest = max(deepest, b.depth)
		}
		y += RowPitch*float64(deepest) + Aisle
	}

	// Put the stage in front of the first row, and extend the plan's bounds to include it.
	const toStage = 60.0
	drawn.focus = Point{0, -toStage}
	drawn.box.point(0, -toStage)
	return drawn
}

// arrangeSeats arranges a section's seats, with its left end at x, its front at y, and each row in the middle.
func (b *block) arrangeSeats(p *plan, x, y float64) {
	middle := x + SeatPitch*float64(b.width)/2
	for _, strip := range b.strips {
		first := middle - SeatPitch*float64(strip.width-1)/2
		for k, slot := range strip.slots {
			p.put(&strip.row.Seats[k], first+SeatPitch*float64(slot), y+RowPitch*float64(strip.depth))
		}
	}
}

// groupSideBySide groups the sections that stand side by side, from front to back.
func groupSideBySide(sections []*Section) [][]*block {
	const maxFamilies = 4         // at most this many families stand one behind another
	families := map[string]bool{} // a family is the sections with one sharedName
	for _, s := range sections {
		families[sharedName(s.Name)] = true
	}

	// Measure the sections, and derive the hall's breadth from their total area.
	blocks := make([]*block, len(sections))
	area := 0.0
	widest := 0.0
	for i, s := range sections {
		b := measure(s)
		w := SeatPitch*float64(b.width) + Aisle
		d := RowPitch*float64(b.depth) + Aisle
		blocks[i] = b
		area += w * d
		widest = max(widest, w)
	}
	breadth := max(widest, math.Sqrt(1.6*area)) // makes the hall about 1.6 times as wide as deep

	// With few families, each family is a group. With many, a group ends when it fills the hall's breadth.
	var all [][]*block
	for i, b := range blocks {
		var startsGroup bool
		switch {
		case i == 0:
			startsGroup = true
		case len(families) <= maxFamilies:
			startsGroup = sharedName(sections[i].Name) != sharedName(sections[i-1].Name)
		default:
			last := all[len(all)-1]
			startsGroup = runLength(last)+SeatPitch*float64(b.width) > breadth
		}
		if startsGroup {
			all = append(all, nil)
		}
		all[len(all)-1] = append(all[len(all)-1], b)
	}
	return all
}

// sideways lists the words for sections that stand side by side, in English, German, French and Spanish.
var sideways = map[string]bool{
	"left": true, "right": true, "center": true, "centre": true, "middle": true,
	"links": true, "rechts": true, "mitte": true,
	"gauche": true, "droite": true, "milieu": true,
	"izquierda": true, "derecha": true, "centro": true,
}

// sharedName returns the part of a section's name that it shares with the sections beside it: "stalls" for "stalls-left" and for "Left stalls", "" for
// "Left". For other names this is the part before the last "-", "_" or space.
func sharedName(name string) string {
	// A name that begins with a word such as "left" shares what follows, if that is nothing or one word of at least three letters.
	// In "Left A" and "Left 12", the rest names the section itself, so the general rule below applies.
	if first, rest := firstWord(name); sideways[first] {
		rest = strings.TrimLeft(rest, "-_ ./")
		isOneWord := len(rest) > 2 && !strings.ContainsFunc(rest, func(r rune) bool { return !unicode.IsLetter(r) })
		if rest == "" || isOneWord {
			return rest
		}
	}
	if i := strings.LastIndexAny(name, "-_ "); i > 0 {
		return name[:i]
	}
	return name
}
