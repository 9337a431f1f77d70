package draft

import (
	"bytes"
	"cmp"
	"encoding/json"
	"regexp"
	"strconv"
	"unicode/utf8"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/picture"
)

func (r *Save) check() error {
	return cmp.Or(
		input.CheckID("chart_id", r.ChartID), input.CheckOptionalSum("base_sha256", r.BaseSHA256), checkName(r.Name),
		input.InRange("seats", r.Seats, 0, MaxSeats), input.CheckOptionalText("Idempotency-Key", r.IdempotencyKey),
		checkPictures(r.Pictures), checkDesign(r.Design),
	)
}

// checkName allows names that a chart may not have, because work must be saved even while it is invalid.
func checkName(name string) error {
	if len(name) > MaxName || !utf8.ValidString(name) {
		return input.Invalid("name", "must be UTF-8 of at most %d bytes", MaxName)
	}
	return nil
}

func checkDesign(design []byte) error {
	switch {
	case len(design) > MaxDesignBytes:
		return input.Invalid("design", "has %d bytes, at most %d are allowed", len(design), MaxDesignBytes)
	case !bytes.HasPrefix(bytes.TrimSpace(design), []byte("{")) || !utf8.Valid(design) || !json.Valid(design):
		return input.Invalid("design", "must be a JSON object")
	}
	return nil
}

// pictureType allows no picture that is fetched from elsewhere or can have scripts, because an editor shows it to other users.
var pictureType = regexp.MustCompile(`^data:image/(png|jpeg|webp);base64,`)

// maxPixels bounds all pictures of a draft. It allows 39 floors with the designer's largest picture, of 2,560 pixels a side.
const maxPixels = 256_000_000

func checkPictures(pictures map[string]string) error {
	if len(pictures) > MaxPictures {
		return input.Invalid("pictures", "has %d pictures, at most %d are allowed", len(pictures), MaxPictures)
	}
	allBytes := 0
	allPixels := int64(0)
	for _, name := range input.SortedKeys(pictures) {
		url := pictures[name]
		allBytes += len(url)
		if allBytes > MaxPicturesBytes {
			return input.Invalid("pictures", "may have at most %d bytes in all", MaxPicturesBytes)
		}
		if name == "" || !input.Printable(name, MaxPictureName) {
			return input.Invalid("pictures", "must have names of 1 to %d bytes, without control characters", MaxPictureName)
		}
		file := picture.FromURL(url)
		if !pictureType.MatchString(url) || len(file) == 0 || file.Type() == picture.Other {
			return input.Invalid("pictures."+name, "must be a base64 data: URL of a PNG, JPEG or WebP file")
		}
		pixels := file.Pixels()
		if pixels > chart.MaxImagePixels {
			return input.Invalid("pictures."+name, "has %d pixels, at most %d million are allowed", pixels, chart.MaxImagePixels/1_000_000)
		}
		allPixels += pixels
		if allPixels > maxPixels {
			return input.Invalid("pictures", "may have at most %d million pixels in all", maxPixels/1_000_000)
		}
	}
	return nil
}

func parseRevision(text string) (uint64, error) {
	if text == "" {
		return 0, nil
	}
	revision, err := strconv.ParseUint(text, 16, 64)
	if err != nil || len(text) != 16 || revision == 0 {
		return 0, input.Invalid("if_revision", "is not the revision of a draft")
	}
	return revision, nil
}
