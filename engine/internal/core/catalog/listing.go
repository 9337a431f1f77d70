package catalog

import (
	"context"
	"encoding/json"
	"strings"
	"sync/atomic"
	"time"
	"unique"

	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/spelling"
)

// Listing is what lists know about an event without loading it. Its Summary is read on demand: a cluster may have a million
// events, most of them archived.
type Listing struct {
	*directory.Listed
	Key       string // date!show time!id, for sorting: '!' sorts before all characters in dates and ids
	LowerID   string
	Offsale   int64 // the end of the sale in unix ms, or 0 if it has none
	Cancelled bool
	Halted    bool // its group has halted, so only Listed is set

	epoch   [16]byte // tells the event from an earlier one with its id
	version uint32   // the version of the settings, from 1; 0 while the event is not in its group yet
	summary atomic.Pointer[Summary]
}

// listingOf returns an event's listing: old, which may be nil, if that is still current, or else a new one without a Key.
func listingOf(office *boxoffice.Office, entry *directory.Listed, old *Listing) *Listing {
	no, found := office.Seats().Find(entry.ID)
	if !found {
		return &Listing{Listed: entry}
	}
	facts := office.Seats().Facts(no)
	cancelled := office.IsCancelled(no)
	version := office.SettingsVersion(no)
	sameSettings := old.hasSettings(facts.Epoch, version)
	if sameSettings {
		sameSale := old.Offsale == facts.OffsaleAt && old.Cancelled == cancelled
		if sameSale && old.Listed == entry {
			return old
		}
	}
	l := &Listing{Listed: entry, Offsale: facts.OffsaleAt, Cancelled: cancelled, epoch: facts.Epoch, version: version}
	if sameSettings { // the summary depends only on the settings
		l.summary.Store(old.summary.Load())
	}
	return l
}

func (l *Listing) hasSettings(epoch [16]byte, version uint32) bool {
	if l == nil || version == 0 {
		return false
	}
	return l.epoch == epoch && l.version == version
}

// setKey takes date and time from the event's id, unless its settings were changed.
func (c *Catalog) setKey(l *Listing) error {
	date, showTime := timeInID(l.ID)
	if l.version > 1 {
		s, err := c.Summary(l)
		if err != nil {
			return err
		}
		date, showTime = s.EventDate, s.ShowTime
	}
	l.Key = date + "!" + showTime + "!" + l.ID
	l.LowerID = strings.ToLower(l.ID)
	return nil
}

func (l *Listing) date() string {
	date, _, _ := strings.Cut(l.Key, "!")
	return date
}

func (l *Listing) sells(now int64) bool {
	saleIsOver := l.Offsale != 0 && l.Offsale <= now
	return !l.Cancelled && !saleIsOver
}

// eventOf returns the event of a listing, with settings that are at least as new.
func (c *Catalog) eventOf(ctx context.Context, l *Listing) (*Event, error) {
	ref, err := c.Event(ctx, l.ID)
	if err == nil && ref.Version != l.version {
		return c.Local(ctx, ref)
	}
	return ref, err
}

func (l *Listing) IsAt(date, showTime string) bool {
	return strings.HasPrefix(l.Key, date+"!"+showTime+"!")
}

// Summary holds the settings that lists need. There is one for every event that has ever ended, so each byte counts.
type Summary struct {
	EventDate   string
	ShowTime    string
	StartsAt    time.Time
	LowerName   string
	FoldedName  string // in lower case and without accents
	Unpublished bool
	Corrupt     bool // the settings cannot be decoded
	rescheduled bool
	delay       int32 // seconds from the event's position in its series to StartsAt
	Packages    map[string]settings.Package

	place unique.Handle[place] // many events share one
}

type place struct {
	space, chartID string
	chartSum       [32]byte
}

// rank is only for an event in a series.
func (s *Summary) rank(id string) rank {
	return rank{id: id, position: s.StartsAt.Unix() - int64(s.delay), start: s.StartsAt.Unix(), rescheduled: s.rescheduled}
}

func (s *Summary) Chart() (id string, sum [32]byte) {
	v := s.place.Value()
	return v.chartID, v.chartSum
}

func (s *Summary) Space() string { return s.place.Value().space }

// Summary decodes the settings once for each version. An archived event stays on disk.
func (c *Catalog) Summary(l *Listing) (*Summary, error) {
	if s := l.summary.Load(); s != nil {
		return s, nil
	}

	// An event that is not in its group yet has its settings only in its placement.
	var meta []byte
	var chart [32]byte
	if err := c.Replicas.Reader(int(l.Group)).ViewOffice(func(o *boxoffice.Office) {
		if no, found := o.Seats().Find(l.ID); found {
			meta = o.Seats().Meta(no)
			chart = o.Seats().ChartsOf(no)[0] // the event's present chart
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
		Space       string                      `json:"space"`
		Timezone    string                      `json:"timezone"`
		StartsAt    time.Time                   `json:"starts_at"`
		ChartID     string                      `json:"chart_id"`
		Name        string                      `json:"name"`
		Unpublished bool                        `json:"unpublished"`
		Packages    map[string]settings.Package `json:"packages"`
	}
	err := json.Unmarshal(meta, &set)
	s := &Summary{
		EventDate: sharedSubstring(l.ID, set.EventDate), ShowTime: sharedSubstring(l.ID, set.ShowTime), StartsAt: set.StartsAt,
		LowerName: strings.ToLower(set.Name), FoldedName: spelling.Fold(set.Name), Unpublished: set.Unpublished, Corrupt: err != nil,
		Packages: set.Packages, place: unique.Make(place{set.Space, set.ChartID, chart}),
	}
	if l.Series != "" {
		r := rankOf(l.ID, set.EventDate, set.ShowTime, set.Timezone, set.StartsAt)
		s.rescheduled = r.rescheduled
		s.delay = int32(r.start - r.position)
	}
	return s
}

// sharedSubstring returns piece as a slice of whole if possible, to save its memory.
func sharedSubstring(whole, piece string) string {
	if at := strings.Index(whole, piece); at >= 0 {
		return whole[at : at+len(piece)]
	}
	return piece
}
