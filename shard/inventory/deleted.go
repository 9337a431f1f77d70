package inventory

// IDs, commands and the feed refer to events by number, so a deleted event leaves a tombstone: an ordinary event without seats,
// holds or bookings, whose sale is over.

// Tombstone returns the event that replaces e when it is deleted at the time now. The tombstone keeps the ID and the secret. The
// caller may store what it likes in epoch and meta.
func (e *Event) Tombstone(now int64, epoch [16]byte, meta []byte) *Event {
	const noSeats = 0
	saleEnd := max(now, 1) // 0 would mean that the sale never ends
	spec := Spec{ID: e.id, Epoch: epoch, Secret: e.secret, OffsaleAt: saleEnd, Meta: meta}
	tombstone := New(&spec, e.no, noSeats, nil, e.created, e.gen)
	tombstone.maxKeys = 0 // this marks a tombstone
	tombstone.dirty = e.dirty
	return tombstone
}

// Deleted reports whether e is a tombstone. Only a tombstone has an idempotency table of size 0, because New replaces 0 by the
// default.
func (e *Event) Deleted() bool { return e.maxKeys == 0 }
