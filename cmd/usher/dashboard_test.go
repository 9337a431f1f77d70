//go:build slow

package main

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	selector    = regexp.MustCompile(`\b(?:usher|process|go)_\w+(?:\{[^}]*\})?`)
	grouping    = regexp.MustCompile(`\b(?:by|without|on|ignoring) ?\(([^)]*)\)`)
	legendLabel = regexp.MustCompile(`\{\{(\w+)\}\}`)
)

// TestDashboardNamesMetrics: every metric in the dashboard exists, and has the labels by which it is selected, grouped and named.
func TestDashboardNamesMetrics(t *testing.T) {
	var dashboard struct {
		Templating struct {
			List []struct{ Type, Query string }
		}
		Panels []struct {
			Type, Title string
			Targets     []struct{ Expr, LegendFormat string }
		}
	}
	if err := json.Unmarshal([]byte(readFile(t, "../../deploy/dashboard.json")), &dashboard); err != nil || len(dashboard.Panels) == 0 {
		t.Fatalf("%d panels: %v", len(dashboard.Panels), err)
	}
	all := figures(t)
	for _, v := range dashboard.Templating.List {
		if err := checkQuery(all, v.Query, ""); err != nil && v.Type == "query" {
			t.Errorf("%s: %v", v.Query, err)
		}
	}
	for _, p := range dashboard.Panels {
		if p.Type != "row" && len(p.Targets) == 0 {
			t.Errorf("%q shows nothing", p.Title)
		}
		for _, q := range p.Targets {
			if err := checkQuery(all, q.Expr, q.LegendFormat); err != nil {
				t.Errorf("%q: %s: %v", p.Title, q.Expr, err)
			}
		}
	}
	for _, wrong := range [][2]string{
		{`claims_total`}, {`usher_claim_total`}, {`usher_claims_total{outcome="granted"}`}, {`sum by (group) (usher_claims_total)`},
		{`sum by (le) (usher_commit_seconds_count)`}, {`sum by (result) (usher_claims_total)`, "{{pattern}}"},
	} {
		if checkQuery(all, wrong[0], wrong[1]) == nil {
			t.Errorf("the check accepts %q", wrong)
		}
	}
}

func checkQuery(all map[string][]string, expr, legend string) error {
	var grouped []string
	for _, m := range grouping.FindAllStringSubmatch(expr, -1) {
		grouped = append(grouped, strings.Fields(strings.ReplaceAll(m[1], ",", " "))...)
	}
	for _, m := range legendLabel.FindAllStringSubmatch(legend, -1) {
		if !slices.Contains(grouped, m[1]) {
			return fmt.Errorf("the legend has %s, by which the query does not group", m[1])
		}
	}
	selectors := selector.FindAllString(expr, -1)
	if len(selectors) == 0 {
		return fmt.Errorf("%q has no metric", expr)
	}
	for _, s := range selectors {
		name, selected := figure(all, s)
		has, ok := all[name]
		if !ok {
			return fmt.Errorf("there is no metric %s", name)
		}
		has = append(slices.Clip(has), "job", "instance")
		if strings.HasPrefix(s, name+"_bucket") {
			has = append(has, "le")
		}
		for _, label := range slices.Concat(selected, grouped) {
			if !slices.Contains(has, label) {
				return fmt.Errorf("%s has no label %q", name, label)
			}
		}
	}
	return nil
}
