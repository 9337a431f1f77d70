package waitroom

import "github.com/usherhq/usher/shard/frame"

// The digest is a sum of hashes, so that a command can update it for one record without reading the others.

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

// digestOfAll returns the room's share of the digest. Commands maintain r.sum for tickets, admissions and invitations. The rest
// is small and changes often, so it is hashed here.
func (r *Room) digestOfAll() uint64 { return r.sum + r.head.headSum(r.schedules()) }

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

type discard struct{}

func (discard) Write(b []byte) (int, error) { return len(b), nil }
