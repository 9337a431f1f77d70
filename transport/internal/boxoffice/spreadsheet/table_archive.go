package spreadsheet

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strings"
)

// Unzip opens a ZIP archive. It limits the number of files first, because archive/zip needs five times the directory's size.
func Unzip(data []byte) (*zip.Reader, error) {
	if bytes.Count(data, []byte("PK\x01\x02")) > maxFiles { // the signature of a central directory entry
		return nil, exceeds(maxFiles, "files in a ZIP archive")
	}
	r, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, errors.New("is a corrupt ZIP archive or workbook")
	}
	return r, nil
}

// An archive is a workbook's ZIP. Each entry can be read only once, and is charged to the budget, because uploads are untrusted.
type archive struct {
	*budget
	files map[string]*zip.File // by their names in lower case; nil once they have been read
}

func openArchive(data []byte, b *budget) (archive, error) {
	r, err := Unzip(data)
	if err != nil {
		return archive{}, err
	}
	a := archive{b, make(map[string]*zip.File, len(r.File))}
	for _, f := range r.File {
		a.files[strings.ToLower(f.Name)] = f
	}
	return a, nil
}

func (a archive) decode(entry string, into any) error {
	return a.walk(entry, maxIndex, func(d *decoder) error { return xml.NewTokenDecoder(d).Decode(into) })
}

// walk calls visit with a decoder for an entry of at most limit bytes. archive/zip fails if an entry is longer than it declares.
func (a archive) walk(entry string, limit int, visit func(*decoder) error) error {
	f, exists := a.files[strings.ToLower(entry)]
	switch {
	case !exists:
		return fmt.Errorf("has no part %q, which it needs", entry)
	case f == nil:
		return fmt.Errorf("uses the part %q twice", entry)
	case f.UncompressedSize64 > uint64(limit):
		return exceeds(limit, "uncompressed bytes of "+entry)
	}
	a.files[strings.ToLower(entry)] = nil
	if err := a.unpacked.take(int(f.UncompressedSize64)); err != nil {
		return err
	}
	in, err := f.Open()
	if err != nil {
		return fmt.Errorf("%s: %w", entry, err)
	}
	defer in.Close()
	err = visit(newDecoder(a.ctx, in))
	if _, limited := errors.AsType[limitError](err); err != nil && !limited {
		return fmt.Errorf("%s is corrupt: %w", entry, err)
	}
	return err
}

// eachElement calls visit with the start of each element. visit may consume further tokens.
func (a archive) eachElement(entry string, visit func(*decoder, xml.StartElement) error) error {
	return a.walk(entry, maxUnpacked, func(d *decoder) error {
		for {
			token, err := d.Token()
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
