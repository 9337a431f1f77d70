package qrcode

import (
	"bytes"
	"image/png"
	"testing"
)

// Scanners find a code by the white margin around it, and by the black square in its corner.
func TestPictureHasItsMarginAndFits(t *testing.T) {
	code, err := New("hello")
	if err != nil {
		t.Fatal(err)
	}
	data, err := code.PNG(300)
	if err != nil {
		t.Fatal(err)
	}
	picture, err := png.Decode(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	const modules, margin, pixels = 21, 4, 10
	isWhite := func(at int) bool { red, _, _, _ := picture.At(at, at).RGBA(); return red > 0 }
	if side := picture.Bounds().Dx(); side != (modules+2*margin)*pixels || !isWhite(margin*pixels-1) || isWhite(margin*pixels) {
		t.Errorf("the picture has %d pixels a side, or no margin of %d modules", side, margin)
	}
}
