package inventory

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard/frame"
)

// Write writes one frame with the lots, and then frames with the shares of the holds. It writes nothing if there are no lots.
func (l *Lots) Write(f *frame.Writer, kind frame.Kind) {
	if !l.Any() {
		return
	}

	f.Begin(kind)
	f.U32(lotsFrameMark)
	f.U32(uint32(len(l.list)))
	for _, lot := range l.list {
		f.U32(lot.no)
		f.U32(lot.Area)
		f.U32(lot.Free)
		f.Flag(lot.Ended)
		f.I64(lot.Until)
		f.Str([]byte(lot.Channel))
		f.Str([]byte(lot.Reason))
	}
	f.End()

	for holds := range slices.Chunk(slices.Sorted(maps.Keys(l.shares)), holdsInFrame) {
		f.Begin(kind)
		f.U32(holds[0])
		f.U32(uint32(len(holds)))
		for _, hold := range holds {
			f.U32(hold)
			f.U32(uint32(len(l.shares[hold])))
			for _, s := range l.shares[hold] {
				f.U32(s.lot)
				f.U32(s.places)
			}
		}
		f.End()
	}
}

// lotsFrameMark begins the frame of lots. A frame of shares begins with the number of its first hold, which is never 0.
const lotsFrameMark = 0

const (
	maxText       = 255  // bytes of a channel's name or a reason
	holdsInFrame  = 1024 // keeps frames far below their largest size
	maxHoldShares = 1000 // a share has at least one place, and a hold has at most this many
)

// Read reads one of the frames that Write has written. Call Check after the last one.
func (l *Lots) Read(f *frame.Reader) {
	// count is the number of lots, or of holds with shares.
	first := f.U32()
	count := f.U32()
	f.InOrder(first)
	if count == 0 || count > max(MaxLots, holdsInFrame) {
		f.Fail("a frame with %d lots or shares", count)
	}
	for ; count > 0 && f.Err == nil; count-- {
		if first == lotsFrameMark {
			l.readLot(f)
		} else {
			l.readShares(f)
		}
	}
}

// readLot leaves Taken to readShares.
func (l *Lots) readLot(f *frame.Reader) {
	lot := Lot{no: f.U32(), Area: f.U32(), Free: f.U32(), Ended: f.Flag()}
	lot.Label = Label{Until: f.I64(), Channel: string(f.Str(maxText)), Reason: string(f.Str(maxText))}
	l.list = append(l.list, lot)
}

func (l *Lots) readShares(f *frame.Reader) {
	hold := f.U32()
	count := f.U32()
	if count == 0 || count > maxHoldShares || l.shares[hold] != nil {
		f.Fail("hold %d has %d shares of lots", hold, count)
		return
	}
	shares := make([]share, count)
	for i := range shares {
		shares[i] = share{lot: f.U32(), places: f.U32()}
		if lot := l.lot(shares[i].lot); lot != nil {
			lot.Taken += shares[i].places
		}
	}
	l.setShares(hold, shares)
}

// Mix adds the lots to the digest h. Without lots, h stays as it is.
func (l *Lots) Mix(h uint64) uint64 {
	for _, lot := range l.list {
		h = frame.Mix(frame.Mix(h, uint64(lot.no)<<32|uint64(lot.Area)), uint64(lot.Free)<<32|uint64(lot.Taken))
		h = frame.MixBytes(frame.MixBytes(frame.Mix(h, uint64(lot.Until)), []byte(lot.Channel)), []byte(lot.Reason))
		if lot.Ended {
			h = frame.Mix(h, frame.K3)
		}
	}
	return h + l.sharesSum
}

func sumOfShares(hold uint32, shares []share) (h uint64) {
	for _, s := range shares {
		h = frame.Mix(frame.Mix(h^frame.K2, uint64(hold)), uint64(s.lot)<<32|uint64(s.places))
	}
	return h
}

// Check verifies the invariants of the lots, given the event's number of areas. placesOf, if not nil, returns how many places of
// an area a hold or its booking has.
func (l *Lots) Check(areas int, placesOf func(hold, area uint32) uint32) error {
	taken := make(map[uint32]uint32)
	sum := uint64(0)
	for _, hold := range slices.Sorted(maps.Keys(l.shares)) {
		if err := l.checkShares(hold, placesOf); err != nil {
			return err
		}
		sum += sumOfShares(hold, l.shares[hold])
		for _, s := range l.shares[hold] {
			taken[s.lot] += s.places
		}
	}

	for i, lot := range l.list {
		outOfOrder := i > 0 && lot.no <= l.list[i-1].no
		if outOfOrder || !lot.valid(areas) || lot.Taken != taken[lot.no] {
			return fmt.Errorf("a lot is %+v, and holds have %d of its places", lot, taken[lot.no])
		}
	}

	if sum != l.sharesSum {
		return errors.New("the digest of the shares of lots is wrong")
	}
	return nil
}

func (l *Lots) checkShares(hold uint32, placesOf func(hold, area uint32) uint32) error {
	for _, s := range l.shares[hold] {
		if l.lot(s.lot) == nil || s.places == 0 {
			return fmt.Errorf("hold %d has %d places of lot %d", hold, s.places, s.lot)
		}
	}
	if placesOf == nil {
		return nil
	}
	for _, s := range l.shares[hold] {
		area := l.lot(s.lot).Area
		if fromLots, _ := l.Of(hold, area); fromLots > placesOf(hold, area) {
			return fmt.Errorf("hold %d has %d places of area %d, but %d of its lots", hold, placesOf(hold, area), area, fromLots)
		}
	}
	return nil
}

func (lot *Lot) valid(areas int) bool {
	switch {
	case int(lot.Area) >= areas || lot.Until < 0:
		return false
	case lot.Free == 0 && lot.Taken == 0:
		return false
	case lot.Channel == "" && lot.Taken > 0:
		return false // no hold can take blocked places
	case lot.Ended:
		return lot.Free == 0 && lot.Until == 0
	}
	return true
}
