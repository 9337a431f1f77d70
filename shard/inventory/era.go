package inventory

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
)

// A state restored from a backup may lack holds that were granted after the backup. Their
// holders must not be mistaken for new ones with the same hold numbers. So after a restore
// new holds get tokens from a higher base, and ids that differ from the lost ones.

const (
	// MaxEras is the largest number of eras of an event.
	MaxEras = 4096
	// datedEras is a flag in the count of eras in a snapshot. It says that each has its time.
	datedEras = 1 << 31
	// eraTokens is the number of tokens in an era. It is the number of possible hold numbers, because it is unknown how
	// many were used after the backup.
	eraTokens = 1 << 32
	// The same backup can be restored twice, each time with the same last base. So the next
	// base also depends on the time, in slots of eraSlot ms. There are 2^21 slots.
	eraSlot  = 20 * 60 * 1000
	eraSlot0 = 1_767_225_600_000 // 2026-01-01
)

// ErrNoEras means that a state was restored too often, or that the clock is far off.
var ErrNoEras = errors.New("usher: no fencing tokens are left: the data was restored too often, or the clock is wrong")

// Era is the time from one restore to the next. It says how to read the numbers given in it.
// The first era starts when the event is created, and has zero Hold, Booking and Salt.
type Era struct {
	Hold    uint64   // number of the era's first hold; 2^32 if all numbers are used
	Booking uint64   // number of the era's first booking; 2^32 if all numbers are used
	Base    uint64   // hold n of this era has the fencing token Base + n
	Salt    [16]byte // makes the era's hold and booking ids differ from lost ones
	At      int64    // of the restore, unix ms; later than that of the era before. 0 in the first era, and before cluster version 17
}

// Eras returns the event's eras, oldest first. There is at least one.
func (e *Event) Eras() []Era { return append(e.pastEras[:len(e.pastEras):len(e.pastEras)], e.era) }

// Token returns the fencing token of the hold with that number.
func (e *Event) Token(hold uint32) uint64 {
	if uint64(hold) >= e.era.Hold {
		return e.era.Base + uint64(hold)
	}
	return e.pastToken(hold)
}

func (e *Event) pastToken(hold uint32) uint64 {
	for i := len(e.pastEras) - 1; ; i-- {
		if uint64(hold) >= e.pastEras[i].Hold { // true for the first era at the latest: its Hold is 0
			return e.pastEras[i].Base + uint64(hold)
		}
	}
}

// firstBase returns the TokenBase that the event was created with.
func (e *Event) firstBase() uint64 {
	if len(e.pastEras) > 0 {
		return e.pastEras[0].Base
	}
	return e.era.Base
}

// NextTokenBase returns a base above all tokens that can be granted under the given one, by this
// state or by another that was restored from the same backup at least 20 minutes earlier. at is
// the time of the restore in unix milliseconds. The error wraps ErrNoEras.
func NextTokenBase(base uint64, at int64) (uint64, error) {
	slot := max(at-eraSlot0, 0) / eraSlot
	if slot > MaxToken/eraTokens {
		return 0, fmt.Errorf("%w: the clock says %d", ErrNoEras, at)
	}
	next := max(base+eraTokens, uint64(slot)*eraTokens)
	if next > MaxToken-(eraTokens-1) {
		return 0, fmt.Errorf("%w: the tokens of this one begin at %d", ErrNoEras, base)
	}
	return next, nil
}

// WasRestored reports whether the event was ever restored from a backup.
func (e *Event) WasRestored() bool { return len(e.pastEras) > 0 }

// Salt returns the current era's salt, which differs for each restore; zero before the first.
func (e *Event) Salt() [16]byte { return e.era.Salt }

// NextEraBase returns the base of the event's next era, see NextTokenBase. The error wraps ErrNoEras if there can
// be no further era.
func (e *Event) NextEraBase(at int64) (uint64, error) {
	base, err := NextTokenBase(e.era.Base, at)
	if err == nil && len(e.pastEras)+2 > MaxEras {
		err = fmt.Errorf("%w: it has had %d", ErrNoEras, MaxEras)
	}
	return base, err
}

// BeginEra begins a new era, and derives its salt and the event's new epoch from the seed.
func (e *Event) BeginEra(seed [32]byte, base uint64) {
	next := Era{Hold: uint64(e.lastHold) + 1, Booking: uint64(e.lastBooking) + 1, Base: base, At: e.era.At + 1}
	h := sha256.Sum256(binary.LittleEndian.AppendUint32(append(seed[:], e.epoch[:]...), e.no))
	copy(e.epoch[:], h[:16])
	copy(next.Salt[:], h[16:])
	// An era without any hold or booking need not be kept, except the first.
	if len(e.pastEras) == 0 || e.era.Hold != next.Hold || e.era.Booking != next.Booking {
		e.pastEras = e.Eras()
	}
	e.era = next
}

// DateEra gives the era that has just begun the time of its restore, in unix ms, unless the era before it is later.
func (e *Event) DateEra(at int64) { e.era.At = max(e.era.At, at) }

// eraProblem describes what is wrong with the event's eras; "": nothing is.
func (e *Event) eraProblem() string {
	all := e.Eras()
	if all[0].Hold != 0 || all[0].Booking != 0 || all[0].Salt != [16]byte{} || all[0].Base > MaxToken {
		return fmt.Sprintf("its first era is %+v", all[0])
	}
	for i, a := range all[1:] {
		was := all[i]
		switch {
		case a.Hold < max(was.Hold, 1) || a.Hold > uint64(e.lastHold)+1,
			a.Booking < max(was.Booking, 1) || a.Booking > uint64(e.lastBooking)+1,
			a.At < was.At,
			a.Base < was.Base+eraTokens || a.Base > MaxToken-(eraTokens-1):
			return fmt.Sprintf("its era %d is %+v, the one before it %+v", i+1, a, was)
		}
	}
	return ""
}
