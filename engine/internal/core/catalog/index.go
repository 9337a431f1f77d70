package catalog

import (
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unique"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/spelling"
)

// index is an immutable, sorted list of all events. It is rebuilt when an event was added, changed or removed.
type index struct {
	placed   []*directory.Listed // the directory's list of events that the index was built from
	stamps   []stamp             // each group's stamp at that time
	byPlace  []*Listing          // in the order of placed
	listings []*Listing          // by Key
	halted   []*Listing          // the events of groups that have halted, which are not in listings
	groups   []int               // that have events
	charts   sync.Map            // chart id → *chartUsers
}

// stamp changes whenever a group gets an event, or the settings of one change.
type stamp struct {
	events   int
	revision uint64
	halted   bool
}

// Listing is an event in a list. Its Summary is read on demand: a cluster may have tens of thousands of
// events, most of them archived.
type Listing struct {
	*directory.Listed
	Key       string // sorts by date, show time and id: '!' sorts before all characters in dates and ids
	LowerID   string // for searches
	Offsale   int64  // as in Event
	Cancelled bool
	Halted    bool // its group has halted, so only Listed is set

	venue, date string
	epoch       [16]byte // tells the event from an earlier one with its id
	version     uint32   // of the settings; 0: the event is not in its group yet
	summary     atomic.Pointer[Summary]
}

// Summary has the settings that lists need. There is one for every event that has ever ended, so each byte counts.
type Summary struct {
	EventDate   string
	ShowTime    string
	StartsAt    time.Time
	LowerName   string // in lower case, for searches
	FoldedName  string // also without accents: see spelling.Fold
	Unpublished bool
	Corrupt     bool // the settings cannot be decoded
	Packages    map[string]settings.Package

	chart unique.Handle[chartVersion] // many events share one
}

type chartVersion struct {
	id  string
	sum [32]byte
}

// Chart returns the id and the SHA-256 of the event's chart.
func (s *Summary) Chart() (id string, sum [32]byte) {
	v := s.chart.Value()
	return v.id, v.sum
}

// Summary returns an event's summary. Its settings are decoded once for each version, and an archived event stays on disk.
func (c *Catalog) Summary(l *Listing) (*Summary, error) {
	if s := l.summary.Load(); s != nil {
		return s, nil
	}
	var meta []byte
	var chart [32]byte
	if err := c.Replicas.Reader(int(l.Group)).ViewOffice(func(o *boxoffice.Office) {
		if no, found := o.Seats().Find(l.ID); found {
			meta, chart = o.Seats().Meta(no), o.Seats().ChartsOf(no)[0]
		}
	}); err != nil {
		return nil, err
	}
	if meta == nil {
		p, err := c.Replicas.Placement(l.Listed)
		if err != nil {
			return nil, err
		}
		meta, chart = p.Create.Meta, p.Create.Chart
	}
	s := summarize(l, meta, chart)
	l.summary.Store(s)
	return s, nil
}

// summarize decodes only those fields of settings.Settings that a summary has.
func summarize(l *Listing, meta []byte, chart [32]byte) *Summary {
	var set struct {
		EventDate   string                      `json:"event_date"`
		ShowTime    string                      `json:"show_time"`
		StartsAt    time.Time                   `json:"starts_at"`
		ChartID     string                      `json:"chart_id"`
		Name        string                      `json:"name"`
		Unpublished bool                        `json:"unpublished"`
		Packages    map[string]settings.Package `json:"packages"`
	}
	err := json.Unmarshal(meta, &set)
	return &Summary{
		EventDate: sharedSubstring(l.ID, set.EventDate), ShowTime: sharedSubstring(l.ID, set.ShowTime), StartsAt: set.StartsAt,
		LowerName: strings.ToLower(set.Name), FoldedName: spelling.Fold(set.Name), Unpublished: set.Unpublished, Corrupt: err != nil,
		Packages: set.Packages, chart: unique.Make(chartVersion{set.ChartID, chart}),
	}
}

// sharedSubstring returns part as a slice of whole if that contains it, so that it needs no memory of its own.
func sharedSubstring(whole, part string) string {
	if at := strings.Index(whole, part); at >= 0 {
		return whole[at : at+len(part)]
	}
	return part
}

// index returns the index of what this process's replicas have now.
func (c *Catalog) index() (*index, error) {
	if x := c.listed.Load(); x != nil {
		if now, err := c.newIndex(); err != nil || x.sameSource(now) {
			return x, err
		}
	}
	c.indexing.Lock()
	defer c.indexing.Unlock()
	old := c.listed.Load()
	x, err := c.newIndex()
	if err != nil || old != nil && old.sameSource(x) {
		return old, err
	}
	if err := c.fill(x, old); err != nil {
		return nil, err
	}
	c.listed.CompareAndSwap(old, x) // unless the catalog has forgotten it meanwhile
	return x, nil
}

// newIndex returns an index with only its sources, placed and stamps. fill builds the rest.
func (c *Catalog) newIndex() (x *index, err error) {
	x = &index{stamps: make([]stamp, c.Replicas.Groups())}
	x.placed, err = c.All()
	for group := 1; group < len(x.stamps) && err == nil; group++ {
		err = c.Replicas.Reader(group).ViewOffice(func(o *boxoffice.Office) { x.stamps[group] = stamp{events: o.Seats().Events(), revision: o.Revision()} })
		err = replicas.SkipHalted(err, &x.stamps[group].halted)
	}
	return x, err
}

// sameSource reports whether two indexes are of the same state. The directory only appends to its list, or replaces it.
func (x *index) sameSource(y *index) bool {
	return len(x.placed) == len(y.placed) && (len(x.placed) == 0 || &x.placed[0] == &y.placed[0]) && slices.Equal(x.stamps, y.stamps)
}

// fill builds an index. It shares the listings of unchanged events with old, which may be nil, so that one organizer's change does
// not cost as much as all events.
func (c *Catalog) fill(x, old *index) error {
	x.byPlace, x.listings = make([]*Listing, len(x.placed)), make([]*Listing, 0, len(x.placed))
	if old != nil {
		at := 0
		for _, l := range old.byPlace { // the directory keeps their order
			if at < len(x.placed) && l.ID == x.placed[at].ID {
				x.byPlace[at] = l
				at++
			}
		}
	}
	for group := 1; group < len(x.stamps); group++ {
		if x.stamps[group].halted || !slices.ContainsFunc(x.placed, func(p *directory.Listed) bool { return int(p.Group) == group }) {
			continue
		}
		x.groups = append(x.groups, group)
		if err := c.Replicas.Reader(group).ViewOffice(func(o *boxoffice.Office) {
			for i, p := range x.placed {
				if int(p.Group) == group {
					x.byPlace[i] = listingOf(o, p, x.byPlace[i])
				}
			}
		}); err != nil {
			return err
		}
	}
	for i, p := range x.placed {
		if x.stamps[p.Group].halted {
			x.byPlace[i] = &Listing{Listed: p, Halted: true}
			x.halted = append(x.halted, x.byPlace[i])
			continue
		}
		if x.listings = append(x.listings, x.byPlace[i]); x.byPlace[i].Key == "" {
			if err := c.setKey(x.byPlace[i]); err != nil {
				return err
			}
		}
	}
	slices.SortFunc(x.listings, func(a, b *Listing) int { return strings.Compare(a.Key, b.Key) })
	return nil
}

// listingOf returns old if it is still current, and otherwise a new listing without a Key. old may be nil.
func listingOf(o *boxoffice.Office, p *directory.Listed, old *Listing) *Listing {
	no, found := o.Seats().Find(p.ID)
	if !found {
		return &Listing{Listed: p}
	}
	facts, cancelled, version := o.Seats().Facts(no), o.IsCancelled(no), o.SettingsVersion(no)
	sameSettings := old != nil && old.epoch == facts.Epoch && old.version == version && version > 0
	if sameSettings && old.Listed == p && old.Offsale == facts.OffsaleAt && old.Cancelled == cancelled {
		return old
	}
	l := &Listing{Listed: p, Offsale: facts.OffsaleAt, Cancelled: cancelled, epoch: facts.Epoch, version: version}
	if sameSettings {
		l.summary.Store(old.summary.Load())
	}
	return l
}

// setKey sets an event's sort key. Date and time come from its id, venue:date[:time][_suffix], unless its settings were changed.
func (c *Catalog) setKey(l *Listing) error {
	var at, showTime string
	l.venue, at, _ = strings.Cut(l.ID, ":")
	at, _, _ = strings.Cut(at, "_")
	l.date, showTime, _ = strings.Cut(at, ":")
	if l.version > 1 {
		s, err := c.Summary(l)
		if err != nil {
			return err
		}
		l.date, showTime = s.EventDate, s.ShowTime
	}
	l.Key, l.LowerID = l.date+"!"+showTime+"!"+l.ID, strings.ToLower(l.ID)
	return nil
}
