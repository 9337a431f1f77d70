package archive

import (
	"bytes"
	"io"
	"testing"

	"github.com/usherhq/usher/shard/frame"
)

// What is wiped leaves the file, and stays readable for a snapshot that still refers to it.
func TestWipe(t *testing.T) {
	a, texts := In(t.TempDir()), []string{"wiped", "kept"} // too short to be compressed
	var stored []frame.Stored
	for _, text := range texts {
		s, err := a.Store([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		stored = append(stored, s)
	}
	if err := a.Wipe(stored[1:]); err != nil {
		t.Fatal(err)
	}
	file, err := io.ReadAll(io.NewSectionReader(a.file, 0, a.size))
	if err != nil || bytes.Contains(file, []byte("wiped")) || !bytes.Contains(file, []byte("kept")) {
		t.Errorf("the file has %q: %v", file, err)
	}
	for i, s := range stored {
		if data, err := s.Load(); err != nil || string(data) != texts[i] {
			t.Errorf("%q, want %q: %v", data, texts[i], err)
		}
	}
}
