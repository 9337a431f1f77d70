package machine

import (
	"bufio"
	"errors"
	"fmt"
	"io"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/waitroom"
)

// Seats is the machine of a shard group: the seats of its events, their waiting rooms, and the box office.
type Seats struct {
	State  *shard.State
	Rooms  *waitroom.Rooms
	Office *boxoffice.Office

	archiving Archiving
}

// NewSeats returns the machine of a shard group without events.
func NewSeats() *Seats {
	s := shard.New()
	m := joined(s, waitroom.New(seatsView{s}), boxoffice.New(s))
	m.archiving.After = -1
	return m
}

// joined returns the machine of seats and of the rooms that ask them. In return, the seats ask the rooms how many seats
// an invited holder may have.
func joined(s *shard.State, rooms *waitroom.Rooms, office *boxoffice.Office) *Seats {
	s.SetAllowances(rooms)
	return &Seats{State: s, Rooms: rooms, Office: office}
}

func (m *Seats) Advance(stamp int64) int64 { return m.State.Advance(stamp) }
func (m *Seats) Now() int64                { return m.State.Now() }

func (m *Seats) takeDirty(buf []uint32) []uint32 { return m.State.TakeDirty(buf) }

func (m *Seats) takeChanged(buf []uint32) []uint32 { return m.Office.TakeChanged(buf) }

func (m *Seats) changeCount() uint64 { return m.State.ChangeCount() }

func (m *Seats) Apply(now int64, c *command.Command, out *command.Result) bool {
	out.Joined = nil
	switch {
	case c.FormerKey != nil:
		return m.applyRepeated(now, c, out)
	case c.Terms != nil:
		return m.applyWithTerms(now, c, out)
	}
	if c.IsClaim() && m.Office.HasFiles() {
		return m.claimThroughOffice(now, c, out)
	}
	if c.Op == command.OpHold { // it has no admission, and neither rooms nor office have to know of it
		m.State.Hold(now, &c.Hold, &out.Result)
		return true
	}
	known := m.applyPlain(now, c, out)
	m.Office.After(now)
	return known
}

// claimThroughOffice applies a claim after those who wait for seats of its events have been served.
func (m *Seats) claimThroughOffice(now int64, c *command.Command, out *command.Result) bool {
	for i := range c.ClaimedItems() {
		m.Office.BeforeClaim(now, c.ClaimedEvent(i))
	}
	known := m.applyPlain(now, c, out)
	if c.ClaimedItems() == 1 { // otherwise out.Count may say which item was granted
		m.Office.NoteSettings(c.ClaimedEvent(0), &out.Result)
	}
	m.Office.After(now)
	return known
}

// touch reads the memory that a command needs if it is a claim, see shard.State.Touch.
func (m *Seats) touch(c *command.Command) (sum uint64) {
	switch {
	case !c.IsClaim():
		return 0
	case c.Op != command.OpClaim:
		sum = m.State.Touch(c.Hold.Event, c.Hold.Seats, c.Hold.Holder, &c.Hold.Key)
	case len(c.Claim.Items) > 0:
		sum = m.State.Touch(c.Claim.Items[0].Event, c.Claim.Items[0].Seats, c.Claim.Holder, &c.Claim.Key)
	}
	if c.Admission != (waitroom.Pass{}) {
		sum += m.Rooms.Touch(c.Admission)
	}
	return sum
}

// applyPlain applies a command that has neither a former key nor terms.
func (m *Seats) applyPlain(now int64, c *command.Command, out *command.Result) bool {
	if c.Op == command.OpOffice {
		return m.applyOffice(now, c, &out.Result)
	}
	if m.Rooms.Len() > 0 || c.Admission != (waitroom.Pass{}) {
		return command.ApplyRooms(m.Rooms, m.State, now, c, out) || m.applyWithRooms(now, c, &out.Result)
	}
	return command.ApplySeats(m.State, now, c, &out.Result) || command.ApplyRooms(m.Rooms, m.State, now, c, out)
}

// applyRepeated applies a command that may have been applied before, under its former idempotency key.
func (m *Seats) applyRepeated(now int64, c *command.Command, out *command.Result) (known bool) {
	event, key := c.RequestKey()
	former := *c.FormerKey
	c.FormerKey = nil
	m.State.ApplyRepeated(now, event, key, former, &out.Result, func() { known = m.Apply(now, c, out) })
	return known
}

// applyWithTerms applies a claim with terms. If its idempotency key is known, it gets its first answer again, whatever has
// become of its terms.
func (m *Seats) applyWithTerms(now int64, c *command.Command, out *command.Result) bool {
	terms := c.Terms
	c.Terms = nil
	if !m.wasDecided(now, c, &out.Result) {
		if err := m.Office.Refuse(terms); err != nil {
			*out = command.Refusal(now, err)
			return true
		}
	}
	known := m.Apply(now, c, out)
	if known && out.Err == nil && !out.Replayed {
		m.Office.NoteTerms(terms, &out.Result)
	}
	return known
}

// Digest returns the digest of seats, rooms and office. Rooms and office have no part in it while they are empty, as in
// programs that did not have them.
func (m *Seats) Digest() uint64 {
	sum := m.State.Digest() + m.Office.Digest()
	if m.Rooms.Len() > 0 {
		sum += m.Rooms.Digest()
	}
	return sum
}

func (m *Seats) Check() error {
	if err := m.State.Check(); err != nil {
		return err
	}
	if err := m.Rooms.Check(); err != nil {
		return err
	}
	if err := m.Office.Check(); err != nil {
		return err
	}
	return m.checkEvents()
}

// checkEvents returns an error if a room belongs to an event that the group does not have.
func (m *Seats) checkEvents() error {
	for no := range uint32(m.Rooms.Len()) {
		if _, archived := m.Rooms.Archived(no); archived {
			continue // its events are in the archive, too
		}
		info := m.Rooms.Room(no).Info(m.Now())
		for _, e := range info.Events {
			if int(e) >= m.State.Events() {
				return fmt.Errorf("%w: waiting room %q belongs to event %d, but the number of events is %d", disk.ErrDamaged, info.ID, e, m.State.Events())
			}
		}
	}
	return nil
}

func (m *Seats) BeginEra(seed [32]byte, at int64) error {
	if err := m.State.BeginEra(seed, at); err != nil {
		return err
	}
	return m.Rooms.BeginEra(seed)
}

// Freeze returns the present state. Rooms and office follow the seats in the snapshot only if they are not empty, so that
// programs that do not know them can read the other snapshots.
func (m *Seats) Freeze() io.WriterTo {
	z := &frozenShard{state: m.State.Freeze()}
	if m.Rooms.Len() > 0 {
		z.parts = append(z.parts, m.Rooms.Freeze())
	}
	if !m.Office.Empty() {
		z.parts = append(z.parts, m.Office.Freeze())
	}
	return z
}

type frozenShard struct {
	state *shard.Frozen
	parts []io.WriterTo // what follows the seats
}

// WriteTo writes the snapshot.
func (z *frozenShard) WriteTo(w io.Writer) (int64, error) {
	n, err := z.state.WriteTo(w)
	for _, part := range z.parts {
		if err != nil {
			return n, err
		}
		var more int64
		more, err = part.WriteTo(w)
		n += more
	}
	return n, err
}

func (m *Seats) Restore(r io.Reader) error {
	s, err := shard.RestoreWith(r, m.archiving.newArchive(), m.archiving.After.Milliseconds())
	if err != nil {
		return err
	}
	rest := bufio.NewReader(r) // buffered, to look ahead
	rooms, err := restoreRooms(rest, s)
	if err != nil {
		return err
	}
	office, err := restoreOffice(rest, s)
	if err != nil {
		return err
	}
	next := joined(s, rooms, office)
	if err := next.checkEvents(); err != nil {
		return fmt.Errorf("%w: %w", waitroom.ErrBadSnapshot, err)
	}
	next.archiving = m.archiving
	forgetParsed(s.ArchiveTo())
	*m = *next
	return nil
}

// restoreRooms reads the rooms that follow the seats in a snapshot, if there are any.
func restoreRooms(rest *bufio.Reader, s *shard.State) (*waitroom.Rooms, error) {
	none, err := atEnd(rest)
	if none = none || atOffice(rest); none || err != nil {
		return waitroom.New(seatsView{s}), err
	}
	rooms, err := waitroom.RestoreWith(rest, seatsView{s}, s.ArchiveTo(), s.Archived)
	if err == nil && rooms.Len() == 0 {
		err = fmt.Errorf("%w: it has no waiting rooms", waitroom.ErrBadSnapshot)
	}
	return rooms, err
}

// restoreOffice reads the rest of a snapshot: the office, or nothing.
func restoreOffice(rest *bufio.Reader, s *shard.State) (*boxoffice.Office, error) {
	switch end, err := atEnd(rest); {
	case err != nil:
		return nil, err
	case end:
		return boxoffice.New(s), nil
	case !atOffice(rest):
		return nil, fmt.Errorf("%w: something follows its end", waitroom.ErrBadSnapshot)
	}
	office, err := boxoffice.Restore(rest, s)
	if err != nil {
		return nil, err
	}
	if office.Empty() {
		return nil, fmt.Errorf("%w: it is empty", boxoffice.ErrBadSnapshot)
	}
	end, err := atEnd(rest)
	if err == nil && !end {
		err = fmt.Errorf("%w: something follows its end", boxoffice.ErrBadSnapshot)
	}
	return office, err
}

// atOffice reports whether an office follows: its name comes after the head of the first frame.
func atOffice(r *bufio.Reader) bool {
	const head = 5
	next, _ := r.Peek(head + len(boxoffice.Magic)) // what is too short is no office
	return len(next) > head && string(next[head:]) == boxoffice.Magic
}

func atEnd(r *bufio.Reader) (bool, error) {
	_, err := r.Peek(1)
	if errors.Is(err, io.EOF) {
		return true, nil
	}
	return false, err
}
