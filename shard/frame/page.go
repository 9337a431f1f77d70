package frame

import (
	"bytes"
	"errors"
	"math"
)

// PageEviction moves one page of an event to the archive. It is made under the state machine's lock, Store runs without the lock,
// and Evict with it.
type PageEviction struct {
	Write   func(*Writer)     // writes the page as one frame; it must not read what commands change
	Replace func(Stored) bool // puts the block in the page's place, and returns false if the page has changed meanwhile

	stored Stored
}

// Store writes the page to an archive.
func (l *PageEviction) Store(to Archive) (err error) {
	const noFrame Kind = 0
	l.stored, err = to.Store(Encode(noFrame, l.Write))
	return err
}

// Evict removes the page from memory, unless Store has failed or the page has changed.
func (l *PageEviction) Evict() (done bool) { return l.stored != nil && l.Replace(l.stored) }

// EvictNow evicts a page that has just been read to f.Archive, so that a restore never has all old pages in memory. The page stays
// in memory if the archive fails.
func (f *Reader) EvictNow(l PageEviction) {
	if f.Err == nil && l.Store(f.Archive) == nil {
		l.Evict()
	}
}

// Page is implemented by parsed pages. They are small, and a scan reads thousands, so a cache keeps them apart from other values.
type Page interface{ IsPage() }

// PageOwner names an evicted page in errors.
const PageOwner = "a page of old bookings"

var errBadPage = errors.New("it is corrupt")

// ParsedPage returns what read makes of the frame that a PageEviction has stored. Readers share the result. It panics with an
// *ArchiveError if the page cannot be read.
func ParsedPage(from Stored, read func(*Reader) Page) Page {
	return Parsed(from, PageOwner, func(data []byte) (Page, error) {
		f := NewReader(bytes.NewReader(data), math.MaxInt32, errBadPage)
		f.Read()
		page := read(f)
		f.Done()
		return page, f.Err
	})
}
