package response

import (
	"bytes"
	"sync"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"

	"github.com/usherhq/usher/raftfsm/reuse"
)

// This file compresses the bodies of cached responses.

// The values of Content-Encoding. For seat lists and charts, Zstandard needs a quarter of gzip's bytes, and no more time. It does
// not shrink packed seat maps, but gzip does.
const (
	Zstd = "zstd"
	Gzip = "gzip"
)

var codings = [...]struct {
	name   string
	encode func([]byte) []byte
}{{Zstd, zstdEncode}, {Gzip, gzipEncode}}

// codingIndex returns the index of a content encoding in codings, or -1 if it is not supported.
func codingIndex(name string) int {
	for i := range codings {
		if codings[i].name == name {
			return i
		}
	}
	return -1
}

var zstdEncoder = sync.OnceValue(newZstdEncoder)

func newZstdEncoder() *zstd.Encoder {
	e, err := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(2), zstd.WithLowerEncoderMem(true), zstd.WithWindowSize(1<<20))
	if err != nil {
		panic("response: " + err.Error()) // the options are constants
	}
	return e
}

// zstdEncode compresses a body. The result is cloned, so that the cache does not keep a buffer's spare capacity.
func zstdEncode(body []byte) []byte {
	// All calls share one encoder. The exception is tests that use testing/synctest, where a channel that is made inside a bubble must
	// not be used outside it. The encoder has channels, so after such a test has switched reuse off, each call makes its own encoder.
	encoder := zstdEncoder
	if reuse.Stopped() {
		encoder = newZstdEncoder
	}
	return bytes.Clone(encoder().EncodeAll(body, make([]byte, 0, len(body)/8)))
}

// gzipWriters saves the 800 KB that a new writer allocates.
var gzipWriters = sync.Pool{New: func() any {
	z, _ := gzip.NewWriterLevel(nil, gzip.BestSpeed) // the level is a valid one
	return z
}}

func gzipEncode(body []byte) []byte {
	var out bytes.Buffer
	out.Grow(len(body) / 8)
	z := gzipWriters.Get().(*gzip.Writer)
	defer gzipWriters.Put(z)
	z.Reset(&out)
	_, _ = z.Write(body) // into memory: cannot fail
	_ = z.Close()
	return bytes.Clone(out.Bytes())
}
