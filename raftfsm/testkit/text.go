package testkit

import (
	"strings"
	"sync"
)

// Text collects what is written to it, such as a log or a process's output. It can be read while others write.
type Text struct {
	mu   sync.Mutex
	text strings.Builder
}

// Write appends to the text.
func (t *Text) Write(b []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.text.Write(b)
}

func (t *Text) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.text.String()
}
