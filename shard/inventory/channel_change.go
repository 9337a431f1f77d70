package inventory

import (
	"errors"
	"slices"

	"github.com/usherhq/usher/shard/fields"
)

// A held or booked seat that its channel loses moves to an ended channel of the same name, and goes on general sale once it is
// freed. The number of an ended channel without seats is reused.

// ChannelChanges change several channels of an event at once. No channel may occur twice.
type ChannelChanges []ChannelChange

// ChannelChange creates, changes or ends the channel with this name.
type ChannelChange struct {
	Name     string
	End      bool     // the channel ends, and the fields below are ignored
	Hash     [16]byte // the hash of the channel's new key, or zero to keep the key
	SetSeats bool     // Seats and IfFree replace the channel's seats
	Seats    SeatRuns // the channel must get these seats, even if they are blocked or in another channel
	IfFree   SeatRuns // the channel gets these seats if they are available, and keeps them if it has them
}

// Fields encodes or decodes the changes. One command can end all channels and create as many new ones.
func (c *ChannelChanges) Fields(f *fields.Fields) {
	fields.List(f, (*[]ChannelChange)(c), 2*MaxChannels, func(f *fields.Fields, c *ChannelChange) {
		f.Text(&c.Name, MaxChannelName)
		f.Bool(&c.End)
		f.Raw(c.Hash[:])
		f.Bool(&c.SetSeats)
		c.Seats.list(f)
		c.IfFree.list(f)
	})
}

// ErrChannelsClash means that two channels would have one key, or that there would be more than MaxChannels.
var ErrChannelsClash = errors.New("usher: two channels have the same key, or there are too many channels")

// RefuseChannels returns why the changes are impossible, or nil. It adds to out.Conflicts the Seats that are held or booked
// outside their new channel. The caller has ended expired holds. Read-only.
func (e *Event) RefuseChannels(changes ChannelChanges, out *Outcome) error {
	if len(changes) == 0 {
		return nil
	}

	for i := range changes {
		change := &changes[i]
		twice := slices.ContainsFunc(changes[:i], func(earlier ChannelChange) bool { return earlier.Name == change.Name })
		if twice || !e.isValidChange(change) {
			return ErrBadRequest
		}
		if err := e.addConflictsOf(change, out); err != nil {
			return err
		}
	}

	switch {
	case len(out.Conflicts) > 0:
		return ErrSeatsUnavailable
	case !e.keysDifferAfter(changes) || !e.hasNumbersFor(changes):
		return ErrChannelsClash
	}
	return nil
}

func (e *Event) isValidChange(change *ChannelChange) bool {
	if change.Name == "" || len(change.Name) > MaxChannelName {
		return false
	}
	createsChannel := !change.End && e.ChannelNamed(change.Name) == 0
	if createsChannel && change.Hash == [16]byte{} {
		return false
	}
	return change.Seats.fit(e.seats) && change.IfFree.fit(e.seats)
}

func (e *Event) addConflictsOf(change *ChannelChange, out *Outcome) error {
	for seat := range change.Seats.All() {
		if !e.offers(seat) {
			return ErrUnknownSeat
		}
		if e.isTaken(seat) && e.Channel(seat) != change.Name {
			out.Conflicts = append(out.Conflicts, Conflict{Seat: seat, Status: e.Status(seat)})
		}
	}
	return nil
}

func (e *Event) isTaken(seat uint32) bool { return e.Status(seat) == Held || e.Status(seat) == Booked }

func (e *Event) keysDifferAfter(changes ChannelChanges) bool {
	keys := make(map[string][16]byte)
	for _, c := range e.channels {
		if !c.ended() {
			keys[c.name] = c.hash
		}
	}
	for _, c := range changes {
		if c.End {
			delete(keys, c.Name)
		} else if c.Hash != [16]byte{} {
			keys[c.Name] = c.Hash
		}
	}
	distinct := make(map[[16]byte]bool)
	for _, hash := range keys {
		distinct[hash] = true
	}
	return len(distinct) == len(keys)
}

// hasNumbersFor reports whether there is a number for each new channel, and for each ended channel that the changes may create.
func (e *Event) hasNumbersFor(changes ChannelChanges) bool {
	seats := e.channelCounts()
	spare := MaxChannels
	for i := range e.channels {
		inUse := !e.channels[i].ended() || seats[i+1] != (Counts{})
		if inUse {
			spare--
		}
	}

	// A channel whose seats are replaced may lose taken seats, which then need an ended channel.
	for _, change := range changes {
		if change.End {
			continue // the channel keeps its number as an ended channel
		}
		no := e.ChannelNamed(change.Name)
		isNew := no == 0
		mayLoseTakenSeats := change.SetSeats && seats[no].Held+seats[no].Booked > 0
		if isNew || mayLoseTakenSeats {
			spare--
		}
	}
	return spare >= 0
}

// ChangeChannels makes changes that RefuseChannels has allowed. Seats that a channel loses go on general sale. Each step is taken
// for all channels before the next, so that seats can move between channels whatever the order of the changes.
func (e *Event) ChangeChannels(changes ChannelChanges) {
	for i := range changes {
		e.giveUp(&changes[i])
	}

	for _, change := range changes {
		if !change.End && change.Hash != [16]byte{} {
			e.putChannel(e.numberFor(change.Name), channel{change.Hash, change.Name})
		}
	}

	for i := range changes {
		e.allotRequired(&changes[i])
	}
	for i := range changes {
		e.allotOptional(&changes[i])
	}
}

func (e *Event) allotRequired(change *ChannelChange) {
	no := e.ChannelNamed(change.Name)
	if no == 0 || !change.SetSeats {
		return
	}
	for seat := range change.Seats.All() {
		e.keepFor(seat, no)
	}
}

func (e *Event) allotOptional(change *ChannelChange) {
	no := e.ChannelNamed(change.Name)
	if no == 0 || !change.SetSeats {
		return
	}
	for seat := range change.IfFree.All() {
		if e.Status(seat) == Available || e.Channel(seat) == change.Name {
			e.keepFor(seat, no)
		}
	}
}

// keeps reports whether a seat stays in the channel. The change must end the channel or replace its seats.
func (c *ChannelChange) keeps(seat uint32) bool {
	if c.End {
		return false
	}
	return c.Seats.has(seat) || c.IfFree.has(seat)
}

func (e *Event) giveUp(change *ChannelChange) {
	no := e.ChannelNamed(change.Name)
	mayLoseSeats := change.End || change.SetSeats
	if no == 0 || !mayLoseSeats {
		return
	}

	endedNo := uint8(0) // gets the held and booked seats; 0 until it is needed
	if change.End {
		endedNo = no
		e.putChannel(no, channel{name: change.Name})
		e.endLots(func(lot *Lot) bool { return lot.Channel == change.Name })
	}

	for seat := range e.seatsOfChannel(no) {
		if change.keeps(seat) {
			continue
		}
		e.setReason(seat, "")
		if !e.isTaken(seat) {
			e.setChannel(seat, 0)
			e.setSeat(seat, Available, e.Owner(seat))
			e.NoteFreed()
			continue
		}
		if endedNo == 0 {
			endedNo = e.spareNumber()
			e.putChannel(endedNo, channel{name: change.Name})
		}
		e.setChannel(seat, endedNo)
	}
}

func (e *Event) keepFor(seat uint32, no uint8) {
	if e.seatChannel(seat) == no {
		return
	}
	if e.Status(seat) == Available {
		e.setSeat(seat, Blocked, e.Owner(seat))
	}
	e.setChannel(seat, no)
	e.setReason(seat, "")
}

func (e *Event) numberFor(name string) uint8 {
	if no := e.ChannelNamed(name); no != 0 {
		return no
	}
	return e.spareNumber()
}

// spareNumber returns 0 if all numbers are in use.
func (e *Event) spareNumber() uint8 {
	if len(e.channels) < MaxChannels {
		return uint8(len(e.channels) + 1)
	}
	for i := range e.channels {
		if e.channels[i].ended() && !e.hasSeats(uint8(i+1)) {
			return uint8(i + 1)
		}
	}
	return 0
}

func (e *Event) putChannel(no uint8, c channel) {
	if int(no) > len(e.channels) {
		e.channels = append(e.channels, channel{})
	} else {
		e.sum -= e.channels[no-1].sum(no)
	}
	e.channels[no-1] = c
	e.sum += c.sum(no)
}
