// Package filestore keeps a continuous backup in a directory, such as on another disk or a network file system.
//
// An object is a file that only its owner can read; on Windows it inherits its permissions from the directory. A crash leaves
// either its old content or its new one.
package filestore

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/engine/objectstore"
	"github.com/usherhq/usher/raftfsm/disk"
)

// maxCalls bounds the calls in flight, and so the threads that a hung file system can block.
const maxCalls = 32

// Store is a directory. It is safe for concurrent use, also by several processes.
type Store struct {
	root  string
	calls chan struct{}
	mkdir sync.Mutex   // held until a new directory is durable, so that no other Put relies on it earlier
	swept atomic.Int64 // the last sweep, in unix seconds
}

var _ objectstore.Store = (*Store)(nil)

// New returns the store in a directory. The first Put creates the directory.
func New(dir string) *Store {
	return &Store{root: filepath.Clean(dir), calls: make(chan struct{}, maxCalls)}
}

// Put implements objectstore.Store.
func (s *Store) Put(ctx context.Context, name string, data []byte) error {
	data = bytes.Clone(data) // the write may outlive this call
	_, err := call(ctx, s, name, func(file string) (struct{}, error) { return struct{}{}, s.write(ctx, file, data) })
	return err
}

// Get implements objectstore.Store.
func (s *Store) Get(ctx context.Context, name string) ([]byte, error) {
	return call(ctx, s, name, func(file string) (data []byte, err error) {
		err = disk.RetryBusy(func() (err error) {
			data, err = os.ReadFile(file)
			return err
		})
		return data, err
	})
}

// Delete implements objectstore.Store. It also removes the directories that become empty.
func (s *Store) Delete(ctx context.Context, name string) error {
	_, err := call(ctx, s, name, func(file string) (none struct{}, err error) {
		if err := disk.Remove(file); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return none, err
		}

		for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
			if os.Remove(s.file(dir)) != nil {
				break
			}
		}
		return none, nil
	})
	return err
}

// List implements objectstore.Store. It reads one directory at a time, and ignores files whose names are not valid for objects.
func (s *Store) List(ctx context.Context, dir string) iter.Seq2[string, error] {
	return objectstore.List(ctx, s, dir)
}

// Scan implements objectstore.Scanner.
func (s *Store) Scan(ctx context.Context, dir, after string, visit func(string, time.Time) bool) error {
	if err := s.walk(ctx, dir, after, visit); err != fs.SkipAll {
		return err
	}
	return nil
}

// walk returns fs.SkipAll if visit has ended the scan.
func (s *Store) walk(ctx context.Context, dir, after string, visit func(string, time.Time) bool) error {
	entries, err := call(ctx, s, strings.TrimSuffix(dir, "/"), os.ReadDir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}

	// Sort the entries as the full names of their objects would sort.
	names := make([]string, 0, len(entries))
	for _, e := range entries {
		switch name := dir + e.Name(); {
		case !objectstore.ValidName(name):
		case e.IsDir():
			names = append(names, name+"/") // the slash counts in the order
		default:
			names = append(names, name)
		}
	}
	slices.Sort(names)

	for _, name := range names {
		var info fs.FileInfo
		isDir := strings.HasSuffix(name, "/")
		containsCursor := isDir && strings.HasPrefix(after, name)
		switch {
		case name <= after && !containsCursor:
		case isDir:
			err = s.walk(ctx, name, after, visit)
		default:
			info, err = call(ctx, s, name, os.Stat)
			if err == nil && !visit(name, info.ModTime()) {
				return fs.SkipAll
			}
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // a missing entry has just been deleted
			return err
		}
	}
	return nil
}

func (s *Store) file(name string) string { return filepath.Join(s.root, filepath.FromSlash(name)) }

// call runs do with the path of an object. It returns when ctx ends, even if a network file system never responds.
func call[T any](ctx context.Context, s *Store, name string, do func(file string) (T, error)) (none T, err error) {
	if !objectstore.ValidName(name) {
		return none, fmt.Errorf("filestore: %q is not the name of an object", name)
	}
	if err := ctx.Err(); err != nil {
		return none, err
	}

	// The goroutine keeps its slot until do returns, even if the caller has given up.
	select {
	case s.calls <- struct{}{}:
	case <-ctx.Done():
		return none, ctx.Err()
	}
	var result T
	done := make(chan error, 1)
	go func() {
		var err error
		result, err = do(s.file(name))
		<-s.calls
		done <- err
	}()
	select {
	case err := <-done:
		return result, err
	case <-ctx.Done():
		return none, ctx.Err()
	}
}

// Local implements [objectstore.Local].
func (s *Store) Local() {}
