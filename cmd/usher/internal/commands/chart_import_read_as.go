package commands

import (
	"cmp"
	"slices"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/transport/charts"
)

// choiceTexts is keyed by a boolean flag and its value.
var choiceTexts = map[string]map[bool]string{
	"ranges":   {true: "several seats", false: "one seat"},
	"split":    {true: "a row and a seat", false: "a seat without a row"},
	"headings": {true: "a section", false: "a remark"},
}

func printReadAs(t *cli.Term, as charts.ReadAs) {
	if len(as.Sheets) > 1 {
		t.Printf("Sheet: %q of %q (change with --sheet NAME)\n", as.Sheet, as.Sheets)
	}
	if len(as.Columns) == 0 {
		return
	}
	var pairs []string
	for _, c := range as.Columns {
		pairs = append(pairs, cli.OnScreen(c.Header+"="+cmp.Or(c.Field, "?")))
	}
	fields := ""
	if slices.ContainsFunc(as.Columns, func(c charts.Column) bool { return c.Field == "ignore" }) {
		fields = ", such as section, row, number or category"
	}
	t.Printf("Columns: %s (change with --column HEADER=FIELD%s)\n", strings.Join(pairs, ", "), fields)
	for _, c := range as.Choices {
		if text, known := choiceTexts[c.Option][c.Value]; known {
			t.Printf("A cell such as %q is read as %s (change with --%s=%t)\n", c.Example, text, c.Option, !c.Value)
		}
	}
	t.Printf("\n")
}
