package directory

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/opcode"
)

// This file computes the digest of the directory's events, a hash by which replicas compare their states. The digest is a sum, so
// it can be updated one event at a time. Each event adds two hashes: one of its placement (its creation and its group), which
// never changes and may be evicted to disk, and one of the fields that change.

// EventsDigest returns a hash of the entries of all events. It does not read the archive.
func (d *Directory) EventsDigest() uint64 { return d.eventsSum }

// sum hashes what never changes about an event.
func (p *Placement) sum() uint64 {
	return frame.Mix(frame.Mix(hashOf(&p.PlaceEvent), uint64(p.PlacedAt)), uint64(p.Group))
}

// sum hashes what changes about an event: whether it is active, and its share of the quota.
func (l *Listed) sum() uint64 {
	h := frame.MixBytes(frame.K2, l.Nonce[:]) // K2 is a fixed seed; the nonce identifies the event
	if l.Active {
		h = frame.MixBytes(h, []byte(l.ID))
	}
	if r := l.StoredFootprint(); r != nil { // nil if the share of the quota is still that of the creation
		h = frame.Mix(h, hashOf(r))
	}
	return h
}

// hashOf hashes a command's encoding.
func hashOf(c opcode.Command) uint64 {
	op := c.Op().Number
	data, _ := new(fields.Fields).Encode([]byte{op}, c, op) // it is written to snapshots, so it fits
	return frame.MixBytes(frame.K3, data)
}
