// Package publicid encodes and parses public ids, and the cursors of lists.
//
// An id contains the location of a record: its Raft group, its event's number there, and its own number. So any node can find the
// record. A MAC of ten bytes follows, which makes ids impossible to guess, because only the event's secret can produce it. The
// MAC is the start of one AES block that encrypts the kind and the location. That is sound because no two ids have the same
// block, and on distinct blocks a block cipher is a pseudo-random function.
//
// Ciphers makes ids, Parse reads them, and ID.MadeWith verifies them. The package is pure.
package publicid

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base32"
	"encoding/binary"
	"strings"

	"github.com/usherhq/usher/shard/inventory"
)

type Kind byte

const (
	Hold        Kind = 1
	Booking     Kind = 2
	QueueTicket Kind = 3 // Event is then the number of a waiting room
	ticket      Kind = 4 // see Ciphers.Ticket
	Party       Kind = 5 // on a waiting list; see Ciphers.At
)

const (
	plainLen = 1 + 3 + 4 // bytes for group, event, number
	macLen   = 10        // bytes

	// Len is the length of an id in characters.
	Len = 5 + 29
)

var prefixes = [...]string{Hold: "hold_", Booking: "book_", QueueTicket: "tick_", Party: "wait_"}

var fields = [...]string{Hold: "hold_id", Booking: "booking_id", QueueTicket: "ticket", Party: "entry_id"}

// Field returns the name of the id's field in the HTTP API.
func (k Kind) Field() string { return fields[k] }

const alphabet = "0123456789abcdefghjkmnpqrstvwxyz"

var Encoding = base32.NewEncoding(alphabet).WithPadding(base32.NoPadding)

// ID is an id that Parse has read. Verify it with MadeWith.
type ID struct {
	Kind   Kind
	Group  int
	Event  uint32
	Number uint32
	mac    [macLen]byte
}

// era is the period from an event's creation or a restore until the next restore.
type era struct {
	hold, booking uint64 // the first hold number and booking number of the era; in a waiting room, hold is for queue tickets
	cipher        cipher.Block
	at            int64 // the time of the restore, in unix ms; 0: none is recorded
}

// Ciphers makes and verifies the ids of an event or a waiting room. A restore begins a new era with a new cipher, because the
// numbers that were assigned after the backup are assigned again. Their old ids are then unknown, and never name somebody else's
// hold.
type Ciphers struct {
	secret [32]byte
	now    era
	past   []era // earlier eras, oldest first; the first one includes every number
}

// NewCiphers expects eras to start with that of the event's creation.
func NewCiphers(secret [32]byte, eras []inventory.Era) (c Ciphers, err error) {
	c.secret = secret
	for i, e := range eras {
		key := secret
		if i > 0 {
			key = saltedKey(secret, e.Salt[:])
			c.past = append(c.past, c.now)
		}
		c.now = era{hold: e.Hold, booking: e.Booking, at: e.At}
		c.now.cipher, err = aes.NewCipher(key[:16])
		if err != nil {
			return c, err
		}
	}
	return c, nil
}

// At returns the ciphers for a record whose number does not identify its era, such as a waiting list entry. salt is that of the
// record's era. If it is nil, the era is found from hold, the number of the event's next hold when the record was created.
func (c *Ciphers) At(hold uint32, salt []byte) Ciphers {
	if salt == nil {
		return Ciphers{now: era{cipher: c.cipherFor(Hold, hold)}}
	}
	key := c.secret
	if !bytes.Equal(salt, make([]byte, len(salt))) { // the first era has no salt
		key = saltedKey(key, salt)
	}
	block, _ := aes.NewCipher(key[:16]) // the length is valid
	return Ciphers{now: era{cipher: block}}
}

func saltedKey(secret [32]byte, salt []byte) [32]byte {
	return sha256.Sum256(append(secret[:], salt...))
}

// covers reports whether a number was assigned in this era or a later one.
func (a *era) covers(kind Kind, number uint32) bool {
	if kind == Booking {
		return uint64(number) >= a.booking
	}
	return uint64(number) >= a.hold
}

func (c *Ciphers) cipherFor(kind Kind, number uint32) cipher.Block {
	return c.eraOf(kind, number).cipher
}

func (c *Ciphers) eraOf(kind Kind, number uint32) *era {
	if c.now.covers(kind, number) {
		return &c.now
	}
	for i := len(c.past) - 1; ; i-- {
		if c.past[i].covers(kind, number) {
			return &c.past[i]
		}
	}
}

func (c *Ciphers) ID(kind Kind, group int, event, number uint32) string {
	var text [Len]byte
	c.Put(&text, kind, group, event, number)
	return string(text[:])
}

// Put is ID for callers that write many ids into one buffer.
func (c *Ciphers) Put(text *[Len]byte, kind Kind, group int, event, number uint32) {
	var raw [plainLen + macLen]byte
	scratch := (*[aes.BlockSize]byte)(text[:]) // text is overwritten below, so its start can serve as the AES block
	mac := macOf(c.cipherFor(kind, number), scratch, kind, group, event, number)
	raw[0] = byte(group)
	raw[1] = byte(event >> 16)
	raw[2] = byte(event >> 8)
	raw[3] = byte(event)
	binary.BigEndian.PutUint32(raw[4:], number)
	copy(raw[plainLen:], mac[:])
	n := copy(text[:], prefixes[kind])
	encode(text[n:], raw[:])
}

// encode is a faster Encoding.Encode, because every hold that is granted needs an id.
func encode(dst, raw []byte) {
	for ; len(raw) >= 5; dst, raw = dst[8:], raw[5:] {
		acc := uint64(raw[0])<<32 | uint64(binary.BigEndian.Uint32(raw[1:]))
		d := dst[:8]
		d[0] = alphabet[acc>>35&31]
		d[1] = alphabet[acc>>30&31]
		d[2] = alphabet[acc>>25&31]
		d[3] = alphabet[acc>>20&31]
		d[4] = alphabet[acc>>15&31]
		d[5] = alphabet[acc>>10&31]
		d[6] = alphabet[acc>>5&31]
		d[7] = alphabet[acc&31]
	}

	// The remaining bytes are padded with zero bits to whole digits.
	acc := uint64(0)
	bits := 0
	for _, b := range raw {
		acc = acc<<8 | uint64(b)
		bits += 8
	}
	for k := 0; bits > 0; k++ {
		dst[k] = alphabet[acc<<5>>bits&31]
		bits -= 5
	}
}

const notDigit = 255

var digitValues = func() (values [256]byte) {
	for i := range values {
		values[i] = notDigit
	}
	for i := range len(alphabet) {
		values[alphabet[i]] = byte(i)
	}
	return values
}()

// decode accepts only what encode writes for len(dst) bytes. It is faster than Encoding, because every renewal of a lease parses an id.
func decode(dst []byte, digits string) bool {
	if len(digits) != Encoding.EncodedLen(len(dst)) {
		return false
	}
	acc := uint32(0)
	bits := 0
	for i := range len(digits) {
		v := digitValues[digits[i]]
		if v == notDigit {
			return false
		}
		acc = acc<<5 | uint32(v)
		bits += 5
		if bits >= 8 {
			bits -= 8
			dst[0] = byte(acc >> bits)
			dst = dst[1:]
		}
	}
	return acc&(1<<bits-1) == 0 // the bits of padding must be zero
}

// macOf returns an id's MAC. block is the caller's scratch space, because a local array would escape to the heap.
func macOf(c cipher.Block, block *[aes.BlockSize]byte, kind Kind, group int, event, number uint32) (mac [macLen]byte) {
	*block = [aes.BlockSize]byte{byte(kind)}
	block[1] = byte(group)
	binary.BigEndian.PutUint32(block[4:], event)
	binary.BigEndian.PutUint32(block[8:], number)
	c.Encrypt(block[:], block[:])
	copy(mac[:], block[:])
	return mac
}

func Parse(kind Kind, text string) (ID, bool) {
	var b [plainLen + macLen]byte
	digits, ok := strings.CutPrefix(text, prefixes[kind])
	if !ok || !decode(b[:], digits) {
		return ID{}, false
	}
	id := ID{
		Kind: kind, Group: int(b[0]), Event: uint32(b[1])<<16 | uint32(b[2])<<8 | uint32(b[3]),
		Number: binary.BigEndian.Uint32(b[4:]),
	}
	copy(id.mac[:], b[plainLen:])
	return id, true
}

// MadeWith reports whether these ciphers made the id. If not, the id is a guess, or from before a
// restore.
func (id *ID) MadeWith(c *Ciphers) bool {
	want := macOf(c.cipherFor(id.Kind, id.Number), new([aes.BlockSize]byte), id.Kind, id.Group, id.Event, id.Number)
	return subtle.ConstantTimeCompare(want[:], id.mac[:]) == 1
}
