package queue

import (
	"bytes"
	"crypto/sha256"
	"crypto/subtle"
	"encoding"
	"hash"
)

// This file makes the signatures of admission tokens cheap. An HMAC is two hashes: H(key^outerPad, H(key^innerPad, text)). A signer
// saves the state of SHA-256 after each constant prefix, and resumes from there for each token.

// The bytes with which HMAC pads the key for its two hashes: ipad and opad in RFC 2104.
const (
	innerPad = 0x36
	outerPad = 0x5c
)

// signer computes the HMAC-SHA256 (RFC 2104) of tokens with one key of a room. The first half of all these tokens is the same, so it
// is hashed only once. Package hmac cannot resume from there without allocating. TestSignerIsHMAC compares the two.
type signer struct {
	secret      [32]byte // of the room
	key         uint32   // the number of the room's signing key
	head        []byte   // the text that all tokens of this key begin with; it is not secret
	headPayload []byte   // the bytes of the payload that head encodes in base64

	hash                    resumable
	inner, afterHead, outer []byte            // states of hash: after the inner key, after that and head, and after the outer key
	sum                     [sha256.Size]byte // the buffer for results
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

// stateAfter returns the hash's state after a padded key, which is at most one block, and a text.
func (s *signer) stateAfter(key []byte, pad byte, text []byte) []byte {
	block := bytes.Repeat([]byte{pad}, sha256.BlockSize)
	subtle.XORBytes(block, block, key)
	s.hash.Reset()
	_, _ = s.hash.Write(append(block, text...))
	state, _ := s.hash.MarshalBinary()
	return state
}

// sign returns the HMAC of any text. It is valid until the next call.
func (s *signer) sign(text []byte) []byte {
	state := s.inner
	if rest, ok := bytes.CutPrefix(text, s.head); ok {
		state = s.afterHead
		text = rest
	}
	innerSum := s.finish(state, text)
	return s.finish(s.outer, innerSum)
}

// finish resumes the hash from a state, and returns the sum after text.
func (s *signer) finish(state, text []byte) []byte {
	if err := s.hash.UnmarshalBinary(state); err != nil {
		panic(err) // going on would return a hash that does not depend on the key
	}
	_, _ = s.hash.Write(text)
	return s.hash.Sum(s.sum[:0])
}
