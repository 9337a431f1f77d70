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
// atomicVotes stores only the term of a vote, which is enough never to vote twice in that term. Raft needs the candidate only to
// repeat its vote when the same candidate asks again. So the candidate stays in memory, and after a restart all requests for a vote
// in that term are refused.
//
// An older release did store the candidate, and may have left one that belongs to another term. Such a candidate is never used. It
// is overwritten with nobody before the first vote, which keeps the store safe for a rollback to that release.
//
// Raft calls it from its main goroutine.
type atomicVotes struct {
	raft.StableStore
	cleared   bool   // the stored candidate is nobody
	candidate []byte // of the stored term; nil if it is unknown
}

// SetUint64 resets the candidate when it stores the term of a new vote.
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

func (v *atomicVotes) Set(key, val []byte) error {
	if string(key) != voteCandidateKey {
		return v.StableStore.Set(key, val)
	}
	v.candidate = bytes.Clone(val)
	return nil
}

// Get returns the candidate from memory. It still reads the stored one and reports any error but ErrNotFound, because corruption
// there may also affect the term in the same file.
func (v *atomicVotes) Get(key []byte) ([]byte, error) {
	val, err := v.StableStore.Get(key)
	if string(key) != voteCandidateKey {
		return val, err
	}
	if err != nil && !errors.Is(err, ErrNotFound) {
		return val, err
	}
	if v.candidate == nil {
		return nobody, nil
	}
	return v.candidate, nil
}
