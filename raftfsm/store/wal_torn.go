package store

import (
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"

	"github.com/usherhq/usher/raftfsm/disk"
)

// tornDirName is the directory beside the segments that has a copy of each dropped append. If a disk loses a synced
// sector in a power loss, the copy is the only evidence.
const tornDirName = "torn"

// dropTorn moves the torn append that begins at start from the segment at path to a file of its own, whose path it returns.
func dropTorn(path string, data []byte, start int) (kept string, err error) {
	torn := data[start:]
	dir := filepath.Join(filepath.Dir(path), tornDirName)

	// The checksum tells apart the appends that were torn at one offset.
	kept = filepath.Join(dir, fmt.Sprintf("%s.%d.%08x", filepath.Base(path), start, crc32.Checksum(torn, crcTable)))
	if err := disk.MakeDir(dir); err != nil {
		return "", err
	}
	const durable = true
	if err := disk.ReplaceFile(kept, torn, durable); err != nil {
		return "", err
	}
	return kept, eraseTorn(path, start, len(data))
}

// eraseTorn durably overwrites a torn append with zeros. raft-wal (v0.4.0 to v0.4.2) would leave it, and later read its remains as
// frames. Worse, the torn append may include the index that ends a full segment. The library would then treat the segment as
// complete, and lose entries that were acknowledged earlier.
func eraseTorn(path string, start, end int) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(make([]byte, end-start), int64(start))
	return errors.Join(err, f.Sync(), f.Close())
}

// removeTorn durably removes the copies of torn appends from a log's directory.
func removeTorn(walDir string) error {
	dir := filepath.Join(walDir, tornDirName)
	if exists, err := disk.Exists(dir); !exists {
		return err
	}
	return errors.Join(os.RemoveAll(dir), disk.SyncDir(walDir))
}
