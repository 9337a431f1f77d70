//go:build slow

package cluster

import (
	"bytes"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
)

// filesWith returns the files below dir that have a word in any letter case. It includes the files that this process has open
// after they were unlinked, such as archives.
func filesWith(t *testing.T, dir, word string) (found []string) {
	t.Helper()
	look := func(path, name string) {
		if data, err := os.ReadFile(path); err == nil && hasWord(t, data, word) { // a node may delete a file meanwhile
			found = append(found, name)
		}
	}
	_ = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			look(path, path)
		}
		return nil
	})
	open, _ := filepath.Glob("/proc/self/fd/*") // the pattern is valid
	for _, fd := range open {
		if name, _ := os.Readlink(fd); strings.HasPrefix(name, dir+"/") && strings.HasSuffix(name, "(deleted)") {
			look(fd, name)
		}
	}
	return found
}

// hasWord searches data, and every zstd frame that begins anywhere in it or in such a frame. A snapshot has evicted events in
// frames of their own.
func hasWord(t *testing.T, data []byte, word string) bool {
	contains := func(b []byte) bool { return bytes.Contains(bytes.ToLower(b), []byte(word)) }
	found := contains(bytes.TrimRight(data, "\x00"))
	for magic := []byte{0x28, 0xb5, 0x2f, 0xfd}; !found; data = data[1:] {
		at := bytes.Index(data, magic)
		if at < 0 {
			break
		}
		data = data[at:]
		z, err := zstd.NewReader(bytes.NewReader(data), zstd.WithDecoderConcurrency(1))
		if err != nil {
			t.Fatal(err)
		}
		plain, _ := io.ReadAll(z) // up to whatever follows the frames
		z.Close()
		found = hasWord(t, plain, word)
	}
	return found
}

func wantErased(t *testing.T, dir string, words ...string) {
	t.Helper()
	for _, word := range words {
		if files := filesWith(t, dir, word); files != nil {
			t.Errorf("%q is still in %v", word, files)
		}
	}
}

// wantOnDisk shows that the search works: a file whose name has part must have the word.
func wantOnDisk(t *testing.T, dir, part, word string) {
	t.Helper()
	if files := filesWith(t, dir, word); !strings.Contains(strings.Join(files, " "), part) {
		t.Errorf("%q is in %v, want it in %s too", word, files, part)
	}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
