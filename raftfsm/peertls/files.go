package peertls

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"
)

// Files holds the paths of a node's PEM files: its certificate, followed by intermediate ones if there are any; its private key,
// not encrypted; and the CA's certificate, or several while one CA is being rotated.
type Files struct{ Cert, Key, CA string }

func (f Files) paths() [3]string { return [3]string{f.Cert, f.Key, f.CA} }

const maxFile = 1 << 20

type contents [3][]byte

func (c contents) equal(o contents) bool { return slices.EqualFunc(c[:], o[:], bytes.Equal) }

func (c contents) digest() string {
	h := sha256.New()
	for _, b := range c {
		fmt.Fprintf(h, "%d:", len(b))
		h.Write(b)
	}
	return string(h.Sum(nil))
}

func (f Files) read() (contents, error) {
	var c contents
	for i, path := range f.paths() {
		b, err := readFile(path)
		if err != nil {
			return c, err
		}
		c[i] = b
	}
	return c, nil
}

// readFile refuses a pipe, on which it might wait forever.
func readFile(path string) ([]byte, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s: not a regular file", path)
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	b, err := io.ReadAll(io.LimitReader(f, maxFile+1))
	if err := errors.Join(err, f.Close()); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if len(b) > maxFile {
		return nil, fmt.Errorf("%s: larger than %d bytes", path, maxFile)
	}
	return b, nil
}

type fileStats struct {
	at    time.Time
	infos [3]os.FileInfo
}

// stat follows symbolic links, so that a replaced link is seen as a new file.
func (f Files) stat(now time.Time) fileStats {
	stats := fileStats{at: now}
	for i, path := range f.paths() {
		if info, err := os.Stat(path); err == nil {
			// Windows reads a file's identity only at the first comparison, from whatever has the path by then. This call records
			// it now.
			os.SameFile(info, info)
			stats.infos[i] = info
		}
	}
	return stats
}

// minFileAge is how old a change must be before the metadata is trusted: a second write within one tick of the file system's
// clock may leave time and size unchanged.
const minFileAge = 2 * time.Second

func (l fileStats) sameAs(later fileStats) bool {
	for i, was := range l.infos {
		current := later.infos[i]
		if was == nil || current == nil {
			return false
		}
		looksUnchanged := os.SameFile(was, current) && was.Size() == current.Size() && was.ModTime().Equal(current.ModTime())
		canBeTrusted := l.at.Sub(was.ModTime()) >= minFileAge
		if !looksUnchanged || !canBeTrusted {
			return false
		}
	}
	return true
}
