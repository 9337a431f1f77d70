package picture

import (
	"bytes"
	"errors"
	"image"
	"image/jpeg"
	"image/png"
	"testing"
)

func TestPixels(t *testing.T) {
	var asPNG, asJPEG bytes.Buffer
	gray := image.NewGray(image.Rect(0, 0, 300, 259))
	if err := errors.Join(png.Encode(&asPNG, gray), jpeg.Encode(&asJPEG, gray, nil)); err != nil {
		t.Fatal(err)
	}
	p := asPNG.String()
	j := asJPEG.String()
	for name, file := range map[string]string{
		"PNG":                   p,
		"PNG of Apple":          p[:8] + "\x00\x00\x00\x04CgBIdata_crc" + p[8:],
		"JPEG":                  j,
		"JPEG with a thumbnail": j[:2] + "\xff\xe1\x00\x0b\xff\xc0\x00\x11\x08\x00\x01\x00\x01" + j[2:],
		"JPEG with stray bytes": j[:2] + "\xff\xfe\x00\x00stray\xff\x00\xff\xd0\xff\xff" + j[2:],
		"progressive JPEG":      "\xff\xd8\xff\xc4\x00\x02\xff\xc2\x00\x11\x08\x01\x03\x01\x2c",
		"lossy WebP":            "RIFFsizeWEBPVP8 sizetag\x9d\x01\x2a\x2c\x41\x03\x01",
		"lossless WebP":         "RIFFsizeWEBPVP8Lsize\x2f\x2b\x81\x40\x10",
		"extended WebP":         "RIFFsizeWEBPVP8Xsizeflag\x2b\x01\x00\x02\x01\x00ALPH",
	} {
		if got := File(file).Pixels(); got != 300*259 {
			t.Errorf("%s has %d pixels, want %d", name, got, 300*259)
		}
		for n := range len(file) {
			File(file[:n]).Pixels() // must not panic
		}
	}
}
