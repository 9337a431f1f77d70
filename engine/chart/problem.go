package chart

import (
	"fmt"
	"strconv"
)

// Problem is one error in a chart, with its location in the source document, such as
// "sections[3].rows[0].seats[7].category" or "line 17".
type Problem struct {
	Where   string `json:"where"`
	Problem string `json:"problem"`
}

func (p Problem) String() string { return p.Where + ": " + p.Problem }

// BadChart is the error for an invalid chart. It lists at least one problem, with structural errors before those that Validate finds.
type BadChart struct {
	Problems []Problem
}

// Error returns one line with the first problem and the number of further ones.
func (b *BadChart) Error() string {
	switch n := len(b.Problems); n {
	case 0:
		return "bad chart"
	case 1:
		return "bad chart: " + b.Problems[0].String()
	default:
		return fmt.Sprintf("bad chart: %s (and %d more)", b.Problems[0], n-1)
	}
}

func bad(problems []Problem) error {
	if len(problems) == 0 {
		return nil
	}
	return &BadChart{Problems: problems}
}

// Kind is the kind of element that a Place points at.
type Kind uint8

// The kinds of elements, with the indexes that each uses.
const (
	TheChart    Kind = iota // no index
	ACategory               // I
	ASection                // I
	ARow                    // I: section, J: row
	ASeat                   // I: section, J: row, K: seat
	AnArea                  // I
	AFocalPoint             // I
	ADrawing                // I
)

// Place points at an element of a chart by its indexes I, J and K, counted from 0. Field is the name of a field in Usher's
// JSON format, or empty for the whole element.
type Place struct {
	Kind    Kind
	I, J, K int
	Field   string
}

// String returns the path of the place in Usher's JSON format, e.g. "sections[3].rows[0].seats[7].category", or "chart"
// for the chart itself.
func (p Place) String() string {
	path := p.elementPath()
	switch {
	case p.Field == "" && path == "":
		return "chart"
	case p.Field == "":
		return path
	case path == "":
		return p.Field
	}
	return path + "." + p.Field
}

func (p Place) elementPath() string {
	switch p.Kind {
	case ACategory:
		return at("categories", p.I)
	case ASection:
		return at("sections", p.I)
	case ARow:
		return at("sections", p.I) + "." + at("rows", p.J)
	case ASeat:
		return at("sections", p.I) + "." + at("rows", p.J) + "." + at("seats", p.K)
	case AnArea:
		return at("areas", p.I)
	case AFocalPoint:
		return at("focal_points", p.I)
	case ADrawing:
		return at("drawings", p.I)
	}
	return ""
}

func (p Place) of(field string) Place {
	p.Field = field
	return p
}

func at(list string, i int) string { return list + "[" + strconv.Itoa(i) + "]" }
