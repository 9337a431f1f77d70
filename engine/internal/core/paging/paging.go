// Package paging decides where a page of a list ends, for the lists whose items can be large.
package paging

import "github.com/usherhq/usher/internal/jsonsize"

// MaxBytes is the length of JSON at which a page ends. Building and encoding a page takes several times as much memory.
const MaxBytes = 4 << 20

// Room counts the items of a page. It always has room for one item, however large, so that a list makes progress.
type Room struct {
	Limit int

	items, bytes int
}

// Add counts an item, which must have no cycle. Pass a pointer into the page, to save a copy.
func (r *Room) Add(item any) {
	r.items++
	r.bytes += jsonsize.Of(item)
}

func (r *Room) Full() bool { return r.items >= r.Limit || r.bytes >= MaxBytes }
