package machine

import (
	"fmt"
	"strconv"
	"sync"
)

// Digest is a checksum of a group's state: equal states have equal digests. In texts and JSON it is
// written as 16 hexadecimal digits, because JavaScript has no 64-bit integers.
type Digest uint64

func (d Digest) String() string { return fmt.Sprintf("%016x", uint64(d)) }

func (d Digest) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

func (d *Digest) UnmarshalText(text []byte) error {
	n, err := strconv.ParseUint(string(text), 16, 64)
	if err != nil || len(text) != 16 {
		return fmt.Errorf("usher: %q is not a digest, which has 16 hexadecimal digits", text)
	}
	*d = Digest(n)
	return nil
}

// NotedDigest is a replica's digest right after it applied the entry at Index, which had a shard.Checksum command.
type NotedDigest struct {
	Index  uint64 `json:"index"`
	Digest Digest `json:"digest"`
}

// DigestsKept is how many digests a replica keeps. The leader asks for the digest at one entry, and the replica may have noted
// newer ones by then.
const DigestsKept = 4

// DigestNotes holds the newest digests of a replica, oldest first, for the leader to compare. It has its own mutex, so that
// readers do not wait for the state machine.
type DigestNotes struct {
	mu   sync.Mutex
	list []NotedDigest
}

// Add records a digest, and keeps at most DigestsKept.
func (n *DigestNotes) Add(index, digest uint64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.list) == DigestsKept {
		n.list = append(n.list[:0], n.list[1:]...)
	}
	n.list = append(n.list, NotedDigest{index, Digest(digest)})
}

// Forget removes all digests, after a restore.
func (n *DigestNotes) Forget() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.list = nil
}

// At returns the digest recorded at an entry, if any.
func (n *DigestNotes) At(index uint64) (Digest, bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, d := range n.list {
		if d.Index == index {
			return d.Digest, true
		}
	}
	return 0, false
}

// Newest returns the last recorded digest, if any.
func (n *DigestNotes) Newest() (NotedDigest, bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.list) == 0 {
		return NotedDigest{}, false
	}
	return n.list[len(n.list)-1], true
}

// HexDigest returns a digest as 16 hexadecimal digits.
func HexDigest(d uint64) string { return Digest(d).String() }
