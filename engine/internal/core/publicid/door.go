package publicid

import (
	"crypto/aes"
	"crypto/subtle"
	"encoding/binary"
	"slices"
	"strings"
)

// The ids that are used at the door have a prefix and then, in base 32: the group (1 byte), the event's number (3 bytes), the
// record's numbers (4 bytes each), and a MAC.

// TicketID is the parsed id of a ticket or a pass. Verify it with MadeWith.
type TicketID struct {
	Group                int
	Event, Booking, Code uint32 // Code identifies the ticket or the pass within its booking
	kind                 Kind   // ticket or pass
	text                 string // the whole id, with a ticket's prefix even for a pass
}

func ParseTicket(text string) (id TicketID, ok bool) {
	var b [ticketPlain + macLen]byte
	digits, ok := strings.CutPrefix(text, ticketPrefix)
	if ok && len(text) == ticketLen+eraDigits {
		digits = digits[eraDigits:] // skip the digits that name the era; MadeWith checks them
	}
	if !ok || !decode(b[:], digits) {
		return TicketID{}, false
	}
	return TicketID{
		Group: int(b[0]), Event: uint32(b[1])<<16 | uint32(b[2])<<8 | uint32(b[3]),
		Booking: binary.BigEndian.Uint32(b[4:]), Code: binary.BigEndian.Uint32(b[8:]), kind: ticket, text: text,
	}, true
}

func ParsePass(text string) (id TicketID, ok bool) {
	if digits, is := strings.CutPrefix(text, passPrefix); is {
		id, ok = ParseTicket(ticketPrefix + digits)
		id.kind = pass
	}
	return id, ok
}

func (id *TicketID) MadeWith(c *Ciphers) bool {
	return secureEqual(id.text, c.eraOf(Booking, id.Booking).ticket(id.kind, id.Group, id.Event, id.Booking, id.Code))
}

// MadeEarlier reports whether the id was made with a cipher from before a restore.
func (id *TicketID) MadeEarlier(c *Ciphers) bool {
	return slices.ContainsFunc(c.past, func(a era) bool {
		return secureEqual(id.text, a.ticket(id.kind, id.Group, id.Event, id.Booking, id.Code))
	})
}

func secureEqual(a, b string) bool {
	return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1
}

const (
	checkin       Kind = 45 // separates the MACs of check-ins from those of other ids
	checkinPrefix      = "chk_"
	checkinLen         = len(checkinPrefix) + ((plainLen+macLen)*8+4)/5
)

// Checkin returns the id of a check-in made at a time in unix ms. After a restore another check-in can have the number, but then
// it has another id.
func (c *Ciphers) Checkin(group int, event, number, booking uint32, at int64) string {
	var mac [aes.BlockSize]byte
	mac[0], mac[1] = byte(checkin), byte(group)
	binary.BigEndian.PutUint32(mac[4:], number)
	binary.BigEndian.PutUint32(mac[8:], booking)
	binary.BigEndian.PutUint32(mac[12:], uint32(at))
	c.cipherFor(Booking, booking).Encrypt(mac[:], mac[:])

	var raw [plainLen + macLen]byte
	raw[0] = byte(group)
	raw[1] = byte(event >> 16)
	raw[2] = byte(event >> 8)
	raw[3] = byte(event)
	binary.BigEndian.PutUint32(raw[4:], number)
	copy(raw[plainLen:], mac[:macLen])
	var text [checkinLen]byte
	encode(text[copy(text[:], checkinPrefix):], raw[:])
	return string(text[:])
}

// CheckinID is a parsed id. Verify it with Names.
type CheckinID struct {
	Group         int
	Event, Number uint32
	text          string
}

func ParseCheckin(text string) (id CheckinID, ok bool) {
	var b [plainLen + macLen]byte
	digits, ok := strings.CutPrefix(text, checkinPrefix)
	if !ok || !decode(b[:], digits) {
		return CheckinID{}, false
	}
	return CheckinID{
		Group: int(b[0]), Event: uint32(b[1])<<16 | uint32(b[2])<<8 | uint32(b[3]), Number: binary.BigEndian.Uint32(b[4:]), text: text,
	}, true
}

// Names reports whether the id is authentic. booking and at come from the stored check-in that has the id's number.
func (id *CheckinID) Names(c *Ciphers, booking uint32, at int64) bool {
	return secureEqual(id.text, c.Checkin(id.Group, id.Event, id.Number, booking, at))
}
