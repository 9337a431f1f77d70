package inventory

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
)

// A restored event gives the numbers of holds that were granted after the backup to new holds, whose holders must not be mistaken
// for the old ones. So each restore begins an era, with a higher token base and another salt for IDs.

// Era is the period from one restore to the next. It says how tokens and IDs derive from the hold and booking numbers assigned in
// it. The first era has zero Hold, Booking and Salt.
type Era struct {
	Hold    uint64   // the era's first hold, or 2^32 if all numbers are used
	Booking uint64   // the era's first booking, or 2^32 if all numbers are used
	Base    uint64   // hold n of this era has the fencing token Base + n
	Salt    [16]byte // makes the era's hold and booking IDs differ from the lost ones
	// At is the time of the restore in unix ms, and is later than that of the previous era. It is 0 in the first era, and before
	// cluster version 17.
	At int64
}

const (
	// MaxEras is the largest number of eras of an event.
	MaxEras = 4096
	// datedEras, in a snapshot's count of eras, says that each era is stored with its time.
	datedEras = 1 << 31
	// eraTokens is the number of possible hold numbers, because it is unknown how many were used after the backup.
	eraTokens  = 1 << 32
	maxEraBase = MaxToken - (eraTokens - 1)
	// The same backup can be restored twice, so the next base also depends on the time, in 2^21 slots of eraSlot ms.
	eraSlot  = 20 * 60 * 1000
	eraSlot0 = 1_767_225_600_000 // 2026-01-01
)

// ErrNoEras means that a state was restored too often, or that the clock is far off.
var ErrNoEras = errors.New("usher: no fencing tokens are left: the data was restored too often, or the clock is wrong")

// Token returns the fencing token of the hold with that number.
func (e *Event) Token(hold uint32) uint64 {
	if uint64(hold) >= e.era.Hold {
		return e.era.Base + uint64(hold)
	}
	return e.pastToken(hold)
}

func (e *Event) pastToken(hold uint32) uint64 {
	for i := len(e.pastEras) - 1; ; i-- {
		if uint64(hold) >= e.pastEras[i].Hold {
			return e.pastEras[i].Base + uint64(hold)
		}
	}
}

// BeginEra begins a new era with this token base. It derives the era's salt and the event's new epoch from the seed.
func (e *Event) BeginEra(seed [32]byte, base uint64) {
	next := Era{Hold: uint64(e.lastHold) + 1, Booking: uint64(e.lastBooking) + 1, Base: base, At: e.era.At + 1}
	// A new epoch tells clients that their versions of the seats are void.
	derived := sha256.Sum256(binary.LittleEndian.AppendUint32(append(seed[:], e.epoch[:]...), e.no))
	copy(e.epoch[:], derived[:16])
	copy(next.Salt[:], derived[16:])

	// An era without any hold or booking need not be kept, except the first.
	if len(e.pastEras) == 0 || e.era.Hold != next.Hold || e.era.Booking != next.Booking {
		e.pastEras = e.Eras()
	}
	e.era = next
}

// DateEra records the time of the restore, in unix ms, in the era that has just begun. It never moves the era's time backwards.
func (e *Event) DateEra(at int64) { e.era.At = max(e.era.At, at) }

// NextEraBase returns the token base for the era that a restore at the given time begins. The error wraps ErrNoEras if there can
// be no further era.
func (e *Event) NextEraBase(at int64) (uint64, error) {
	base, err := NextTokenBase(e.era.Base, at)
	erasAfter := len(e.pastEras) + 2
	if err == nil && erasAfter > MaxEras {
		err = fmt.Errorf("%w: it has had %d", ErrNoEras, MaxEras)
	}
	return base, err
}

// NextTokenBase returns a base above all tokens of the given one, for a restore at the time at, in unix ms. Two restores of one
// backup get different tokens if they are at least 20 minutes apart. The error wraps ErrNoEras.
func NextTokenBase(base uint64, at int64) (uint64, error) {
	slot := max(at-eraSlot0, 0) / eraSlot
	if slot > MaxToken/eraTokens {
		return 0, fmt.Errorf("%w: the clock says %d", ErrNoEras, at)
	}
	next := max(base+eraTokens, uint64(slot)*eraTokens)
	if next > maxEraBase {
		return 0, fmt.Errorf("%w: the tokens of this one begin at %d", ErrNoEras, base)
	}
	return next, nil
}

// Eras returns the event's eras, oldest first. There is at least one.
func (e *Event) Eras() []Era { return append(slices.Clip(e.pastEras), e.era) }

func (e *Event) firstBase() uint64 {
	if len(e.pastEras) > 0 {
		return e.pastEras[0].Base
	}
	return e.era.Base
}

// WasRestored reports whether the event was ever restored from a backup.
func (e *Event) WasRestored() bool { return len(e.pastEras) > 0 }

// Salt returns the current era's salt, which differs for each restore. It is zero before the first restore.
func (e *Event) Salt() [16]byte { return e.era.Salt }

// eraProblem returns "" if the eras are consistent.
func (e *Event) eraProblem() string {
	all := e.Eras()
	first := all[0]
	beginsAtCreation := first.Hold == 0 && first.Booking == 0 && first.Salt == [16]byte{}
	if !beginsAtCreation || first.Base > MaxToken {
		return fmt.Sprintf("its first era is %+v", first)
	}

	for i, era := range all[1:] {
		previous := all[i]
		badHold := era.Hold < max(previous.Hold, 1) || era.Hold > uint64(e.lastHold)+1
		badBooking := era.Booking < max(previous.Booking, 1) || era.Booking > uint64(e.lastBooking)+1
		badBase := era.Base < previous.Base+eraTokens || era.Base > maxEraBase
		badTime := era.At < previous.At
		if badHold || badBooking || badBase || badTime {
			return fmt.Sprintf("its era %d is %+v, the one before it %+v", i+1, era, previous)
		}
	}
	return ""
}
