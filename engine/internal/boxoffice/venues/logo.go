package venues

import (
	"bytes"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/picture"
	"github.com/usherhq/usher/raftfsm/directory"
)

// maxLogoSide is the side of a square with as many pixels as a logo may have. A phone needs 16 MiB to decode that.
const maxLogoSide = 2048

// CheckLogo returns an *invalid.FieldError unless a file can be a logo.
func CheckLogo(file picture.File) error {
	switch kind, pixels := file.Type(), file.Pixels(); {
	case len(file) == 0:
		return input.Invalid("logo", "is empty")
	case kind != "image/png" && kind != "image/jpeg":
		return input.Invalid("logo", "is %s: save it as PNG or JPEG, which all mail programs show", describeFormat(file))
	case len(file) > directory.MaxLogo:
		return input.Invalid("logo", "has %d KiB; at most %d are allowed: scale it down to about 400 pixels in width", (len(file)+1023)>>10, directory.MaxLogo>>10)
	case pixels == 0 || !bytes.Contains(file, []byte(endMarkers[kind])):
		return input.Invalid("logo", "is corrupt or incomplete")
	case pixels > maxLogoSide*maxLogoSide:
		return input.Invalid("logo", "has more pixels than %[1]d × %[1]d: scale it down", maxLogoSide)
	}
	return nil
}

var endMarkers = map[string]string{"image/png": "IEND", "image/jpeg": "\xff\xd9"}

func describeFormat(file picture.File) string {
	within := func(n int, text string) bool { return bytes.Contains(file[:min(n, len(file))], []byte(text)) }
	switch {
	case file.Type() == "image/webp":
		return "a WebP file"
	case within(8, "ftyp"):
		return "a HEIC or AVIF file"
	case within(4, "GIF8"):
		return "a GIF file"
	case within(4, "%PDF"):
		return "a PDF file"
	case within(4096, "<svg"):
		return "an SVG file"
	}
	return "in an unsupported format"
}
