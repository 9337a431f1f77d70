package publicid

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/binary"
	"errors"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// A booking code is a short name of a booking, for people: 7K3QM-X9TD4. It is computed, and never stored, so the bookings of
// all releases have one. Codes are printed on tickets, so nothing in this file may change.
//
// Its ten digits are those of Crockford's base 32 (https://www.crockford.com/base32.html):
//
//	7 digits  the booking's number, encrypted with the event's cipher. No two bookings of an event have the same
//	2 digits  the event's tag, masked with the first seven. A search tries only the events with that tag
//	1 digit   a check digit, which exposes any one wrong digit, and any two digits that are swapped
//
// Bookings of two events have the same code only if the events have one tag, and then with a probability of 2^-35 a pair.
// A code is too short to be a credential: it finds a booking only for a caller who may list it.
const (
	codeDigits = 10
	bodyBits   = 35
	tagBits    = 10
	// CodeTags is the number of tags. In a group, every CodeTags-th event has the same one.
	CodeTags = 1 << tagBits

	bookingCode Kind = 46 // separates the cipher's inputs for codes from those for ids
)

// Errors of ParseCode. They continue a sentence that begins with the name of a field.
var (
	ErrCodeForm = errors.New("is not a booking code, which has 10 letters and digits, such as 7K3QM-X9TD4")
	ErrCodeTypo = errors.New("is mistyped: one of its characters is wrong, or two are swapped")
)

type Code struct {
	body uint64 // the booking's encrypted number, of bodyBits bits
	tag  uint32 // the event's tag, without its mask
}

// groupStride spreads the groups over the tags, so that the first events of all groups have different ones.
const groupStride = 97

func tagOf(group int, event uint32) uint32 { return (event + uint32(group)*groupStride) % CodeTags }

// FirstEvent returns the lowest number of an event of a group that can have the code. The others follow every CodeTags.
func (c Code) FirstEvent(group int) uint32 { return (c.tag - tagOf(group, 0)) % CodeTags }

// mask is a hash of the body. Without it, all codes of an event would have two digits in common, and be harder to tell apart.
func (c Code) mask() uint32 { return uint32(c.body * 0x9e3779b97f4a7c15 >> (64 - tagBits)) }

func (c Code) String() string {
	bits := c.body<<tagBits | uint64(c.tag^c.mask())
	bits = bits<<5 | checkDigit(bits)

	var text [codeDigits + 1]byte
	for i := len(text) - 1; i >= 0; i-- {
		if i == codeDigits/2 {
			text[i] = '-'
			continue
		}
		text[i] = codeAlphabet[bits&31]
		bits = bits >> 5
	}
	return string(text[:])
}

var codeAlphabet = strings.ToUpper(alphabet)

// checkDigit evaluates the nine digits as a polynomial over GF(32), modulo x^5 + x^2 + 1. Each position thus has a weight of its
// own that is not zero, as in a Reed-Solomon code with one check symbol.
func checkDigit(bits uint64) (sum uint64) {
	for shift := bodyBits + tagBits - 5; shift >= 0; shift -= 5 {
		sum = (sum ^ bits>>shift&31) << 1
		if sum >= 32 {
			sum ^= 0b100101
		}
	}
	return sum
}

var lookAlikes = strings.NewReplacer("O", "0", "I", "1", "L", "1", "U", "V")

// ParseCode reads a booking code as people type or paste it.
func ParseCode(text string) (Code, error) {
	var bits uint64
	digits := 0
	for _, r := range lookAlikes.Replace(strings.ToUpper(norm.NFKC.String(text))) {
		if v := strings.IndexRune(codeAlphabet, r); v >= 0 {
			bits = bits<<5 | uint64(v)
			digits++
		} else if !unicode.In(r, unicode.White_Space, unicode.Dash, unicode.Cf) {
			return Code{}, ErrCodeForm
		}
	}

	switch {
	case digits != codeDigits:
		return Code{}, ErrCodeForm
	case checkDigit(bits>>5) != bits&31:
		return Code{}, ErrCodeTypo
	}
	c := Code{body: bits >> (5 + tagBits)}
	c.tag = uint32(bits>>5)%CodeTags ^ c.mask()
	return c, nil
}

func (c *Ciphers) Code(group int, event, booking uint32) Code {
	return Code{body: permute(c.cipherFor(Booking, booking), uint64(booking), encrypting), tag: tagOf(group, event)}
}

// Bookings appends the booking numbers that have this code, in an event with the code's tag: at most one for each era. The caller
// must check whether such a booking exists. The code of a booking that a restore has lost yields no number.
func (c *Ciphers) Bookings(code Code, buf []uint32) []uint32 {
	for i := range len(c.past) + 1 {
		block := c.now.cipher
		if i < len(c.past) {
			block = c.past[i].cipher
		}
		n := permute(block, code.body, decrypting)
		isBookingNumber := n > 0 && n>>32 == 0
		if isBookingNumber && c.cipherFor(Booking, uint32(n)) == block {
			buf = append(buf, uint32(n))
		}
	}
	return buf
}

const (
	encrypting = false
	decrypting = true
)

// permute encrypts or decrypts a number of bodyBits, with a Feistel network of ten rounds whose halves differ by one bit.
func permute(c cipher.Block, v uint64, decrypt bool) uint64 {
	const rounds, lowBits = 10, bodyBits / 2
	halves := [2]uint32{uint32(v >> lowBits), uint32(v % (1 << lowBits))}
	widths := [2]int{bodyBits - lowBits, lowBits}
	block := new([aes.BlockSize]byte)
	for round := range rounds {
		if decrypt {
			round = rounds - 1 - round
		}

		*block = [aes.BlockSize]byte{byte(bookingCode), byte(round)}
		binary.BigEndian.PutUint32(block[4:], halves[1-round%2])
		c.Encrypt(block[:], block[:])
		halves[round%2] ^= binary.BigEndian.Uint32(block[:]) >> (32 - widths[round%2])
	}
	return uint64(halves[0])<<lowBits | uint64(halves[1])
}
