package queue

import (
	"bytes"
	"crypto/sha256"
	"crypto/subtle"
	"encoding"
	"hash"
)

// These are ipad and opad of RFC 2104.
const (
	innerPad = 0x36
	outerPad = 0x5c
)

// signer computes the HMAC-SHA256 (RFC 2104) of tokens with one key of a room. The first half of all these tokens is the same, so
// signer resumes from the hash's state after it, which package hmac cannot do without allocating. TestSignerIsHMAC compares the
// two.
type signer struct {
	secret      [32]byte // of the room
	key         uint32
	head        []byte // the text that all tokens of this key begin with; it is not secret
	headPayload []byte // the bytes of the payload that head encodes in base64

	hash                    resumable
	inner, afterHead, outer []byte // states of hash: after the inner key, after that and head, and after the outer key
	sum                     [sha256.Size]byte
}

// resumable is what sha256.New returns. Its methods fail only for a state that it has not written.
type resumable interface {
	hash.Hash
	encoding.BinaryMarshaler
	encoding.BinaryUnmarshaler
}

func newSigner(r *Room, keyNo uint32) *signer {
	s := &signer{secret: r.secret, key: keyNo, hash: sha256.New().(resumable)}
	key := r.Key(keyNo)
	payload := r.beginPayload(nil, keyNo)
	s.headPayload = payload[:len(payload)/3*3] // base64 encodes 3 bytes at a time, so the rest depends on what follows
	s.head = tokenEncoding.AppendEncode([]byte(tokenPrefix), s.headPayload)

	s.inner = s.stateAfter(key, innerPad, nil)
	s.afterHead = s.stateAfter(key, innerPad, s.head)
	s.outer = s.stateAfter(key, outerPad, nil)
	return s
}

// stateAfter returns the hash's state after a padded key of at most one block, and a text.
func (s *signer) stateAfter(key []byte, pad byte, text []byte) []byte {
	block := bytes.Repeat([]byte{pad}, sha256.BlockSize)
	subtle.XORBytes(block, block, key)
	s.hash.Reset()
	_, _ = s.hash.Write(append(block, text...))
	state, _ := s.hash.MarshalBinary()
	return state
}

// sign returns an HMAC that is valid until the next call.
func (s *signer) sign(text []byte) []byte {
	state := s.inner
	if rest, ok := bytes.CutPrefix(text, s.head); ok {
		state = s.afterHead
		text = rest
	}
	innerSum := s.finish(state, text)
	return s.finish(s.outer, innerSum)
}

func (s *signer) finish(state, text []byte) []byte {
	if err := s.hash.UnmarshalBinary(state); err != nil {
		panic(err) // going on would return a hash that does not depend on the key
	}
	_, _ = s.hash.Write(text)
	return s.hash.Sum(s.sum[:0])
}
