package demo

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/charts"
	"github.com/usherhq/usher/transport/charts/sample"
)

const (
	categoryClub     = "premium"
	categoryLongSide = "side"
	categoryCorner   = "corner"
	categoryEnd      = "end"
)

const (
	standDepth = 720.0 // from the first row to the last
	aisle      = 44.0  // between the outermost seats of neighbouring sections
	margin     = 12.0  // between a section's seats and its outline
	// A short row is stretched up to this distance between its seats. If it is shorter still, it is split by a stairway.
	widestPitch = 1.45 * chart.SeatPitch
	// The dimensions of the front of the stands, as fractions of the football pitch's length.
	longFront, shortFront, cornerRadius = 0.78, 0.42, 0.19
	pitchShape                          = 68.0 / 105 // the pitch's width divided by its length
)

type block struct {
	*chart.Section
	depths []float64
}

// wedge is the slice of the stands between two aisles. Its blocks stand one behind another.
type wedge struct {
	blocks   []block
	from, to float64 // distances along the front of the stands: see ring
}

// stadiumChart gives the sample stadium coordinates, which its CSV lacks, with the west stand at the bottom. It sets the
// categories by the view.
func stadiumChart() (*chart.Chart, error) {
	c, err := charts.Import(sample.Metalist, "csv", "")
	if err != nil {
		return nil, fmt.Errorf("the sample stadium: %w", err)
	}
	c.Name = "Metalist Stadium"
	c.FocalPoints = []chart.Point{{}}
	c.Categories = []chart.Category{
		{Name: categoryClub, DisplayName: "Club and boxes", Color: "#e69f00"},
		{Name: categoryLongSide, DisplayName: "Long side", Color: "#2f5fd0"},
		{Name: categoryCorner, DisplayName: "Corner", Color: "#56b4e9"},
		{Name: categoryEnd, DisplayName: "Behind the goal", Color: "#1fa38f"},
	}

	stands := standsOf(c)
	wedges := stands.wedges()
	front, pitch := fit(wedges)
	c.Drawings = surroundings(front, pitch)
	for _, w := range wedges {
		const middleDepth = standDepth / 2
		middle := front.point(front.project((w.from+w.to)/2, 0, middleDepth), middleDepth)
		category := categoryAt(middle, pitch)
		for _, b := range w.blocks {
			c.Drawings = append(c.Drawings, b.layOut(front, w.from, w.to, category))
		}
	}

	// The boxes overlook the middle of the west stand. They span the last wedge and the first two, so the start is moved back by
	// one lap.
	const lowerBoxRow, upperBoxRow = 22, 27
	from := wedges[len(wedges)-1].from - front.around(0)
	to := wedges[1].to
	c.Drawings = append(c.Drawings, stands.layOutBoxes(front, from, to, lowerBoxRow, "1", "2", "3_5", "6", "7")...)
	c.Drawings = append(c.Drawings, stands.layOutBoxes(front, from, to, upperBoxRow, "8", "9", "10", "11")...)
	return c, nil
}

func categoryAt(middle chart.Point, pitch float64) string {
	switch {
	case math.Abs(middle.Y) < pitch*pitchShape/2:
		return categoryEnd
	case math.Abs(middle.X) < 0.4*pitch:
		return categoryLongSide
	}
	return categoryCorner
}

type stands map[string]*chart.Section

func standsOf(c *chart.Chart) stands {
	all := stands{}
	for i := range c.Sections {
		s := &c.Sections[i]
		s.DisplayName = displayName(s.Name)
		s.X = nil
		s.Y = nil
		all[s.Name] = s
	}
	return all
}

// displayName turns north-12 into North 12, west-VIP_AR into Club AR, and west-SB_3_5 into Box 3–5.
func displayName(section string) string {
	stand, number, _ := strings.Cut(section, "-")
	if box, ok := strings.CutPrefix(number, "SB_"); ok {
		return "Box " + strings.ReplaceAll(box, "_", "–")
	}
	if club, ok := strings.CutPrefix(number, "VIP_"); ok {
		return "Club " + club
	}
	return strings.ToUpper(stand[:1]) + stand[1:] + " " + number
}

// block returns the named section, moved back from the front of its stand by behind rows.
func (s stands) block(name string, behind int) block {
	rows := 41.0 // the north and west stands have more rows than the others, in the same depth
	if strings.HasPrefix(name, "east") || strings.HasPrefix(name, "south") {
		rows = 33
	}
	b := block{Section: s[name]}
	for _, row := range b.Rows {
		n, _ := strconv.Atoi(row.Name) // the sample's rows are numbered
		b.depths = append(b.depths, float64(n+behind-1)*standDepth/(rows-1))
	}
	return b
}

func (s stands) wedges() (all []wedge) {
	// The club sections are an upper tier, behind sectors 3 to 7.
	upper := map[int]block{
		3: s.block("west-VIP_BR", 2), 4: s.block("west-VIP_AR", 2), 5: s.block("west-VIP_B", 8), 6: s.block("west-VIP_AL", 2), 7: s.block("west-VIP_BL", 2),
	}
	const sectors, middle = 44, 5
	for i := range sectors {
		n := (middle-1+i)%sectors + 1 // the sector's number: from middle up to sectors, and then from 1
		var w wedge
		for _, stand := range []string{"west", "north", "east", "south"} {
			if name := fmt.Sprint(stand, "-", n); s[name] != nil {
				w.blocks = append(w.blocks, s.block(name, 0))
			}
		}
		if b, ok := upper[n]; ok {
			w.blocks = append(w.blocks, b)
		}
		all = append(all, w)
	}
	return all
}

// fit returns the smallest ring that the wedges fit on, and the length of its football pitch. It sets the wedges' from and to.
func fit(wedges []wedge) (front ring, pitch float64) {
	small := 1000.0
	large := 10_000.0
	for large-small > 0.1 {
		middle := (small + large) / 2
		if arrangeWedges(wedges, ringAround(middle)) {
			large = middle
		} else {
			small = middle
		}
	}
	front = ringAround(large)
	arrangeWedges(wedges, front)
	return front, large
}

func ringAround(pitch float64) ring {
	return ring{long: longFront * pitch, short: shortFront * pitch, radius: cornerRadius * pitch}
}

// arrangeWedges puts the wedges side by side, and reports whether they fit into one lap.
func arrangeWedges(wedges []wedge, front ring) bool {
	start := -wedges[0].end(front, 0) / 2
	next := start
	for i := range wedges {
		w := &wedges[i]
		w.from = next
		w.to = w.end(front, next)
		next = w.to
	}
	return next <= start+front.around(0)
}

// end returns where a wedge that begins at s must end, so that each of its rows has room.
func (w *wedge) end(front ring, s float64) float64 {
	end := s
	for _, b := range w.blocks {
		for i, d := range b.depths {
			width := chart.SeatPitch*float64(len(b.Rows[i].Seats)-1) + aisle
			rowEnd := front.project(s, 0, d) + width
			end = max(end, front.project(rowEnd, d, 0))
		}
	}
	return end
}

// layOut puts the block's seats between two aisles, and returns its outline.
func (b block) layOut(front ring, from, to float64, category string) chart.Drawing {
	if strings.HasPrefix(b.Name, "west-VIP_") || slices.Contains([]string{"west-4", "west-5", "west-6"}, b.Name) {
		category = categoryClub
	}

	// Fill each row from both aisles, so that a short row gets its gap in the middle.
	for i, d := range b.depths {
		seats := b.Rows[i].Seats
		left := front.project(from, 0, d) + aisle/2
		right := front.project(to, 0, d) - aisle/2
		step := min((right-left)/float64(len(seats)-1), widestPitch)
		for k := range seats {
			length := left + step*float64(k)
			if k >= len(seats)/2 {
				length = right - step*float64(len(seats)-1-k)
			}
			putSeat(&seats[k], front.point(length, d))
			seats[k].Category = category
		}
	}

	// In a corner, the outline needs several segments.
	edge := func(d float64) func(float64) chart.Point {
		left := front.project(from, 0, d) + aisle/2 - margin
		right := front.project(to, 0, d) - aisle/2 + margin
		return func(t float64) chart.Point { return front.point(left+t*(right-left), d) }
	}
	pieces := 1
	if front.legAt(from) == corner || front.legAt(to) == corner {
		pieces = 8
	}
	return outline(b.Name, band(edge(b.depths[0]-margin), edge(b.depths[len(b.depths)-1]+margin), pieces))
}

// layOutBoxes stretches the numbered boxes between from and to, which must be on a straight side.
func (s stands) layOutBoxes(front ring, from, to float64, row int, numbers ...string) (outlines []chart.Drawing) {
	var boxes []wedge
	needed := 0.0
	for _, n := range numbers {
		box := wedge{blocks: []block{s.block("west-SB_"+n, row-1)}}
		boxes = append(boxes, box)
		needed += box.end(front, 0)
	}
	stretch := (to - from) / needed
	for _, box := range boxes {
		width := box.end(front, 0) * stretch
		outlines = append(outlines, box.blocks[0].layOut(front, from, from+width, categoryClub))
		from += width
	}
	return outlines
}

func surroundings(front ring, pitch float64) []chart.Drawing {
	const size = 110
	x := math.Round(front.long/2 + front.radius + standDepth + 1.2*size)
	y := math.Round(front.short/2 + front.radius + standDepth + 1.2*size)
	return []chart.Drawing{
		{Kind: chart.DrawRect, Role: chart.RolePitch, X: new(0.0), Y: new(0.0), Width: math.Round(pitch), Height: math.Round(pitch * pitchShape)},
		textShape("WEST STAND", chart.Point{Y: y - 0.3*standDepth}, size, 0),
		textShape("NORTH STAND", chart.Point{X: -x}, size, 270),
		textShape("EAST STAND", chart.Point{Y: -y}, size, 0),
		textShape("SOUTH STAND", chart.Point{X: x}, size, 90),
	}
}
