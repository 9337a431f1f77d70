package events

import (
	"sync"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Sales tells which Raft groups have an event on sale, so that the cluster does not move their replicas during a sale.
type Sales struct {
	Catalog *catalog.Catalog
	Opened  <-chan struct{} // closed once all nodes are open

	mu     sync.Mutex
	at     time.Time                // when groups was cached
	groups map[int]bool             // the cached result of Groups
	starts map[[16]byte]cachedStart // the start times of events whose sale has no end, by the unique nonce of each event
}

// cachedStart is an event's start time, with the version of the settings that it was read from.
type cachedStart struct {
	at      time.Time
	version uint32
}

// salesCachedFor is how long the cache is valid.
const salesCachedFor = time.Second

// IsSelling reports whether an event of the group is on sale. A sale begins at OnsaleAt, or with a presale. It ends at OffsaleAt or, if
// that is not set, when the event begins. It also ends once no seat or standing place is free or held.
func (s *Sales) IsSelling(group int) bool {
	select {
	case <-s.Opened:
	default:
		return true // nodes may ask before the engine is open
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if now := time.Now(); s.groups == nil || now.Sub(s.at) > salesCachedFor {
		groups, err := s.Groups(now.UTC())
		if err != nil {
			return true // unknown: the group may be selling
		}
		s.groups = groups
		s.at = now
	}
	return s.groups[group]
}

// Groups returns which groups have an event on sale at a time.
func (s *Sales) Groups(now time.Time) (map[int]bool, error) {
	all, err := s.Catalog.All()
	if err != nil {
		return nil, err
	}
	groups := make(map[int]bool)
	for _, listed := range all {
		if g := int(listed.Group); !groups[g] && !s.Catalog.Replicas.Halted(g) {
			groups[g], err = s.sells(listed, now)
			if err != nil {
				return nil, err
			}
		}
	}
	return groups, nil
}

// sells reports whether an event is on sale. It reads the times of the sale from the event's group, because they can change.
func (s *Sales) sells(listed *directory.Listed, now time.Time) (selling bool, err error) {
	var meta []byte
	var version uint32 // of the settings, if the sale has no end
	if err := s.Catalog.Replicas.Reader(int(listed.Group)).ViewOffice(func(o *boxoffice.Office) {
		no, ok := o.Seats().Find(listed.ID)
		if !ok || o.Seats().Archived(no) {
			return
		}
		ev := o.Seats().Event(no)
		selling = hasOpenSale(ev, now.UnixMilli())
		if ev.OffsaleAt() == 0 {
			meta = ev.Meta()
			version = o.SettingsVersion(no)
		}
	}); err != nil {
		return selling, err
	}
	saleHasEnd := version == 0
	if !selling || saleHasEnd {
		return selling, nil
	}

	// A sale without an end lasts until the event starts. Decode the settings only when they have changed.
	if s.starts[listed.Nonce].version != version {
		set, err := settings.Read(listed.ID, meta)
		if err != nil {
			return false, err
		}
		if s.starts == nil {
			s.starts = make(map[[16]byte]cachedStart)
		}
		s.starts[listed.Nonce] = cachedStart{set.StartsAt, version}
	}
	return now.Before(s.starts[listed.Nonce].at), nil
}

// hasOpenSale reports whether an event's general sale or one of its presales has something to sell at a time, in unix ms.
func hasOpenSale(ev *inventory.Event, now int64) bool {
	if ev.OnsaleAt() <= now && !ev.SaleOver(now) && hasSeatsLeft(ev) {
		return true
	}
	// A presale sells the seats that are reserved for its channel, and can begin before the general sale.
	for _, presale := range ev.Presales() {
		if ev.SaleOf(presale.Channel, now).Left {
			return true
		}
	}
	return false
}

// hasSeatsLeft reports whether an event has seats or places that are neither booked nor blocked.
func hasSeatsLeft(ev *inventory.Event) bool {
	c := ev.Counts()
	left := c.Available+c.Held > 0
	for i := range ev.Areas() {
		a := ev.Area(i)
		left = left || a.Free()+a.Held > 0
	}
	return left
}
