package inventory

import "github.com/usherhq/usher/shard/frame"

// Head lists the methods of Event that need only its head: the event without seats, holds and bookings, but with their totals. An
// evicted event stores its head in a small block of its own, so that lists and restores need not parse the rest.
type Head interface {
	Meta() []byte
	Chart() [32]byte
	PlanSum() [32]byte
	ChartHasChanged() bool
	Epoch() [16]byte
	Secret() [32]byte
	Eras() []Era
	CreatedAt() int64
	OffsaleAt() int64
	SaleOver(now int64) bool
	TypeLimits() TypeLimits
	Version() uint64
	Seats() uint32
	SeatsInChart() uint32
	Counts() Counts
	Areas() int
	Area(i int) AreaInfo
	LastHold() uint32
	Bookings() uint32
}

// WriteHead writes the event's head: its header, its limits, its lots and its totals. The header frame is the same as in a full
// snapshot of the event.
func (e *Event) WriteHead(f *frame.Writer) {
	e.writeHeader(f)
	e.writeLimits(f)
	withoutShares := Lots{list: e.lots.list} // shares belong to holds, which a head omits
	withoutShares.Write(f, frameLots)

	f.Begin(frameTotals)
	f.U64(e.sum)
	f.U64(e.lots.sharesSum)
	for _, count := range e.totals() {
		f.U32(*count)
	}
	f.End()
}

// ReadHead reads what WriteHead has written. The result supports the methods of Head, Digest and WriteHead, and can begin an era.
// Its other methods must not be called. After an error, which is in f.Err, the result must not be used.
func ReadHead(f *frame.Reader, no uint32, plans PlanFinder) *Event {
	e := &Event{no: no, due: never, nextEnd: never}
	if f.Read() != FrameEvent {
		f.Fail("it does not begin with an event")
	}
	e.readHeader(f, plans)
	f.Restart(FrameEvent)

	kind := f.Read()
	if kind == frameLimits {
		e.readLimits(f)
		kind = f.Read()
	}
	if kind == frameLots {
		e.lots.Read(f)
		kind = f.Read()
	}

	if kind != frameTotals {
		f.Fail("a frame of kind %d where the totals were expected", kind)
	}
	e.sum = f.U64()
	e.lots.sharesSum = f.U64()
	for _, count := range e.totals() {
		*count = f.U32()
	}
	f.Done()
	return e
}

// totals returns, in stored order, the counts that Read derives from seats and holds, and that a head must therefore store.
func (e *Event) totals() []*uint32 {
	list := []*uint32{&e.counts.Available, &e.counts.Held, &e.counts.Booked, &e.counts.Blocked}
	for i := range e.areas {
		list = append(list, &e.areas[i].kept)
	}
	for i := range e.lots.list {
		list = append(list, &e.lots.list[i].Taken)
	}
	return list
}
