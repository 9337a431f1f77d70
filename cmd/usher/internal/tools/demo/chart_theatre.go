package demo

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/usherhq/usher/engine/chart"
)

// This file builds the seat map of usher demo's theatre.
//
// A position is given by the radius of its row, and by a length along that row from its middle, which is negative on the left.
// chart.SeatPitch is the distance between neighbouring seats.

// The theatre's price categories.
const (
	categoryFrontStalls = "front-stalls"
	categoryRearStalls  = "rear-stalls"
	categoryBalcony     = "balcony"
	categoryBox         = "box"
)

// The theatre's rows are arcs about a point behind the stage. The front of the stage is at y = 0.
const (
	behindStage   = 420.0
	rowSpacing    = 15.0 // from one row to the next
	stallsRadius  = behindStage + 50
	balconyRadius = stallsRadius + 14*rowSpacing + 26
	theatreMargin = 10.0 // between a section's seats and its outline
	labelMargin   = 21.0 // the wider margin on the sides where the map writes section and row names
)

// theatreChart returns an invented theatre with stalls, six boxes that are sold whole, a balcony and wheelchair places.
func theatreChart() *chart.Chart {
	c := &chart.Chart{
		Name: "Riverside Theatre",
		Categories: []chart.Category{
			{Name: categoryBox, DisplayName: "Box", Color: "#e69f00"},
			{Name: categoryFrontStalls, DisplayName: "Front stalls", Color: "#2f5fd0"},
			{Name: categoryRearStalls, DisplayName: "Rear stalls", Color: "#56b4e9"},
			{Name: categoryBalcony, DisplayName: "Balcony", Color: "#1fa38f"},
		},
		FocalPoints: []chart.Point{{Y: -20}},
		Drawings: []chart.Drawing{
			{Kind: chart.DrawRect, Role: chart.RoleStage, X: new(0.0), Y: new(-28.0), Width: 240, Height: 64, CornerRadius: 10},
			iconShape("entrance", chart.Point{X: -224, Y: 218}, 18),
			iconShape("entrance", chart.Point{X: 224, Y: 218}, 18),
		},
	}
	addStalls(c)

	// Three boxes stand on each side of the stalls.
	const left, right = -1, 1
	addBoxes(c, left, "A", "B", "C")
	addBoxes(c, right, "D", "E", "F")
	addBalcony(c)
	return c
}

// onArc returns the position at the given length to the right of the middle of a row.
func onArc(radius, length float64) chart.Point {
	sin, cos := math.Sincos(length / radius)
	return chart.Point{X: radius * sin, Y: radius*cos - behindStage}
}

// arcRow returns a row whose seats stand at these lengths from its middle.
func arcRow(section, name, category string, radius float64, lengths []float64) chart.Row {
	row := chart.Row{Name: name, Seats: make([]chart.Seat, len(lengths))}
	for k, length := range lengths {
		row.Seats[k] = chart.Seat{SeatID: fmt.Sprint(section, "-", name, "-", k+1), Number: strconv.Itoa(k + 1), Category: category}
		putSeat(&row.Seats[k], onArc(radius, length))
	}
	return row
}

// centred returns the positions along a row of n adjacent seats, centred on middle.
func centred(n int, middle float64) (lengths []float64) {
	for k := range n {
		lengths = append(lengths, middle+chart.SeatPitch*(float64(k)-float64(n-1)/2))
	}
	return lengths
}

// arcOutline returns the outline of the rows from frontRadius to backRadius. frontHalf and backHalf are the distances from the
// middle of the first and of the last row to their outermost seats.
func arcOutline(section string, frontRadius, frontHalf, backRadius, backHalf float64) chart.Drawing {
	edge := func(radius, half float64) func(float64) chart.Point {
		return func(t float64) chart.Point { return onArc(radius, (2*t-1)*(half+labelMargin)) }
	}
	return outline(section, band(edge(frontRadius-labelMargin, frontHalf), edge(backRadius+theatreMargin, backHalf), 24))
}

// addStalls adds the rows in front of the stage. The first row has firstWidth seats, and each further row has one more.
func addStalls(c *chart.Chart) {
	const names, frontRows, firstWidth = "ABCDEFGHJKLMN", 6, 22 // theatres leave out row I, which reads like 1
	const lastRow = len(names) - 1
	stalls := chart.Section{Name: "stalls", DisplayName: "Stalls"}
	for i, name := range names {
		category := categoryFrontStalls
		if i >= frontRows {
			category = categoryRearStalls
		}
		row := arcRow(stalls.Name, string(name), category, stallsRadius+rowSpacing*float64(i), centred(firstWidth+i, 0))
		if i == 0 || i == lastRow { // these rows have no steps, so each end gets a wheelchair place and a companion's seat
			last := len(row.Seats) - 1
			row.Seats[0].Accessible = true
			row.Seats[1].Companion = true
			row.Seats[last].Accessible = true
			row.Seats[last-1].Companion = true
		}
		stalls.Rows = append(stalls.Rows, row)
	}
	c.Sections = append(c.Sections, stalls)
	const frontHalf = chart.SeatPitch * (firstWidth - 1) / 2
	backRadius := stallsRadius + rowSpacing*float64(lastRow)
	backHalf := chart.SeatPitch * float64(firstWidth+lastRow-1) / 2
	c.Drawings = append(c.Drawings, arcOutline(stalls.Name, stallsRadius, frontHalf, backRadius, backHalf))
}

// addBoxes adds the boxes of one side, from the stage backwards. side is the sign of their x coordinates.
func addBoxes(c *chart.Chart, side float64, names ...string) {
	for i, name := range names {
		addBox(c, name, chart.Point{X: side * (184 + 16*float64(i)), Y: 44 + 56*float64(i)})
	}
}

// addBox adds a box of four chairs, two by two.
func addBox(c *chart.Chart, name string, at chart.Point) {
	box := chart.Section{Name: "box-" + name, DisplayName: "Box " + name, Rows: []chart.Row{{Name: name, Kind: chart.RowBox, Whole: true, Seats: make([]chart.Seat, 4)}}}
	corners := []chart.Point{{X: -1, Y: -1}, {X: 1, Y: -1}, {X: 1, Y: 1}, {X: -1, Y: 1}}
	for k, p := range corners {
		seat := &box.Rows[0].Seats[k]
		*seat = chart.Seat{SeatID: fmt.Sprint(box.Name, "-", k+1), Number: strconv.Itoa(k + 1), Category: categoryBox}
		putSeat(seat, chart.Point{X: at.X + 6*p.X, Y: at.Y + 6*p.Y})
	}
	const side = 30
	c.Sections = append(c.Sections, box)
	c.Drawings = append(c.Drawings, chart.Drawing{Kind: chart.DrawRect, Role: chart.RoleSection, Section: box.Name, X: &at.X, Y: &at.Y, Width: side, Height: side, CornerRadius: 8})
}

// addBalcony adds rows of three blocks, with two aisles. The ends of the last row are behind pillars.
func addBalcony(c *chart.Chart) {
	// Each row has a middle block and two wings, with these numbers of seats. wingAt is the centre of the right wing.
	const names, middle, wing, gangway = "ABCDE", 18, 9, 12.0
	const wingAt = chart.SeatPitch*(middle+wing)/2 + gangway
	balcony := chart.Section{Name: "balcony", DisplayName: "Balcony"}
	for i, name := range names {
		lengths := slices.Concat(centred(wing, -wingAt), centred(middle, 0), centred(wing, wingAt))
		balcony.Rows = append(balcony.Rows, arcRow(balcony.Name, string(name), categoryBalcony, balconyRadius+rowSpacing*float64(i), lengths))
	}
	seats := balcony.Rows[len(names)-1].Seats
	seats[0].RestrictedView = true
	seats[len(seats)-1].RestrictedView = true
	const half = wingAt + chart.SeatPitch*(wing-1)/2
	c.Sections = append(c.Sections, balcony)
	c.Drawings = append(c.Drawings, arcOutline(balcony.Name, balconyRadius, half, balconyRadius+rowSpacing*float64(len(names)-1), half))
}
