package qrcode

import (
	"bytes"
	"image/png"
	"strings"
	"testing"

	"github.com/usherhq/usher/transport/internal/testutil"
)

// Scanners find a code by the white margin around it, and by the black square in its corner.
func TestPictureHasItsMarginAndFits(t *testing.T) {
	code, err := New("hello")
	if err != nil {
		t.Fatal(err)
	}
	picture, err := png.Decode(bytes.NewReader(code.PNG(300)))
	if err != nil {
		t.Fatal(err)
	}
	const modules, margin, pixels = 21, 4, 10
	isWhite := func(at int) bool { red, _, _, _ := picture.At(at, at).RGBA(); return red > 0 }
	if side := picture.Bounds().Dx(); side != (modules+2*margin)*pixels || !isWhite(margin*pixels-1) || isWhite(margin*pixels) {
		t.Errorf("the picture has %d pixels a side, or no margin of %d modules", side, margin)
	}
}

func TestEveryPixelHasTheColorOfItsModule(t *testing.T) {
	code, err := New(strings.Repeat("ticket", 40))
	if err != nil {
		t.Fatal(err)
	}
	for _, each := range []int{1, 3, 8} {
		picture, err := png.Decode(bytes.NewReader(code.PNG(each*code.side + each - 1)))
		if err != nil || picture.Bounds().Dy() != each*code.side {
			t.Fatalf("%d pixels a module: %v", each, err)
		}
		for i := range each * code.side * each * code.side {
			x := i % (each * code.side)
			y := i / (each * code.side)
			if red, _, _, _ := picture.At(x, y).RGBA(); (red == 0) != code.dark(x/each, y/each) {
				t.Fatalf("%d pixels a module: the pixel at %d, %d is wrong", each, x, y)
			}
		}
	}
}

// Anybody who has a ticket can ask for the largest picture.
func TestWorkGrowsWithModulesNotPixels(t *testing.T) {
	asked := 0
	code := &Code{side: 73, dark: func(x, y int) bool { asked++; return (x+y)%2 == 0 }}
	testutil.AllocatesAtMost(t, 1<<20, func() { code.PNG(4096) })
	if asked != 73*73 {
		t.Errorf("%d modules were looked up", asked)
	}
}
