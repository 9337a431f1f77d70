//go:build linux

package main

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/usherhq/usher/cmd/compare/internal/load"
	"github.com/usherhq/usher/cmd/compare/internal/report"
)

func (r *results) markdown(p *plan) string {
	var b strings.Builder
	b.WriteString(r.heading(r.systems()))
	b.WriteString("Usher commits on three replicas unless a row says otherwise. Valkey has two replicas and WAIT 1. Redis and PostgreSQL have " +
		"none unless their names say so. As a library, Usher has no socket between itself and its callers. In the rows of usher bench, " +
		"the servers' CPU time includes the clients.\n\n")

	b.WriteString(r.headlineTable(p))
	if rows := r.compared(p); len(rows) > 0 {
		b.WriteString(report.Table([]string{"work", "Usher", "beside it", "ratio"}, rows))
		b.WriteByte('\n')
	}

	// The size decides only how long loads run, so any size will do here.
	var rows [][]string
	for _, l := range p.loads(normal) {
		if s := r.spread(l.Load, perSecond); s.Median > 0 {
			rows = append(rows, []string{
				l.Name, s.Text(" /s"), optionalText(r.spread(l.Load, p50), " ms"), optionalText(r.spread(l.Load, p99), " ms"),
				optionalText(r.spread(l.Load, cost(load.CPU)), " µs"), optionalText(r.spread(l.Load, cost(load.ClientCPU)), " µs"),
			})
		}
	}
	b.WriteString(report.Table([]string{"measured", "a second", "p50", "p99", "servers' CPU time", "client's CPU time"}, rows))
	return b.String()
}

// spread summarizes a number over the rounds in which the load succeeded. A median of 0 means that the load was not measured.
func (r *results) spread(l *load.Load, value func(load.Figures) float64) report.Spread {
	var all []float64
	for _, round := range r.Rounds {
		if f, ok := round[l.Name]; ok {
			all = append(all, value(f))
		}
	}
	return report.NewSpread(all)
}

func perSecond(f load.Figures) float64 { return f.PerSecond }
func p50(f load.Figures) float64       { return f.P50 }
func p99(f load.Figures) float64       { return f.P99 }
func memory(f load.Figures) float64    { return f.Bytes }

func (v value) of(f load.Figures) float64 {
	switch v {
	case latency:
		return f.P50
	case tailLatency:
		return f.P99
	case cpuTime:
		return f.Costs[load.CPU]
	}
	return f.PerSecond
}

func (v value) unit() string {
	switch v {
	case rate:
		return " /s"
	case cpuTime:
		return " µs"
	}
	return " ms"
}

// figure returns the rival's number in a round, or 0 if it is missing.
func (o rival) figure(r row, round map[string]load.Figures) float64 {
	switch {
	case o.load != nil:
		return r.value.of(round[o.load.Name])
	case r.value == rate:
		return round[r.usher.Name].RateLimit
	}
	return round[r.usher.Name].Limit
}

func (r *results) heading(beside string) string {
	rounds := "One round"
	if n := len(r.Rounds); n > 1 {
		rounds = fmt.Sprintf("Medians of %d rounds in which all take turns, with the lowest and the highest", n)
	}
	return fmt.Sprintf("Measured on %s, on %s, beside %s. %s.\n\n", r.Started.Format("2 January 2006"), r.Machine, beside, rounds)
}

func optionalText(s report.Spread, unit string) string {
	if s.Median == 0 {
		return ""
	}
	return s.Text(unit)
}

func (r *results) systems() string {
	var names []string
	for _, name := range slices.Sorted(maps.Keys(r.Programs)) {
		names = append(names, name+" "+r.Programs[name])
	}
	return strings.Join(names, ", ")
}

func (r *results) compared(p *plan) (table [][]string) {
	for _, row := range p.rows {
		ours := r.spread(row.usher, row.value.of)
		if ours.Median == 0 {
			continue
		}
		ourText := ours.Text(row.value.unit()) + r.memoryText(row, row.usher)
		work := row.work
		if len(row.rivals) == 0 {
			table = append(table, []string{work, ourText, "", ""})
		}
		for _, rival := range row.rivals {
			theirs, ratios := r.against(row, rival)
			if theirs.Median == 0 {
				continue
			}
			theirText := rival.name + ": " + theirs.Text(row.value.unit()) + r.memoryText(row, rival.load)
			table = append(table, []string{work, ourText, theirText, ratios.Text(" ×")})

			work = ""
			ourText = ""
		}
	}
	return table
}

func (r *results) against(row row, o rival) (theirs, ratios report.Spread) {
	var figures, quotients []float64
	for _, round := range r.Rounds {
		ours := row.value.of(round[row.usher.Name])
		other := o.figure(row, round)
		if ours > 0 && other > 0 {
			figures = append(figures, other)
			quotients = append(quotients, ours/other)
		}
	}
	return report.NewSpread(figures), report.NewSpread(quotients)
}

func (r *results) pictures(p *plan) map[string]report.Picture {
	all := map[string]report.Picture{}
	for _, planned := range p.pictures {
		picture := report.Picture{Title: planned.title, Work: planned.work, X: planned.x}
		for _, curve := range planned.curves {
			drawn := report.Curve{Name: curve.name, System: curve.system}
			for _, at := range curve.points {
				if s := r.spread(at.load, perSecond); s.Median > 0 {
					drawn.Points = append(drawn.Points, report.Point{X: float64(at.x), Rate: s, P50: r.spread(at.load, p50), P99: r.spread(at.load, p99)})
				}
			}
			if len(drawn.Points) > 0 {
				picture.Curves = append(picture.Curves, drawn)
			}
		}
		if len(picture.Curves) > 0 {
			all[planned.id] = picture
		}
	}
	return all
}

// ratios returns how many times as fast Usher is as each rival.
func (r *results) ratios(p *plan) (all []report.Ratio) {
	for _, row := range p.rows {
		for _, rival := range row.rivals {
			_, measured := r.against(row, rival)
			if measured.Median == 0 {
				continue
			}
			ratio := report.Ratio{Name: row.work + ": " + rival.name, Times: measured}

			// A lower latency is better, so invert its ratio.
			if row.value != rate {
				ratio.Times = report.Spread{Median: 1 / measured.Median, Low: 1 / measured.High, High: 1 / measured.Low}
			}
			all = append(all, ratio)
		}
	}
	return all
}

func (r *results) writeOut(dir, text string, p *plan) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	if ratios := r.ratios(p); len(ratios) > 0 {
		if err := report.WriteRatios(filepath.Join(dir, "ratios.svg"), ratios); err != nil {
			return err
		}
	}
	for id, picture := range r.pictures(p) {
		if err := picture.WriteSVG(filepath.Join(dir, id+".svg")); err != nil {
			return err
		}
	}
	return os.WriteFile(filepath.Join(dir, "compare.md"), []byte(text), 0o644)
}

func (r *results) memoryText(row row, l *load.Load) string {
	if row.memoryOf == "" {
		return ""
	}
	return ", " + r.spread(l, memory).Text(" bytes a "+row.memoryOf)
}
