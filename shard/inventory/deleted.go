package inventory

// Ids, commands and the feed refer to events by number, so a deleted event keeps its number. A tombstone takes its place: an event
// without seats, holds or bookings, whose sale is over. It is stored like any other event, and readers need not tell the difference.

// Tombstone returns the event that replaces e when it is deleted at the time now. It keeps the id and the secret. The caller may
// store what it likes in epoch and meta.
func (e *Event) Tombstone(now int64, epoch [16]byte, meta []byte) *Event {
	t := New(&Spec{ID: e.id, Epoch: epoch, Secret: e.secret, OffsaleAt: max(now, 1), Meta: meta}, e.no, 0, nil, e.created, e.gen)
	t.maxKeys = 0
	t.dirty = e.dirty
	return t
}

// Deleted reports whether e is a tombstone. Only a tombstone has maxKeys 0: New replaces 0 by the default.
func (e *Event) Deleted() bool { return e.maxKeys == 0 }

// Forget frees the cached seat searches of an event.
func (s *Scratch) Forget(event uint32) {
	for key, f := range s.finders {
		if key.event == event {
			s.bytes -= f.bytes
			delete(s.finders, key)
		}
	}
}
