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
	// docs/reference/files.md#charts lists the names.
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
		d.fillCategories()
	}

	d.chart.AllowDuplicateSeats = o.AllowDuplicateSeats
	read := &Reading{Chart: d.chart, Format: format}
	for _, step := range []func() error{ // a step that does not take ctx needs about a second for the largest chart
		func() error { return checkSize(d.chart) },
		func() error { d.safeIDs(); return nil },
		func() error {
			if format == "pretix" || isTable(format) {
				d.markByCategory()
			}
			return d.check()
		},
		d.checkDuplicates,
		func() error { d.present(); return nil },
		func() error { read.Warnings = d.allWarnings(); return nil },
		func() error { d.chart.Layout(); return nil },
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
	name     func(chart.Place) string // an element's location in the document
	problems []chart.Problem          // what could not be read
	warnings []chart.Problem
	repeats  []chart.Problem // rows that repeat the seats of another, and were renamed
	canvas   *canvas         // the drawings, if they are not in the chart yet
	ids      idOrigin
	lines    bool // locations are whole lines, and so may have several problems
}

func (d *draft) check() error {
	alreadyReported := d.problems
	if d.lines {
		alreadyReported = nil
	}
	if all := append(d.problems, d.chart.ValidateBeyond(alreadyReported, d.name)...); len(all) > 0 {
		return &chart.BadChart{Problems: all}
	}
	return nil
}

// checkDuplicates rejects a document that has a seat twice, even if renaming a row has hidden that in the chart.
func (d *draft) checkDuplicates() error {
	if len(d.repeats) > 0 && !d.chart.AllowDuplicateSeats {
		return &chart.BadChart{Problems: d.repeats}
	}
	return d.chart.CheckDuplicates(d.name)
}

func (d *draft) present() {
	if d.canvas != nil {
		d.warnings = append(d.canvas.Finish(d.chart), d.warnings...) // first: they are few, and the list is cut at maxWarnings
	}
	// The seat map hides this name anyway, so Unnamed would only give the chart another hash.
	if s := d.chart.Sections; len(s) == 1 && s[0].Name == defaultSection && d.ids != idsOwn {
		s[0].Unnamed = false
	}
}

func stopped(r *jsonread.Reader) error {
	if !r.Stopped() {
		return nil
	}
	return &chart.BadChart{Problems: problemsOf(r)}
}

// readJSON returns a reader that skips unknown fields.
func readJSON(data []byte) (*jsonread.Reader, error) {
	const lenient = true
	r, p := jsonread.New(data, lenient)
	if p != nil {
		return nil, &chart.BadChart{Problems: []chart.Problem{chart.Problem(*p)}}
	}
	return r, nil
}

func problemsOf(r *jsonread.Reader) []chart.Problem {
	problems := make([]chart.Problem, len(r.Problems()))
	for i, p := range r.Problems() {
		problems[i] = chart.Problem(p)
	}
	return problems
}
