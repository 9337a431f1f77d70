//go:build linux

package main

import (
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/proptest/sim/internal/plan"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/store"
)

// writeKinds are patterns for a system call and its file. They target writes that a purely random fault would rarely hit.
var writeKinds = []string{
	`.`, `^write .*(\.wal|log\.db)`, `^(open|allocate|truncate) .*(\.wal|\.db)`, `wal-meta\.db`, `stable\.db`,
	`/snapshots/`, `meta\.json`, `/archive`,
}

func (n *node) fillInWrite(d time.Duration) {
	kind := func() string { return writeKinds[rand.N(len(writeKinds))] }
	n.fillAt(kind()+"|"+kind(), "full disk in a chosen write")
	time.Sleep(d)
	n.Disk.FillsAt = nil
}

// fillAt makes one of the next calls that match a pattern find the disk full. Half of the time, only that call fails.
func (n *node) fillAt(pattern, counter string) {
	calls := regexp.MustCompile(pattern)
	n.Disk.FillsAt = func(call string) bool {
		if !calls.MatchString(call) || kernel.OneIn(4) {
			return false
		}
		note("the disk of %s is full at: %s", n.Name, call)
		count(counter)
		n.Disk.FillsAt = nil
		if kernel.OneIn(2) {
			n.fill(kernel.Between(0, 50*time.Millisecond))
		}
		return true
	}
}

func (n *node) fill(d time.Duration) { n.Disk.FullUntil = max(n.Disk.FullUntil, kernel.Now()+d) }

// fillInTruncation isolates a leader for d, so that it has entries that its successor lacks. Its disk fills up while it removes them.
// It is killed a little later, because only a start reads the whole log.
func (n *node) fillInTruncation(d time.Duration) {
	n.harmNetwork(plan.Fault{Kind: plan.Isolate, For: d})
	truncates := make(chan struct{}, 1)
	n.onTruncate = func(group int) {
		n.onTruncate = nil
		n.fillAt(store.GroupDir("", group)+`/(wal/|log\.db)`, "full disk in a truncation")
		truncates <- struct{}{}
	}
	select {
	case <-truncates:
		time.Sleep(500 * time.Millisecond)
		n.Disk.FillsAt = nil
		n.killFor(0)
	case <-time.After(6 * time.Second): // it had no such entries
		n.onTruncate = nil
	}
}

// flipAnyBit flips a bit in one of the node's files, including its unlinked archives of evicted events. A small file is as likely
// as a large one.
func (n *node) flipAnyBit() {
	files := filesBelow(n.Disk.Dir)
	var archives []string
	if n.running() != nil {
		archives = n.process.Unlinked()
	}
	if len(archives) > 0 && kernel.OneIn(3) { // few runs have an archive
		files = nil
	}
	files = append(files, archives...)
	for _, i := range rand.Perm(len(files)) {
		data, err := os.ReadFile(files[i])
		must(err)
		used := usedOffsets(data)
		if len(used) == 0 {
			continue
		}
		name := files[i]
		if slices.Contains(archives, name) {
			name = "an archive of " + n.Name
		}
		n.flip(files[i], name, used[rand.N(len(used))], rand.N(8))
		return
	}
}

// usedOffsets guesses which bytes are in use, since most of a preallocated file is zeros.
func usedOffsets(data []byte) (used []int) {
	var previous byte
	for at, b := range data {
		if b != 0 || previous != 0 {
			used = append(used, at)
		}
		previous = b
	}
	return used
}

// snapshotNumbers match numbers in a snapshot's meta.json. Each match ends with the number's last digit.
var snapshotNumbers = []*regexp.Regexp{regexp.MustCompile(`"Index":\d+`), regexp.MustCompile(`":\d+`)}

// flipSnapshotNumber flips a low bit of a number in a snapshot's meta.json, which mostly remains valid JSON.
func (n *node) flipSnapshotNumber() {
	for _, group := range rand.Perm(script.Groups + 1) {
		dirs, err := store.SnapshotDirs(store.GroupDir(n.dataDir(), group))
		must(err)
		if len(dirs) == 0 {
			continue
		}
		path := filepath.Join(dirs[0], "meta.json")
		data, err := os.ReadFile(path)
		must(err)
		if numbers := snapshotNumbers[rand.N(len(snapshotNumbers))].FindAllIndex(data, -1); len(numbers) > 0 {
			count("snapshot's number flipped")
			lastDigit := numbers[rand.N(len(numbers))][1] - 1
			lowBit := rand.N(3)
			n.flip(path, path, lastDigit, lowBit)
			return
		}
	}
}

func (n *node) flip(path, name string, at, bit int) {
	note("a bit flips in byte %d of %s", at, name)
	n.flippedUnder = n.process
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	must(err)
	b := make([]byte, 1)
	_, err = f.ReadAt(b, int64(at))
	must(err)
	b[0] ^= 1 << bit
	_, err = f.WriteAt(b, int64(at))
	must(err)
	must(f.Close())
}

// filesBelow returns the paths of a node's files, except the lock file, which has the real process's id.
func filesBelow(dir string) (files []string) {
	must(filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() && e.Name() != disk.LockFile {
			files = append(files, path)
		}
		if errors.Is(err, fs.ErrNotExist) { // in a process, other goroutines run meanwhile
			return nil
		}
		return err
	}))
	return files
}
