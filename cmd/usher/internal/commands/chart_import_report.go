package commands

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport"
)

// This file prints the result of usher chart import: a summary of the seat map as the server understood it.

// Longer lists are cut off; --json has all of them.
const (
	maxSectionsShown = 200
	maxProblemsShown = 100
)

// report prints what the server understood, its warnings, what was stored, and the next command to type.
func (c *chartImportCmd) report(t *cli.Term, status int, raw json.RawMessage) error {
	if c.JSON {
		return t.RawJSON(raw)
	}
	var a transport.ChartReport
	if err := json.Unmarshal(raw, &a); err != nil {
		return fmt.Errorf("the server's response: %w", err)
	}

	// Print what the chart contains, how the file was read, and the warnings.
	if a.Format != "" { // older servers do not describe the chart
		c.printContents(t, &a)
	}
	printReadAs(t, a.ReadAs)
	c.printProblems(t, a.Warnings)
	if len(a.Warnings) > 0 && strings.Contains(a.Warnings[0].Problem, "ask for its drawings") {
		t.Printf("To ask for them, add --drawings.\n")
	}
	if len(a.Warnings) > 0 {
		t.Printf("\n")
	}

	// Say what was stored, and suggest the next command.
	if a.DryRun {
		t.Printf("%s can be used%s; nothing was stored. To store it:\n\n  %s\n", c.File.Name(), warned(len(a.Warnings)), c.importCommand())
		return nil
	}
	outcome := "stored"
	if status == http.StatusOK {
		outcome = "already exists"
	}
	t.Printf("chart %s %s: %d seats in %d sections, %d categories, %d areas, sha256 %s\n",
		a.ChartID, outcome, a.Seats, a.Sections, a.ChartInfo.Categories, a.ChartInfo.Areas, a.SHA256)
	if len(a.Contents.Categories) > 0 {
		c.printNext(t, &a)
	}
	return nil
}

func warned(n int) string {
	if n == 0 {
		return ""
	}
	return ", with " + cli.Counted(n, "warning")
}

// printContents prints a line of totals, and then tables of the categories, sections and standing areas.
func (c *chartImportCmd) printContents(t *cli.Term, a *transport.ChartReport) {
	in := &a.Contents
	var pieces []string
	if a.Seats > 0 {
		pieces = append(pieces, fmt.Sprintf("%s in %s, %s", countedWithCommas(a.Seats, "seat"), countedWithCommas(a.Rows, "row"), countedWithCommas(a.Sections, "section")))
	}
	standing := 0
	for _, area := range in.Areas {
		standing += area.Capacity
	}
	if standing > 0 {
		pieces = append(pieces, fmt.Sprintf("%s in %s", countedWithCommas(standing, "standing place"), countedWithCommas(a.ChartInfo.Areas, "area")))
	}
	if in.Drawings > 0 {
		pieces = append(pieces, countedWithCommas(in.Drawings, "drawing"))
	}
	t.Printf("%s, read as %s: %s\n\n", c.File.Name(), a.Format, strings.Join(pieces, "; "))

	categories := cli.NewGrid("CATEGORY", "SEATS", "STANDING", "ACCESSIBLE", "COMPANION", "RESTRICTED VIEW")
	for i := range in.Categories {
		g := &in.Categories[i]
		categories.Add(g.Name, g.Seats, g.Standing, g.Accessible, g.Companion, g.RestrictedView)
	}
	sections := cli.NewGrid("SECTION", "ROWS", "SEATS")
	for _, s := range in.Sections[:min(len(in.Sections), maxSectionsShown)] {
		sections.Add(s.Name, s.Rows, s.Seats)
	}
	areas := cli.NewGrid("AREA", "PLACES")
	for _, area := range in.Areas[:min(len(in.Areas), maxSectionsShown)] {
		areas.Add(area.Name, area.Capacity)
	}
	for _, g := range []struct {
		*cli.Grid
		total int
		what  string
	}{{categories, a.ChartInfo.Categories, "categories"}, {sections, a.Sections, "sections"}, {areas, a.ChartInfo.Areas, "areas"}} {
		if len(g.Names) == 0 {
			continue
		}
		t.Printf("%s\n", strings.Join(g.Lines(), "\n"))
		if more := g.total - len(g.Names); more > 0 {
			t.Printf("… and %s more %s; --json lists them\n", humanize.Comma(int64(more)), g.what)
		}
		t.Printf("\n")
	}
}

// countedWithCommas returns a number with its noun, such as "1 seat" or "39,616 seats".
func countedWithCommas(n int, what string) string {
	return strings.Replace(cli.Counted(n, what), fmt.Sprint(n), humanize.Comma(int64(n)), 1)
}

// printProblems prints a line for each problem or warning, with its location in the file.
func (c *chartImportCmd) printProblems(t *cli.Term, all []chart.Problem) {
	for _, p := range all[:min(len(all), maxProblemsShown)] {
		t.Printf("%s\n", c.File.Problem(p))
	}
	if more := len(all) - maxProblemsShown; more > 0 {
		t.Printf("… and %d more; --json lists them\n", more)
	}
}

// printNext prints the command that puts an event on sale. It lists every category, because one without a price is free.
func (c *chartImportCmd) printNext(t *cli.Term, a *transport.ChartReport) {
	t.Printf("\nNext, put an event on sale. Replace YYYY-MM-DD by its date, and each PRICE by an amount such as 25.00EUR:\n\n")
	t.Printf("  usher event create --chart-id %s --venue-id %s --event-date YYYY-MM-DD%s", a.ChartID, a.ChartID, c.Arg())
	for i := range a.Contents.Categories {
		if g := &a.Contents.Categories[i]; g.Seats+g.Standing > 0 {
			t.Printf(" \\\n    --price %s", cli.ShellQuoted(g.Name+"=PRICE"))
		}
	}
	t.Printf("\n")
}

// importCommand returns the command line that repeats a dry run for real.
func (c *chartImportCmd) importCommand() string {
	command := "usher chart import " + cli.ShellQuoted(string(c.File)) + " --chart-id " + c.ChartID
	if c.Format != "" {
		command += " --format " + c.Format
	}
	if c.Sheet != "" {
		command += " --sheet " + cli.ShellQuoted(c.Sheet)
	}
	for _, column := range c.Column {
		command += " --column " + cli.ShellQuoted(column)
	}
	switches := c.switches()
	for _, name := range slices.Sorted(maps.Keys(switches)) {
		command += " --" + name + "=" + switches[name]
	}
	return command + c.Arg()
}
