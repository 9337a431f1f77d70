package boxoffice

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// MaxDoor limits a door's name, in bytes.
const MaxDoor = 256

// Errors of check-ins.
var (
	// ErrAlreadyCheckedIn means that the ticket has been used. Outcome.Number is that check-in.
	ErrAlreadyCheckedIn = errors.New("usher: the ticket is already checked in")
	// ErrTicketEnded means that the ticket has ended, or that another code has replaced this one.
	ErrTicketEnded    = errors.New("usher: the ticket is no longer valid: it was cancelled, changed, reissued or returned for resale")
	ErrUnknownCheckin = errors.New("usher: unknown check-in")
)

// CheckIn records that a ticket is used to enter: once, and once more after each exit. An offline door's scan of a replaced code
// counts for the ticket, because somebody is inside.
type CheckIn struct {
	Ticket TicketRef
	Door   string
	At     int64    // when an earlier scan was made, unix ms; 0 for now
	Once   [16]byte // idempotency key
}

var opCheckIn = opcode.Define[CheckIn](opcode.Op{Number: 45, Since: 8, Office: true})

func (*CheckIn) Op() *opcode.Op { return opCheckIn }

// Fields implements [fields.Value].
func (c *CheckIn) Fields(f *fields.Fields) {
	c.Ticket.list(f)
	f.Text(&c.Door, MaxDoor)
	f.I64(&c.At)
	f.Raw(c.Once[:])
}

// apply sets out.Number to the check-in. An offline door has already let the person in, so its conflicting scan is stored as a
// ScanDuplicate, and out.Count is the other entry.
func (c *CheckIn) apply(o *Office, now int64, out *shard.Result) {
	scan, refusal, ok := c.resolve(o, now, ScanEntry, out)
	if !ok {
		return
	}

	// A retry gets its first result. Only a stored duplicate is judged again, because the entry that it conflicted with may be
	// undone.
	stored := &o.read(scan.Ticket.Event).checkins
	storedAs := stored.byOnce[c.Once]
	if storedAs != 0 {
		scan = *stored.get(storedAs)
		out.Number = storedAs
		out.Replayed = true
		if scan.Kind != ScanDuplicate || scan.Undone != 0 {
			return
		}
	}

	// A new scan has no number yet, and sorts after stored scans with the same time.
	other, conflicts := stored.scans[scan.Ticket].Conflict(scan.Scan(cmp.Or(storedAs, math.MaxUint32)))
	wasAdmittedOffline := c.At > 0 && refusal.err == nil
	storesDuplicates := o.seats.Version() >= shard.ConsoleVersion // earlier cluster versions reject such a scan
	switch {
	case conflicts && storedAs != 0:
		out.Count = other.Number
		return
	case conflicts && wasAdmittedOffline && storesDuplicates:
		scan.Kind = ScanDuplicate
		out.Count = other.Number
		out.Number = o.write(scan.Ticket.Event).checkins.record(o.gen, now, scan)
		return
	// A used ticket is reported as used even if it has ended since. Only a replaced code gets its own error.
	case conflicts && !refusal.replaced:
		out.Number = other.Number
		out.Err = ErrAlreadyCheckedIn
		return
	case refusal.err != nil:
		out.Err = refusal.err
		return
	case storedAs != 0:
		o.write(scan.Ticket.Event).checkins.admit(o.gen, storedAs)
	default:
		out.Number = o.write(scan.Ticket.Event).checkins.record(o.gen, now, scan)
	}
	o.seats.NoteChange(now, scan.Ticket.Event, scan.Ticket.Booking, inventory.ChangeCheckedIn)
}

type refusal struct {
	err      error
	replaced bool
}

// resolve returns the record for a scan, and any reason why its code does not admit, which a retry or an exit may ignore. ok is
// false if the command has failed.
func (c *CheckIn) resolve(o *Office, now int64, kind ScanKind, out *shard.Result) (scan Checkin, why refusal, ok bool) {
	event := o.find(c.Ticket.Event, out)
	if event == nil {
		return scan, why, false
	}
	out.Event = c.Ticket.Event

	// An offline scan counts even if the door had asked online with the same key, and never got the rejection.
	isOnline := c.At == 0
	if isOnline && o.seats.Version() >= shard.FinalRejectionsVersion && event.HasRejection(now, c.Once) {
		out.Err = inventory.ErrRemembered
		return scan, why, false
	}

	// An offline scan of a replaced code counts for the current one, unless a reissue had revoked it before the scan.
	found, _ := o.findTicket(c.Ticket)
	scan = Checkin{Ticket: c.Ticket, At: now, Door: c.Door, Once: c.Once, Kind: kind}
	scanned := c.Ticket
	scan.Ticket.Code = found.Key
	if c.At > 0 && found.CountsScan(c.Ticket.Code, c.At) {
		scanned.Code = found.Code
	}
	if c.At > 0 && c.At < now {
		scan.At = c.At
	}

	stored := &o.read(c.Ticket.Event).checkins
	if n := stored.byOnce[c.Once]; n != 0 {
		if first := stored.get(n); first.Ticket != scan.Ticket || (first.Kind == ScanExit) != (kind == ScanExit) {
			out.Number = n
			out.Replayed = true
			out.Err = inventory.ErrIdempotencyMismatch
			return scan, why, false
		}
	}
	return scan, refusal{o.RefuseTicket(scanned), scanned.Code != found.Code}, true
}

// TicketRef names a ticket of a booking.
type TicketRef struct {
	Event, Booking uint32
	// Code is a code that the ticket has or had. In a stored Checkin, and in lookups of check-ins, it is the ticket's key.
	Code uint32
}

func (t *TicketRef) list(f *fields.Fields) {
	f.U32(&t.Event)
	f.U32(&t.Booking)
	f.U32(&t.Code)
}

// RefuseTicket returns why a code does not admit, regardless of whether its ticket has been used, or nil. Read-only.
func (o *Office) RefuseTicket(t TicketRef) error {
	switch found, known := o.findTicket(t); {
	case o.IsCancelled(t.Event):
		return ErrEventCancelled
	case !known || found.Ended || found.Code != t.Code:
		return ErrTicketEnded
	}
	return nil
}

// findTicket returns the ticket that has or had a code, as ended if its booking is cancelled.
func (o *Office) findTicket(t TicketRef) (found Ticket, known bool) {
	e := o.seats.Event(t.Event)
	found = SoldTicket(t.Code)
	if e == nil || !hasBooking(e, t.Booking) {
		return found, false
	}

	// Until a booking's first change, each code is that of a booked place.
	if listed := o.Tickets(t.Event, t.Booking); listed.Revision == 0 {
		known = hasPlace(e.BookingSeats(t.Booking), t.Code)
	} else if i := listed.List.Find(t.Code); i >= 0 {
		known = !listed.List[i].Succeeds(t.Code) || o.seats.Version() < shard.GuardedChangesVersion
		if known {
			found = listed.List[i]
		}
	}
	found.Ended = found.Ended || e.Booking(t.Booking).State != inventory.BookingBooked
	return found, known
}

// Checkin records a scan under its ticket's permanent Ticket.Key, since the code is replaced when the ticket is changed or reissued.
type Checkin struct {
	Ticket TicketRef
	At     int64 // unix ms
	Door   string
	Undone int64    // unix ms; 0 while the check-in counts
	Once   [16]byte // idempotency key
	Kind   ScanKind
}

// Fields implements [fields.Value].
func (c *Checkin) Fields(f *fields.Fields) {
	c.Ticket.list(f)
	f.I64(&c.At)
	f.Text(&c.Door, MaxDoor)
	f.Raw(c.Once[:])
	f.I64(&c.Undone)
	fields.Enum(f, &c.Kind, ScanDuplicate)
}

// Scan returns check-in n as it is in its ticket's timeline.
func (c *Checkin) Scan(n uint32) Scan {
	return Scan{Number: n, Kind: c.Kind, At: c.At, Door: c.Door}
}

func (c *Checkin) keptUntil() int64 {
	if c.Undone == 0 {
		return never
	}
	return c.Undone + inventory.Retention
}

// checkins has nil maps until the first scan, to keep small events small.
type checkins struct {
	ledger[Checkin]
	byOnce map[[16]byte]uint32
	scans  map[TicketRef]ScanTimeline // each ticket's scans that are not undone

	// The remaining fields are derived from scans.
	byTicket map[TicketRef]uint32 // the number of each ticket's first entry
	doors    map[string]uint32    // how many tickets first entered at each door
	inside   int                  // how many tickets have entered, and have not left since
}

func (c *checkins) init() {
	c.ledger = newLedger(frameCheckins, func(n uint32, r *Checkin) {
		if c.byOnce == nil {
			c.byTicket = make(map[TicketRef]uint32)
			c.byOnce = make(map[[16]byte]uint32)
			c.doors = make(map[string]uint32)
			c.scans = make(map[TicketRef]ScanTimeline)
		}
		c.byOnce[r.Once] = n
		if r.Undone == 0 {
			c.reindex(r.Ticket, ScanTimeline.With, r.Scan(n))
		}
	}, func(_ uint32, r *Checkin) { delete(c.byOnce, r.Once) })
}

func (c *checkins) reindex(t TicketRef, change func(ScanTimeline, Scan) ScanTimeline, s Scan) {
	scans := c.scans[t]
	if first, came := scans.Arrival(); came {
		delete(c.byTicket, t)
		c.doors[first.Door]--
		if c.doors[first.Door] == 0 {
			delete(c.doors, first.Door)
		}
	}
	if scans.Inside() {
		c.inside--
	}

	scans = change(scans, s)
	if len(scans) == 0 {
		delete(c.scans, t)
		return
	}
	c.scans[t] = scans
	if first, came := scans.Arrival(); came {
		c.byTicket[t] = first.Number
		c.doors[first.Door]++
	}
	if scans.Inside() {
		c.inside++
	}
}

// take removes a scan that is not undone from the indexes until it is put again.
func (c *checkins) take(n uint32) Checkin {
	r := *c.get(n)
	c.reindex(r.Ticket, ScanTimeline.Without, r.Scan(n))
	return r
}

// record stores a new scan. An exit can turn a later duplicate into a re-entry.
func (c *checkins) record(gen uint64, now int64, r Checkin) uint32 {
	n := c.add(gen, r)
	if r.Kind == ScanExit {
		if reentry, ok := c.scans[r.Ticket].Cleared(r.Scan(n)); ok {
			c.admit(gen, reentry.Number)
		}
	}
	if oldest, ok := c.scans[r.Ticket].Surplus(); ok {
		c.undo(gen, now, oldest.Number)
	}
	return n
}

func (c *checkins) admit(gen uint64, n uint32) {
	r := c.take(n)
	r.Kind = ScanEntry
	c.put(gen, n, r)
}

func (c *checkins) undo(gen uint64, now int64, n uint32) {
	r := c.take(n)
	r.Undone = now
	c.put(gen, n, r)
}

// CheckOut records that a ticket's holder leaves, which allows one more entry. It needs no earlier entry, since an offline door
// may not have reported that yet.
type CheckOut struct{ CheckIn }

var opCheckOut = opcode.Define[CheckOut](opcode.Op{Number: 190, Since: shard.ConsoleVersion, Office: true})

func (*CheckOut) Op() *opcode.Op { return opCheckOut }

// apply sets out.Number to the scan's number.
func (c *CheckOut) apply(o *Office, now int64, out *shard.Result) {
	scan, refusal, ok := c.resolve(o, now, ScanExit, out)
	if !ok {
		return
	}
	stored := &o.read(scan.Ticket.Event).checkins
	if n := stored.byOnce[c.Once]; n != 0 {
		out.Number = n
		out.Replayed = true
		return
	}
	if refusal.replaced || stored.byTicket[scan.Ticket] == 0 { // whoever has come in can leave, even if the ticket has ended since
		if out.Err = refusal.err; out.Err != nil {
			return
		}
	}
	out.Number = o.write(scan.Ticket.Event).checkins.record(o.gen, now, scan)
	o.seats.NoteChange(now, scan.Ticket.Event, scan.Ticket.Booking, inventory.ChangeCheckedIn)
}

// UndoCheckIn takes an entry or an exit back. It is idempotent.
type UndoCheckIn struct {
	Event   uint32
	Checkin uint32
	Booking uint32
}

var opUndoCheckIn = opcode.Define[UndoCheckIn](opcode.Op{Number: 46, Since: 8, Office: true})

func (*UndoCheckIn) Op() *opcode.Op { return opUndoCheckIn }

// Fields implements [fields.Value].
func (c *UndoCheckIn) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Checkin)
	f.U32(&c.Booking)
}

func (c *UndoCheckIn) apply(o *Office, now int64, out *shard.Result) {
	r, ok := o.Checkin(c.Event, c.Checkin)
	if !ok || r.Ticket.Booking != c.Booking {
		out.Err = ErrUnknownCheckin
		return
	}
	out.Event, out.Number = c.Event, c.Checkin
	if r.Undone == 0 {
		o.write(c.Event).checkins.undo(o.gen, now, c.Checkin)
		o.seats.NoteChange(now, c.Event, c.Booking, inventory.ChangeCheckedIn)
	}
}

func (o *Office) undoScansBefore(now int64, event uint32, before int64) {
	if before == 0 {
		return
	}
	var earlier []uint32
	for n, scan := range o.read(event).checkins.all() {
		if scan.Undone == 0 && scan.At < before {
			earlier = append(earlier, n)
		}
	}
	for _, n := range earlier {
		scans := &o.write(event).checkins
		scans.undo(o.gen, now, n)
		o.seats.NoteChange(now, event, scans.get(n).Ticket.Booking, inventory.ChangeCheckedIn)
	}
}

// Checkin returns check-in n of an event, if any. Read-only.
func (o *Office) Checkin(event, n uint32) (c Checkin, ok bool) {
	if r := o.read(event).checkins.get(n); r != nil {
		return *r, true
	}
	return Checkin{}, false
}

// CheckinOf returns a ticket's first entry, if any. Read-only.
func (o *Office) CheckinOf(t TicketRef) (c Checkin, ok bool) {
	return o.Checkin(t.Event, o.read(t.Event).checkins.byTicket[t])
}

// HasCheckinWith reports whether a scan was recorded with this idempotency key. Read-only.
func (o *Office) HasCheckinWith(event uint32, once [16]byte) bool {
	return o.read(event).checkins.byOnce[once] != 0
}

// ReplayCheckin writes the result of the scan with this idempotency key to out, and returns false if there is none. A scan keeps
// its key in its own record, where shard.Reject does not look. Read-only.
func (o *Office) ReplayCheckin(now int64, event uint32, once [16]byte, out *shard.Result) bool {
	if o.seats.Version() < shard.FinalRejectionsVersion || o.seats.Live(event) == nil {
		return false
	}
	n := o.read(event).checkins.byOnce[once]
	if n == 0 {
		return false
	}
	out.Reset(now)
	out.Event = event
	out.Number = n
	out.Replayed = true
	return true
}

// ScansOf returns the scans of a ticket that are not undone. Callers must not change or keep them. Read-only.
func (o *Office) ScansOf(t TicketRef) ScanTimeline { return o.read(t.Event).checkins.scans[t] }

// Inside returns how many tickets of an event have entered, and have not left since. Read-only.
func (o *Office) Inside(event uint32) int { return o.read(event).checkins.inside }

// Doors returns how many tickets were first checked in at each door of an event. Callers must not change the map. Read-only.
func (o *Office) Doors(event uint32) map[string]uint32 { return o.read(event).checkins.doors }

func (c *checkins) check(e *inventory.Event) error {
	counted := 0
	inside := 0
	for n, r := range c.all() {
		if r.Ticket.Event != e.No() || !hasBooking(e, r.Ticket.Booking) || r.At <= 0 {
			return fmt.Errorf("check-in %d is of booking %d of event %d, at %d", n, r.Ticket.Booking, r.Ticket.Event, r.At)
		}
		if r.Undone == 0 && !slices.Contains(c.scans[r.Ticket], r.Scan(n)) {
			return fmt.Errorf("check-in %d counts, but its ticket has the scans %v", n, c.scans[r.Ticket])
		}
	}
	for _, scans := range c.scans {
		if _, came := scans.Arrival(); came {
			counted++
		}
		if scans.Inside() {
			inside++
		}
	}
	if inside != c.inside {
		return fmt.Errorf("%d tickets are inside, and %d are counted", inside, c.inside)
	}
	atDoors := 0
	for _, n := range c.doors {
		atDoors += int(n)
	}
	if counted != len(c.byTicket) || counted != atDoors {
		return fmt.Errorf("%d check-ins count, those of %d tickets, and %d at the doors", counted, len(c.byTicket), atDoors)
	}
	return nil
}
