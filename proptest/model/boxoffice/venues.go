package boxoffice

import (
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard"
)

var (
	venueIDs     = []string{"a", "a.b", "c", "d"}
	callerScopes = []directory.Scope{nil, {"a"}, {"a.b"}, {"c", "d"}}

	chartVenues = map[string]string{"a": "a", "a.x": "a", "a.b": "a.b", "a.b.x": "a.b", "c": "c"}
)

const (
	directoryGroup = 0
	eventsGroup    = 1
)

// Venues tests the ownership and quotas of charts, drafts and events, with the directory and one group. Creations and deletions
// take several steps, with other commands in between, and old commands arrive again at any time.
type Venues struct {
	property.Dice
	replicas [2]*twins[machine.Machine] // by group
	now      int64

	charts    map[string][]uint32            // by chart id: the number of seats of each version; the current one is last
	drafts    map[string]*draft              // by chart id
	saves     []*directory.SaveDraft         // every save so far, for retries
	discarded map[*directory.SaveDraft]int64 // when each deleted draft was deleted, keyed by the save that created it
	events    map[string]*venueEvent         // the events that the directory lists, by id
	all       []*venueEvent                  // all events, including deleted ones
	limits    map[string]directory.Amounts   // the quotas that were set, by venue
	created   byte                           // counts the attempts to create an event, to give each its own epoch and secret
	Seen      property.Tally
}

// venueEvent is assigned by the directory, created by its group, and activated by the directory. At its end the group deletes it,
// and the directory removes it.
type venueEvent struct {
	assignment directory.PlaceEvent
	venue      string
	nonce      [16]byte    // tells this assignment from others of the same event id
	no         uint32      // its number in its group
	series     *venueEvent // the first event of its series
	seats      int64       // counted against the quota, including seats reserved for a change
	inGroup    bool
	active     bool
	withdrawn  bool
	booked     bool
	deleted    bool
	removedAt  int64 // when the directory removed it, or 0
}

func NewVenues(d property.Dice) (*Venues, error) {
	w := &Venues{
		Dice: d, now: 1_800_000_000_000, Seen: make(property.Tally),
		charts: make(map[string][]uint32), events: make(map[string]*venueEvent), limits: make(map[string]directory.Amounts),
		drafts: make(map[string]*draft), discarded: make(map[*directory.SaveDraft]int64),
	}
	for group := range w.replicas {
		w.replicas[group] = newTwins(machine.New(group, 1), func() machine.Machine { return machine.New(group, 1) })
	}
	_, err := w.expect(directoryGroup, nil, &directory.PutKey{ID: "key_b", Name: "shop", Role: "shop", Venues: []string{"a.b"}})
	return w, err
}

func (w *Venues) directory() *directory.Directory {
	return w.replicas[directoryGroup].First.(*machine.Directory).Dir
}
func (w *Venues) group() *machine.Seats { return w.replicas[eventsGroup].First.(*machine.Seats) }

func (w *Venues) expect(group int, want error, c command.Command) (shard.Result, error) {
	if want != nil {
		w.Seen[want.Error()]++
	}
	return w.replicas[group].Expect(w.now, want, c)
}

func (w *Venues) restart() error {
	return errors.Join(w.replicas[directoryGroup].Restart(), w.replicas[eventsGroup].Restart())
}

func (w *Venues) used(venue string) (n directory.Amounts) {
	for _, e := range w.events {
		if e.venue == venue {
			n[directory.Events]++
			n[directory.Seats] += e.seats
		}
	}
	for id, versions := range w.charts {
		if chartVenues[id] == venue {
			distinct := slices.Compact(slices.Sorted(slices.Values(versions)))
			n[directory.Charts] += int64(len(distinct))
		}
	}
	for id := range w.drafts {
		if chartVenues[id] == venue {
			n[directory.Charts]++
		}
	}
	return n
}

// exceeds returns ErrQuotaExceeded if a caller with the scope by may not add more of r to a venue.
func (w *Venues) exceeds(venue string, by directory.Scope, r directory.Resource, more int64) error {
	limit := w.limit(venue, r)
	total := w.used(venue)[r] + more

	// A caller with all venues is exempt from the default limit. For other callers, the default covers the sum over all their
	// venues that have no limit of their own.
	if limit == directory.Default {
		limit = directory.Defaults[r]
		if len(by) == 0 {
			return nil
		}
		for _, other := range by {
			if other != venue && w.limit(other, r) == directory.Default {
				total += w.used(other)[r]
			}
		}
	}
	if more > 0 && total > limit {
		w.Seen[fmt.Sprint(r, " of a key with ", len(by), " venues, default: ", limit == directory.Defaults[r])]++
		return directory.ErrQuotaExceeded
	}
	return nil
}

func (w *Venues) limit(venue string, r directory.Resource) int64 {
	if limits, ok := w.limits[venue]; ok {
		return limits[r]
	}
	return directory.Default
}

func (w *Venues) Verify() error {
	if err := errors.Join(w.replicas[directoryGroup].Check(), w.replicas[eventsGroup].Check()); err != nil {
		return err
	}
	d := w.directory()

	for _, venue := range venueIDs {
		got, _ := d.Usage(venue, nil)
		want := w.used(venue)
		if got[directory.Events] != want[directory.Events] || got[directory.Seats] != want[directory.Seats] || got[directory.Charts] != want[directory.Charts] {
			return fmt.Errorf("%s uses %v, and the model says %v", venue, got, want)
		}
	}

	for id, e := range w.events {
		if d.Chart(e.assignment.Create.Chart) == nil {
			return fmt.Errorf("%s has lost its chart", id)
		}
		wantFound := e.inGroup && !e.deleted
		if _, found := w.group().State.Find(id); found != wantFound {
			return fmt.Errorf("the group has %s: %v", id, found)
		}
		if active := d.Listed(id).Active; active != e.active {
			return fmt.Errorf("%s is active: %v", id, active)
		}
		for other, o := range w.events {
			if same := d.Listed(id).SeriesNo == d.Listed(other).SeriesNo; same != (e.series == o.series) {
				return fmt.Errorf("%s and %s are in one series: %v", id, other, same)
			}
		}
	}
	if left := w.group().Office.UnusedCharts(); len(left) > 0 {
		return fmt.Errorf("the group keeps %d charts that no event needs", len(left))
	}
	return w.verifyDrafts()
}

func (w *Venues) Thaw() error { return w.restart() }
