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

// An admission token is "ua1.", its payload and its HMAC-SHA256, as docs/reference/waiting-room.md describes. The payload is JSON
// that is always spelled the same way, so that it can be read without a JSON decoder:
//
//	{"v":1,"k":KEY,"g":GROUP,"r":ROOM,"epoch":"HEX","room":"ID","t":"TICKET","e":"ENTRANT","exp":SECONDS}
//
// The entrant is a hash of the holder, so requests must name the holder too. exp is for shops that verify tokens themselves:
// Usher asks the waiting room.

const (
	tokenPrefix = "ua1."
	maxTokenLen = 1024
)

// tokenEncoding accepts only one spelling of the same bytes.
var tokenEncoding = base64.RawURLEncoding.Strict()

// Token returns the admission token of queue ticket n, valid until a time in unix ms. Tokens name no algorithm: it is always
// HMAC-SHA256.
func (r *Room) Token(keyNo, n uint32, entrant [16]byte, until int64) string {
	c := codecs.Get().(*codec)
	defer codecs.Put(c)

	p := r.beginPayload(c.payload[:0], keyNo)
	p = append(p, r.TicketID(n)...)
	p = append(p, `","e":"`...)
	p = hex.AppendEncode(p, entrant[:])
	p = append(p, `","exp":`...)
	p = strconv.AppendInt(p, until/1000, 10)
	c.payload = append(p, '}')

	c.signed = tokenEncoding.AppendEncode(append(c.signed[:0], tokenPrefix...), c.payload)
	return string(c.signed) + "." + tokenEncoding.EncodeToString(c.sign(r, keyNo))
}

func (r *Room) beginPayload(p []byte, keyNo uint32) []byte {
	return append(strconv.AppendUint(append(p, `{"v":1,"k":`...), uint64(keyNo), 10), r.tokenFields...)
}

// Key returns the room's signing key with a number, from 1.
func (r *Room) Key(no uint32) []byte {
	h := hmac.New(sha256.New, r.secret[:])
	_, _ = h.Write(binary.BigEndian.AppendUint32([]byte("usher admission key"), no))
	return h.Sum(nil)
}

type token struct {
	key     uint32
	ticket  publicid.ID
	entrant [16]byte
}

// codec holds the buffers for making or reading one token, and cached signers, since setting up a key takes longer than signing.
// Verifying a token is then so cheap that tokens need no cache.
type codec struct {
	signed  []byte // the token up to its last dot
	payload []byte
	room    []byte // the fields of the payload that are the same in all tokens of a room
	mac     []byte
	signers [64]*signer // by room and key
	last    *signer     // the one that was used last; may be nil
}

var codecs = sync.Pool{New: func() any { return new(codec) }}

// sign returns the HMAC of c.signed. It is valid until the next call.
func (c *codec) sign(r *Room, keyNo uint32) []byte {
	// Other rooms and keys may share the slot.
	slot := (uint32(r.secret[0]) + keyNo) % uint32(len(c.signers))
	if cached := c.signers[slot]; cached == nil || cached.key != keyNo || cached.secret != r.secret {
		c.signers[slot] = newSigner(r, keyNo)
	}
	c.last = c.signers[slot]
	return c.last.sign(c.signed)
}

// parse does not verify the token.
func (c *codec) parse(text string) (t token, ok bool) {
	// The base64 decoder ignores line breaks, but they cannot slip through: a break in the payload changes the signed text, and a
	// break in the signature changes its length.
	dot := strings.LastIndexByte(text, '.')
	hasPayload := strings.HasPrefix(text, tokenPrefix) && dot >= len(tokenPrefix)
	macFits := len(text)-dot-1 == tokenEncoding.EncodedLen(sha256.Size)
	if len(text) > maxTokenLen || !hasPayload || !macFits {
		return t, false
	}

	all := append(c.signed[:0], text...)
	c.signed = all[:dot]
	var err error
	c.mac, err = tokenEncoding.AppendDecode(c.mac[:0], all[dot+1:])
	if err != nil {
		return t, false
	}

	// If the payload begins like the tokens of the last signer, that beginning is decoded already.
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

func (c *codec) parsePayload() (t token, ok bool) {
	// The entrant and the ticket have fixed lengths, and are found by counting back from the comma before "exp".
	rest, ok := bytes.CutPrefix(c.payload, []byte(`{"v":1,"k":`))
	keyEnd := bytes.IndexByte(rest, ',')
	entrantEnd := bytes.LastIndexByte(rest, ',') - len(`"`)
	entrantStart := entrantEnd - hex.EncodedLen(len(t.entrant))
	ticketStart := entrantStart - len(`","e":"`) - publicid.Len
	if !ok || keyEnd < 0 || ticketStart < keyEnd {
		return t, false
	}

	key, keyErr := strconv.ParseUint(string(rest[:keyEnd]), 10, 32)
	_, entrantErr := hex.Decode(t.entrant[:], rest[entrantStart:entrantEnd])
	t.key = uint32(key)
	c.room = rest[keyEnd:ticketStart]
	t.ticket, ok = publicid.Parse(publicid.QueueTicket, string(rest[ticketStart:][:publicid.Len]))
	return t, ok && keyErr == nil && entrantErr == nil
}

// signedBy reports whether the room has signed the token that parse has just returned.
func (c *codec) signedBy(r *Room, t *token) bool {
	if !hmac.Equal(c.sign(r, t.key), c.mac) {
		return false
	}
	return string(c.room) == r.tokenFields && t.ticket.Group == r.Group && t.ticket.Event == r.No
}
