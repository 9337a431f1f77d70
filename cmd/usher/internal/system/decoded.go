package system

import (
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Decoded returns text as UTF-8, without a byte order mark. It decodes UTF-16 that begins with one, which is what Windows
// PowerShell writes when it redirects output. Other bytes pass unchanged. The first Read waits for three bytes or EOF.
func Decoded(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}
