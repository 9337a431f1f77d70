// Package charts imports seat maps from the formats that venues use into Usher's own chart format.
//
//	usher                Usher's JSON format
//	csv, tsv, xlsx, ods  spreadsheets with a seat or a range of seats on each line
//	pretix               pretix's seating plans
//	seatsio              seats.io's published charts
//
// The format is detected from the content. If a file is not a chart, the error says what it is.
//
// Each importer turns a document into a draft: a chart, the source location of each of its elements, parse errors, and warnings.
// [Read] then converts invalid ids to valid ones and validates the chart. It returns the chart, with a layout and warnings, or an
// error that lists every problem in the document's own terms. A duplicate id is rejected, with both locations. A drawing that
// cannot be imported is dropped with a warning, and so is any other field that users would miss.
//
// The meanings of unrecognized spreadsheet columns are guessed, and [Inspect] returns the guesses.
package charts
