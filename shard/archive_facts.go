package shard

import (
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// EventFacts are the properties of an event that stay in memory even while the event is archived.
type EventFacts struct {
	ID        string
	Epoch     [16]byte
	Version   uint64
	OffsaleAt int64 // unix ms; 0 if its sale has no end
	Deleted   bool
}

func factsOf(e *inventory.Event) EventFacts {
	return EventFacts{e.ID(), e.Epoch(), e.Version(), e.OffsaleAt(), e.Deleted()}
}

func chartsOf(e *inventory.Event) [2][32]byte { return [2][32]byte{e.Chart(), e.PlanSum()} }

// Facts returns what is known of event no, which must exist, without reading the archive.
func (s *State) Facts(no uint32) EventFacts {
	if a := s.archive.get(no); a != nil {
		return a.EventFacts
	}
	return factsOf(s.events[no])
}

// ChartsOf returns the checksums of the chart and of the seating plan of event no, which must exist, without reading the archive.
func (s *State) ChartsOf(no uint32) [2][32]byte {
	if a := s.archive.get(no); a != nil {
		return a.charts.Value()
	}
	return chartsOf(s.events[no])
}

// DigestOf returns the digest of event no, which must exist, without reading the archive.
func (s *State) DigestOf(no uint32) uint64 {
	if a := s.archive.get(no); a != nil {
		return a.digest
	}
	return s.events[no].Digest()
}

// CancelledBookings counts the cancelled bookings of event no, which must exist. It does not load an archived event.
func (s *State) CancelledBookings(no uint32) uint32 {
	if a := s.archive.get(no); a != nil {
		return a.cancelled
	}
	return countCancelled(s.events[no])
}

// IsLinked reports whether event no is archived, and has multi-event bookings.
func (s *State) IsLinked(no uint32) bool { return s.Archived(no) && s.archive.get(no).linked }

// Head returns the settings and totals of event no, which must exist. For an archived event, it reads about a kilobyte.
func (s *State) Head(no uint32) inventory.Head {
	if e := s.events[no]; e != nil {
		return e
	}
	return s.loadHead(no)
}

// Meta returns the metadata of event no, which must exist. It reads only the event's head.
func (s *State) Meta(no uint32) []byte { return s.Head(no).Meta() }

// Archived reports whether event no is archived. Then its sale is over, it has no holds, and nothing is scheduled for
// it.
func (s *State) Archived(no uint32) bool { return s.archive.get(no) != nil }

// CountArchived returns how many events are archived.
func (s *State) CountArchived() int { return s.archive.count }

// ArchivedEvents returns the numbers of all archived events.
func (s *State) ArchivedEvents() []uint32 {
	list := make([]uint32, 0, s.archive.count)
	for no, a := range s.archive.events {
		if a != nil {
			list = append(list, uint32(no))
		}
	}
	return list
}

// HolderIndex returns the frame.Index of an archived event's bookings by holder, or nil if the event has no bookings.
func (s *State) HolderIndex(no uint32) frame.Stored { return s.archive.get(no).holders }

// HolderHash returns the hash under which a HolderIndex lists a holder. Snapshots store these hashes, so the function must never
// change.
func HolderHash(holder []byte) uint32 { return uint32(frame.MixBytes(0, holder)) }

func indexHolders(e *inventory.Event) frame.Index {
	hashes := make([]uint32, e.Bookings())
	for n := range e.Bookings() {
		hashes[n] = HolderHash(e.BookingHolder(n + 1))
	}
	return frame.NewIndex(hashes)
}
