package engine

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/boxoffice"
)

// EventFilter selects events; the zero value selects all. Results are sorted by date, then by show time
// (events without one first), then by event id.
type EventFilter struct {
	Series  string
	VenueID string
	From    string      // YYYY-MM-DD, inclusive
	To      string      // YYYY-MM-DD, inclusive
	Status  EventStatus // empty: any
	Query   string      // part of the name, venue or event id, case-insensitive
	Limit   int         // 1…1000; 0 means 100
	After   string      // EventPage.Next of the previous page
}

// EventPage is one page of events; Next is empty on the last page.
type EventPage struct {
	Items []Event `json:"items"`
	Next  string  `json:"next,omitempty"`
}

const (
	defaultPage = 100
	maxPage     = 1000
)

// Events lists events by date, then by show time, then by id. Errors: *InvalidError, those of reads.
func (e *Engine) Events(ctx context.Context, f EventFilter) (EventPage, error) {
	if err := e.check(ctx); err != nil {
		return EventPage{}, err
	}
	if err := f.check(); err != nil {
		return EventPage{}, err
	}
	if err := e.Ready(); err != nil {
		return EventPage{}, err
	}
	if err := e.replicas.AwaitFreshness(ctx, 0); err != nil {
		return EventPage{}, err
	}
	list, err := e.catalogue.list(&f)
	if err != nil {
		return EventPage{}, err
	}
	slices.SortFunc(list, func(a, b listing) int { return strings.Compare(a.key, b.key) })
	return e.firstMatching(ctx, list, &f)
}

// firstMatching returns the first page of those events of a list that have the filter's name and status.
func (e *Engine) firstMatching(ctx context.Context, list []listing, f *EventFilter) (EventPage, error) {
	page, last := EventPage{Items: []Event{}}, ""
	fresh := make(map[uint16]bool) // by group
	for _, l := range list {
		if !l.Active {
			if _, err := e.catalogue.event(ctx, l.ID); err != nil {
				continue // its creation is not complete, and cannot be completed now
			}
		}
		if !fresh[l.Group] {
			if err := e.replicas.AwaitFreshness(ctx, int(l.Group)); err != nil {
				return EventPage{}, err
			}
			fresh[l.Group] = true
		}
		switch matches, err := e.matches(ctx, l, f); {
		case err != nil:
			return EventPage{}, err
		case !matches:
			continue
		case len(page.Items) == f.Limit:
			page.Next = base64.RawURLEncoding.EncodeToString([]byte(last))
			return page, nil
		}
		ref, err := e.catalogue.event(ctx, l.ID)
		if err != nil {
			return EventPage{}, err
		}
		ev, err := e.describe(ref)
		if err != nil {
			return EventPage{}, err
		}
		page.Items, last = append(page.Items, ev), l.key
	}
	return page, nil
}

// matches reports whether an event has the filter's name and status. It leaves an archived event where it is.
func (e *Engine) matches(ctx context.Context, l listing, f *EventFilter) (matches bool, err error) {
	id := l.ID
	if f.finds(id) && f.Status == "" {
		return true, nil
	}
	var meta []byte
	var offsale int64
	status := EventOpen
	if err := e.replicas.RetryAfterCatchUp(ctx, int(l.Group), func() error {
		err := e.replicas.Reader(int(l.Group)).ViewOffice(func(o *boxoffice.Office) {
			if no, found := o.Seats().Find(id); found {
				if meta, offsale = o.Seats().Meta(no), o.Seats().Facts(no).OffsaleAt; o.IsCancelled(no) {
					status = EventCancelled
				}
			}
		})
		if err == nil && meta == nil {
			err = fmt.Errorf("%w: %s", replicas.ErrNotHere, id)
		}
		return err
	}); err != nil {
		return false, err
	}
	s, err := readSettings(id, meta)
	if err != nil {
		return false, err
	}
	if status == EventOpen && hasEnded(s.StartsAt, offsale, e.cfg.Clock.Wall()) {
		status = EventEnded
	}
	return (f.finds(id) || f.finds(s.Name)) && (f.Status == "" || f.Status == status), nil
}

func (f *EventFilter) check() error {
	if f.Limit == 0 {
		f.Limit = defaultPage
	}
	if f.Limit < 1 || f.Limit > maxPage {
		return &InvalidError{"limit", fmt.Sprintf("%d is not between 1 and %d", f.Limit, maxPage)}
	}
	for _, d := range []struct{ name, v string }{{"from", f.From}, {"to", f.To}} {
		if d.v == "" {
			continue
		}
		if _, err := parseDate(d.name, d.v); err != nil {
			return err
		}
	}
	for _, d := range []struct{ name, v string }{{"series", f.Series}, {"venue_id", f.VenueID}} {
		if d.v != "" && !chart.IsID(d.v) {
			return badID(d.name, d.v)
		}
	}
	if !slices.Contains([]EventStatus{"", EventOpen, EventCancelled, EventEnded}, f.Status) {
		return &InvalidError{"status", fmt.Sprintf("%q is not one of open, cancelled, ended", f.Status)}
	}
	if !printable(f.Query, maxName) {
		return &InvalidError{"q", fmt.Sprintf("has control characters, or more than %d bytes", maxName)}
	}
	after, err := base64.RawURLEncoding.DecodeString(f.After)
	if err != nil || f.After != "" && strings.Count(string(after), "!") != 2 {
		return &InvalidError{"after", "is not a value of next from this list"}
	}
	f.After = string(after)
	return nil
}

func (f *EventFilter) hasPlace(series, venue string) bool {
	return (f.Series == "" || series == f.Series) && (f.VenueID == "" || venue == f.VenueID)
}

func (f *EventFilter) hasDate(date string) bool {
	return date >= f.From && (f.To == "" || date <= f.To)
}

func (f *EventFilter) finds(text string) bool {
	return strings.Contains(strings.ToLower(text), strings.ToLower(f.Query))
}

// selects reports whether a filter without Status and After selects an event.
func (f *EventFilter) selects(ref *eventRef) bool {
	s := &ref.settings
	return f.hasPlace(s.Series, s.VenueID) && f.hasDate(s.EventDate) && (f.finds(ref.id) || f.finds(s.Name))
}

// listing is an event in a list.
type listing struct {
	*directory.Listed
	key string // sorts by date, show time and id: '!' sorts before all characters in dates and ids
}

// list returns the events that have a filter's series, venue and dates, and come after its position, in no order. It loads none of
// them: a cluster may have had tens of thousands.
func (c *catalogue) list(f *EventFilter) (list []listing, err error) {
	all, err := c.all()
	if err != nil {
		return nil, err
	}
	for _, p := range all {
		venue, at, _ := strings.Cut(p.ID, ":")
		if !f.hasPlace(p.Series, venue) {
			continue
		}
		if at, err = c.changedDates.of(c.replicas, p, at); err != nil {
			return nil, err
		}
		date, showTime, _ := strings.Cut(at, ":")
		if key := date + "!" + showTime + "!" + p.ID; f.hasDate(date) && key > f.After {
			list = append(list, listing{p, key})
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
	s, err := readSettings(p.ID, meta)
	if err != nil {
		return "", err
	}
	if _, at, _ = strings.Cut(s.eventID(), ":"); at != created {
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
