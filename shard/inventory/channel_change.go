package inventory

import (
	"errors"
	"iter"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/seating"
)

// This file creates, changes and ends channels. A held or booked seat keeps the name of its channel, because its price may depend
// on it. So if the channel ends or loses the seat, the seat belongs to an "ended channel", which has the name but no key. Once
// freed, the seat goes on general sale. The number of an ended channel without seats is reused.

// ErrChannelsClash means that two channels would have one key, or that there would be more than MaxChannels.
var ErrChannelsClash = errors.New("usher: two channels have the same key, or there are too many channels")

// ChannelChanges change several channels of an event at once, each of them once.
type ChannelChanges []ChannelChange

// ChannelChange creates, changes or ends the channel with this name.
type ChannelChange struct {
	Name     string
	End      bool     // no other field counts then
	Hash     [16]byte // of its new key; zero: the key stays
	SetSeats bool     // Seats and IfFree replace its seats
	Seats    SeatRuns // it must get these, also from another channel or if they are blocked
	IfFree   SeatRuns // it gets those of these that are available, and keeps those that it has
}

// SeatRuns are seats in ascending order.
type SeatRuns []SeatRun

// SeatRun is Count seats with consecutive numbers.
type SeatRun struct{ First, Count uint32 }

// RunsOf returns the runs of seats, which are strictly ascending.
func RunsOf(seats []uint32) (runs SeatRuns) {
	for _, seat := range seats {
		if n := len(runs) - 1; n >= 0 && runs[n].First+runs[n].Count == seat {
			runs[n].Count++
		} else {
			runs = append(runs, SeatRun{seat, 1})
		}
	}
	return runs
}

// All returns the seats.
func (r SeatRuns) All() iter.Seq[uint32] {
	return func(yield func(uint32) bool) {
		for _, run := range r {
			for i := range run.Count {
				if !yield(run.First + i) {
					return
				}
			}
		}
	}
}

func (r SeatRuns) has(seat uint32) bool {
	i, found := slices.BinarySearchFunc(r, seat, func(run SeatRun, seat uint32) int { return int(run.First) - int(seat) })
	return found || i > 0 && seat-r[i-1].First < r[i-1].Count
}

// fit reports whether the runs are ascending, and all below end.
func (r SeatRuns) fit(end uint32) bool {
	next := uint32(0)
	for _, run := range r {
		if run.First < next || run.First >= end || run.Count == 0 || run.Count > end-run.First {
			return false
		}
		next = run.First + run.Count
	}
	return true
}

// list encodes or decodes the runs. Each starts at a distance from the previous one, which mostly fits in one byte.
func (r *SeatRuns) list(f *fields.Fields) {
	next := uint32(0)
	fields.List(f, (*[]SeatRun)(r), seating.MaxSeats, func(f *fields.Fields, run *SeatRun) {
		gap := run.First - next
		f.U32(&gap)
		f.U32(&run.Count)
		run.First = next + gap
		next = run.First + run.Count
	})
}

// Fields lists the fields of the changes. A command can end all channels and create as many.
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

func (c *channel) ended() bool { return c.hash == [16]byte{} }

// RefuseChannels returns why the changes are impossible, or nil. Read-only. It adds to out as conflicts the Seats that
// were held or booked outside their new channel. The caller has ended expired holds.
func (e *Event) RefuseChannels(changes ChannelChanges, out *Outcome) error {
	if len(changes) == 0 {
		return nil
	}
	for i := range changes {
		c := &changes[i]
		twice := slices.ContainsFunc(changes[:i], func(d ChannelChange) bool { return d.Name == c.Name })
		keyless := !c.End && c.Hash == [16]byte{} && e.channelNamed(c.Name) == 0
		if c.Name == "" || len(c.Name) > MaxChannelName || twice || keyless || !c.Seats.fit(e.seats) || !c.IfFree.fit(e.seats) {
			return ErrBadRequest
		}
		for seat := range c.Seats.All() {
			if !e.offers(seat) {
				return ErrUnknownSeat
			}
			if e.isTaken(seat) && e.Channel(seat) != c.Name {
				out.Conflicts = append(out.Conflicts, Conflict{Seat: seat, Status: e.Status(seat)})
			}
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

func (e *Event) isTaken(seat uint32) bool { return e.Status(seat) == Held || e.Status(seat) == Booked }

// keysDifferAfter reports whether each channel has a key of its own after the changes.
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
	different := make(map[[16]byte]bool)
	for _, hash := range keys {
		different[hash] = true
	}
	return len(different) == len(keys)
}

// hasNumbersFor reports whether there is a number for each new channel, and for each ended one that may have to keep seats.
func (e *Event) hasNumbersFor(changes ChannelChanges) bool {
	seats := e.channelCounts()
	spare := MaxChannels
	for i := range e.channels {
		if !e.channels[i].ended() || seats[i+1] != (Counts{}) {
			spare--
		}
	}
	for _, c := range changes {
		no := e.channelNamed(c.Name)
		if !c.End && (no == 0 || c.SetSeats && seats[no].Held+seats[no].Booked > 0) {
			spare--
		}
	}
	return spare >= 0
}

// ChangeChannels makes changes that RefuseChannels has allowed. Seats that a channel loses are on sale to everybody.
func (e *Event) ChangeChannels(changes ChannelChanges) {
	// Each step is taken for all channels before the next, so that seats can go from one to another in any order.
	for i := range changes {
		e.giveUp(&changes[i])
	}
	for _, c := range changes {
		if !c.End && c.Hash != [16]byte{} {
			e.putChannel(e.numberFor(c.Name), channel{c.Hash, c.Name})
		}
	}
	for _, c := range changes {
		if no := e.channelNamed(c.Name); no != 0 && c.SetSeats {
			for seat := range c.Seats.All() {
				e.keepFor(seat, no)
			}
		}
	}
	for _, c := range changes {
		if no := e.channelNamed(c.Name); no != 0 && c.SetSeats {
			for seat := range c.IfFree.All() {
				if e.Status(seat) == Available || e.Channel(seat) == c.Name {
					e.keepFor(seat, no)
				}
			}
		}
	}
}

// giveUp takes the seats from a channel that it is not to keep, and ends it if the change says so.
func (e *Event) giveUp(c *ChannelChange) {
	no := e.channelNamed(c.Name)
	if no == 0 || !c.End && !c.SetSeats {
		return
	}
	ended := uint8(0) // the ended channel for seats that are taken
	if c.End {
		ended = no
		e.putChannel(no, channel{name: c.Name})
		e.endLots(func(lot *Lot) bool { return lot.Channel == c.Name })
	}
	for seat := range e.seatsOfChannel(no) {
		if !c.End && (c.Seats.has(seat) || c.IfFree.has(seat)) {
			continue
		}
		e.setReason(seat, "")
		if !e.isTaken(seat) {
			e.setChannel(seat, 0)
			e.setSeat(seat, Available, e.Owner(seat))
			e.NoteFreed()
			continue
		}
		if ended == 0 {
			ended = e.spareNumber()
			e.putChannel(ended, channel{name: c.Name})
		}
		e.setChannel(seat, ended)
	}
}

// keepFor gives a seat to a channel.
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

// numberFor returns the number of the channel with this name, or else a spare one; 0: there is neither.
func (e *Event) numberFor(name string) uint8 {
	if no := e.channelNamed(name); no != 0 {
		return no
	}
	return e.spareNumber()
}

// spareNumber returns a number that a new channel can have; 0: there is none.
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

func (e *Event) hasSeats(channel uint8) bool {
	for range e.seatsOfChannel(channel) {
		return true
	}
	return false
}

// putChannel stores a channel under a number that exists, or under the next one.
func (e *Event) putChannel(no uint8, c channel) {
	if int(no) > len(e.channels) {
		e.channels = append(e.channels, channel{})
	} else {
		e.sum -= e.channels[no-1].sum(no)
	}
	e.channels[no-1] = c
	e.sum += c.sum(no)
}

// channelCounts counts the seats of each channel, by its number.
func (e *Event) channelCounts() (counts [MaxChannels + 1]Counts) {
	for _, p := range e.seatPages {
		for i := uint32(0); p.channel != nil && i < seatsInPage; i++ {
			if no := p.channel[i]; no != 0 {
				*counts[no].of(p.status(i))++
			}
		}
	}
	return counts
}

// ChannelSeats counts the seats of each channel that has not ended, by its name. Those that its buyers can have are
// Blocked. Read-only.
func (e *Event) ChannelSeats() map[string]Counts {
	if len(e.channels) == 0 {
		return nil
	}
	counts := e.channelCounts()
	byName := make(map[string]Counts)
	for i, c := range e.channels {
		if !c.ended() {
			byName[c.name] = counts[i+1]
		}
	}
	return byName
}
