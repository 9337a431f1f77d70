package commands

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport"
)

// Longer lists are cut off; --json has all of them.
const (
	maxSectionsShown = 200
	maxProblemsShown = 100
)

func (c *chartImportCmd) report(t *cli.Term, status int, raw json.RawMessage) error {
	if c.JSON {
		return t.RawJSON(raw)
	}
	var result transport.ChartReport
	if err := json.Unmarshal(raw, &result); err != nil {
		return fmt.Errorf("the server's response: %w", err)
	}

	c.printContents(t, &result)
	printReadAs(t, result.ReadAs)
	c.printProblems(t, result.Warnings)

	// The server's warning cannot name a flag.
	if len(result.Warnings) > 0 && strings.Contains(result.Warnings[0].Problem, "ask for its drawings") {
		t.Printf("To ask for them, add --drawings.\n")
	}
	if len(result.Warnings) > 0 {
		t.Printf("\n")
	}

	if result.DryRun {
		t.Printf("%s can be used%s; nothing was stored. To store it:\n\n  %s\n", c.File.Name(), warned(len(result.Warnings)), c.importCommand())
		return nil
	}
	outcome := "stored"
	if status == http.StatusOK {
		outcome = "already exists"
	}
	t.Printf("chart %s %s: %d seats in %d sections, %d categories, %d areas, sha256 %s\n",
		result.ChartID, outcome, result.Seats, result.Sections, result.ChartInfo.Categories, result.ChartInfo.Areas, result.SHA256)
	if len(result.Contents.Categories) > 0 {
		c.printNext(t, &result)
	}
	return nil
}

func warned(n int) string {
	if n == 0 {
		return ""
	}
	return ", with " + cli.Counted(n, "warning")
}

func (c *chartImportCmd) printContents(t *cli.Term, result *transport.ChartReport) {
	contents := &result.Contents
	var pieces []string
	if result.Seats > 0 {
		pieces = append(pieces, fmt.Sprintf("%s in %s, %s", english.Plural(result.Seats, "seat", ""), english.Plural(result.Rows, "row", ""), english.Plural(result.Sections, "section", "")))
	}
	standing := 0
	for _, area := range contents.Areas {
		standing += area.Capacity
	}
	if standing > 0 {
		pieces = append(pieces, fmt.Sprintf("%s in %s", english.Plural(standing, "standing place", ""), english.Plural(result.ChartInfo.Areas, "area", "")))
	}
	if contents.Drawings > 0 {
		pieces = append(pieces, english.Plural(contents.Drawings, "drawing", ""))
	}
	t.Printf("%s, read as %s: %s\n\n", c.File.Name(), result.Format, strings.Join(pieces, "; "))

	categories := cli.NewGrid("CATEGORY", "SEATS", "STANDING", "ACCESSIBLE", "COMPANION", "RESTRICTED VIEW")
	for i := range contents.Categories {
		category := &contents.Categories[i]
		categories.Add(category.Name, category.Seats, category.Standing, category.Accessible, category.Companion, category.RestrictedView)
	}
	sections := cli.NewGrid("SECTION", "ROWS", "SEATS")
	for _, s := range contents.Sections[:min(len(contents.Sections), maxSectionsShown)] {
		sections.Add(s.Name, s.Rows, s.Seats)
	}
	areas := cli.NewGrid("AREA", "PLACES")
	for _, area := range contents.Areas[:min(len(contents.Areas), maxSectionsShown)] {
		areas.Add(area.Name, area.Capacity)
	}
	printGrid(t, categories, result.ChartInfo.Categories, "categories")
	printGrid(t, sections, result.Sections, "sections")
	printGrid(t, areas, result.ChartInfo.Areas, "areas")
}

// printGrid prints a table, and says how many of total rows it lacks.
func printGrid(t *cli.Term, grid *cli.Grid, total int, plural string) {
	if len(grid.Names) == 0 {
		return
	}
	t.Printf("%s\n", strings.Join(grid.Lines(), "\n"))
	if more := total - len(grid.Names); more > 0 {
		t.Printf("… and %s more %s; --json lists them\n", humanize.Comma(int64(more)), plural)
	}
	t.Printf("\n")
}

func (c *chartImportCmd) printProblems(t *cli.Term, all []chart.Problem) {
	for _, p := range all[:min(len(all), maxProblemsShown)] {
		p.Problem = strings.Replace(p.Problem, "set allow_duplicate_seats", "add --allow-duplicate-seats", 1)
		t.Printf("%s\n", c.File.Problem(p))
	}
	if more := len(all) - maxProblemsShown; more > 0 {
		t.Printf("… and %d more; --json lists them\n", more)
	}
}

// printNext prints the command that puts an event on sale. It lists every category, because each needs a price.
func (c *chartImportCmd) printNext(t *cli.Term, result *transport.ChartReport) {
	t.Printf("\nNext, put an event on sale. Replace YYYY-MM-DD by its date, and each PRICE by an amount such as 25.00EUR:\n\n")
	t.Printf("  usher event create --chart-id %s --venue-id %s --event-date YYYY-MM-DD%s", result.ChartID, result.ChartID, c.Arg())
	for i := range result.Contents.Categories {
		if category := &result.Contents.Categories[i]; category.Seats+category.Standing > 0 {
			t.Printf(" \\\n    --price %s", cli.ShellQuoted(category.Name+"=PRICE"))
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
	if c.Charset != "" {
		command += " --charset " + cli.ShellQuoted(c.Charset)
	}
	if c.IfSHA256 != "" {
		command += " --if-sha256 " + cli.ShellQuoted(c.IfSHA256)
	}
	if c.Sheet != "" {
		command += " --sheet " + cli.ShellQuoted(c.Sheet)
	}
	for _, column := range c.Column {
		command += " --column " + cli.ShellQuoted(column)
	}
	if c.AllowDuplicateSeats {
		command += " --allow-duplicate-seats"
	}
	switches := c.switches()
	for _, name := range slices.Sorted(maps.Keys(switches)) {
		command += " --" + name + "=" + switches[name]
	}
	return command + c.Arg()
}
