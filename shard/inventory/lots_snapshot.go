package inventory

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard/frame"
)

// This file has the snapshot frames, digest and invariants of Lots: standing places that are off general sale (see lots.go).

const (
	maxText       = 255  // bytes of a channel's name or a reason
	holdsInFrame  = 1024 // keeps frames far below their largest size
	maxHoldShares = 1000 // a hold has at most so many places
)

// Write writes nothing if there are no lots. Otherwise the first frame has the lots, and the others have the shares.
func (l *Lots) Write(f *frame.Writer, kind frame.Kind) {
	if !l.Any() {
		return
	}
	f.Begin(kind)
	f.U32(0) // marks the frame of lots; a frame of shares begins with its first hold's number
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

// Read reads one of the frames that Write has written. Call Check after the last one.
func (l *Lots) Read(f *frame.Reader) {
	first, count := f.U32(), f.U32()
	f.InOrder(first)
	if count == 0 || count > max(MaxLots, holdsInFrame) {
		f.Fail("a frame with %d lots or shares", count)
	}
	for ; count > 0 && f.Err == nil; count-- {
		if first > 0 {
			l.readShares(f)
			continue
		}
		lot := Lot{no: f.U32(), Area: f.U32(), Free: f.U32(), Ended: f.Flag()}
		lot.Label = Label{Until: f.I64(), Channel: string(f.Str(maxText)), Reason: string(f.Str(maxText))}
		l.list = append(l.list, lot)
	}
}

func (l *Lots) readShares(f *frame.Reader) {
	hold, count := f.U32(), f.U32()
	if count == 0 || count > maxHoldShares || l.shares[hold] != nil {
		f.Fail("hold %d has %d shares of lots", hold, count)
		return
	}
	shares := make([]share, count)
	for i := range shares {
		shares[i] = share{f.U32(), f.U32()}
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

func sumOf(hold uint32, shares []share) (h uint64) {
	for _, s := range shares {
		h = frame.Mix(frame.Mix(h^frame.K2, uint64(hold)), uint64(s.lot)<<32|uint64(s.places))
	}
	return h
}

// Check verifies the invariants of the lots of an event with so many areas. placesOf, if not nil, returns how many places of an
// area a hold or its booking has.
func (l *Lots) Check(areas int, placesOf func(hold, area uint32) uint32) error {
	taken := make(map[uint32]uint32)
	sum := uint64(0)
	for _, hold := range slices.Sorted(maps.Keys(l.shares)) {
		sum += sumOf(hold, l.shares[hold])
		for _, s := range l.shares[hold] {
			if l.lot(s.lot) == nil || s.places == 0 {
				return fmt.Errorf("hold %d has %d places of lot %d", hold, s.places, s.lot)
			}
			taken[s.lot] += s.places
		}
		for _, s := range l.shares[hold] {
			area := l.lot(s.lot).Area
			if places, _ := l.Of(hold, area); placesOf != nil && places > placesOf(hold, area) {
				return fmt.Errorf("hold %d has %d places of area %d, but %d of its lots", hold, placesOf(hold, area), area, places)
			}
		}
	}
	for i, lot := range l.list {
		if i > 0 && lot.no <= l.list[i-1].no || int(lot.Area) >= areas || lot.Until < 0 || lot.Taken != taken[lot.no] ||
			lot.Free == 0 && lot.Taken == 0 || lot.Ended && (lot.Free > 0 || lot.Until != 0) || lot.Channel == "" && lot.Taken > 0 {
			return fmt.Errorf("a lot is %+v, and holds have %d of its places", lot, taken[lot.no])
		}
	}
	if sum != l.sharesSum {
		return errors.New("the digest of the shares of lots is wrong")
	}
	return nil
}
