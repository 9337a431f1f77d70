package directory

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/opcode"
)

// EventsDigest returns a hash of all events, by which replicas compare their states. It is a sum that is updated one event at a
// time, so it does not read the archive.
func (d *Directory) EventsDigest() uint64 { return d.eventsSum }

// sum hashes what never changes about an event.
func (p *Placement) sum() uint64 {
	return frame.Mix(frame.Mix(hashOf(&p.PlaceEvent), uint64(p.PlacedAt)), uint64(p.Group))
}

// sum hashes what changes about an event.
func (l *Listed) sum() uint64 {
	h := frame.MixBytes(frame.K2, l.Nonce[:])
	if l.Active {
		h = frame.MixBytes(h, []byte(l.ID))
	}
	if l.Withdrawn {
		h = frame.Mix(h, frame.K3)
	}
	if r := l.StoredFootprint(); r != nil {
		h = frame.Mix(h, hashOf(r))
	}
	return h
}

func hashOf(c opcode.Command) uint64 {
	op := c.Op().Number
	data, _ := new(fields.Fields).Encode([]byte{op}, c, op) // it is written to snapshots, so it fits
	return frame.MixBytes(frame.K3, data)
}
