package publicid

import (
	"crypto/aes"
	"encoding/binary"
)

const (
	ticketPrefix = "tkt_"
	ticketPlain  = plainLen + 4
	ticketLen    = len(ticketPrefix) + ((ticketPlain+macLen)*8+4)/5 // characters
)

// Ticket returns the id of a ticket: for one seat of a booking, or for one place in a standing
// area. It is like other ids, but the seat's code follows the booking's number. The ids of the
// other tickets therefore stay the same after a partial cancellation.
func (c *Ciphers) Ticket(group int, event, booking, code uint32) string {
	var in, mac [aes.BlockSize]byte
	in[0], in[1] = byte(ticket), byte(group)
	binary.BigEndian.PutUint32(in[4:], event)
	binary.BigEndian.PutUint32(in[8:], booking)
	binary.BigEndian.PutUint32(in[12:], code)
	c.cipherFor(Booking, booking).Encrypt(mac[:], in[:])
	var raw [ticketPlain + macLen]byte
	raw[0] = byte(group)
	raw[1], raw[2], raw[3] = byte(event>>16), byte(event>>8), byte(event)
	copy(raw[4:], in[8:16])
	copy(raw[ticketPlain:], mac[:macLen])
	var text [ticketLen]byte
	encode(text[copy(text[:], ticketPrefix):], raw[:])
	return string(text[:])
}

// TicketsFrom returns a text that sorts after the ticket ids of an event's earlier bookings, and before those of this booking and
// all later ones.
func TicketsFrom(group int, event, booking uint32) string {
	var raw [plainLen + 2]byte // the whole number of digits
	binary.BigEndian.PutUint32(raw[:], uint32(group)<<24|event)
	binary.BigEndian.PutUint32(raw[4:], booking)
	return ticketPrefix + Encoding.EncodeToString(raw[:])
}
