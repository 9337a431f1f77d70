package store

import (
	"bytes"
	"errors"

	"github.com/hashicorp/raft"
)

// The keys under which hashicorp/raft stores its current term and its last vote.
const (
	TermKey          = "CurrentTerm"
	voteTermKey      = "LastVoteTerm"
	voteCandidateKey = "LastVoteCand"
)

// nobody is a candidate that no node's address equals.
var nobody = []byte{0}

// atomicVotes makes a vote one write. Raft writes the term and then the candidate, so a crash in between gives the new
// term's vote to the candidate of an earlier term, whose log is then not checked (hashicorp/raft#661).
//
// Only the term is durable here, which is enough never to vote twice in it. The candidate serves only to repeat a vote that
// is requested again, so it stays in memory, and after a restart all requests of that term are refused. A stored candidate is
// never believed, since an older release may have left it torn. It is overwritten with nobody before the first vote, which
// keeps the store safe for a rollback to such a release.
//
// Raft calls it from its main goroutine.
type atomicVotes struct {
	raft.StableStore
	cleared   bool   // the stored candidate is nobody
	candidate []byte // of the stored term; nil if it is unknown
}

// SetUint64 durably stores a number. The term of a new vote also resets the candidate.
func (v *atomicVotes) SetUint64(key []byte, val uint64) error {
	if string(key) == voteTermKey {
		if !v.cleared {
			if err := v.StableStore.Set([]byte(voteCandidateKey), nobody); err != nil {
				return err
			}
		}
		v.cleared = true
		v.candidate = nil
	}
	return v.StableStore.SetUint64(key, val)
}

// Set durably stores any value but the candidate.
func (v *atomicVotes) Set(key, val []byte) error {
	if string(key) != voteCandidateKey {
		return v.StableStore.Set(key, val)
	}
	v.candidate = bytes.Clone(val)
	return nil
}

// Get returns a value. A corrupt stored candidate is still an error, since the term shares its file.
func (v *atomicVotes) Get(key []byte) ([]byte, error) {
	val, err := v.StableStore.Get(key)
	switch {
	case string(key) != voteCandidateKey, err != nil && !errors.Is(err, ErrNotFound):
		return val, err
	case v.candidate == nil:
		return nobody, nil
	}
	return v.candidate, nil
}
