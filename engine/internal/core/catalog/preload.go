package catalog

import "github.com/usherhq/usher/shard/boxoffice"

// Preload parses an evicted event without its group's lock. A read would do that under the lock, and so delay the group's sales.
func (ref *Event) Preload() { ref.Catalog.Preload(ref.Group, ref.No) }

// Preload is Event.Preload for an event that is known by its number.
func (c *Catalog) Preload(group int, no uint32) {
	var loads [2]func()
	_ = c.Replicas.Reader(group).ViewOffice(func(o *boxoffice.Office) { // the read that follows reports a halted replica
		loads[0], loads[1] = o.Seats().Preload(no), o.Preload(no)
	})
	for _, load := range loads {
		if load != nil {
			load()
		}
	}
}

// preloadByID is Preload for an event that is being loaded.
func (ref *Event) preloadByID() {
	no, found := uint32(0), false
	if ref.Replicas.Reader(ref.Group).ViewOffice(func(o *boxoffice.Office) { no, found = o.Seats().Find(ref.ID) }) == nil && found {
		ref.Catalog.Preload(ref.Group, no)
	}
}
