package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"math"
	"os"
	"slices"

	"github.com/usherhq/usher/raftfsm/disk"
)

// A bbolt file is verified before bbolt maps it. A flipped bit in a page can hide a key, bring back an old page, or crash the
// process, also in bbolt's own Tx.Check. Pages have no checksum, but their ids, offsets and lengths are redundant, so they can be
// checked against each other.
//
// A bbolt file begins with two meta pages, which point to the list of free pages and to a B+ tree of buckets. Each bucket is a B+
// tree of keys and values. An element is the fixed-size record of one key in a page.

// The layout of bbolt's format 2, from its package internal/common.
const (
	boltPageHeader   = 16 // id (8 bytes), kind (2), number of elements (2), number of further pages (4)
	boltElement      = 16 // leaf: flags, offset, key length, value length (4 each); branch: offset (4), key length (4), child (8)
	boltBucketHeader = 16 // root page (8), sequence (8); if the root is 0, the bucket's only page follows
	boltMetaPages    = 2

	boltBranch   = 0x01
	boltLeaf     = 0x02
	boltMetaKind = 0x04
	boltFreelist = 0x10

	boltIsBucket = 1 // the flag of a leaf's element
)

var littleEndian = binary.LittleEndian

type boltSchema map[string]func(key, value []byte) error

func noKeys(key, _ []byte) error { return fmt.Errorf("key %q is unknown", key) }

// boltHeader begins every page. Overflow counts the pages that continue it.
type boltHeader struct {
	ID          uint64
	Kind, Count uint16
	Overflow    uint32
}

// boltMeta is a meta page. Root and Freelist are ids of pages, and Pages is their number.
type boltMeta struct {
	Header                                    boltHeader
	Magic, Version, PageSize, Flags           uint32
	Root, Sequence, Freelist, Pages, Txn, Sum uint64
}

type boltFile struct {
	io.ReaderAt
	meta boltMeta // of the last transaction
	seen []bool   // by page: it is in a tree or in the freelist
}

// verifyBolt returns disk.ErrDamaged for a corrupt file. Nothing may write the file meanwhile.
func verifyBolt(path string, schema boltSchema) error {
	return readBolt(path, func(f *boltFile) error {
		f.seen = make([]bool, f.meta.Pages)
		if err := errors.Join(f.verifyFreelist(), f.verifyBuckets(schema)); err != nil {
			return err
		}

		// A pointer that leads into its own subtree uses no page twice, but leaves some out.
		if i := slices.Index(f.seen[boltMetaPages:], false); i >= 0 {
			return fmt.Errorf("page %d is neither in use nor free", boltMetaPages+i)
		}
		return nil
	})
}

func verifyBoltMeta(path string) error { return readBolt(path, func(*boltFile) error { return nil }) }

// onlyCorruption is for verifying a database that is in use. Verifying opens the file a second time, which fails if the process
// is briefly out of file descriptors. That is no reason to stop writing.
func onlyCorruption(err error) error {
	if errors.Is(err, disk.ErrDamaged) {
		return err
	}
	return nil
}

func readBolt(path string, verify func(*boltFile) error) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	f := &boltFile{ReaderAt: file}
	err = f.readMeta()
	if err == nil {
		err = verify(f)
	}
	if err != nil {
		return disk.Damaged(path, err)
	}
	return nil
}

// readMeta requires both meta pages. bbolt silently does without a corrupt one, and so may undo its last transaction. A power loss
// leaves both intact, since the content of each fits into one sector.
func (f *boltFile) readMeta() error {
	for id := range uint64(boltMetaPages) {
		var m boltMeta
		raw := make([]byte, binary.Size(m))
		// The page size is still 0 when page 0 is read.
		if _, err := f.ReadAt(raw, int64(id)*int64(f.meta.PageSize)); err != nil {
			return err
		}
		_, _ = binary.Decode(raw, littleEndian, &m)
		sum := fnv.New64a()
		sum.Write(raw[boltPageHeader : len(raw)-sum.Size()])
		if m.Sum != sum.Sum64() || m.Header != (boltHeader{ID: id, Kind: boltMetaKind}) {
			return fmt.Errorf("meta page %d fails its checksum", id)
		}
		if m.Txn >= f.meta.Txn {
			f.meta = m
		}
	}
	return nil
}

func (f *boltFile) claim(id uint64) error {
	if id < boltMetaPages || id >= f.meta.Pages || f.seen[id] {
		return fmt.Errorf("page %d does not exist, or is used twice", id)
	}
	f.seen[id] = true
	return nil
}

// splitPage needs at least boltPageHeader bytes.
func splitPage(page []byte) (h boltHeader, body []byte) {
	h = boltHeader{littleEndian.Uint64(page), littleEndian.Uint16(page[8:]), littleEndian.Uint16(page[10:]), littleEndian.Uint32(page[12:])}
	return h, page[boltPageHeader:]
}

func (f *boltFile) readPage(id uint64) ([]byte, error) {
	size := int64(f.meta.PageSize)
	start := make([]byte, boltPageHeader)
	if _, err := f.ReadAt(start, int64(id)*size); err != nil {
		return nil, fmt.Errorf("page %d: %w", id, err)
	}
	h, _ := splitPage(start)
	if h.ID != id {
		return nil, fmt.Errorf("page %d has the number %d", id, h.ID)
	}
	pages := uint64(h.Overflow) + 1
	for i := range pages {
		if err := f.claim(id + i); err != nil {
			return nil, err
		}
	}
	page := make([]byte, int64(pages)*size)
	_, err := f.ReadAt(page, int64(id)*size)
	return page, err
}

func (f *boltFile) verifyFreelist() error {
	page, err := f.readPage(f.meta.Freelist)
	if err != nil {
		return err
	}
	h, ids := splitPage(page)
	count := uint64(h.Count)
	if count == math.MaxUint16 { // a longer list begins with its length
		count = littleEndian.Uint64(ids)
		ids = ids[8:]
	}
	if h.Kind != boltFreelist || count > uint64(len(ids)/8) {
		return errors.New("the list of free pages is not valid")
	}
	for i := range count {
		if err := f.claim(littleEndian.Uint64(ids[8*i:])); err != nil {
			return err
		}
	}
	return nil
}

func (f *boltFile) verifyBuckets(schema boltSchema) error {
	verify := func(name, value []byte) error { return f.verifyBucket(schema, name, value) }
	buckets := boltTree{file: f, flags: boltIsBucket, verify: verify}
	return buckets.walk(f.meta.Root)
}

func (f *boltFile) verifyBucket(schema boltSchema, name, value []byte) error {
	tree := boltTree{file: f, verify: schema[string(name)]}
	if tree.verify == nil {
		return fmt.Errorf("bucket %q is unknown", name)
	}

	// A large bucket has pages of its own, and its value is only a header.
	if len(value) == boltBucketHeader {
		return tree.walk(littleEndian.Uint64(value))
	}

	// A small bucket is stored inline. The header and the id of its only page must be all zeros.
	const pageIDBytes = 8
	hasPage := len(value) >= boltBucketHeader+boltPageHeader
	if hasPage && isZero(value[:boltBucketHeader+pageIDBytes]) {
		return tree.walkPage(value[boltBucketHeader:])
	}
	return fmt.Errorf("bucket %q is not valid", name)
}

type boltTree struct {
	file   *boltFile
	flags  uint32 // of every element of its leaves
	verify func(key, value []byte) error

	leafKey, branchKey []byte // the latest that the walk has passed
}

func (t *boltTree) walk(id uint64) error {
	page, err := t.file.readPage(id)
	if err != nil {
		return err
	}
	return t.walkPage(page)
}

// walkPage relies on how bbolt writes a page: into zeroed memory, first the elements, and then their keys and values without gaps.
func (t *boltTree) walkPage(page []byte) error {
	h, body := splitPage(page)
	next := uint64(h.Count) * boltElement
	hasKnownKind := h.Kind == boltLeaf || h.Kind == boltBranch
	elementsFit := next <= uint64(len(body))
	hasStrayData := h.Count == 0 && !isZero(body)
	if !hasKnownKind || !elementsFit || hasStrayData {
		return fmt.Errorf("the header of page %d is not valid", h.ID)
	}
	for i := range uint64(h.Count) {
		e := decodeBoltEntry(h.Kind, body[i*boltElement:])
		keyEnd := next + uint64(e.keyLen)
		valueEnd := keyEnd + uint64(e.valueLen)
		pointsAtNext := i*boltElement+uint64(e.offset) == next
		hasWrongFlags := h.Kind == boltLeaf && e.flags != t.flags
		if !pointsAtNext || valueEnd > uint64(len(body)) || hasWrongFlags {
			return fmt.Errorf("element %d of page %d is not valid", i, h.ID)
		}
		key := body[next:keyEnd]
		if bytes.Compare(key, t.leafKey) <= 0 || bytes.Compare(key, t.branchKey) < 0 {
			return fmt.Errorf("key %d of page %d is out of order", i, h.ID)
		}

		var err error
		if h.Kind == boltLeaf {
			t.leafKey = key
			err = t.verify(key, body[keyEnd:valueEnd])
		} else {
			t.branchKey = key
			err = t.walk(e.child)
		}
		if err != nil {
			return err
		}
		next = valueEnd
	}
	return nil
}

type boltEntry struct {
	flags, offset, keyLen, valueLen uint32
	child                           uint64
}

func decodeBoltEntry(kind uint16, raw []byte) boltEntry {
	word := func(i int) uint32 { return littleEndian.Uint32(raw[4*i:]) }
	if kind == boltLeaf {
		return boltEntry{flags: word(0), offset: word(1), keyLen: word(2), valueLen: word(3)}
	}
	return boltEntry{offset: word(0), keyLen: word(1), child: littleEndian.Uint64(raw[8:])}
}

func isZero(b []byte) bool { return bytes.Count(b, []byte{0}) == len(b) }
