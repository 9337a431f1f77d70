package testkit

import (
	"os"
	"testing"
)

// This file gives tests a small file system that they can really fill. That needs Linux: elsewhere, such tests are skipped.

// FillDisk writes a file that fills the disk, except for the given number of bytes.
func FillDisk(t *testing.T, path string, left int) {
	t.Helper()
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()

	// Write until not even one byte fits. Each failure halves the chunk, so that the last block is used too.
	for chunk := make([]byte, 1<<20); len(chunk) > 0; {
		if _, err := f.Write(chunk); err != nil {
			chunk = chunk[:len(chunk)/2]
		}
	}

	// Shorten the file again, to free the bytes that are to be left.
	info, err := f.Stat()
	if err != nil {
		t.Fatal(err)
	}
	if err := f.Truncate(max(info.Size()-int64(left), 0)); err != nil {
		t.Fatal(err)
	}
}
