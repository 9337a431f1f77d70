package demo

import "github.com/usherhq/usher/engine/chart"

// The venues' coordinates are in the units of an automatic layout, in which neighbouring seats are chart.SeatPitch apart.

func putSeat(s *chart.Seat, at chart.Point) {
	x, y := chart.Round(at.X), chart.Round(at.Y)
	s.X = &x
	s.Y = &y
}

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

// band returns the corners of the area between two curves. Each curve maps 0…1 to its points.
func band(front, back func(t float64) chart.Point, pieces int) (corners []chart.Point) {
	for i := range pieces + 1 {
		corners = append(corners, front(float64(i)/float64(pieces)))
	}
	for i := pieces; i >= 0; i-- {
		corners = append(corners, back(float64(i)/float64(pieces)))
	}
	return corners
}
