package demo

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/usherhq/usher/engine/chart"
)

const (
	categoryFrontStalls = "front-stalls"
	categoryRearStalls  = "rear-stalls"
	categoryBalcony     = "balcony"
	categoryBox         = "box"
)

// The theatre's rows are arcs about a point behind the stage. The front of the stage is at y = 0.
const (
	behindStage   = 420.0
	rowSpacing    = 15.0
	stallsRadius  = behindStage + 50
	balconyRadius = stallsRadius + 14*rowSpacing + 26
	theatreMargin = 10.0 // between a section's seats and its outline
	labelMargin   = 21.0 // the wider margin on the sides where the map writes section and row names
)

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

	const left, right = -1, 1
	addBoxes(c, left, "A", "B", "C")
	addBoxes(c, right, "D", "E", "F")
	addBalcony(c)
	return c
}

// onArc returns the position at a length from the middle of a row, which is negative on the left.
func onArc(radius, length float64) chart.Point {
	sin, cos := math.Sincos(length / radius)
	return chart.Point{X: radius * sin, Y: radius*cos - behindStage}
}

func arcRow(section, name, category string, radius float64, lengths []float64) chart.Row {
	row := chart.Row{Name: name, Seats: make([]chart.Seat, len(lengths))}
	for k, length := range lengths {
		row.Seats[k] = chart.Seat{SeatID: fmt.Sprint(section, "-", name, "-", k+1), Number: strconv.Itoa(k + 1), Category: category}
		putSeat(&row.Seats[k], onArc(radius, length))
	}
	return row
}

func centred(n int, middle float64) (lengths []float64) {
	for k := range n {
		lengths = append(lengths, middle+chart.SeatPitch*(float64(k)-float64(n-1)/2))
	}
	return lengths
}

// arcOutline takes the radii of the first and the last row, and the distances from their middles to their outermost seats.
func arcOutline(section string, frontRadius, frontHalf, backRadius, backHalf float64) chart.Drawing {
	edge := func(radius, half float64) func(float64) chart.Point {
		return func(t float64) chart.Point { return onArc(radius, (2*t-1)*(half+labelMargin)) }
	}
	return outline(section, band(edge(frontRadius-labelMargin, frontHalf), edge(backRadius+theatreMargin, backHalf), 24))
}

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

// addBoxes takes side as the sign of the x coordinates.
func addBoxes(c *chart.Chart, side float64, names ...string) {
	for i, name := range names {
		addBox(c, name, chart.Point{X: side * (184 + 16*float64(i)), Y: 44 + 56*float64(i)})
	}
}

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

func addBalcony(c *chart.Chart) {
	// middle and wing are numbers of seats. wingAt is the centre of the right wing.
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
