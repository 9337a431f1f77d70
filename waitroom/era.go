package waitroom

import (
	"crypto/sha256"
	"errors"
	"slices"
)

// A backup may lack the newest tickets, whose numbers will be given again to other buyers. So a restore begins a new era, in
// which tickets get different public ids, and all earlier admission tokens are invalid.

// BeginEra begins a new era in every room. seed is random, and the same for the whole restore. Archived rooms are loaded and return
// to the archive one by one. Errors: ErrNoEras; then no room has changed.
func (rs *Rooms) BeginEra(seed [32]byte) error {
	for no := range rs.archived {
		if rs.countEras(no) >= maxEras {
			return ErrNoEras
		}
	}
	for no := range uint32(len(rs.list)) {
		_, wasArchived := rs.Archived(no)
		r := rs.roomForWrite(no)
		r.beginEra(seed)
		if wasArchived && rs.archive != nil {
			rs.evictNow(r, rs.archive)
		}
	}
	return nil
}

func (rs *Rooms) countEras(no int) uint32 {
	if archived := rs.archived[no]; archived != nil {
		return archived.eras
	}
	return uint32(len(rs.list[no].eras))
}

func (r *Room) beginEra(seed [32]byte) {
	text := slices.Concat([]byte("usher room era\x00"), seed[:], []byte(r.id), r.epoch[:])
	sum := sha256.Sum256(text)
	era := Era{Lap: r.lap, First: r.tickets + 1, Salt: [16]byte(sum[:16])}
	r.epoch = [16]byte(sum[16:])
	r.eras = append(slices.Clip(r.eras), era) // copies the list, which a snapshot may share
	r.version++
}

// Era holds the salt for the public ids of the tickets that were given since one restore. A room's first era is the zero value.
type Era struct {
	Lap   uint32 // the lap in which the era began
	First uint32 // in that lap, the era has the tickets from this number on
	Salt  [16]byte
}

const maxEras = 4096

// ErrNoEras means that rooms were restored too often.
var ErrNoEras = errors.New("usher: the waiting room was restored too often")
