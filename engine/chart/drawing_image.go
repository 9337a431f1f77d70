package chart

import (
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/picture"
)

// CheckImage validates an image drawing's URL: https://, a path on the origin of the page that shows the chart, or a base64 data:
// URL of a PNG, JPEG or WebP file. SVG is markup, and not allowed. Only browsers fetch the URL.
func CheckImage(address string) error {
	rest, inline := strings.CutPrefix(address, "data:")
	if !inline {
		if err := CheckView(address); err != nil {
			return err
		}
		if !strings.HasPrefix(address, "/") && !strings.HasPrefix(address, "https://") {
			return errors.New("must begin with https://, because browsers block other images on a secure page")
		}
		return nil
	}

	mediaType, encoded, _ := strings.Cut(rest, ";base64,")
	if !slices.Contains([]string{"image/png", "image/jpeg", "image/webp"}, mediaType) {
		return errors.New("must begin with data:image/png;base64, or the same with jpeg or webp: convert other pictures, such as SVG, to one of these")
	}
	file, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil || strings.ContainsAny(encoded, "\r\n") {
		return errors.New("is not valid base64 on one line")
	}
	if picture.File(file).Type() != mediaType {
		return fmt.Errorf("does not contain a file of the type %s", mediaType)
	}
	return nil
}
