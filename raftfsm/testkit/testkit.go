// Package testkit has helpers for tests of nodes: waits for conditions, a manual clock, ports and proxies, and a small disk
// that can fill up.
package testkit

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"
)

// Close closes c, and ends the test if that fails.
func Close(t testing.TB, c interface{ Close() error }) {
	t.Helper()
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
}

// Eventually waits until ok returns true. After a minute it ends the test.
func Eventually(t testing.TB, what string, ok func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(2 * time.Millisecond) {
		if ok() {
			return
		}
	}
	t.Fatal("never: " + what)
}

// Log keeps what a logger writes, one line for each record. The zero value is ready for use.
type Log struct {
	mu    sync.Mutex
	lines []string
}

// Write takes one record, as the handlers of log/slog write them.
func (l *Log) Write(record []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lines = append(l.lines, string(bytes.TrimSpace(record)))
	return len(record), nil
}

// Lines returns the lines that contain text; "" returns all.
func (l *Log) Lines(text string) (found []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, line := range l.lines {
		if strings.Contains(line, text) {
			found = append(found, line)
		}
	}
	return found
}

// Fingerprint returns the names, sizes and hashes of all files in a directory.
func Fingerprint(t testing.TB, dir string) string {
	t.Helper()
	var b strings.Builder
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		raw, err := os.ReadFile(path)
		fmt.Fprintf(&b, "%s %d %x\n", path, len(raw), crc32.ChecksumIEEE(raw))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return b.String()
}
