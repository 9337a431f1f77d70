//go:build linux

package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/usherhq/usher/cmd/compare/internal/report"
)

// A loss is a performance regression against the first binary of --against, the baseline. Each round runs a benchmark with both
// binaries, and the verdict rests on these pairs' ratios of new cost to old cost.

const (
	minPairs  = 5   // needed for a verdict, because single runs on a shared machine vary by a third
	tolerance = 1.2 // the highest median ratio that is not a loss
)

// judge returns a table for each older binary. The error lists each judged metric that is a loss against the baseline, or that
// was not measured.
func (r *results) judge(benchmarks []benchmark) (text string, losses error) {
	text = r.heading(strings.Join(r.Against, " and "))
	for i, binary := range r.Against {
		isBaseline := i == 0
		rows, err := r.rowsAgainst(binary, isBaseline, benchmarks)
		losses = errors.Join(losses, err)
		if rows != nil {
			text += report.Table([]string{"work", "this binary", binary, "ratio"}, rows) + "\n"
		}
	}
	if len(r.Rounds) < minPairs {
		text += fmt.Sprintf("Losses are judged only with at least %d rounds.\n", minPairs)
	}
	return text, losses
}

func (r *results) rowsAgainst(binary string, isBaseline bool, benchmarks []benchmark) (rows [][]string, losses error) {
	for _, b := range benchmarks {
		for _, m := range b.metrics {
			judged := isBaseline && m.judged
			ours, theirs, ratios := r.pairs(b, m, binary)
			if len(ratios) == 0 {
				if judged {
					losses = errors.Join(losses, fmt.Errorf("%s was not measured", m.name))
				}
				continue
			}
			ratio := report.NewSpread(ratios).Text(" ×")
			if judged && isLoss(ratios) {
				losses = errors.Join(losses, fmt.Errorf("%s has risen to %s", m.name, ratio))
				ratio += ", a loss"
			}
			rows = append(rows, []string{m.name, report.NewSpread(ours).Text(m.unit), report.NewSpread(theirs).Text(m.unit), ratio})
		}
	}
	return rows, losses
}

// isLoss requires the new binary to be worse in four fifths of the pairs, so that a few noisy runs cannot cause a loss.
func isLoss(ratios []float64) bool {
	if len(ratios) < minPairs {
		return false
	}
	beyondTolerance := report.NewSpread(ratios).Median > tolerance
	notWorse := 0
	for _, ratio := range ratios {
		if ratio <= 1 {
			notWorse++
		}
	}
	mostPairsWorse := notWorse <= len(ratios)/5
	return beyondTolerance && mostPairsWorse
}

func (r *results) pairs(b benchmark, m metric, binary string) (ours, theirs, ratios []float64) {
	for _, round := range r.Rounds {
		now := m.of(round[b.name(thisBinary)])
		old := m.of(round[b.name(binary)])
		if now > 0 && old > 0 {
			ours = append(ours, now)
			theirs = append(theirs, old)
			ratios = append(ratios, now/old)
		}
	}
	return ours, theirs, ratios
}
