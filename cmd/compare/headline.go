//go:build linux

package main

import (
	"fmt"
	"slices"

	"github.com/dustin/go-humanize"

	"github.com/usherhq/usher/cmd/compare/internal/load"
	"github.com/usherhq/usher/cmd/compare/internal/report"
)

const (
	valkeyEach     = "Valkey, a WAIT for each call"
	valkeyCombined = "Valkey, one WAIT for many calls"
)

// headlineRows returns the rows of --only readme.
func headlineRows() []row {
	sales := purchase{id: "sales", label: "Sales", book: true}
	claims := purchase{id: "client", label: "Claims"}

	// Admitting buyers takes longer than serving them, so an event has only enough seats for about two seconds on two cores.
	return []row{
		sales.row(1, 15_000),
		sales.row(64, 90_000),
		sales.row(512, 150_000),
		batchedSalesRow(150_000),
		claims.row(1, 15_000),
		claims.row(512, 240_000),
		claims.row(4096, 240_000),
	}
}

type purchase struct {
	id, label string
	book      bool // the hold is booked too
}

func (p purchase) row(callers, seats int) row {
	work := fmt.Sprintf("%s, %s callers", p.label, humanize.Comma(int64(callers)))
	if callers == 1 {
		work = p.label + ", 1 caller"
	}
	b := load.Backend{Seats: seats, Callers: callers, Batch: 1, Book: p.book}
	r := row{
		id: fmt.Sprint(p.id, "-", callers), work: work, usher: b.Usher(work + ": Usher"),
		rivals: []rival{{name: valkeyEach, load: b.Valkey(work+": "+valkeyEach, false)}},
	}
	if callers > 1 {
		r.rivals = append(r.rivals, rival{name: valkeyCombined, load: b.Valkey(work+": "+valkeyCombined, true)})
	}
	return r
}

// batchedSalesRow compares sales in batches. Valkey gets each batch as a pipeline with one WAIT.
func batchedSalesRow(seats int) row {
	const work = "Sales, batched"
	b := load.Backend{Seats: seats, Callers: 2, Batch: 1000, Book: true}
	return row{
		id: "sales-batched", work: work, usher: b.Usher(work + ": Usher"),
		rivals: []rival{{name: valkeyCombined, load: b.Valkey(work+": "+valkeyCombined, false)}},
	}
}

// headlineTable returns "" if none of its rows was measured. A ratio is the median of the rounds' ratios, so it can
// differ from the ratio of the medians beside it.
func (r *results) headlineTable(p *plan) string {
	var table [][]string
	for _, headline := range headlineRows() {
		planned := slices.ContainsFunc(p.rows, func(o row) bool { return o.id == headline.id })
		ours := r.spread(headline.usher, perSecond).Median
		if planned && ours > 0 {
			cells := []string{headline.work, report.Number(ours) + " /s"}
			table = append(table, slices.Concat(cells, r.rivalCells(headline, valkeyEach), r.rivalCells(headline, valkeyCombined)))
		}
	}
	if table == nil {
		return ""
	}
	return report.Table([]string{"Work", "Usher", valkeyEach, "Ratio", valkeyCombined, "Ratio"}, table) + "\n"
}

func (r *results) rivalCells(of row, name string) []string {
	for _, o := range of.rivals {
		if theirs, ratios := r.against(of, o); o.name == name && theirs.Median > 0 {
			return []string{report.Number(theirs.Median) + " /s", ratios.Text(" ×")}
		}
	}
	return []string{"", ""}
}
