package directory

import (
	"bytes"
	"crypto/sha256"
	"encoding/gob"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/shard/frame"
)

// This file evicts the placements of old events from memory to an archive on disk. A placement records an event's group and the
// command that created the event, which can take kilobytes and is seldom needed again. No result, digest or snapshot depends on
// eviction.

// Listed is the summary of an event that always stays in the directory's memory. It is replaced, never changed.
type Listed struct {
	ID       string
	Series   string
	Group    uint16
	Active   bool
	measured bool // Reserve or Measure has set Footprint, so snapshots must store it
	SeriesNo uint32
	Nonce    [16]byte // tells the event from earlier and later ones with its id

	Footprint         // what the event takes of its venue's quota
	ReservedAt int64  // unix ms of the last Reserve; 0: the footprint has been measured since
	by         *Scope // the venues of the event's creator; to save memory, nil unless it is in a series

	index     uint8        // the position of its placement in stored
	placement *Placement   // nil once it has been evicted to stored
	stored    frame.Stored // an archived batch of placements, which compress well together
}

// listed returns the summary of a newly placed event, with the footprint that follows from its creation.
func (d *Directory) listed(p *Placement) *Listed {
	c := &p.Create
	l := &Listed{ID: c.ID, Series: p.Series, Group: p.Group, Active: p.Active, SeriesNo: p.SeriesNo, Nonce: p.Nonce(), placement: p}
	if p.Series != "" {
		l.by = new(p.By)
	}
	l.Footprint = Footprint{Version: 1, Settings: uint32(len(c.Meta)), Charts: d.chartLists.share([]ChartUse{{ChartID: p.ChartID, Sum: c.Chart, Plan: c.Plan}})}
	if chart := d.Chart(c.Chart); chart != nil {
		l.Seats = chart.Seats
	}
	return l
}

// Nonce returns a hash that tells the event from earlier and later events with the same id.
func (p *Placement) Nonce() [16]byte {
	h := sha256.Sum256(slices.Concat([]byte("nonce\x00"), p.Create.Secret[:], p.Create.Epoch[:]))
	return [16]byte(h[:])
}

// Venue returns the event's venue.
func (l *Listed) Venue() string { return venueOf(l.ID) }

func venueOf(eventID string) string {
	venue, _, _ := strings.Cut(eventID, ":")
	return venue
}

// Placement returns the event's placement, which may have to be read from the archive. The error is a *frame.ArchiveError.
func (l *Listed) Placement() (*Placement, error) {
	if l.placement != nil {
		return l.placement, nil
	}
	all, err := l.stored.Parsed(func(data []byte) (any, error) {
		var all []*Placement
		err := gob.NewDecoder(bytes.NewReader(data)).Decode(&all)
		return all, err
	})
	if err != nil {
		return nil, &frame.ArchiveError{Err: fmt.Errorf("%s: %w", l.ID, err)}
	}
	return all.([]*Placement)[l.index], nil
}

// mustPlacement returns the event's placement, for a command or a read of the directory. It panics if the archive cannot be read.
func (l *Listed) mustPlacement() *Placement {
	p, err := l.Placement()
	if err != nil {
		panic(err)
	}
	return p
}

// Eviction is a batch of placements that may be archived, as they were when EvictablePlacements returned them.
type Eviction struct {
	placements []*Placement
	stored     frame.Stored
}

// evictedTogether is how many placements are stored together.
const evictedTogether = 32

// EvictablePlacements returns up to limit batches of events that were created before a time, in unix ms. Read-only.
// Store them, which may run concurrently with commands, and then call Evict.
func (d *Directory) EvictablePlacements(createdBefore int64, limit int) (list []Eviction) {
	var old []*Placement
	for _, l := range d.events {
		if p := l.placement; p != nil && p.Active && p.PlacedAt < createdBefore && len(old) < limit*evictedTogether {
			old = append(old, p)
		}
	}
	for batch := range slices.Chunk(old, evictedTogether) {
		list = append(list, Eviction{placements: batch})
	}
	return list
}

// Store writes the placements to an archive. Only this process reads them again, so their encoding need not be stable.
func (l *Eviction) Store(to frame.Archive) (err error) {
	var data bytes.Buffer
	err = gob.NewEncoder(&data).Encode(l.placements)
	if err == nil {
		l.stored, err = to.Store(data.Bytes())
	}
	return err
}

// Evict removes stored placements from memory, except for those that were replaced meanwhile. It returns how many batches it has
// handled.
func (d *Directory) Evict(list []Eviction) int {
	d.events = slices.Clone(d.events) // a frozen directory may still read the slice
	for _, l := range list {
		for i, p := range l.placements {
			if at, ok := d.byID[p.Create.ID]; ok && d.events[at].placement == p {
				next := *d.events[at]
				next.placement = nil
				next.stored = l.stored
				next.index = uint8(i)
				d.events[at] = &next
				d.changes.Add(next.ID) // so that caches free the placement
			}
		}
	}
	return len(list)
}
