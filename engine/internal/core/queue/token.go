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

// Token returns the admission token of a queue ticket, valid until a time in unix ms. Tokens do not
// name an algorithm; it is always HMAC-SHA256.
func (r *Room) Token(keyNo, n uint32, entrant [16]byte, until int64) string {
	c := codecs.Get().(*codec)
	defer codecs.Put(c)

	// Write the payload, encode it after the prefix, and append the signature.
	p := append(r.beginPayload(c.payload[:0], keyNo), r.TicketID(n)...)
	p = hex.AppendEncode(append(p, `","e":"`...), entrant[:])
	c.payload = append(strconv.AppendInt(append(p, `","exp":`...), until/1000, 10), '}')
	c.signed = tokenEncoding.AppendEncode(append(c.signed[:0], tokenPrefix...), c.payload)
	return string(c.signed) + "." + tokenEncoding.EncodeToString(c.sign(r, keyNo))
}

// beginPayload appends what all of the room's payloads with a key begin with.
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
	s := &c.signers[(uint32(r.secret[0])+keyNo)%uint32(len(c.signers))]
	if *s == nil || (*s).key != keyNo || (*s).secret != r.secret {
		*s = newSigner(r, keyNo)
	}
	c.last = *s
	return c.last.sign(c.signed)
}

// parse reads a token without verifying it. ok is false if it is malformed.
func (c *codec) parse(text string) (t token, ok bool) {
	// Check the outer form. The decoder would ignore line breaks. In the payload they change what is signed; after it, the length.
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

	// Find the fields. The key comes first, and the ticket and the entrant have fixed lengths before the last comma.
	rest, ok := bytes.CutPrefix(c.payload, []byte(`{"v":1,"k":`))
	keyEnd := bytes.IndexByte(rest, ',')
	entrantEnd := bytes.LastIndexByte(rest, ',') - 1
	entrant := entrantEnd - hex.EncodedLen(len(t.entrant))
	ticket := entrant - len(`","e":"`) - publicid.Len
	if !ok || keyEnd < 0 || ticket < keyEnd {
		return t, false
	}

	key, keyErr := strconv.ParseUint(string(rest[:keyEnd]), 10, 32)
	_, err = hex.Decode(t.entrant[:], rest[entrant:entrantEnd])
	t.key = uint32(key)
	c.room = rest[keyEnd:ticket]
	t.ticket, ok = publicid.Parse(publicid.QueueTicket, string(rest[ticket:][:publicid.Len]))
	return t, ok && keyErr == nil && err == nil
}

// signedBy reports whether one of the room's keys has signed the token that parse has just returned.
func (c *codec) signedBy(r *Room, t *token) bool {
	return hmac.Equal(c.sign(r, t.key), c.mac) && string(c.room) == r.tokenFields &&
		t.ticket.Group == r.Group && t.ticket.Event == r.No && t.ticket.MadeWith(&r.tickets)
}
