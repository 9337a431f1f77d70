// Package objectstore defines where an engine.ContinuousBackup is kept. It has no dependencies, so that an application links only
// the store that it uses: filestore, s3store, or its own. Package storeurl opens either by URL, agecrypt encrypts, and storetest
// has a store in memory and a conformance test.
package objectstore

import (
	"context"
	"io/fs"
	"iter"
	"time"
)

// ErrNotFound is wrapped by the error of [Store.Get] for an object that does not exist.
var ErrNotFound = fs.ErrNotExist

// Store holds the backup of one cluster as named objects.
//
// A name consists of letters, digits, '-', '.' and '/', and satisfies [fs.ValidPath]. No name is a directory of another. An
// object has at most about 9 MiB.
//
// Methods are called concurrently, and must return soon after ctx ends. They need not retry, because the engine does. Get and
// List must show every Put and Delete that has returned, on any node. Conditional writes are not needed.
type Store interface {
	// Put creates or replaces an object, atomically and durably. It must not change or keep data.
	Put(ctx context.Context, name string, data []byte) error
	// Get returns the content of an object, or an error that wraps ErrNotFound.
	Get(ctx context.Context, name string) ([]byte, error)
	// List yields the full names of all objects below dir, at any depth, in byte order. dir ends with '/', and need not have
	// objects. An error ends the sequence. Callers often stop after the first of very many names, so List should fetch pages.
	// They may delete what it has yielded.
	List(ctx context.Context, dir string) iter.Seq2[string, error]
	// Delete removes an object, which need not exist.
	Delete(ctx context.Context, name string) error
}

// Scanner is a Store that can continue a list, and knows when its objects were written. With it, a long list survives an error, and the
// engine finds an object that was overwritten without reading all others.
type Scanner interface {
	// Scan visits the objects that List would yield, but only those that sort after the text after, which may be empty. It ends
	// when visit returns false.
	Scan(ctx context.Context, dir, after string, visit func(name string, modified time.Time) bool) error
}

// Local is a Store that keeps its objects in this machine's memory or file system, as the data directory does. A backup to any other
// Store must be encrypted: see engine.ContinuousBackup.Plaintext.
type Local interface {
	// Local is a marker, and is never called.
	Local()
}

// List implements Store.List for a Scanner.
func List(ctx context.Context, s Scanner, dir string) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		if err := s.Scan(ctx, dir, "", func(name string, _ time.Time) bool { return yield(name, nil) }); err != nil {
			yield("", err)
		}
	}
}
