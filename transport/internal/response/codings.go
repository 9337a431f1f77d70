package response

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"hash/maphash"
	"slices"
	"sync"

	"github.com/klauspost/compress/flate"
	"github.com/klauspost/compress/zstd"

	"github.com/usherhq/usher/raftfsm/reuse"
)

// For seat lists and charts, Zstandard needs a quarter of gzip's bytes, and no more time. It does not shrink packed seat maps,
// but gzip does.
const (
	Zstd = "zstd"
	Gzip = "gzip"
)

var codings = [...]string{Zstd, Gzip}

func codingIndex(name string) int { return slices.Index(codings[:], name) }

// compress requires e.code.
func (e *Entry) compress(coding string) []byte {
	if coding == Zstd {
		return zstdEncode(e.plain.Body)
	}
	return e.gzip()
}

var zstdEncoder = sync.OnceValue(newZstdEncoder)

func newZstdEncoder() *zstd.Encoder {
	e, err := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(2), zstd.WithLowerEncoderMem(true), zstd.WithWindowSize(1<<20))
	if err != nil {
		panic("response: " + err.Error()) // the options are constants
	}
	return e
}

// zstdEncode clones its result, so that the cache does not keep spare capacity.
func zstdEncode(body []byte) []byte {
	// The encoder has channels, which must not leave a testing/synctest bubble, so such tests switch reuse off.
	encoder := zstdEncoder
	if reuse.Stopped() {
		encoder = newZstdEncoder
	}
	return bytes.Clone(encoder().EncodeAll(body, make([]byte, 0, len(body)/8)))
}

// piece is the part of a body between two of State.Cuts, compressed independently.
type piece struct {
	hash     uint64 // of the uncompressed bytes
	deflated []byte // whole blocks of RFC 1951, none of them final; never changes
}

// pieceSeed is random, so that nobody can make two pieces with the same hash.
var pieceSeed = maphash.MakeSeed()

// gzip compresses the body, and reuses the pieces that an earlier version had too.
func (e *Entry) gzip() []byte {
	var earlier []piece
	if p := e.pieces.Load(); p != nil {
		earlier = *p
	}
	body := e.plain.Body
	pieces := make([]piece, len(e.at.Cuts)+1)
	file := [][]byte{gzipHeader}
	from := 0
	for i, to := range append(slices.Clip(e.at.Cuts), len(body)) {
		pieces[i].hash = maphash.Bytes(pieceSeed, body[from:to])
		if i < len(earlier) && earlier[i].hash == pieces[i].hash {
			pieces[i] = earlier[i]
		} else {
			pieces[i].deflated = deflate(body[from:to])
		}
		file = append(file, pieces[i].deflated)
		from = to
	}
	if len(pieces) > 1 {
		e.pieces.Store(&pieces)
	}

	// The file ends with an empty final block, and the body's checksum and length.
	end := []byte{1, 0, 0, 0xff, 0xff}
	end = binary.LittleEndian.AppendUint32(end, crc32.ChecksumIEEE(body))
	end = binary.LittleEndian.AppendUint32(end, uint32(len(body)))
	return bytes.Join(append(file, end), nil)
}

// gzipHeader begins a file of RFC 1952: deflate, no name or time, the fastest level, an unknown operating system.
var gzipHeader = []byte{0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 4, 0xff}

// deflaters saves the 800 KB that a new writer allocates.
var deflaters = sync.Pool{New: func() any {
	z, _ := flate.NewWriter(nil, flate.BestSpeed) // the level is a valid one
	return z
}}

func deflate(text []byte) []byte {
	var out bytes.Buffer
	out.Grow(len(text) / 8)
	z := deflaters.Get().(*flate.Writer)
	defer deflaters.Put(z)
	z.Reset(&out)
	_, _ = z.Write(text) // into memory: cannot fail
	_ = z.Flush()
	return bytes.Clone(out.Bytes())
}
