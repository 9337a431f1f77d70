package demo

import "github.com/usherhq/usher/engine/chart"

// The files chart_*.go draw the two venues of usher demo: [stadiumChart] and [theatreChart]. This file holds the helpers that both
// use. Their coordinates are in the units of an automatic layout, in which neighbouring seats are chart.SeatPitch apart.

// putSeat gives a seat its position.
func putSeat(s *chart.Seat, at chart.Point) {
	x, y := chart.Round(at.X), chart.Round(at.Y)
	s.X = &x
	s.Y = &y
}

// outline returns the drawing of a section's border.
func outline(section string, corners []chart.Point) chart.Drawing {
	for i, p := range corners {
		corners[i] = chart.Point{X: chart.Round(p.X), Y: chart.Round(p.Y)}
	}
	return chart.Drawing{Kind: chart.DrawPolygon, Role: chart.RoleSection, Section: section, Points: corners}
}

func textShape(words string, at chart.Point, size, rotation float64) chart.Drawing {
	return chart.Drawing{Kind: chart.DrawText, Text: words, X: &at.X, Y: &at.Y, TextSize: size, Rotation: rotation}
}

func iconShape(name string, at chart.Point, size float64) chart.Drawing {
	return chart.Drawing{Kind: chart.DrawIcon, Icon: name, X: &at.X, Y: &at.Y, Width: size, Height: size}
}

// band returns the corners of the area between two curves, such as the front and the back of a section. Each curve maps 0…1
// to its points, and is flattened to the given number of pieces.
func band(front, back func(t float64) chart.Point, pieces int) (corners []chart.Point) {
	for i := range pieces + 1 {
		corners = append(corners, front(float64(i)/float64(pieces)))
	}
	for i := pieces; i >= 0; i-- {
		corners = append(corners, back(float64(i)/float64(pieces)))
	}
	return corners
}
