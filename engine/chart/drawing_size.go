package chart

import (
	"fmt"
	"strings"

	"github.com/usherhq/usher/engine/internal/picture"
)

// DrawingsSize counts a chart's drawings against the limits. The zero value has counted none.
type DrawingsSize struct {
	drawings int
	points   int
	images   int
	bytes    int // of all data: URLs
	pixels   int // of all pictures in data: URLs
}

// Add counts a drawing. If that would exceed a limit, it counts nothing and returns an error that names the limit.
func (s *DrawingsSize) Add(d *Drawing) error {
	next := *s
	next.drawings++
	next.points += len(d.Points)
	if d.Kind == DrawImage {
		next.images++
	}
	if strings.HasPrefix(d.URL, "data:") {
		next.bytes += len(d.URL)
	}
	switch {
	case next.drawings > MaxDrawings:
		return fmt.Errorf("is one too many: a chart may have %d drawings", MaxDrawings)
	case next.points > MaxPoints:
		return fmt.Errorf("has too many points: a chart may have %d in all its drawings", MaxPoints)
	case next.images > MaxImages:
		return fmt.Errorf("is one too many: a chart may have %d images", MaxImages)
	case next.bytes > MaxImageBytes:
		return fmt.Errorf("is too large: a chart's data: URLs may have %d bytes in all, so put the picture on a web server", MaxImageBytes)
	}

	// A small file can decode to a huge picture, so the pixels are limited too.
	pixels := picture.FromURL(d.URL).Pixels()
	if pixels > int64(MaxImagePixels-s.pixels) {
		return fmt.Errorf("has %d pixels: a chart's data: URLs may have %d million pixels in all, so scale the picture down", pixels, MaxImagePixels/1_000_000)
	}
	next.pixels += int(pixels)
	*s = next
	return nil
}
