package erasures

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"hash"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/group"
)

// key is the cluster's secret for everything that an erasure stores about a person.
type key [32]byte

// sum returns an HMAC. purpose keeps different uses apart.
func (k key) sum(purpose string, pieces ...string) [32]byte {
	h := hmac.New(sha256.New, k[:])
	h.Write([]byte(strings.Join(append([]string{purpose}, pieces...), "\x00")))
	return [32]byte(h.Sum(nil))
}

func (k key) id() [8]byte {
	sum := k.sum("id")
	return [8]byte(sum[:])
}

// keyOfEvent derives a key from an event's secret. A cluster uses its oldest event.
func keyOfEvent(p *directory.Placement) key { return key(p.Create.Secret).sum("erasure key") }

// subject recognizes the person of one erasure by a keyed hash, because the erasure must not store the holder id or address that
// it removes. Use it from one goroutine.
type subject struct {
	*directory.ErasureSpec
	hashes, pseudonyms hash.Hash // keyed for this erasure alone, so that two erasures of one person look unrelated
	buf                [32]byte
	guestIDs           map[string]bool // the person's holder ids as a guest, at the venues in scope
}

func newSubject(k key, e *directory.ErasureSpec) *subject {
	hashes, pseudonyms := k.sum("subject", string(e.ID[:])), k.sum("pseudonym", string(e.ID[:]))
	return &subject{ErasureSpec: e, guestIDs: map[string]bool{}, hashes: hmac.New(sha256.New, hashes[:]), pseudonyms: hmac.New(sha256.New, pseudonyms[:])}
}

func (s *subject) addVenue(venue string) {
	if s.Guest != [32]byte{} {
		s.guestIDs[guests.HolderAt(s.Guest, venue)] = true
	}
}

func isAddress(text []byte) bool { return bytes.IndexByte(text, '@') > 0 }

// digest ignores the case of e-mail addresses. The result is valid until the next call.
func (s *subject) digest(h hash.Hash, text []byte) []byte {
	if isAddress(text) {
		text = bytes.ToLower(text)
	}
	h.Reset()
	h.Write(text)
	return h.Sum(s.buf[:0])
}

func (s *subject) hash(text []byte) [16]byte { return [16]byte(s.digest(s.hashes, text)) }

// is reports whether a text is the holder id or the e-mail address to erase.
func (s *subject) is(text []byte) bool {
	switch s.Kind {
	case directory.OfHolder:
		return len(text) > 0 && s.hash(text) == s.Subject
	case directory.OfEmail:
		return isAddress(text) && s.hash(text) == s.Subject
	}
	return false
}

// owns reports whether a record of an event in scope is to be erased. email is its order's, if any.
func (s *subject) owns(holder []byte, email string) bool {
	if s.Kind == directory.OfEvent {
		return true
	}
	if s.is(holder) || s.guestIDs[string(holder)] {
		return true
	}
	return s.Kind == directory.OfEmail && s.is([]byte(email))
}

// isMentioned reports whether the subject is an e-mail address that occurs in a text, a path or JSON. Other holder ids can be as
// short as "1", so they are not searched for.
func (s *subject) isMentioned(text []byte) bool {
	if !isAddress(text) {
		return false
	}
	for word := range bytes.FieldsFuncSeq(text, func(r rune) bool { return r <= ' ' || strings.ContainsRune(`"<>()[]{},;:/\?&=`, r) }) {
		word = bytes.Trim(word, ".!'")
		if isAddress(word) && s.is(word) {
			return true
		}
	}
	return false
}

// pseudonym returns what replaces a holder id. All records of a holder get the same one.
func (s *subject) pseudonym(holder []byte) group.Pseudonym {
	if p, erased := group.PseudonymOf(holder); erased {
		return p
	}
	return group.Pseudonym(s.digest(s.pseudonyms, holder))
}

func isErased(holder []byte) bool {
	_, erased := group.PseudonymOf(holder)
	return erased
}
