package charts

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/internal/jsonread"
)

// This file is the entry to the package. Every exported function leads to readChart, which detects the format, lets that format's
// importer make a draft, and turns the draft into a valid chart.

// A Reading is the result of importing a seat map.
type Reading struct {
	Chart  *chart.Chart // valid; every seat has coordinates, and each row is in physical order; chart.Sum of its Encode identifies it
	Format string       // the format that was read, one of Formats
	// Warnings lists likely errors, each with its location in the document. They do not prevent the chart from being sold.
	Warnings []chart.Problem
}

// Read reads a seat map in the given format, one of Formats. If format is empty, Read detects it from the content.
// contentType may be empty. Only its charset is used, as in "text/csv; charset=windows-1250": text without one must be UTF-8, or
// begin with a byte order mark.
//
// If format is not one of Formats, the error wraps [ErrUnknownFormat]. Every other error is a *chart.BadChart that
// lists all problems with their locations in the document ("line 17", "zones[0].rows[3].seats[2].seat_guid"). It also
// wraps ErrUnknownFormat if the document is not a chart. Read does not retain data. It limits the size of the chart and of an unpacked
// workbook, but the caller must limit data.
func Read(data []byte, format, contentType string) (*Reading, error) {
	return ReadContext(context.Background(), data, format, contentType)
}

// ReadContext is like Read, but stops when ctx ends, and returns its error.
func ReadContext(ctx context.Context, data []byte, format, contentType string) (*Reading, error) {
	return ReadWith(ctx, data, Options{Format: format, ContentType: contentType})
}

// Options says how to read a seat map. All fields may be empty.
type Options struct {
	Format, ContentType string // as for Read
	Sheet               string // the sheet of a workbook; empty: the first that has a header
	// Columns says what the columns of a spreadsheet are, by header: a name such as "section" or "row", or "ignore".
	// docs/reference/chart-files.md lists the names.
	Columns map[string]string

	// AllowDuplicateSeats accepts seats with different ids and the same section, row and number. It is passed on in the chart.
	AllowDuplicateSeats bool

	// These say how to read a spreadsheet's cells. Each is guessed if it is nil.
	Ranges   *bool // 1-12 and 1,3,5 are several seats, not the name of one
	Split    *bool // without a row column, A12 is seat 12 in row A
	Headings *bool // without a section column, lines of text between the seats name the sections
}

// ReadWith is like ReadContext, with more options.
func ReadWith(ctx context.Context, data []byte, o Options) (*Reading, error) {
	r, _, err := Inspect(ctx, data, o)
	return r, err
}

// Inspect is like ReadWith, and also says how a spreadsheet was interpreted, even if it is rejected. For JSON, ReadAs is zero.
func Inspect(ctx context.Context, data []byte, o Options) (r *Reading, as ReadAs, err error) {
	r, err = readChart(ctx, data, o, &as)
	return r, as, err
}

// readChart imports a seat map. For a spreadsheet, it records in *as how the file was interpreted.
func readChart(ctx context.Context, data []byte, o Options, as *ReadAs) (*Reading, error) {
	format := o.Format
	if format != "" && !slices.Contains(Formats, format) {
		return nil, fmt.Errorf("%w %q: it is one of %s", ErrUnknownFormat, format, strings.Join(Formats, ", "))
	}
	data, err := decode(data, o.ContentType)
	if err != nil {
		return nil, err
	}
	format, err = detect(data, format)
	if err != nil {
		return nil, err
	}
	hasTableOptions := o.Sheet != "" || len(o.Columns) > 0 || cmp.Or(o.Ranges, o.Split, o.Headings) != nil
	if hasTableOptions && !isTable(format) {
		return nil, oneProblem("is JSON, but the options for sheets, columns and cells are for spreadsheets")
	}
	d, err := reader(ctx, format, o, as)(data)
	if err != nil {
		return nil, err
	}
	if format == "pretix" || format == "seatsio" {
		// These formats allow seats and areas without a category, so create a category for them.
		d.fillCategories()
	}

	// Turn the draft into a valid chart in which every seat has coordinates. The chart is validated again after the layout, and the last
	// step sorts each row into physical order. ctx is checked between the steps.
	d.chart.AllowDuplicateSeats = o.AllowDuplicateSeats
	read := &Reading{Chart: d.chart, Format: format}
	for _, step := range []func() error{ // a step that does not take ctx needs about a second for the largest chart
		func() error { return checkSize(d.chart) },
		func() error { d.safeIDs(); return nil }, // replaces invalid ids with valid ids
		func() error {
			if format == "pretix" || isTable(format) {
				d.markByCategory() // for example, marks the seats of a category "Wheelchair" as accessible
			}
			return d.check()
		},
		d.checkDuplicates,
		func() error { d.present(); return nil },
		func() error { read.Warnings = d.allWarnings(); return nil },
		func() error { d.chart.Layout(); return nil },          // gives coordinates to seats that have none
		func() error { return d.chart.ValidateNaming(d.name) }, // the layout of a very wide chart exceeds the largest coordinates
		func() error { return d.chart.ArrangeContext(ctx) },    // last, because d.name needs the seats in the document's order
	} {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if err := step(); err != nil {
			return nil, err
		}
	}
	return read, nil
}

// Import is like Read, but returns only the chart.
func Import(data []byte, format, contentType string) (*chart.Chart, error) {
	r, err := Read(data, format, contentType)
	if err != nil {
		return nil, err
	}
	return r.Chart, nil
}

// A draft is a chart as it was read, not yet validated.
type draft struct {
	chart    *chart.Chart
	name     func(chart.Place) string // returns where in the document a part of the chart came from
	problems []chart.Problem          // what could not be read
	warnings []chart.Problem          // likely errors
	repeats  []chart.Problem          // rows that repeat the seats of another, and were renamed
	canvas   *canvas                  // the drawings, if they are not in the chart yet
	ids      idOrigin                 // who wrote the ids
	lines    bool                     // locations are whole lines, not single fields, so one location may have several problems
}

// check returns an error that lists the problems found while reading, and then the further problems that validation finds.
func (d *draft) check() error {
	// Validation skips the locations that already have a problem, unless a location is a whole line, which may have several.
	alreadyReported := d.problems
	if d.lines {
		alreadyReported = nil
	}
	if all := append(d.problems, d.chart.ValidateBeyond(alreadyReported, d.name)...); len(all) > 0 {
		return &chart.BadChart{Problems: all}
	}
	return nil
}

// checkDuplicates rejects a document that has a seat twice, also if renaming a row has hidden that in the chart.
func (d *draft) checkDuplicates() error {
	if len(d.repeats) > 0 && !d.chart.AllowDuplicateSeats {
		return &chart.BadChart{Problems: d.repeats}
	}
	return d.chart.CheckDuplicates(d.name)
}

// present adds the drawings to a valid chart, and normalizes the Unnamed flag of a single section.
func (d *draft) present() {
	if d.canvas != nil {
		d.warnings = append(d.canvas.Finish(d.chart), d.warnings...) // first: they are few, and the list is cut at maxWarnings
	}
	// If the only section is called defaultSection, the seat map hides its name anyway. Clear the flag Unnamed then, because its only
	// effect would be to give the chart another hash. A chart in Usher's own format is left as it was written.
	if s := d.chart.Sections; len(s) == 1 && s[0].Name == defaultSection && d.ids != idsOwn {
		s[0].Unnamed = false
	}
}

// stopped returns the reader's problems as an error if it stopped at a limit. Otherwise it returns nil.
func stopped(r *jsonread.Reader) error {
	if !r.Stopped() {
		return nil
	}
	return &chart.BadChart{Problems: problemsOf(r)}
}

// readJSON returns a reader for a third-party document. It skips fields that Usher does not use.
func readJSON(data []byte) (*jsonread.Reader, error) {
	const lenient = true
	r, p := jsonread.New(data, lenient)
	if p != nil {
		return nil, &chart.BadChart{Problems: []chart.Problem{chart.Problem(*p)}}
	}
	return r, nil
}

// problemsOf returns the problems that a reader has noted.
func problemsOf(r *jsonread.Reader) []chart.Problem {
	problems := make([]chart.Problem, len(r.Problems()))
	for i, p := range r.Problems() {
		problems[i] = chart.Problem(p)
	}
	return problems
}
