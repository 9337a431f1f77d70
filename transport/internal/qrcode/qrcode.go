// Package qrcode draws QR codes, as SVG and PNG.
package qrcode

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"strings"
	"sync"

	"github.com/boombuler/barcode/qr"
	"github.com/klauspost/compress/zlib"
)

// quietZone is the white border that scanners need, in modules.
const quietZone = 4

// Code is a QR code that can be drawn in any size.
type Code struct {
	side int                 // modules, with the border
	dark func(x, y int) bool // false in and beyond the border
}

// New returns the code of a text. The code still scans if up to 15 % of it is dirty or torn.
func New(text string) (*Code, error) {
	code, err := qr.Encode(text, qr.M, qr.Unicode)
	if err != nil {
		return nil, err
	}
	side := code.Bounds().Dx()
	return &Code{side + 2*quietZone, func(x, y int) bool {
		x -= quietZone
		y -= quietZone
		insideX := 0 <= x && x < side
		insideY := 0 <= y && y < side
		if !insideX || !insideY {
			return false
		}
		r, _, _, _ := code.At(x, y).RGBA()
		return r == 0
	}}, nil
}

// SVG draws the code without a size of its own.
func (c *Code) SVG() []byte {
	var path strings.Builder
	for y := range c.side {
		for x := 0; x < c.side; x++ {
			// Each run of dark modules is one rectangle. The white border ends the last run.
			from := x
			for c.dark(x, y) {
				x++
			}
			if x > from {
				fmt.Fprintf(&path, "M%d %dh%dv1h-%dz", from, y, x-from, x-from)
			}
		}
	}
	return fmt.Appendf(nil, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" shape-rendering="crispEdges"><path fill="#fff" d="M0 0h%dv%dH0z"/><path d="%s"/></svg>`+"\n",
		c.side, c.side, c.side, c.side, path.String())
}

// PNG draws the code at most size pixels wide, with a whole number of pixels, but at least one, for each module.
//
// Package image/png packs each pixel by itself, which takes a quarter of a second for the largest image. Here a row of modules is
// packed once, and its repetitions are zeros for the filter "up".
func (c *Code) PNG(size int) []byte {
	moduleSize := max(1, size/c.side)
	side := c.side * moduleSize

	// A row begins with its filter type, which is 0 for a plain row.
	row := make([]byte, 1+(side+7)/8)
	repeatedRow := make([]byte, 1+(side+7)/8)
	repeatedRow[0] = filterUp

	var pixels bytes.Buffer
	compressor := pngCompressors.Get().(*zlib.Writer)
	defer pngCompressors.Put(compressor)
	compressor.Reset(&pixels)
	for y := range c.side {
		clear(row)
		for x := range c.side {
			if !c.dark(x, y) {
				continue
			}
			for pixel := x * moduleSize; pixel < (x+1)*moduleSize; pixel++ {
				row[1+pixel/8] |= 0x80 >> (pixel % 8)
			}
		}
		_, _ = compressor.Write(row) // into memory: cannot fail
		for range moduleSize - 1 {
			_, _ = compressor.Write(repeatedRow)
		}
	}
	_ = compressor.Close()

	head := binary.BigEndian.AppendUint32(nil, uint32(side))
	head = binary.BigEndian.AppendUint32(head, uint32(side))
	head = append(head, 1, 3, 0, 0, 0) // one bit a pixel, with a palette
	out := pngChunk([]byte("\x89PNG\r\n\x1a\n"), "IHDR", head)
	out = pngChunk(out, "PLTE", []byte{0xff, 0xff, 0xff, 0, 0, 0})
	out = pngChunk(out, "IDAT", pixels.Bytes())
	return pngChunk(out, "IEND", nil)
}

const filterUp = 2

// pngCompressors saves the 800 KB that a new writer allocates.
var pngCompressors = sync.Pool{New: func() any { return zlib.NewWriter(nil) }}

func pngChunk(to []byte, kind string, data []byte) []byte {
	to = binary.BigEndian.AppendUint32(to, uint32(len(data)))
	from := len(to)
	to = append(append(to, kind...), data...)
	return binary.BigEndian.AppendUint32(to, crc32.ChecksumIEEE(to[from:]))
}
