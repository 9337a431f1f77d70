package waitroom

import "github.com/usherhq/usher/shard/frame"

// This file computes the digest of the waiting rooms: one number by which replicas, and a snapshot and its reader, verify that they
// have the same state. It is a sum of hashes, so a command can update it for one record without reading the others.

// Digest returns the same number for equal rooms, and 0 if there are no rooms.
func (rs *Rooms) Digest() (sum uint64) {
	for no, r := range rs.list {
		if r == nil {
			sum += rs.archived[no].digest
		} else {
			sum += r.digestOfAll()
		}
	}
	return sum
}

// digestOfAll returns the room's share of the digest. Commands keep r.sum, which covers tickets, admissions and invitations, up to
// date. The rest is small and changes often, so it is hashed here: the head, which holds the settings and counters, and the schedules
// by which the room's queues (lanes) take turns.
func (r *Room) digestOfAll() uint64 { return r.sum + r.head.headSum(r.schedules()) }

// headSum returns the hash of a room's head and of its lanes' schedules. It encodes them as a snapshot would, into a
// buffer (a frame) that is hashed and never written out.
func (h *head) headSum(sched []schedule) uint64 {
	f := frame.NewWriter(discard{})
	f.Begin(frameRoom)
	f.U32(h.no)
	h.write(f)
	for _, s := range sched {
		f.U64(s.base)
		f.U64(s.served)
	}

	// Optional fields count only if they are set, so rooms without them keep the digests of older releases.
	if h.cfg.Invited {
		f.U32(h.lastInvitation)
	}
	if h.message != "" {
		f.Str([]byte(h.message))
	}
	h.writeExtras(f)
	h.writeForgotten(f, sched)
	return frame.MixBytes(frame.K2, f.Frame())
}

// discard is an io.Writer that drops everything.
type discard struct{}

func (discard) Write(b []byte) (int, error) { return len(b), nil }
