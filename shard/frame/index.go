package frame

import (
	"bytes"
	"encoding/binary"
	"slices"
	"sort"
)

// Index is a set of hashes that is stored beside an archived value, so that a search need not parse the values that cannot match.
// It stores the low 32 bits of each hash, ascending, in four bytes each, so Has may be true by chance.
type Index []byte

// NewIndex returns the index of some hashes. It sorts them.
func NewIndex(hashes []uint32) Index {
	slices.Sort(hashes)
	hashes = slices.Compact(hashes)
	x := make(Index, 0, 4*len(hashes))
	for _, h := range hashes {
		x = binary.LittleEndian.AppendUint32(x, h)
	}
	return x
}

// Has reports whether a hash may be in the set.
func (x Index) Has(hash uint32) bool {
	at := func(i int) uint32 { return binary.LittleEndian.Uint32(x[4*i:]) }
	i := sort.Search(len(x)/4, func(i int) bool { return at(i) >= hash })
	return i < len(x)/4 && at(i) == hash
}

// Store writes the index to an archive. An empty index is stored as nil.
func (x Index) Store(to Archive) (Stored, error) {
	if len(x) == 0 {
		return nil, nil
	}
	return to.Store(x)
}

// IsIn reports whether stored holds exactly this index. It panics with an *ArchiveError if stored cannot be read.
func (x Index) IsIn(stored Stored, owner string) bool {
	if stored == nil {
		return len(x) == 0
	}
	return bytes.Equal(x, Load(stored, owner))
}
