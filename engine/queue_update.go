package engine

import (
	"context"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/waitroom"
)

// This file tells another process, such as a gateway, what has changed in a line, which is one queue of a waiting room. That
// process keeps a copy of each buyer's Place, the state of their queue ticket. It works out new positions from the progress
// document, which says how far the line has moved, and reads again only the tickets that have changed in another way.

// LineUpdate lets another process keep copies of places current without reading each of them again.
type LineUpdate struct {
	Line       string    `json:"line"` // the same for all tickets of a waiting room, on every node
	Version    uint64    `json:"version"`
	ServerTime time.Time `json:"server_time"`
	// Document gives the positions. It is shared, and may be half a second older than Version.
	Document *progress.Document `json:"document"`
	// Basis is a value to compare with that of the previous update. If it differs, any Place may have changed in a way that neither
	// Document nor Changed shows, for example because an event was published.
	Basis string `json:"basis"`
	// Changed lists the numbers of the tickets whose state, events or admission token have changed, except by the draw.
	Changed []uint32 `json:"changed,omitempty"`
	// Gap means that the changes are no longer known: any ticket may have changed.
	Gap bool `json:"gap,omitempty"`
}

// updateMaxAge is the age at which Update replaces a document: just under half a second, so that polls at that interval
// always get a new one.
const updateMaxAge = 450 * time.Millisecond

// Update returns what has happened in the line since it had a version.
func (line *Line) Update(ctx context.Context, since uint64) (LineUpdate, error) {
	l := line.impl.(*roomLine)
	report, err := l.report(ctx, updateMaxAge)
	if err != nil {
		return LineUpdate{}, err
	}
	u := LineUpdate{Line: fmt.Sprintf("%d/%d", l.room.Group, l.room.No), Document: report.Document, Basis: report.Basis}
	err = l.room.View(func(room *waitroom.Room, now int64) {
		changed, known := room.ChangedSince(since)
		u.Version = room.Version()
		u.ServerTime = unixMilli(now)
		u.Changed = changed
		u.Gap = !known
	})
	return u, err
}
