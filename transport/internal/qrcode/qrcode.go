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

// quietZone is the width of the white border that scanners need. It is measured in modules, the small squares of a code.
const quietZone = 4

// Code is a QR code that can be drawn in any size.
type Code struct {
	side int                 // modules, with the border
	dark func(x, y int) bool // reports whether a module is black; false in and beyond the border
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

// SVG draws the code without a size of its own: it fills the space that a page gives it.
func (c *Code) SVG() []byte {
	var path strings.Builder
	for y := range c.side {
		for x := 0; x < c.side; x++ {
			// Draw each run of dark modules in the row as one rectangle. The white border ends the last run.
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

// PNG draws the code as a square of at most size pixels a side. All modules must be equally large, so the image may be smaller than size.
// If size allows less than one pixel for each module, the image is larger instead.
//
// Package image/png packs each pixel by itself, which takes a quarter of a second for the largest image. Here a row of modules is
// packed once, and the rows of pixels that repeat it are zeros for the filter "up".
func (c *Code) PNG(size int) []byte {
	moduleSize := max(1, size/c.side)
	side := c.side * moduleSize

	// Each row of pixels begins with a byte for its filter type, which is 0 for a plain row. A row that repeats the row above is
	// stored as its difference from that row, which is all zeros.
	row := make([]byte, 1+(side+7)/8)
	repeatedRow := make([]byte, 1+(side+7)/8)
	repeatedRow[0] = filterUp

	// Compress the rows of pixels.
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
			// A pixel is one bit, and the leftmost pixel of a byte is its highest bit.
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

	// Wrap them in the chunks of a PNG file: header, palette of white and black, data, end.
	head := binary.BigEndian.AppendUint32(nil, uint32(side)) // the width
	head = binary.BigEndian.AppendUint32(head, uint32(side)) // the height
	head = append(head, 1, 3, 0, 0, 0)                       // one bit a pixel, with a palette
	out := pngChunk([]byte("\x89PNG\r\n\x1a\n"), "IHDR", head)
	out = pngChunk(out, "PLTE", []byte{0xff, 0xff, 0xff, 0, 0, 0})
	out = pngChunk(out, "IDAT", pixels.Bytes())
	return pngChunk(out, "IEND", nil)
}

// filterUp marks a row that has its difference from the row above.
const filterUp = 2

// pngCompressors saves the 800 KB that a new writer allocates.
var pngCompressors = sync.Pool{New: func() any { return zlib.NewWriter(nil) }}

// pngChunk appends a chunk of a PNG file.
func pngChunk(to []byte, kind string, data []byte) []byte {
	to = binary.BigEndian.AppendUint32(to, uint32(len(data)))
	from := len(to)
	to = append(append(to, kind...), data...)
	return binary.BigEndian.AppendUint32(to, crc32.ChecksumIEEE(to[from:]))
}
