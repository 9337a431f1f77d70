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
// Each importer turns a document into a draft: a chart, the source location of each of its elements, parse errors, and warnings. Read
// then converts invalid ids to valid ones (ids.go), and validates the chart. It returns either the chart, with a layout and all
// warnings (warn.go), or an error that lists every problem in the document's own terms. A duplicate id is rejected, with both
// locations. Drawings, which are the shapes, texts and pictures on a seat map, are imported too (drawing_canvas.go). A drawing that
// cannot be imported is dropped with a warning, and so is any other field that users would miss.
//
// Package spreadsheet finds the columns and lines of a spreadsheet, and csv_open.go guesses the meanings of the columns that it does
// not recognize. [Inspect] returns the guesses. Package sample holds the chart of a real stadium.
package charts
