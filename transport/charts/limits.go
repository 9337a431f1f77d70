package charts

import (
	"fmt"

	"github.com/usherhq/usher/engine/chart"
)

// The limits of an imported chart, besides those of package chart. Ranges and inherited labels let a short document describe a huge
// chart, so the document's length bounds nothing. The largest stadiums have some 500 sections and 6,000 rows.
const (
	maxSections   = 20_000
	maxRows       = 200_000
	maxCategories = 10_000
	maxLabel      = 1024     // bytes of a name or an id, before it is checked or changed
	maxTexts      = 64 << 20 // bytes of all ids, names and views; a text that several seats share counts for each
)

// A tally counts the size of a chart while it is built, so that an importer can stop at a limit.
type tally struct{ seats, rows, texts int }

// seat counts a seat, and reports whether there is room for more.
func (t *tally) seat(s *chart.Seat) bool {
	t.seats++
	t.texts += len(s.SeatID) + len(s.Number) + len(s.Category)
	return t.texts <= maxTexts
}

func (t *tally) row(section, name string) {
	t.rows++
	t.texts += len(section) + len(name)
}

func (t *tally) excess(c *chart.Chart) string {
	for _, l := range [...]struct {
		count, limit int
		what         string
	}{
		{t.seats, chart.MaxSeats, "seats"}, {t.rows, maxRows, "rows"}, {len(c.Sections), maxSections, "sections"}, {len(c.Areas), chart.MaxAreas, "areas"},
		{len(c.Categories), maxCategories, "categories"}, {t.texts, maxTexts, "bytes of ids, names and views"},
	} {
		if l.count > l.limit {
			return fmt.Sprintf("is too large: a chart may have %d %s", l.limit, l.what)
		}
	}
	return ""
}

func (t *tally) check(c *chart.Chart) error {
	if excess := t.excess(c); excess != "" {
		return oneProblem(excess)
	}
	return nil
}

func checkSize(c *chart.Chart) error {
	var t tally
	for _, s := range c.Sections {
		for _, r := range s.Rows {
			t.row(s.Name, r.Name)
			t.texts += len(c.Address(r.View))
			for k := range r.Seats {
				t.seat(&r.Seats[k])
				t.texts += len(c.Address(r.Seats[k].View))
			}
		}
	}
	return t.check(c)
}

var longLabel = fmt.Sprintf("is too long: a name may have %d characters, and an id %d bytes", chart.MaxText, maxLabel)
