package chart

import (
	"math"
	"strings"
	"unicode"
)

// drawHall draws a theatre with the stage at the top. Sections with one sharedName stand side by side, and others one behind
// another. If that gives more than four groups, the sections instead fill the hall's width line by line.
func drawHall(sections []*Section) *plan {
	drawn := newPlan()
	y := 0.0
	var groups [][]*block
	for _, floor := range byFloor(sections) {
		groups = append(groups, groupSideBySide(floor)...)
	}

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

	const toStage = 60.0
	drawn.focus = Point{0, -toStage}
	drawn.box.point(0, -toStage)
	return drawn
}

func (b *block) arrangeSeats(p *plan, x, y float64) {
	middle := x + SeatPitch*float64(b.width)/2
	for _, strip := range b.strips {
		first := middle - SeatPitch*float64(strip.width-1)/2
		for k, slot := range strip.slots {
			p.put(&strip.row.Seats[k], first+SeatPitch*float64(slot), y+RowPitch*float64(strip.depth))
		}
	}
}

func groupSideBySide(sections []*Section) [][]*block {
	const maxFamilies = 4
	families := map[string]bool{}
	for _, s := range sections {
		families[sharedName(s.Name)] = true
	}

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

var sideways = map[string]bool{
	"left": true, "right": true, "center": true, "centre": true, "middle": true,
	"links": true, "rechts": true, "mitte": true,
	"gauche": true, "droite": true, "milieu": true,
	"izquierda": true, "derecha": true, "centro": true,
}

// sharedName returns the part of a section's name that it shares with the sections beside it: "stalls" for "stalls-left" and for
// "Left stalls", "" for "Left".
func sharedName(name string) string {
	// In "Left A" and "Left 12" the rest names the section itself, and is not shared.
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
