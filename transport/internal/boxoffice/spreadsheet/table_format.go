package spreadsheet

import (
	"cmp"
	"encoding/xml"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// A cellFormat is how a cell shows a number, which alone tells a date from a percentage or an amount. Numbers are read in full,
// even if their format hides decimals.
type cellFormat struct {
	date     bool
	exponent bool   // shown as 1.00E+03
	digits   int    // the least number of digits, with zeros in front
	unit     string // "%", or a currency's code or symbol; may be empty
}

// maxFormat is how many bytes of a format's code are examined. Excel allows 255 characters.
const maxFormat = 1024

var (
	// quotedInFormat matches the pieces of a format code that are not placeholders: quoted or escaped text, brackets and padding.
	quotedInFormat = regexp.MustCompile(`"[^"]*"|\\.|\[[^\]]*\]|_.|\*.`)
	zerosOnly      = regexp.MustCompile(`^0+$`)
)

func (w *workbook) readStyles(entry string) error {
	var doc struct {
		Formats []struct {
			ID   int    `xml:"numFmtId,attr"`
			Code string `xml:"formatCode,attr"`
		} `xml:"numFmts>numFmt"`
		Cells []struct {
			Format int `xml:"numFmtId,attr"`
		} `xml:"cellXfs>xf"`
	}
	if err := w.decode(entry, &doc); err != nil {
		return err
	}
	custom := map[int]cellFormat{}
	for _, f := range doc.Formats {
		custom[f.ID] = formatOf(f.ID, f.Code[:min(len(f.Code), maxFormat)])
	}
	w.formats = make([]cellFormat, len(doc.Cells))
	for i, c := range doc.Cells {
		var known bool
		w.formats[i], known = custom[c.Format]
		if !known {
			w.formats[i] = formatOf(c.Format, "")
		}
	}
	return nil
}

// formatOf parses a format code or, without one, the id of a built-in format (ECMA-376, part 1, 18.8.30).
func formatOf(id int, code string) cellFormat {
	if code == "" {
		f := cellFormat{date: isBuiltInDate(id), exponent: id == 11 || id == 48}
		if id == 9 || id == 10 {
			f.unit = "%"
		}
		return f
	}

	unit := unitOf(code)
	code = strings.ToLower(quotedInFormat.ReplaceAllString(code, ""))
	f := cellFormat{unit: unit, exponent: strings.Contains(code, "e+") || strings.Contains(code, "e-")}
	f.date = !f.exponent && !strings.Contains(code, "general") && strings.ContainsAny(code, "dmyhs") // day, month, year, hour, second
	if zerosOnly.MatchString(code) {
		f.digits = len(code)
	}
	return f
}

func isBuiltInDate(id int) bool {
	between := func(first, last int) bool { return first <= id && id <= last }
	isWestern := between(14, 22) || between(45, 47)
	isEastAsian := between(27, 36) || between(50, 58)
	return isWestern || isEastAsian
}

// show returns a cell's text and type, given its stored value and its attributes t (kind) and s (style).
func (w *workbook) show(value, kind, style string) (string, CellType) {
	switch kind {
	case "s": // an index in the shared strings
		if i, err := strconv.Atoi(value); err == nil && i >= 0 && i < len(w.strings) {
			return w.strings[i], CellType{}
		}
		return "", CellType{}
	case "b":
		return strconv.FormatBool(value == "1"), CellType{}
	case "", "n":
	default:
		return value, CellType{}
	}

	var f cellFormat
	if i, err := strconv.Atoi(style); err == nil && i >= 0 && i < len(w.formats) {
		f = w.formats[i]
	}
	if f == (cellFormat{}) && len(value) < 15 && !strings.ContainsAny(value, ".eE") {
		return value, CellType{} // a whole number, the usual case
	}
	v, err := strconv.ParseFloat(value, 64)
	if err != nil {
		return value, CellType{}
	}
	text := f.number(v, w.date0)
	return text, typeOf(text, f.unit)
}

// number formats v. A date is a count of days from the workbook's day 0, which is date0 days after 1899-12-30.
func (f cellFormat) number(v float64, date0 int) string {
	if f.date && v >= 0 && v < 3_000_000 { // up to the year 9999
		form := time.DateOnly
		seconds := int(math.Round((v - math.Floor(v)) * 86_400))
		if seconds > 0 {
			form = time.DateTime
		}
		return time.Date(1899, 12, 30+int(v)+date0, 0, 0, seconds, 0, time.UTC).Format(form)
	}
	if f.exponent {
		return strconv.FormatFloat(v, 'E', -1, 64)
	}
	v, _ = strconv.ParseFloat(strconv.FormatFloat(v, 'g', 15, 64), 64) // spreadsheets keep 15 digits: 0.30000000000000004 is shown as 0.3
	text := strconv.FormatFloat(v, 'f', -1, 64)
	if missing := f.digits - len(text); missing > 0 && v >= 0 && !strings.Contains(text, ".") {
		return strings.Repeat("0", missing) + text
	}
	return text
}

func (w *workbook) readStrings(entry string) error {
	return w.eachElement(entry, func(d *decoder, start xml.StartElement) error {
		if start.Name.Local != "si" {
			return nil
		}
		text, err := w.content(d, "si")
		text = escaped.Replace(Clean(text))
		w.strings = grow(w.strings, text)
		return cmp.Or(err, w.shared.take(1), w.text.take(len(text)))
	})
}

// escaped replaces Excel's codes for characters that XML cannot contain, and for an underscore that would start such a code.
var escaped = strings.NewReplacer("_x000D_", " ", "_x000A_", " ", "_x0009_", " ", "_x005F_", "_")
