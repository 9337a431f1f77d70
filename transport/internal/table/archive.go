package table

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/usherhq/usher/engine/chart"
)

// Limits for the memory and time that a workbook can cost: 32 MiB of ZIP can contain a thousand times as much.
const (
	maxPart  = 256 << 20  // uncompressed bytes of one file in it
	maxIndex = 8 << 20    // of a file that says where things are and how they look
	maxRows  = 1 << 20    // of one sheet; Excel has no more
	maxCells = 16_000_000 // of one sheet, including gaps between cells; a million seats need fewer
)

var errTooLarge = fmt.Errorf("is larger than a chart can be: at most %d MiB uncompressed, %d rows and %d million cells are read",
	maxPart>>20, maxRows, maxCells/1_000_000)

// An archive has the XML files of a ZIP, by their names in lower case.
type archive map[string]*zip.File

func openArchive(data []byte) (archive, error) {
	r, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, fmt.Errorf("is a corrupt ZIP archive: %w", err)
	}
	a := make(archive, len(r.File))
	for _, f := range r.File {
		a[strings.ToLower(f.Name)] = f
	}
	return a, nil
}

func (a archive) decode(part string, into any) error {
	return a.walk(part, maxIndex, func(d *xml.Decoder) error { return d.Decode(into) })
}

// walk calls visit with a decoder for a part of at most limit bytes. If the part is longer than it says, archive/zip
// returns an error.
func (a archive) walk(part string, limit int64, visit func(*xml.Decoder) error) error {
	f := a[strings.ToLower(part)]
	if f == nil {
		return fmt.Errorf("has no part %q, which it needs", part)
	}
	if f.UncompressedSize64 > uint64(limit) {
		return errTooLarge
	}
	in, err := f.Open()
	if err != nil {
		return fmt.Errorf("%s: %w", part, err)
	}
	defer in.Close()
	err = visit(xml.NewDecoder(in))
	if err != nil && !errors.Is(err, errTooLarge) {
		return fmt.Errorf("%s is corrupt: %w", part, err)
	}
	return err
}

// eachElement calls visit with the start of each element of a part. visit may read further; eachElement then continues
// after that.
func (a archive) eachElement(part string, visit func(*xml.Decoder, xml.StartElement) error) error {
	return a.walk(part, maxPart, func(d *xml.Decoder) error {
		for {
			token, err := d.RawToken()
			if errors.Is(err, io.EOF) {
				return nil
			}
			if start, ok := token.(xml.StartElement); ok && err == nil {
				err = visit(d, start)
			}
			if err != nil {
				return err
			}
		}
	})
}

// readWorkbook reads the first sheet that has a header. It tries the visible sheets before the hidden ones. If none has
// a header, it returns the first sheet.
func readWorkbook(data []byte, o Options) (*Table, error) {
	a, err := openArchive(data)
	if err != nil {
		return nil, checkRefused("workbook", "%v", err)
	}
	open := openWorkbook
	if Kind(data) == "ods" {
		open = openDocument
	}
	sheets, err := open(a)
	if err != nil {
		return nil, checkRefused("workbook", "%v", err)
	}
	var found *Table
	var others []string
	for _, hidden := range []bool{false, true} {
		for _, s := range sheets {
			if s.hidden != hidden {
				continue
			}
			if found != nil && found.Header.Number > 0 {
				others = append(others, fmt.Sprintf("%q", s.name))
				continue
			}
			g, err := s.read()
			if err != nil {
				return nil, checkRefused("sheet "+s.name, "%v", err)
			}
			t := g.table(s.name)
			if t.findHeader(o.Header) == 0 {
				t.unpack(o.Header)
			}
			if found == nil || t.Header.Number > 0 {
				found = t
			}
		}
	}
	if found == nil {
		return nil, checkRefused("workbook", "has no sheet")
	}
	if found.Header.Number > 0 && len(others) > 0 {
		found.Warnings = append(found.Warnings, chart.Problem{Where: "sheet " + found.Sheet, Problem: "was read; the other sheets were not, so all seats must be in this one: " + List(others)})
	}
	return found, nil
}

// unread is a sheet of a workbook that has not been read yet.
type unread struct {
	name   string
	hidden bool
	read   func() (*grid, error)
}

// List joins the first ten names for a message, and says how many more there are.
func List(names []string) string {
	if more := len(names) - 10; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:10], ", "), more)
	}
	return strings.Join(names, ", ")
}
