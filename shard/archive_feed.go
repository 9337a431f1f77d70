package shard

// LastArchivedChange returns the highest feed position of an archived event's bookings, without reading the archive. ok is false
// if the event is in memory. Read-only.
func (s *State) LastArchivedChange(no uint32) (seq uint64, ok bool) {
	if a := s.archive.get(no); a != nil {
		return a.last, true
	}
	return 0, false
}
