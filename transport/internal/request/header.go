package request

import (
	"encoding/binary"
	"fmt"
	"iter"
	"net/http"
	"strings"

	"github.com/usherhq/usher/transport/internal/problem"
)

const (
	idempotencyHeader = "Idempotency-Key"
	MaxKey            = 128 // characters
)

// Header abstracts a request's headers, because an [http.Header] would cost too much for requests in websocket frames and batches.
type Header interface {
	Values(name string) []string
}

func First(values []string) string {
	if len(values) == 0 {
		return ""
	}
	return values[0]
}

// HeaderList is a Header that is much cheaper than an [http.Header] while it has only a few lines. It must not be copied.
type HeaderList struct {
	lines []headerLine
	room  [3]headerLine // the initial array of lines, which saves an allocation
	names uint64        // a Bloom filter of the names, because most lookups are for absent headers
}

type headerLine struct {
	name  string
	value [1]string // an array, so that Values can return a slice without allocating
}

// Add, like Values, needs name in canonical form.
func (h *HeaderList) Add(name, value string) {
	if h.lines == nil {
		h.lines = h.room[:0]
	}
	h.names |= nameBit(name)
	h.lines = append(h.lines, headerLine{name, [1]string{value}})
}

func (h *HeaderList) Values(name string) (values []string) {
	if h.names&nameBit(name) == 0 {
		return nil
	}
	for i := range h.lines {
		switch line := &h.lines[i]; {
		case line.name != name:
		case values == nil:
			values = line.value[:]
		default:
			values = append(values, line.value[0])
		}
	}
	return values
}

func (h *HeaderList) Reset() {
	clear(h.lines)
	h.lines = h.lines[:0]
	h.names = 0
}

// HTTPHeader converts h, which must be an http.Header or a *HeaderList.
func HTTPHeader(h Header) http.Header {
	list, ok := h.(*HeaderList)
	if !ok {
		return h.(http.Header)
	}
	all := make(http.Header, len(list.lines))

	// First values share one array. With a capacity of 1, a second value is appended to a copy.
	values := make([]string, len(list.lines))
	for i, line := range list.lines {
		name := http.CanonicalHeaderKey(line.name)
		earlier := all[name]
		if earlier == nil {
			earlier = values[i : i : i+1]
		}
		all[name] = append(earlier, line.value[0])
	}
	return all
}

// Lines iterates over h, which must be an http.Header or a *HeaderList.
func Lines(h Header) iter.Seq2[string, string] {
	return func(yield func(name, value string) bool) {
		if list, ok := h.(*HeaderList); ok {
			for i := 0; i < len(list.lines); i++ {
				if !yield(list.lines[i].name, list.lines[i].value[0]) {
					return
				}
			}
			return
		}
		for name, values := range h.(http.Header) {
			for _, value := range values {
				if !yield(name, value) {
					return
				}
			}
		}
	}
}

func BearerToken(authorization string) string {
	scheme, token, _ := strings.Cut(authorization, " ")
	if !strings.EqualFold(scheme, "Bearer") {
		return ""
	}
	return strings.TrimSpace(token)
}

func IdempotencyKey(h Header) (string, error) {
	return HeaderText(h, idempotencyHeader, MaxKey)
}

// HeaderText returns "" for an absent header.
func HeaderText(h Header, name string, max int) (string, error) {
	given := h.Values(name)
	if len(given) == 0 {
		return "", nil
	}
	text := given[0]
	lengthFits := 1 <= len(text) && len(text) <= max
	if len(given) > 1 || !lengthFits || !Printable(text) {
		return "", problem.BadField(name, fmt.Sprintf("must be given once, 1 to %d printable ASCII characters", max))
	}
	return text, nil
}

func Printable(s string) bool {
	// Check eight bytes at a time. Subtracting a space sets the top bit of a control character, and adding 1 sets that of DEL.
	// One of the two also leaves the top bit of a byte beyond ASCII set.
	const each = 0x0101010101010101
	for ; len(s) >= 8; s = s[8:] {
		word := binary.LittleEndian.Uint64([]byte(s[:8]))
		if ((word-' '*each)|(word+each))&(0x80*each) != 0 {
			return false
		}
	}
	for i := range len(s) {
		if s[i] < ' ' || s[i] > '~' {
			return false
		}
	}
	return true
}
