package queue

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"strconv"
	"strings"
	"sync"

	"github.com/usherhq/usher/engine/internal/core/publicid"
)

// This file writes and parses admission tokens, with which buyers prove that a waiting room has admitted their queue ticket.
//
// An admission token is "ua1.", its payload and its HMAC-SHA256, as docs/reference/waiting-room.md describes. The payload is JSON that
// is always spelled the same way, so that it can be read without a JSON decoder:
//
//	{"v":1,"k":KEY,"g":GROUP,"r":ROOM,"epoch":"HEX","room":"ID","t":"TICKET","e":"ENTRANT","exp":SECONDS}
//
// The entrant is a hash of the holder, so requests must name the holder too. exp is for shops that verify tokens themselves:
// Usher asks the waiting room.

const (
	tokenPrefix = "ua1."
	maxTokenLen = 1024 // characters
)

// tokenEncoding accepts only one spelling of the same bytes.
var tokenEncoding = base64.RawURLEncoding.Strict()

// Token returns the admission token of the queue ticket with number n, signed with the room's key keyNo, and valid until a time in
// unix ms. Tokens do not name an algorithm; it is always HMAC-SHA256.
func (r *Room) Token(keyNo, n uint32, entrant [16]byte, until int64) string {
	c := codecs.Get().(*codec)
	defer codecs.Put(c)

	// Write the payload.
	p := r.beginPayload(c.payload[:0], keyNo)
	p = append(p, r.TicketID(n)...)
	p = append(p, `","e":"`...)
	p = hex.AppendEncode(p, entrant[:])
	p = append(p, `","exp":`...)
	p = strconv.AppendInt(p, until/1000, 10)
	c.payload = append(p, '}')

	// Encode the payload after the prefix, and append the signature of both.
	c.signed = tokenEncoding.AppendEncode(append(c.signed[:0], tokenPrefix...), c.payload)
	return string(c.signed) + "." + tokenEncoding.EncodeToString(c.sign(r, keyNo))
}

// beginPayload appends the start of a payload, up to the ticket's id. That text is the same in all tokens that the room signs with
// one key.
func (r *Room) beginPayload(p []byte, keyNo uint32) []byte {
	return append(strconv.AppendUint(append(p, `{"v":1,"k":`...), uint64(keyNo), 10), r.tokenFields...)
}

// Key returns the room's signing key with a number, from 1.
func (r *Room) Key(no uint32) []byte {
	h := hmac.New(sha256.New, r.secret[:])
	_, _ = h.Write(binary.BigEndian.AppendUint32([]byte("usher admission key"), no)) // a hash never returns an error
	return h.Sum(nil)
}

// token is what an admission token says.
type token struct {
	key     uint32 // number of the key that signed it
	ticket  publicid.ID
	entrant [16]byte
}

// codec holds the buffers for making or reading one token, and cached signers, since setting up a key takes longer than signing.
// Verifying a token is then so cheap that tokens need no cache.
type codec struct {
	signed  []byte // the token up to its last dot
	payload []byte
	room    []byte      // the fields of the payload that are the same in all tokens of a room
	mac     []byte      // the signature that the token shows
	signers [64]*signer // by room and key
	last    *signer     // the one that was used last; may be nil
}

var codecs = sync.Pool{New: func() any { return new(codec) }}

// sign returns the HMAC of c.signed. It is valid until the next call.
func (c *codec) sign(r *Room, keyNo uint32) []byte {
	// The cache has one slot for each room and key, which other rooms and keys may share.
	slot := (uint32(r.secret[0]) + keyNo) % uint32(len(c.signers))
	if cached := c.signers[slot]; cached == nil || cached.key != keyNo || cached.secret != r.secret {
		c.signers[slot] = newSigner(r, keyNo)
	}
	c.last = c.signers[slot]
	return c.last.sign(c.signed)
}

// parse reads a token without verifying it. ok is false if it is malformed.
func (c *codec) parse(text string) (t token, ok bool) {
	// Check the outer form. The base64 decoder ignores line breaks, but they cannot slip through: a break in the payload changes
	// the signed text, and a break in the signature changes its length.
	dot := strings.LastIndexByte(text, '.')
	hasPayload := strings.HasPrefix(text, tokenPrefix) && dot >= len(tokenPrefix)
	macFits := len(text)-dot-1 == tokenEncoding.EncodedLen(sha256.Size)
	if len(text) > maxTokenLen || !hasPayload || !macFits {
		return t, false
	}

	// Decode the signature.
	all := append(c.signed[:0], text...)
	c.signed = all[:dot]
	var err error
	c.mac, err = tokenEncoding.AppendDecode(c.mac[:0], all[dot+1:])
	if err != nil {
		return t, false
	}

	// Decode the payload. If it begins like the tokens of the last signer, that beginning is decoded already.
	decoded := c.payload[:0]
	encoded := c.signed[len(tokenPrefix):]
	if s := c.last; s != nil && bytes.HasPrefix(c.signed, s.head) {
		decoded = append(decoded, s.headPayload...)
		encoded = c.signed[len(s.head):]
	}
	c.payload, err = tokenEncoding.AppendDecode(decoded, encoded)
	if err != nil {
		return t, false
	}
	return c.parsePayload()
}

// parsePayload reads the fields of c.payload, and sets c.room. ok is false if the payload is malformed.
func (c *codec) parsePayload() (t token, ok bool) {
	// Find the offsets of the fields. The key ends at the first comma. The last comma is the one before "exp", and the entrant and
	// the ticket, whose lengths are fixed, are found by counting back from there.
	rest, ok := bytes.CutPrefix(c.payload, []byte(`{"v":1,"k":`))
	keyEnd := bytes.IndexByte(rest, ',')
	entrantEnd := bytes.LastIndexByte(rest, ',') - len(`"`)
	entrantStart := entrantEnd - hex.EncodedLen(len(t.entrant))
	ticketStart := entrantStart - len(`","e":"`) - publicid.Len
	if !ok || keyEnd < 0 || ticketStart < keyEnd {
		return t, false
	}

	// Decode the fields.
	key, keyErr := strconv.ParseUint(string(rest[:keyEnd]), 10, 32)
	_, entrantErr := hex.Decode(t.entrant[:], rest[entrantStart:entrantEnd])
	t.key = uint32(key)
	c.room = rest[keyEnd:ticketStart]
	t.ticket, ok = publicid.Parse(publicid.QueueTicket, string(rest[ticketStart:][:publicid.Len]))
	return t, ok && keyErr == nil && entrantErr == nil
}

// signedBy reports whether one of the room's keys has signed the token that parse has just returned. The token must also
// name this room, both in its fields and in the id of its ticket, where Event holds the room's number.
func (c *codec) signedBy(r *Room, t *token) bool {
	if !hmac.Equal(c.sign(r, t.key), c.mac) {
		return false
	}
	return string(c.room) == r.tokenFields && t.ticket.Group == r.Group && t.ticket.Event == r.No
}
