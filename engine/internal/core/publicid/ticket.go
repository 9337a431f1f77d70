package publicid

import (
	"crypto/aes"
	"encoding/binary"
	"iter"
	"math"
	"slices"
)

// The ticket ids of an event sort by booking, so an offline scanner can tell whether a ticket was sold after its list was made.

const (
	ticketPrefix = "tkt_"
	passPrefix   = "pass_"
	ticketPlain  = plainLen + 4 // bytes before the MAC: group, event, booking, and the seat's code
	ticketLen    = len(ticketPrefix) + ((ticketPlain+macLen)*8+4)/5
	eraDigits    = 9
)

// Ticket returns the id of a ticket. It has the place's code after the booking's number, so the ids of the other tickets stay the
// same after a partial cancellation.
func (c *Ciphers) Ticket(group int, event, booking, code uint32) string {
	return c.eraOf(Booking, booking).ticket(ticket, group, event, booking, code)
}

const pass Kind = 47 // separates the MACs of season passes from those of tickets

// Pass returns the id of a season pass. event and booking are those of the booking's first record.
func (c *Ciphers) Pass(group int, event, booking, code uint32) string {
	return passPrefix + c.eraOf(Booking, booking).ticket(pass, group, event, booking, code)[len(ticketPrefix):]
}

// ticketStart appends the prefix of the era's ticket ids, with the time of its restore, since booking numbers are used again. The
// ids thus sort after those of all earlier eras, even eras that the restore has lost, and no lost ticket looks as if it was sold
// after a scanner got its list.
func (a *era) ticketStart(text []byte) []byte {
	text = append(text, ticketPrefix...)
	if a.at == 0 {
		return text // the first era, or a restore that recorded no time
	}
	const aboveGroups = 1 << (5*eraDigits - 1) // the top bit sorts these ids after those that start with a group's number
	for i := eraDigits - 1; i >= 0; i-- {
		text = append(text, alphabet[(aboveGroups|a.at)>>(5*i)&31])
	}
	return text
}

// ticket returns an id of this era. kind goes only into the MAC.
func (a *era) ticket(kind Kind, group int, event, booking, code uint32) string {
	var in, mac [aes.BlockSize]byte
	in[0], in[1] = byte(kind), byte(group)
	binary.BigEndian.PutUint32(in[4:], event)
	binary.BigEndian.PutUint32(in[8:], booking)
	binary.BigEndian.PutUint32(in[12:], code)
	a.cipher.Encrypt(mac[:], in[:])

	var raw [ticketPlain + macLen]byte
	raw[0] = byte(group)
	raw[1] = byte(event >> 16)
	raw[2] = byte(event >> 8)
	raw[3] = byte(event)
	copy(raw[4:], in[8:16])
	copy(raw[ticketPlain:], mac[:macLen])
	var text [ticketLen + eraDigits]byte
	start := len(a.ticketStart(text[:0]))
	encode(text[start:], raw[:])
	return string(text[:start+ticketLen-len(ticketPrefix)])
}

// ticketsFrom returns a text that sorts after the ticket ids of an event's earlier bookings, and before those of this booking and
// all later ones.
func (a *era) ticketsFrom(group int, event, booking uint32) string {
	var raw [plainLen + 2]byte // 10 bytes are exactly 16 digits in base 32
	binary.BigEndian.PutUint32(raw[:], uint32(group)<<24|event)
	binary.BigEndian.PutUint32(raw[4:], booking)
	return string(Encoding.AppendEncode(a.ticketStart(nil), raw[:]))
}

// SoldAfter returns a boundary for offline scanners: a ticket whose id sorts after it was sold later. next is the event's next booking
// number. All earlier ids sort before the boundary, including those that a restore has lost. If the last restore recorded no time, lost
// ids cannot be told from future ones, so the boundary is put after both.
func (c *Ciphers) SoldAfter(group int, event, next uint32) string {
	if len(c.past) > 0 && c.now.at == 0 {
		next = math.MaxUint32
	}
	return c.now.ticketsFrom(group, event, next)
}

// LostTickets yields, for each restore, the range of the ticket ids that it has lost.
func (c *Ciphers) LostTickets(group int, event uint32) iter.Seq2[string, string] {
	return func(yield func(from, to string) bool) {
		eras := append(slices.Clip(c.past), c.now)
		for i := 1; i < len(eras); i++ {
			before := &eras[i-1]
			after := &eras[i]
			if after.at == 0 {
				continue // the restore recorded no time, so its lost ids do not form a range
			}
			first := uint32(min(after.booking, math.MaxUint32))
			if !yield(before.ticketsFrom(group, event, first), after.ticketsFrom(group, event, first)) {
				return
			}
		}
	}
}
