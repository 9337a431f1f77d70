// Package charts imports seat maps from the formats that venues use into Usher's own chart format.
//
//	usher                Usher's JSON format: usher.go
//	csv, tsv, xlsx, ods  spreadsheets with a seat or a range of seats on each line: csv.go
//	pretix               pretix's seating plans: pretix.go
//	seatsio              seats.io's published charts: seatsio.go
//
// The format is detected from the content (detect.go). If a file is not a chart, the error says what it is
// (otherfiles.go).
//
// Each importer turns a document into a draft: a chart, the source location of each of its parts, parse errors, and
// warnings. Read then converts invalid ids to valid ones (ids.go), and validates the chart. It returns either the
// chart, with a layout and all warnings (warn.go), or an error that lists every problem in the document's own terms. A
// duplicate id is rejected, with both locations. Drawings are kept (drawing_canvas.go). Those that cannot be, and other
// fields that users would miss, are dropped with a warning.
//
// Package spreadsheet finds the columns and lines of a spreadsheet, and csv_open.go guesses what it leaves open. [Inspect]
// returns the guesses. Package sample holds the chart of a real stadium.
package charts
