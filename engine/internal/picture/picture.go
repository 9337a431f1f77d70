// Package picture reads a picture's size from its header, so that callers can reject a small file that would take gigabytes in a
// browser. The standard package image lacks WebP, and rejects files that browsers show.
package picture

import (
	"encoding/base64"
	"encoding/binary"
	"strings"
)

type File []byte

// FromURL returns the file in a base64 data: URL, or nil.
func FromURL(url string) File {
	head, encoded, _ := strings.Cut(url, ";base64,")
	file, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil || !strings.HasPrefix(head, "data:") {
		return nil
	}
	return file
}

func (f File) has(at int, text string) bool {
	return len(f) >= at+len(text) && string(f[at:at+len(text)]) == text
}

// Other is the Type of a file that some browsers show, and whose size this package cannot read.
const Other = "other"

// Type returns the media type of a PNG, JPEG or WebP file, by the WHATWG MIME Sniffing standard, section 6.1. For other files it is
// Other, or empty. Browsers go by the content too, whatever type a URL states.
func (f File) Type() string {
	switch {
	case f.has(0, "\x89PNG\r\n\x1a\n"):
		return "image/png"
	case f.has(0, "\xff\xd8\xff"):
		return "image/jpeg"
	case f.has(0, "RIFF") && f.has(8, "WEBP"):
		return "image/webp"
	case f.has(0, "GIF8"), f.has(0, "BM"),
		f.has(0, "\x00\x00\x01\x00"), f.has(0, "\x00\x00\x02\x00"), // icons and cursors
		f.has(0, "II*\x00"), f.has(0, "MM\x00*"), // TIFF
		f.has(4, "ftyp"),                                         // AVIF and HEIC
		f.has(0, "\xff\x0a"), f.has(4, "JXL "), f.has(4, "jP  "): // JPEG XL and JPEG 2000
		return Other
	}
	return ""
}

// Pixels returns the width times the height of a PNG, JPEG or WebP file, at most 2^60. It is 0 if the file states no size.
func (f File) Pixels() int64 {
	// Each parser gets the file without its signature.
	var width, height uint32
	switch f.Type() {
	case "image/png":
		width, height = pngSize(f[8:])
	case "image/jpeg":
		width, height = jpegSize(f[2:])
	case "image/webp":
		width, height = webpSize(f[12:])
	}
	return int64(min(width, 1<<30)) * int64(min(height, 1<<30))
}

// pngSize finds the chunk IHDR. It should be the first, but Apple's tools put another before it.
func pngSize(f File) (width, height uint32) {
	for len(f) >= 16 {
		if f.has(4, "IHDR") {
			return binary.BigEndian.Uint32(f[8:]), binary.BigEndian.Uint32(f[12:])
		}

		// A chunk's length, type and checksum take 12 bytes.
		f = f[min(12+int64(binary.BigEndian.Uint32(f)), int64(len(f))):]
	}
	return 0, 0
}

// jpegSize finds the first start of a frame. Like libjpeg, it skips stray bytes between segments.
func jpegSize(f File) (width, height uint32) {
	for len(f) >= 9 {
		// A segment begins with 0xff, a marker and a length of two bytes.
		marker := f[1]
		switch {
		case f[0] != 0xff, hasNoLength(marker):
			f = f[1:]
		case startsFrame(marker): // the height is at offset 5, and the width at 7
			return uint32(binary.BigEndian.Uint16(f[7:])), uint32(binary.BigEndian.Uint16(f[5:]))
		default:
			f = f[min(2+int(binary.BigEndian.Uint16(f[2:])), len(f)):]
		}
	}
	return 0, 0
}

// hasNoLength reports whether no length follows this byte after 0xff in a JPEG file.
func hasNoLength(marker byte) bool {
	switch marker {
	case 0xff, 0x00, 0x01: // padding, an escaped 0xff, and the marker TEM
		return true
	}
	return marker >= 0xd0 && marker <= 0xd9 // restarts, and the start and the end of the picture
}

// startsFrame accepts the JPEG markers 0xc0 to 0xcf, except for three that have other uses.
func startsFrame(marker byte) bool {
	switch marker {
	case 0xc4, 0xc8, 0xcc:
		return false
	}
	return marker >= 0xc0 && marker <= 0xcf
}

// webpSize reads the first chunk: that of a lossy or a lossless picture, or the canvas into which all frames must fit.
func webpSize(f File) (width, height uint32) {
	var head [20]byte
	copy(head[:], f)
	at := func(i int) uint32 { return binary.LittleEndian.Uint32(head[i:]) }
	switch string(head[:4]) {
	case "VP8 ": // lossy: 14 bits each
		return at(14) & 0x3fff, at(16) & 0x3fff
	case "VP8L": // lossless: 14 bits each, stored minus 1
		return at(9)&0x3fff + 1, at(9)>>14&0x3fff + 1
	case "VP8X": // extended: 24 bits each, stored minus 1
		return at(12)&0xffffff + 1, at(15)&0xffffff + 1
	}
	return 0, 0
}
