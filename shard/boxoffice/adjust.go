package boxoffice

import (
	"errors"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// StockVersion is the cluster version with stocks and Adjust.
const StockVersion = 19

// MaxAdjustLines limits the lines of all nights of an Adjust, so that it fits in a command.
const MaxAdjustLines = 4096

// ErrCountChanged means that an area has another number of places on hand than a stocktake expects.
var ErrCountChanged = errors.New("usher: the count has changed since it was read")

// Adjust changes the capacities of areas in one or more events of a series, all or none.
type Adjust struct {
	Nights   []AdjustNight // each for a different event. The first remembers the key
	Reason   string        // ≤ inventory.MaxReasonLen
	By       string        // the caller's name, ≤ shard.MaxByLen
	Override bool          // take places even if a waiting room has promised them
	Key      inventory.Key
	// AnyCaller is Key as every caller would have it, for the same counts. It may be zero, and needs shard.LastingKeysVersion.
	AnyCaller inventory.Key
}

// AdjustNight is what an Adjust does to one event.
type AdjustNight struct {
	Event     uint32
	IfVersion uint32       // the settings' required version, or 0 for any
	Lines     []AdjustLine // strictly ascending by area
}

// AdjustLine is what an Adjust does to one area.
type AdjustLine struct {
	AreaDelta
	Compare bool   // the area must have exactly OnHand places on hand
	OnHand  uint32 // see inventory.AreaInfo.OnHand
}

var opAdjust = opcode.Define[Adjust](opcode.Op{Number: 120, Since: StockVersion, Office: true})

func (*Adjust) Op() *opcode.Op { return opAdjust }

// RequestKey implements shard.Keyed.
func (c *Adjust) RequestKey() (uint32, *inventory.Key) {
	if len(c.Nights) == 0 {
		return 0, nil
	}
	return c.Nights[0].Event, &c.Key
}

// Fields implements [fields.Value].
func (c *Adjust) Fields(f *fields.Fields) {
	fields.List(f, &c.Nights, shard.MaxItems, func(f *fields.Fields, night *AdjustNight) {
		f.U32(&night.Event)
		f.U32(&night.IfVersion)
		fields.List(f, &night.Lines, seating.MaxPlanAreas, func(f *fields.Fields, line *AdjustLine) {
			line.list(f)
			f.Bool(&line.Compare)
			f.U32(&line.OnHand)
		})
	})
	f.Text(&c.Reason, inventory.MaxReasonLen)
	f.Text(&c.By, shard.MaxByLen)
	f.Bool(&c.Override)
	key(f, &c.Key)
	key(f, &c.AnyCaller)
}

// apply fails with inventory.ErrIdempotencyMismatch, and 1 as out.Count, if another caller has sent the same key and counts. The
// other errors are those of Refuse.
func (c *Adjust) apply(o *Office, now int64, out *shard.Result) {
	if len(c.Nights) == 0 {
		out.Err = inventory.ErrBadRequest
		return
	}
	first := c.Nights[0].Event
	o.seats.Once(now, first, &c.Key, out, func(*inventory.Event) {
		// This is not OnceForever, because the history has the key, until adjust drops the record.
		if o.RecallKey(first, &c.Key, out) {
			return
		}
		if o.RecallKey(first, &c.AnyCaller, new(shard.Result)) {
			out.Err = inventory.ErrIdempotencyMismatch
			out.Count = 1
			return
		}

		for i := range c.Nights {
			if event := c.Nights[i].Event; o.seats.Live(event) != nil {
				o.seats.EndExpired(now, event)
			}
		}
		if out.Err = c.Refuse(o, now, out); out.Err != nil {
			return
		}
		for i := range c.Nights {
			c.resize(o, now, &c.Nights[i])
		}
		o.KeepKey(first, &c.AnyCaller, out)
	})
}

// Refuse returns why the command cannot be applied, or nil. It sets out.Event to the event that refuses it, and
// out.Conflicts to its areas that are in the way:
//
//	ErrCountChanged                Conflict.Version is what the area has on hand
//	inventory.ErrSeatsUnavailable  the code's quantity is how many places can be taken
//	inventory.ErrLimitExceeded     the area would grow beyond its limits
//
// Other errors are ErrTooFewUnits with the area in out.Number, inventory.ErrPromised, ErrSettingsChanged and ErrEventCancelled. Read-only.
func (c *Adjust) Refuse(o *Office, now int64, out *shard.Result) error {
	for i := range c.Nights {
		if err := c.refuseNight(o, now, i, out); err != nil {
			out.Event = c.Nights[i].Event
			return err
		}
	}
	return nil
}

func (c *Adjust) refuseNight(o *Office, now int64, index int, out *shard.Result) error {
	night := &c.Nights[index]
	e := o.seats.Live(night.Event)
	switch {
	case e == nil:
		return shard.ErrUnknownEvent
	case o.IsCancelled(night.Event):
		return ErrEventCancelled
	case night.IfVersion != 0 && night.IfVersion != o.SettingsVersion(night.Event):
		return ErrSettingsChanged
	case len(night.Lines) == 0 || !night.fits(e) || c.repeatsEvent(index):
		return inventory.ErrBadRequest
	}

	// A stocktake that has missed a sale is wrong as a whole, so that error comes first.
	for _, line := range night.Lines {
		if onHand := e.Area(int(line.Area)).OnHand(); line.Compare && onHand != line.OnHand {
			out.Conflicts = append(out.Conflicts, inventory.Conflict{Seat: inventory.AreaCode(line.Area, 0), Version: uint64(onHand)})
		}
	}
	if len(out.Conflicts) > 0 {
		return ErrCountChanged
	}

	for _, line := range night.Lines {
		if line.Delta > 0 && !e.Area(int(line.Area)).MayGrowBy(line.Delta) {
			out.Conflicts = append(out.Conflicts, inventory.Conflict{Seat: inventory.AreaCode(line.Area, 0)})
			return inventory.ErrLimitExceeded
		}
		if units := e.Plan().UnitsIn(line.Area); units > 0 && int64(e.Area(int(line.Area)).Capacity)+line.Delta > int64(units) {
			out.Number = line.Area
			return ErrTooFewUnits
		}
	}

	// Places that are listed for resale look free, but their buyers can take them back.
	forResale := o.ForResale(night.Event)
	var lost int64
	for _, line := range night.Lines {
		free := e.Area(int(line.Area)).Free()
		left := free - min(free, inventory.PlacesIn(forResale, line.Area))
		if -line.Delta > int64(left) {
			out.Conflicts = append(out.Conflicts, inventory.Conflict{Seat: inventory.AreaCode(line.Area, left), Status: inventory.Held})
		}
		lost -= line.Delta
	}
	switch {
	case len(out.Conflicts) > 0:
		return inventory.ErrSeatsUnavailable
	case c.Override:
		return nil
	}
	return e.RefusePromised(now, nil, int(lost), &out.Outcome)
}

func (night *AdjustNight) fits(e *inventory.Event) bool {
	last := -1
	for _, line := range night.Lines {
		inOrder := last < int(line.Area) && int(line.Area) < e.Areas()
		if !inOrder || line.Delta < -inventory.MaxOnHand || line.Delta > inventory.MaxOnHand {
			return false
		}
		last = int(line.Area)
	}
	return true
}

func (c *Adjust) repeatsEvent(index int) bool {
	for _, earlier := range c.Nights[:index] {
		if earlier.Event == c.Nights[index].Event {
			return true
		}
	}
	return false
}

func (c *Adjust) resize(o *Office, now int64, night *AdjustNight) {
	record := Adjustment{Reason: c.Reason, By: c.By, Key: c.Key, Deltas: make([]AreaDelta, len(night.Lines))}
	for i, line := range night.Lines {
		record.Deltas[i] = line.AreaDelta
	}
	o.adjust(now, night.Event, record)
}

func (o *Office) adjust(now int64, event uint32, record Adjustment) {
	e := o.seats.Own(event)
	for _, d := range record.Deltas {
		if d.Delta != 0 {
			e.Resize(d.Area, d.Delta)
		}
	}
	record.At = now
	for _, dropped := range o.write(event).adjustments.append(o.gen, record) {
		o.KeepKey(event, &dropped, new(shard.Result))
	}
	o.seats.Notify(now, event, inventory.NewsStockChanged, inventory.StockSubject)
}
