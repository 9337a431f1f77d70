package filestore

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/usherhq/usher/raftfsm/disk"
)

const (
	// tempDir holds the files that are being written. It cannot collide with an object, whose name never has an underscore.
	tempDir = "_tmp"
	// abandonedAfter is the age at which a temporary file counts as left over from a crash. Such a file contains personal data, and
	// retention would never remove it.
	abandonedAfter = time.Hour
)

func (s *Store) write(ctx context.Context, file string, data []byte) error {
	s.sweep()
	temp, err := s.writeTemp(data)
	if err != nil {
		return err
	}

	// A concurrent Delete removes an empty directory, so it may have to be made again.
	const maxAttempts = 100
	for range maxAttempts {
		// The caller may have given up and written newer content, which this must not replace.
		if err = ctx.Err(); err == nil {
			err = s.makeDir(filepath.Dir(file))
		}
		if err == nil {
			err = disk.Rename(temp, file)
		}
		if !errors.Is(err, fs.ErrNotExist) {
			break
		}
	}
	if err != nil {
		return errors.Join(err, os.Remove(temp))
	}
	return disk.SyncDir(filepath.Dir(file))
}

func (s *Store) writeTemp(data []byte) (string, error) {
	dir := filepath.Join(s.root, tempDir)
	if err := s.makeDir(dir); err != nil {
		return "", err
	}
	f, err := os.CreateTemp(dir, "")
	if err != nil {
		return "", err
	}
	if _, err = f.Write(data); err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return "", errors.Join(err, os.Remove(f.Name()))
	}
	return f.Name(), nil
}

func (s *Store) makeDir(dir string) error {
	s.mkdir.Lock()
	defer s.mkdir.Unlock()
	return disk.MakeDir(dir)
}

// sweep removes abandoned temporary files, at most once per abandonedAfter.
func (s *Store) sweep() {
	now := time.Now()
	last := s.swept.Load()
	if now.Sub(time.Unix(last, 0)) < abandonedAfter || !s.swept.CompareAndSwap(last, now.Unix()) {
		return
	}
	dir := filepath.Join(s.root, tempDir)
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if info, err := e.Info(); err == nil && now.Sub(info.ModTime()) > abandonedAfter {
			_ = os.Remove(filepath.Join(dir, e.Name()))
		}
	}
}
