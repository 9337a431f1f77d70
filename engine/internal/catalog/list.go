package catalog

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"

	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/engine/internal/settings"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Filter selects events by what their ids and the directory tell. Empty fields select all.
type Filter struct {
	Series, VenueID string
	From, To        string // YYYY-MM-DD, inclusive
	After           string // a Listing.Key
}

// Selects reports whether a filter without After selects an event.
func (f Filter) Selects(ref *Event) bool {
	return f.hasPlace(ref.Settings.Series, ref.Settings.VenueID) && f.hasDate(ref.Settings.EventDate)
}

func (f Filter) hasPlace(series, venue string) bool {
	return (f.Series == "" || series == f.Series) && (f.VenueID == "" || venue == f.VenueID)
}

func (f Filter) hasDate(date string) bool {
	return date >= f.From && (f.To == "" || date <= f.To)
}

// Listing is an event in a list.
type Listing struct {
	*directory.Listed
	Key string // sorts by date, show time and id: '!' sorts before all characters in dates and ids
}

// List returns the events that have a filter's series, venue and dates, and come after its position, in no order. It loads none of
// them: a cluster may have had tens of thousands.
func (c *Catalog) List(f Filter) (list []Listing, err error) {
	all, err := c.All()
	if err != nil {
		return nil, err
	}
	for _, p := range all {
		venue, at, _ := strings.Cut(p.ID, ":")
		if !f.hasPlace(p.Series, venue) {
			continue
		}
		if at, err = c.changedDates.of(c.Replicas, p, at); err != nil {
			return nil, err
		}
		date, showTime, _ := strings.Cut(at, ":")
		if key := date + "!" + showTime + "!" + p.ID; f.hasDate(date) && key > f.After {
			list = append(list, Listing{p, key})
		}
	}
	return list, nil
}

// changedDates remembers when the events take place whose settings were changed, so that lists need not read these again.
type changedDates struct {
	mu    sync.Mutex
	known map[[2]uint32]changedDate // by group and event
}

type changedDate struct {
	version uint32 // of the settings
	at      string // as in an event's id; empty: as in its own
}

// of returns the date and time of an event as they would stand in its id. created are those that do.
func (d *changedDates) of(set *replicas.Set, p *directory.Listed, created string) (at string, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	var key [2]uint32
	var now changedDate
	var meta []byte
	if err := set.Reader(int(p.Group)).ViewOffice(func(o *boxoffice.Office) {
		no, found := o.Seats().Find(p.ID)
		if !found || o.SettingsVersion(no) == 1 {
			return
		}
		key = [2]uint32{uint32(p.Group), no}
		if now = d.known[key]; now.version != o.SettingsVersion(no) {
			now, meta = changedDate{version: o.SettingsVersion(no)}, o.Seats().Meta(no)
		}
	}); err != nil || meta == nil {
		return cmp.Or(now.at, created), err
	}
	s, err := settings.Read(p.ID, meta)
	if err != nil {
		return "", err
	}
	if _, at, _ = strings.Cut(s.EventID(), ":"); at != created {
		now.at = at
	}
	if d.known == nil {
		d.known = make(map[[2]uint32]changedDate)
	}
	d.known[key] = now
	return at, nil
}

func (d *changedDates) forget() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.known = nil
}

// Summary has what a list needs to know of an event.
type Summary struct {
	settings.Settings
	Offsale   int64 // as in Event
	Cancelled bool
}

// Summary reads an event's settings without loading it, so an archived event stays on disk.
func (c *Catalog) Summary(ctx context.Context, l Listing) (s Summary, err error) {
	var meta []byte
	if err := c.Replicas.RetryAfterCatchUp(ctx, int(l.Group), func() error {
		err := c.Replicas.Reader(int(l.Group)).ViewOffice(func(o *boxoffice.Office) {
			if no, found := o.Seats().Find(l.ID); found {
				meta, s.Offsale, s.Cancelled = o.Seats().Meta(no), o.Seats().Facts(no).OffsaleAt, o.IsCancelled(no)
			}
		})
		if err == nil && meta == nil {
			err = fmt.Errorf("%w: %s", replicas.ErrNotHere, l.ID)
		}
		return err
	}); err != nil {
		return s, err
	}
	s.Settings, err = settings.Read(l.ID, meta)
	return s, err
}
