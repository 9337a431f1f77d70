package charts

import (
	"encoding/json"
	"math"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine/chart"
)

// compactChart has the content of a chart in a tenth of the bytes. What a row's seats have in common is written once, and
// coordinateSteps encodes their coordinates. The page's client/chart.js reads this format.
type compactChart struct {
	Name        string            `json:"name"`
	Categories  []compactCategory `json:"categories"`
	Sections    []compactSection  `json:"sections"`
	Areas       []compactArea     `json:"areas"`
	FocalPoints []compactPoint    `json:"focal_points,omitempty"`
	Drawings    []chart.Drawing   `json:"drawings,omitempty"`
}

type compactCategory struct {
	Name        string `json:"name"`
	DisplayName string `json:"display_name,omitempty"`
	Color       string `json:"color"`
}

type compactPoint struct {
	X *float64 `json:"x,omitempty"`
	Y *float64 `json:"y,omitempty"`
}

type compactArea struct {
	AreaID   string `json:"area_id"`
	Name     string `json:"name"`
	Capacity int    `json:"capacity"`
	Category string `json:"category"`
	Floor    string `json:"floor,omitempty"`
	compactPoint
	Units []string `json:"units,omitempty"`
}

type compactSection struct {
	Name        string `json:"name"`
	DisplayName string `json:"display_name,omitempty"`
	Unnamed     bool   `json:"unnamed,omitempty"`
	Floor       string `json:"floor,omitempty"`
	View        string `json:"view,omitempty"`
	compactPoint
	Rows []compactRow `json:"rows"`
}

type compactRow struct {
	Name  string `json:"name"`
	Kind  string `json:"kind,omitempty"`
	Whole bool   `json:"whole,omitempty"`
	View  string `json:"view,omitempty"`
	Count int    `json:"n"`
	// Numbers is the first seat's number if the numbers go up by one, otherwise a list of all.
	Numbers any `json:"numbers"`
	// IDs is the text before the number in each seat_id if that is the same for all seats, otherwise a list of all
	// seat_ids.
	IDs any `json:"ids"`
	// Category is the index in categories that all seats share, otherwise a list with each seat's.
	Category any `json:"category"`
	// Marked maps a seat's index in the row to a bit mask: 1 accessible, 2 companion seat, 4 restricted view. Unmarked seats are
	// absent.
	Marked map[string]int `json:"marked,omitempty"`
	X      []int64        `json:"x,omitempty"`
	Y      []int64        `json:"y,omitempty"`
	// Views has the URLs of the seats' own views, by index in the row.
	Views map[string]string `json:"views,omitempty"`
}

// Compact returns a chart in the compact format that the web page reads. canonical must be the chart's canonical bytes;
// Compact panics if they are not a valid chart. A chart's compact bytes never change, because browsers cache them for a
// year and other clients read them. A new format needs a new name in ?format=.
func Compact(canonical []byte) []byte {
	c, err := chart.Decode(canonical)
	if err != nil {
		panic(err) // a bug: the chart was validated before it was stored, and its sha256 since
	}
	out := compactChart{Name: c.Name, Categories: []compactCategory{}, Sections: []compactSection{}, Areas: []compactArea{}, Drawings: c.Drawings}
	categoryIndex := map[string]int{}
	for i, cat := range c.Categories {
		categoryIndex[cat.Name] = i
		out.Categories = append(out.Categories, compactCategory{cat.Name, cat.DisplayName, cat.Color})
	}
	for _, s := range c.Sections {
		section := compactSection{
			Name: s.Name, DisplayName: s.DisplayName, Unnamed: s.Unnamed, Floor: s.Floor, View: c.Address(s.View),
			compactPoint: compactPoint{s.X, s.Y}, Rows: []compactRow{},
		}
		for i := range s.Rows {
			section.Rows = append(section.Rows, compactRowOf(c, &s.Rows[i], categoryIndex))
		}
		out.Sections = append(out.Sections, section)
	}
	for _, a := range c.Areas {
		out.Areas = append(out.Areas, compactArea{a.AreaID, a.Name, a.Capacity, a.Category, a.Floor, compactPoint{a.X, a.Y}, a.Units})
	}
	for _, p := range c.FocalPoints {
		out.FocalPoints = append(out.FocalPoints, compactPoint{&p.X, &p.Y})
	}
	text, err := json.Marshal(out)
	if err != nil {
		panic(err) // unreachable: out has only strings and finite numbers
	}
	return text
}

func compactRowOf(c *chart.Chart, r *chart.Row, categoryIndex map[string]int) compactRow {
	row := compactRow{Name: r.Name, Kind: r.Kind.String(), Whole: r.Whole, View: c.Address(r.View), Count: len(r.Seats)}
	var numbers, ids []string
	var categories []int
	for i, s := range r.Seats {
		numbers = append(numbers, s.Number)
		ids = append(ids, s.SeatID)
		categories = append(categories, categoryIndex[s.Category])
		if mark := markBits(s.Accessible, s.Companion, s.RestrictedView); mark != 0 {
			if row.Marked == nil {
				row.Marked = map[string]int{}
			}
			row.Marked[strconv.Itoa(i)] = mark
		}
		if s.View != 0 {
			if row.Views == nil {
				row.Views = map[string]string{}
			}
			row.Views[strconv.Itoa(i)] = c.Address(s.View)
		}
	}
	row.Numbers = consecutive(numbers)
	row.IDs = prefix(ids, numbers)
	row.Category = shared(categories)
	row.X = coordinateSteps(r.Seats, func(s *chart.Seat) *float64 { return s.X })
	row.Y = coordinateSteps(r.Seats, func(s *chart.Seat) *float64 { return s.Y })
	return row
}

func markBits(flags ...bool) (b int) {
	for i, on := range flags {
		if on {
			b |= 1 << i
		}
	}
	return b
}

func consecutive(numbers []string) any {
	if len(numbers) == 0 {
		return numbers
	}
	first, err := strconv.Atoi(numbers[0])
	for i, n := range numbers {
		if err != nil || n != strconv.Itoa(first+i) {
			return numbers
		}
	}
	return first
}

func prefix(ids, numbers []string) any {
	if len(ids) == 0 {
		return ids
	}
	before, ok := strings.CutSuffix(ids[0], numbers[0])
	for i, id := range ids {
		if !ok || id != before+numbers[i] {
			return ids
		}
	}
	return before
}

func shared(categories []int) any {
	for _, c := range categories {
		if c != categories[0] {
			return categories
		}
	}
	if len(categories) == 0 {
		return 0
	}
	return categories[0]
}

// coordinateSteps returns a row's coordinates in hundredths: the first coordinate, the step to the second, and then each change
// of that step, which is nearly always 0 along a straight or evenly curved row. So 100, 130, 160, 190 becomes 100, 30, 0, 0. It
// returns nil if a seat has no coordinate.
func coordinateSteps(seats []chart.Seat, coordinate func(*chart.Seat) *float64) []int64 {
	var list []int64
	var at, step int64
	for i := range seats {
		v := coordinate(&seats[i])
		if v == nil {
			return nil
		}
		next := int64(math.Round(*v * 100))
		list = append(list, next-at-step)
		if i > 0 {
			step = next - at
		}
		at = next
	}
	return list
}
