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

// Listed is the summary of an event that stays in memory when its placement, which can take kilobytes, is evicted to disk. No
// result, digest or snapshot depends on eviction. A Listed is replaced, never changed.
type Listed struct {
	ID        string
	Series    string
	Group     uint16
	Active    bool     // its group has created the event
	Withdrawn bool     // it can never become active: see WithdrawEvent
	measured  bool     // Footprint has been updated since the creation, so snapshots must store it
	SeriesNo  uint32   // tells series with the same name apart
	Nonce     [16]byte // tells the event from earlier and later ones with its id

	Footprint
	ReservedAt int64  // when Footprint was last raised ahead of a change, in unix ms; 0 once the real size is known
	by         *Scope // the creator's venues; nil outside a series, to save memory

	index     uint8        // the position of its placement in stored
	placement *Placement   // nil once it has been evicted to stored
	stored    frame.Stored // an archived batch of placements, which compress well together
}

func (d *Directory) listed(p *Placement) *Listed {
	create := &p.Create
	event := &Listed{ID: create.ID, Series: p.Series, Group: p.Group, Active: p.Active, SeriesNo: p.SeriesNo, Nonce: p.Nonce(), placement: p}
	if p.Series != "" {
		event.by = new(p.By)
	}
	charts := d.chartLists.share([]ChartUse{{ChartID: p.ChartID, Sum: create.Chart, Plan: create.Plan}})
	event.Footprint = Footprint{Version: 1, Settings: uint32(len(create.Meta)), Charts: charts}
	if chart := d.Chart(create.Chart); chart != nil {
		event.Seats = chart.Seats
	}
	return event
}

// Nonce tells this event from others that have had its id.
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

func (l *Listed) mustPlacement() *Placement {
	p, err := l.Placement()
	if err != nil {
		panic(err)
	}
	return p
}

// Eviction is a batch of placements that may be archived.
type Eviction struct {
	placements []*Placement
	stored     frame.Stored
}

const evictedTogether = 32

// EvictablePlacements returns up to limit batches of placements of active events created before a time, in unix ms. Read-only.
// Call Eviction.Store on each, which may overlap with commands, and then Evict.
func (d *Directory) EvictablePlacements(createdBefore int64, limit int) (list []Eviction) {
	var old []*Placement
	for _, event := range d.events {
		if len(old) >= limit*evictedTogether {
			break
		}
		p := event.placement
		if p == nil {
			continue
		}
		if p.Active && p.PlacedAt < createdBefore {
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

// Evict removes stored placements from memory, unless they were replaced meanwhile. It returns the number of batches.
func (d *Directory) Evict(list []Eviction) int {
	d.events = slices.Clone(d.events) // a snapshot in progress may still read the slice
	for _, batch := range list {
		for i, placement := range batch.placements {
			if at, ok := d.byID[placement.Create.ID]; ok && d.events[at].placement == placement {
				next := *d.events[at]
				next.placement = nil
				next.stored = batch.stored
				next.index = uint8(i)
				d.events[at] = &next
				d.changes.Add(next.ID) // so that caches free the placement
			}
		}
	}
	return len(list)
}
