package watch

import (
	"context"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
)

// Claims tell nobody of their holders, because that would slow them down. So a [Tracker] polls the state, and each poll reads only:
//
//   - the holds and bookings of new holders, which the group's indexes find;
//   - the holds, bookings and parties that are new since the last poll, and the bookings that the feed has had since;
//   - the holds that a waiting room has offered, until they are accepted;
//   - the active holds of followed holders, and their entries if the waiting list has changed.
//
// A holder who has nothing costs nothing. No step holds the lock on the state for more than records.ScanAtOnce records.

// MaxHoldings is how many holds and how many bookings of a holder are tracked: the newest ones.
const MaxHoldings = 100

// Holding is a hold, a booking or an entry of the waiting list. Its Revision changes whenever the record does.
type Holding struct{ ID, Revision string }

type Holdings struct {
	Holder                   string
	Holds, Bookings, Entries []Holding
	Truncated                bool // there were more than MaxHoldings of a kind
}

func (h *Holdings) equal(o *Holdings) bool {
	sameRecords := slices.Equal(h.Holds, o.Holds) && slices.Equal(h.Bookings, o.Bookings) && slices.Equal(h.Entries, o.Entries)
	return sameRecords && h.Truncated == o.Truncated
}

// follower is a followed holder.
type follower struct {
	holder          string
	holds, bookings []uint32 // record numbers, ascending
	truncated       bool
	holdStamp       uint64    // as last read
	partyStamp      uint64    // as last read
	reported        *Holdings // nil forces a report
}

type set map[*follower]struct{}

// Tracker follows holders of one event. The zero value is ready. It must not be used concurrently.
type Tracker struct {
	followers map[string]*follower
	newcomers map[string]*follower // the followers whose older records have not been searched yet
	owners    map[uint32]*follower // by booking number, since a booking no longer names its holder once their data is erased

	dirty   set // to be read again by the next poll
	holding set // with an active hold
	waiting set // with an entry of the waiting list
	bundled set // with a later part of a record over several events, whose changes this event does not show

	epoch string   // for which the fields below are valid; empty before the first poll
	at    position // how far new records have been scanned
	seq   uint64   // how far the feed has been read
	list  uint64   // the waiting list's stamp when the entries were last compared

	pending []uint32 // ascending: the holds that a waiting room has offered, which get their holder when accepted
}

// Follow makes the next poll report a holder, and later ones report changes. holder must be spelled as the state stores it.
func (t *Tracker) Follow(holder string) {
	if t.followers == nil {
		t.reset("")
	}
	f := t.followers[holder]
	if f == nil {
		f = &follower{holder: holder}
		t.followers[holder] = f
		t.newcomers[holder] = f
	}
	f.reported = nil
	t.dirty[f] = struct{}{}
}

func (t *Tracker) Unfollow(holder string) {
	f := t.followers[holder]
	if f == nil {
		return
	}
	delete(t.followers, holder)
	delete(t.newcomers, holder)
	for _, s := range []set{t.dirty, t.holding, t.waiting, t.bundled} {
		delete(s, f)
	}
	for _, n := range f.bookings {
		t.disown(f, n)
	}
}

func (t *Tracker) disown(f *follower, booking uint32) {
	if t.owners[booking] == f {
		delete(t.owners, booking)
	}
}

// reset forgets all that was read, but not the holders. In a new epoch, the same numbers may mean other records.
func (t *Tracker) reset(epoch string) {
	holders := maps.Keys(t.followers)
	*t = Tracker{
		followers: map[string]*follower{}, newcomers: map[string]*follower{}, owners: map[uint32]*follower{},
		dirty: set{}, holding: set{}, waiting: set{}, bundled: set{}, epoch: epoch,
	}
	for holder := range holders {
		t.Follow(holder)
	}
}

// Poll returns the holdings that have changed on this replica. After an error, the holdings that it returns are still valid, and
// the next poll reports the remaining changes.
func (t *Tracker) Poll(ctx context.Context, event *catalog.Event) (changed []Holdings, err error) {
	if len(t.followers) == 0 {
		*t = Tracker{} // or the next poll would read all that has happened meanwhile
		return nil, nil
	}

	// Mark the followers whose records may have changed as dirty.
	steps := []func(context.Context, *catalog.Event) error{
		t.begin, t.lookUpNewcomers, t.scanNewRecords, t.findAccepted, t.readFeed, t.compareHolds, t.compareEntries,
	}
	for _, step := range steps {
		if err := step(ctx, event); err != nil {
			return nil, err
		}
	}
	maps.Copy(t.dirty, t.bundled)

	// Report the dirty followers that differ from their last report.
	for f := range t.dirty {
		current, err := t.describe(ctx, event, f)
		if err != nil {
			return changed, err
		}
		delete(t.dirty, f)
		if f.reported == nil || !current.equal(f.reported) {
			f.reported = current
			changed = append(changed, *current)
		}
	}
	t.dirty = set{} // a new map, because an emptied one is as slow to iterate as when it was largest
	return changed, nil
}
