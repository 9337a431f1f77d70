//go:build linux

package kernel

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"syscall"
)

// A power loss rebuilds the disk from one possible listing of each directory, with some unsynced sectors of each file reverted.

// directory holds the listings that a power loss can leave a directory with, besides the current one. Each directory loses its changes
// independently of the others. Within one directory, a change survives only if all earlier changes do.
type directory struct {
	fd       int       // keeps the inode's number from being used again
	versions []listing // as of the last fsync, then some later ones
}

type listing []entry

type entry struct {
	name  string
	inode inode
	isDir bool
}

// attic returns the path of the extra hard link that each listed file gets, so that a power loss can undo its removal.
func (d *Disk) attic(file inode) string { return fmt.Sprintf("%s.attic/%d", d.Dir, file) }

// directory returns the record of path, or nil if path does not exist. A directory that was never synced may be empty after a
// power loss.
func (d *Disk) directory(path string) *directory {
	var st syscall.Stat_t
	if syscall.Stat(path, &st) != nil {
		return nil
	}
	if d.dirs[st.Ino] == nil {
		fd, err := syscall.Open(path, syscall.O_RDONLY, 0)
		must(err)
		d.dirs[st.Ino] = &directory{fd: fd, versions: []listing{nil}}
	}
	return d.dirs[st.Ino]
}

func (d *Disk) list(dir *directory) (l listing) {
	entries, _ := os.ReadDir(pathOf(dir.fd)) // a removed directory is empty
	for _, e := range entries {
		path := filepath.Join(pathOf(dir.fd), e.Name())
		var st syscall.Stat_t
		must(syscall.Lstat(path, &st))
		if e.IsDir() {
			d.directory(path)
		} else if !d.kept[st.Ino] {
			d.kept[st.Ino] = true
			must(os.Link(path, d.attic(st.Ino)))
		}
		l = append(l, entry{e.Name(), st.Ino, e.IsDir()})
	}
	return l
}

// noteNames records a listing that a power loss can leave, before a name is removed or replaced. To save time it does so for only
// one call in eight.
func (d *Disk) noteNames(path string) {
	if !OneIn(8) {
		return
	}
	if dir := d.directory(path); dir != nil {
		dir.versions = append(dir.versions, d.list(dir))
	}
}

func (d *Disk) syncNames(path string) {
	dir := d.directory(path)
	dir.versions = []listing{d.list(dir)}
}

// losePower replaces the files by what has survived, all of which is then durable.
func (d *Disk) losePower() {
	rebuilt := d.Dir + ".rebuilt"
	d.rebuild(d.directory(d.Dir), rebuilt, d.Dir)
	d.forget()
	must(errors.Join(os.RemoveAll(d.Dir), os.Rename(rebuilt, d.Dir)))
	must(filepath.WalkDir(d.Dir, func(path string, e fs.DirEntry, err error) error {
		if err == nil && e.IsDir() {
			d.syncNames(path)
		}
		return err
	}))
}

func (d *Disk) forget() {
	for _, dir := range d.dirs {
		must(syscall.Close(dir.fd))
	}
	d.files = map[inode]*unsynced{}
	d.dirs = map[inode]*directory{}
	d.kept = map[inode]bool{}
	attic := filepath.Dir(d.attic(0))
	must(errors.Join(os.RemoveAll(attic), os.Mkdir(attic, 0o700)))
}

// rebuild creates a version of a directory at the path to. name is its path in the trace.
func (d *Disk) rebuild(dir *directory, to, name string) {
	now := d.list(dir)
	candidates := []listing{dir.versions[0], dir.versions[rand.N(len(dir.versions))], now}
	version := candidates[rand.N(3)]
	if !slices.Equal(version, now) {
		Counters["lost directory change"]++
		Trace("disk: %s is left with %q instead of %q", name, version.names(), now.names())
	}

	must(os.Mkdir(to, 0o700))
	for _, e := range version {
		path := filepath.Join(to, e.name)
		if e.isDir {
			d.rebuild(d.dirs[e.inode], path, filepath.Join(name, e.name))
			continue
		}
		must(os.Link(d.attic(e.inode), path))
		if u := d.files[e.inode]; u != nil {
			u.revert(path, filepath.Join(name, e.name))
			delete(d.files, e.inode) // it may have a second name
		}
	}
}

func (l listing) names() (all []string) {
	for _, e := range l {
		all = append(all, e.name)
	}
	return all
}

// revert loses none, some or all of a file's unsynced sectors, and always those whose fsync has failed.
func (u *unsynced) revert(path, name string) {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	must(err)
	// Each unsynced change is lost never (0), half of the time (1) or always (2).
	size := stat(int(f.Fd())).Size
	severity := rand.N(3)
	drawLoss := func() bool { return rand.N(2) < severity }
	lost := 0
	for _, at := range slices.Sorted(maps.Keys(u.sectors)) {
		if drawLoss() || u.lost[at] {
			_, err = f.WriteAt(u.sectors[at], at)
			must(err)
			lost++
		}
	}
	if drawLoss() {
		size = u.size
	}
	must(errors.Join(f.Truncate(size), f.Close()))
	switch {
	case lost == 0:
		return
	case lost == len(u.sectors):
		Counters["lost write"]++
	default:
		Counters["torn write"]++
	}
	Trace("disk: %s loses %d of %d unsynced sectors", name, lost, len(u.sectors))
}
