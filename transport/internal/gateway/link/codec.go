package link

import (
	"encoding/binary"
	"net/http"
)

func appendText[T string | []byte](to []byte, text T) []byte {
	return append(binary.AppendUvarint(to, uint64(len(text))), text...)
}

// appendHeader appends pairs of a name and a value. An empty name ends a header.
func appendHeader(to []byte, h http.Header) []byte {
	for name, values := range h {
		for _, value := range values {
			to = appendLine(to, name, value)
		}
	}
	return to
}

func appendLine(to []byte, name, value string) []byte {
	if name == "" {
		return to
	}
	return appendText(appendText(to, name), value)
}

// endOfHeader is the encoding of an empty name.
const endOfHeader = 0

// flags packs up to seven booleans, the first into the lowest bit.
func flags(all ...bool) (b byte) {
	for i, set := range all {
		if set {
			b |= 1 << i
		}
	}
	return b
}

// reader reads fields without copying them. After an error it returns zero values.
type reader[T string | []byte] struct {
	rest T
	err  error
}

func (r *reader[T]) number() (n uint64) {
	for i := range min(len(r.rest), binary.MaxVarintLen64) {
		b := r.rest[i]
		n |= uint64(b&0x7f) << (7 * i)
		if b < 0x80 {
			r.rest = r.rest[i+1:]
			return n
		}
	}
	r.rest = r.rest[:0]
	r.err = errMalformed
	return 0
}

func (r *reader[T]) text() (text T) {
	n := r.number()
	if n > uint64(len(r.rest)) {
		r.rest = r.rest[:0]
		r.err = errMalformed
		return text
	}
	text, r.rest = r.rest[:n], r.rest[n:]
	return text
}

func (r *reader[T]) flags(all ...*bool) {
	n := r.number()
	for i, set := range all {
		*set = n>>i&1 == 1
	}
}

// maxLines is more than fit into the header of a client's request.
const maxLines = 8192

func (r *reader[T]) lines(add func(name, value T)) {
	for range maxLines {
		name := r.text()
		if len(name) == 0 {
			return
		}
		add(name, r.text())
	}
	r.rest = r.rest[:0]
	r.err = errMalformed
}

// header returns nil if the header is empty.
func (r *reader[T]) header() (h http.Header) {
	r.lines(func(name, value T) {
		if h == nil {
			h = http.Header{}
		}
		h[string(name)] = append(h[string(name)], string(value))
	})
	return h
}
