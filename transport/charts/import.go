package charts

import (
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/chart/jsonread"
)

// A Reading is the result of importing a seat map.
type Reading struct {
	Chart  *chart.Chart // valid; every seat has coordinates, and each row is in physical order; chart.Sum of its Encode identifies it
	Format string       // the format that was read, one of Formats
	// Warnings lists likely errors, each with its location in the document. They do not prevent the chart from being sold.
	Warnings []chart.Problem
}

// Read reads a seat map in the given format, one of Formats. If format is empty, Read detects it from the content.
// contentType may be empty; only its charset is used, for text that is not Unicode.
//
// If format is not one of Formats, the error wraps [ErrUnknownFormat]. Every other error is a *chart.BadChart that
// lists all problems with their locations in the document ("line 17", "zones[0].rows[3].seats[2].seat_guid"). It also
// wraps ErrUnknownFormat if the document is not a chart. Read does not retain data. data may have any size, so the
// caller must limit it.
func Read(data []byte, format, contentType string) (*Reading, error) {
	if format != "" && !slices.Contains(Formats, format) {
		return nil, fmt.Errorf("%w %q: it is one of %s", ErrUnknownFormat, format, strings.Join(Formats, ", "))
	}
	data = utf8Text(data)
	format, err := detect(data, format)
	if err != nil {
		return nil, err
	}
	d, err := reader(format, contentType)(data)
	if err != nil {
		return nil, err
	}
	d.safeIDs()
	if format == "pretix" || isTable(format) {
		d.markByCategory()
	}
	if problems := d.check(); len(problems) > 0 {
		return nil, &chart.BadChart{Problems: problems}
	}
	warnings := d.allWarnings()
	d.chart.Layout()
	if err := d.chart.ValidateNaming(d.name); err != nil {
		return nil, err // the chart is so wide that its layout exceeds the largest coordinates
	}
	d.chart.Arrange() // last, because d.name needs the seats in the document's order
	return &Reading{Chart: d.chart, Format: format, Warnings: warnings}, nil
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
	ids      idOrigin                 // who wrote the ids
	lines    bool                     // places are whole lines, not single fields, so one place may have several problems
}

// check returns the problems of reading, and then those of validating the rest.
func (d *draft) check() []chart.Problem {
	told := d.problems
	if d.lines {
		told = nil
	}
	return append(d.problems, d.chart.ValidateBeyond(told, d.name)...)
}

// readJSON returns a reader for a third-party document. It skips fields that Usher does not use.
func readJSON(data []byte) (*jsonread.Reader, error) {
	r, p := jsonread.New(data, true)
	if p != nil {
		return nil, &chart.BadChart{Problems: []chart.Problem{chart.Problem(*p)}}
	}
	return r, nil
}
