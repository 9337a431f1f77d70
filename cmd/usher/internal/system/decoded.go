package system

import (
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Decoded returns text as UTF-8, without a byte order mark. It decodes UTF-16 that begins with one, which is what Windows
// PowerShell writes when it redirects output. Other bytes pass as they are. It returns nothing before the third byte or the end.
func Decoded(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}
