package queue

import (
	"bytes"
	"crypto/sha256"
	"crypto/subtle"
	"encoding"
	"hash"
)

// signer computes the HMAC-SHA256 (RFC 2104) of tokens with one key of a room. The first half of all these tokens is the same, so it
// is hashed only once. Package hmac cannot resume from there without allocating. TestSignerIsHMAC compares the two.
type signer struct {
	secret      [32]byte // of the room
	key         uint32
	head        []byte // what all tokens begin with; it has no secret
	headPayload []byte // what that encodes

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
	s.headPayload = payload[:len(payload)/3*3] // whole groups of base64
	s.head = tokenEncoding.AppendEncode([]byte(tokenPrefix), s.headPayload)
	// 0x36 and 0x5c are HMAC's ipad and opad.
	s.inner = s.stateAfter(key, 0x36, nil)
	s.afterHead = s.stateAfter(key, 0x36, s.head)
	s.outer = s.stateAfter(key, 0x5c, nil)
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
	return s.finish(s.outer, s.finish(state, text))
}

// finish resumes the hash from a state, and returns the sum after text.
func (s *signer) finish(state, text []byte) []byte {
	if err := s.hash.UnmarshalBinary(state); err != nil {
		panic(err) // the sum would be one without the key
	}
	_, _ = s.hash.Write(text)
	return s.hash.Sum(s.sum[:0])
}
