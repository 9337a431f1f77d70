package exports

import (
	"io"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// csvFile writes the bytes that encoding/csv would, without making a string of each number first. Money is in minor units, which
// read the same in every language, unless the file is readable.
type csvFile struct {
	to       io.Writer
	readable bool
	row      []byte
	commas   int // how many separators row has
}

func newCSV(to io.Writer, f Format) (_ *csvFile, err error) {
	if f.BOM || f.Readable {
		_, err = io.WriteString(to, "\ufeff")
	}
	return &csvFile{to: to, readable: f.Readable}, err
}

func (c *csvFile) moveTo(column int) {
	for ; c.commas < column; c.commas++ {
		c.row = append(c.row, ',')
	}
}

func (c *csvFile) text(column int, s string) {
	c.moveTo(column)
	if isAlphanumeric(s[0]) && !hasAny(s, &specialInCSV) { // the usual cell takes only this one pass
		c.row = append(c.row, s...)
		return
	}
	s = spreadsheet.EscapeFormula(s)
	if !needsQuotes(s) {
		c.row = append(c.row, s...)
		return
	}
	c.row = append(c.row, '"')
	for i := range len(s) {
		if s[i] == '"' {
			c.row = append(c.row, '"')
		}
		c.row = append(c.row, s[i])
	}
	c.row = append(c.row, '"')
}

// specialInCSV marks the bytes that need quotes, or after which a formula could begin.
var specialInCSV = [256]bool{',': true, '"': true, '\r': true, '\n': true, ';': true, '\t': true}

func isAlphanumeric(c byte) bool {
	return '0' <= c && c <= '9' || 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
}

// needsQuotes follows RFC 4180. It also protects leading space from readers that trim it, and PostgreSQL's end-of-data marker.
func needsQuotes(s string) bool {
	first, _ := utf8.DecodeRuneInString(s)
	return strings.ContainsAny(s, ",\"\r\n") || unicode.IsSpace(first) || s == `\.`
}

func hasAny(s string, set *[256]bool) bool {
	for i := range len(s) {
		if set[s[i]] {
			return true
		}
	}
	return false
}

func (c *csvFile) money(column int, m engine.Money) {
	c.moveTo(column)
	if c.readable {
		c.row = append(c.row, majorUnits(m)...)
	} else {
		c.row = strconv.AppendInt(c.row, m.Amount, 10)
	}
}

func (c *csvFile) count(column int, n count) { c.text(column, strconv.Itoa(int(n))) }

func (c *csvFile) time(column int, t time.Time) {
	c.moveTo(column)
	c.row = t.AppendFormat(c.row, "2006-01-02 15:04")
}

func (c *csvFile) endRow(columns int) error {
	c.moveTo(columns - 1)
	c.row = append(c.row, '\n')
	_, err := c.to.Write(c.row)
	c.row = c.row[:0]
	c.commas = 0
	return err
}

func (c *csvFile) Close() error { return nil }
