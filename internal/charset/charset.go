// Package charset turns the bytes of a user's file into UTF-8. It never guesses, because the
// same bytes are "Loża" in Windows-1250 and "Lo¿a" in Windows-1252.
package charset

import (
	"bytes"
	"fmt"
	"io"
	"unsafe"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Error says why bytes are not text. Callers add the remedy.
type Error struct {
	Line  int // from 1; 0 if the charset's name is unknown
	Cause string
}

func (e *Error) Error() string { return e.Cause }

// Decode returns data as UTF-8 without a byte order mark. The encoding is that of the byte order mark, or else the named one, or
// else UTF-8. name is a label of https://encoding.spec.whatwg.org, or empty. The result may share the memory of
// data. The error is an *Error.
func Decode(data []byte, name string) ([]byte, error) {
	from := encoding.UTF8Validator
	if name != "" {
		named, err := htmlindex.Get(name)
		if err != nil {
			return nil, &Error{Cause: fmt.Sprintf("the charset %.40q is unknown", name)}
		}
		from = named.NewDecoder()
	}

	// BOMOverride does not validate what follows a UTF-8 byte order mark. After an error, text is what precedes the invalid byte.
	// Unlike transform.Bytes, transform.String does not copy unchanged input.
	decoder := transform.Chain(unicode.BOMOverride(from), encoding.UTF8Validator)
	decoded, _, err := transform.String(decoder, unsafe.String(unsafe.SliceData(data), len(data)))
	text := unsafe.Slice(unsafe.StringData(decoded), len(decoded))

	// UTF-16 without a byte order mark can be valid in the other encodings, but has NULs. Decoders never fail: they write U+FFFD for
	// undefined bytes and broken UTF-16. If they have changed nothing, that character is the file's own.
	nul := bytes.IndexByte(text, 0)
	replaced := bytes.Index(text, []byte("\ufffd"))
	switch {
	case nul >= 0, err != nil && bytes.IndexByte(data, 0) >= 0:
		return nil, errorAfter(text[:max(nul, 0)], "the file has NUL bytes, so it is not text, or is UTF-16 without a byte order mark, or UTF-32")
	case err != nil:
		return nil, errorAfter(text, "the text is not UTF-8")
	case replaced >= 0 && !bytes.HasSuffix(data, text):
		return nil, errorAfter(text[:replaced], "the text has bytes that are not valid in its charset")
	}
	return text, nil
}

func errorAfter(text []byte, cause string) *Error {
	return &Error{Line: 1 + max(bytes.Count(text, []byte("\n")), bytes.Count(text, []byte("\r"))), Cause: cause}
}

// NewReader is for input without names, such as keys and scanned tickets. It obeys a byte order mark, which PowerShell writes
// when it redirects output. It passes invalid UTF-8 on, so that neither a misread barcode nor a comment in a PEM file ends the
// input. The first Read waits for three bytes or EOF.
func NewReader(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}
