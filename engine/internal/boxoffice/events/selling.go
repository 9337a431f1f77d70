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
	at     time.Time
	groups map[int]bool
	starts map[[16]byte]cachedStart // of events whose sale has no end, by nonce
}

type cachedStart struct {
	at      time.Time
	version uint32
}

const salesCachedFor = time.Second

// IsSelling reports whether an event of the group is on sale. A sale begins at OnsaleAt or with a presale. It ends at OffsaleAt
// or, if that is 0, at the event's start. It also ends once no place is free or held.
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
			return true
		}
		s.groups = groups
		s.at = now
	}
	return s.groups[group]
}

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

// sells reads the sale's times from the event's group, because they can change.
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

	// A sale without an end lasts until the event starts.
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

func hasOpenSale(ev *inventory.Event, now int64) bool {
	if ev.OnsaleAt() <= now && !ev.SaleOver(now) && hasSeatsLeft(ev) {
		return true
	}
	// A presale can begin before the general sale.
	for _, presale := range ev.Presales() {
		if ev.SaleOf(presale.Channel, now).Left {
			return true
		}
	}
	return false
}

func hasSeatsLeft(ev *inventory.Event) bool {
	c := ev.Counts()
	left := c.Available+c.Held > 0
	for i := range ev.Areas() {
		a := ev.Area(i)
		left = left || a.Free()+a.Held > 0
	}
	return left
}
