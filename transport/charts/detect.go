package charts

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"mime"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/internal/jsonread"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// Formats lists the formats that Read and Import accept.
var Formats = []string{"usher", "csv", "tsv", "xlsx", "ods", "pretix", "seatsio"}

// ErrUnknownFormat means that a format's name is not one of Formats, or that the bytes are not in any of them. In the
// second case the error is also a *chart.BadChart, which says what the bytes are.
var ErrUnknownFormat = errors.New("unknown chart format")

const forms = "Usher reads spreadsheets, pretix's seating plans, seats.io's charts and its own JSON"

// detect returns the format of the bytes, and fails if it is definitely not the named one. It ignores the content type, because a
// wrong file name produces a wrong one.
func detect(data []byte, named string) (string, error) {
	if other := otherFile(data); other != "" {
		return "", noChart("is " + other)
	}
	found := "csv"
	certain := true
	if spreadsheet.IsZip(data) {
		found = spreadsheet.WorkbookFormat(data)
	} else if isJSON(data) {
		var other string
		found, certain, other = detectJSON(data)
		if other != "" {
			return "", noChart("is " + other)
		}
	}

	bothTables := isTable(found) && isTable(named)
	switch {
	case named == "" || bothTables:
		return found, nil
	case named == found || !certain:
		return named, nil
	case isTable(found):
		return "", oneProblem(fmt.Sprintf("is not JSON, but the format %q is: if this is a table, omit the format", named))
	}
	return "", oneProblem(fmt.Sprintf("is in the format %q, not %q: omit the format, or correct it", found, named))
}

func reader(ctx context.Context, format string, o Options, as *ReadAs) func([]byte) (*draft, error) {
	switch format {
	case "usher":
		return readUsher
	case "pretix":
		return readPretix
	case "seatsio":
		return readSeatsio
	}
	return func(data []byte) (*draft, error) { return readTable(ctx, data, o, as) }
}

func isTable(format string) bool {
	return !slices.Contains([]string{"usher", "pretix", "seatsio"}, format)
}

// isJSON allows for a table whose first cell begins with a bracket.
func isJSON(data []byte) bool {
	data = bytes.TrimLeft(data, " \t\r\n")
	if rest, object := bytes.CutPrefix(data, []byte("{")); object {
		rest = bytes.TrimLeft(rest, " \t\r\n")
		return len(rest) == 0 || rest[0] == '"' || rest[0] == '}'
	}
	return bytes.HasPrefix(data, []byte("[")) && json.Valid(data)
}

// detectJSON tells the JSON formats apart. A broken or indistinct document counts as Usher's own, whose reader says what is
// wrong. other describes JSON that is not a chart.
func detectJSON(data []byte) (format string, certain bool, other string) {
	const lenient = true
	r, problem := jsonread.New(data, lenient)
	if problem != nil {
		return "usher", false, ""
	}
	if bytes.HasPrefix(bytes.TrimLeft(data, " \t\r\n"), []byte("[")) {
		return "", true, "a list in JSON" + listSeats
	}
	keys := r.Keys()
	has := func(any ...string) bool {
		return slices.ContainsFunc(any, func(key string) bool { return slices.Contains(keys, key) })
	}
	switch {
	case has("subChart", "subChartFloors"):
		return "seatsio", true, ""
	case has("zones", "layout"):
		return "pretix", true, ""
	case has("sections", "areas"):
		return "usher", true, ""
	case has("features", "geometry", "geometries"):
		return "", true, "a map (GeoJSON)" + listSeats
	case has("arcs"):
		return "", true, "a map (TopoJSON)" + listSeats
	case len(keys) == 0 || has("name", "categories", "focal_points"):
		return "usher", false, ""
	}
	return "", true, "JSON, but not a chart: " + forms
}

type notAChart struct{ *chart.BadChart }

func (e notAChart) Unwrap() []error { return []error{e.BadChart, ErrUnknownFormat} }

func noChart(problem string) error { return notAChart{oneProblem(problem)} }

func oneProblem(problem string) *chart.BadChart {
	return &chart.BadChart{Problems: []chart.Problem{{Where: "chart", Problem: problem}}}
}

// decode returns a workbook as it is, and any other file as UTF-8.
func decode(file []byte, contentType string) ([]byte, error) {
	_, params, _ := mime.ParseMediaType(contentType)
	data, err := spreadsheet.Decode(file, params["charset"])
	unclear, isUnclear := errors.AsType[*spreadsheet.UnclearError](err)
	if !isUnclear {
		return data, err
	}
	if other := otherFile(file); other != "" { // such as an image, which no charset would help
		return nil, noChart("is " + other)
	}
	q := unclear.Questions[0]
	return nil, undecodable{&chart.BadChart{Problems: []chart.Problem{{Where: q.Where, Problem: q.Problem}}}, unclear}
}

// An undecodable is the error for text in an unknown encoding.
type undecodable struct {
	*chart.BadChart
	question *spreadsheet.UnclearError
}

func (e undecodable) Unwrap() []error { return []error{e.BadChart, e.question} }
