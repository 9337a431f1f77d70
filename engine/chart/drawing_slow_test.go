//go:build slow

package chart

import (
	"slices"
	"strings"
	"testing"
)

func TestLimitsOfDrawings(t *testing.T) {
	c := decodeDrawn(t)
	image, stroke := c.Drawings[0], c.Drawings[6]
	long := stroke
	large := image
	long.Points = make([]Point, MaxPoints/2)
	large.URL = "data:image/jpeg;base64,/9j/" + strings.Repeat("AAAA", MaxImageBytes/8-8)
	for _, l := range []struct {
		one  Drawing
		most int
		want string
	}{
		{stroke, MaxDrawings, "drawings[20000]: 20000 drawings"}, {long, 2, "drawings[2]: 200000"},
		{image, MaxImages, "drawings[32]: 32 images"}, {large, 2, "drawings[2]: 1048576 bytes"},
	} {
		c.Drawings = slices.Repeat([]Drawing{l.one}, l.most)
		if err := c.Validate(); err != nil {
			t.Fatal(err)
		}
		c.Drawings = append(c.Drawings, l.one)
		checkProblems(t, c.Validate(), l.want)
	}
}
