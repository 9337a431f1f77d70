//go:build linux

package kernel

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

const sectorSize = 512

// Disk simulates a disk with a directory of real files, so that bbolt can map them. The files stand for the page cache. Before a
// system call changes a file, Disk saves the sectors that it overwrites. An fsync drops the saved sectors, and a power loss may
// bring them back.
type Disk struct {
	Dir      string
	SyncTime time.Duration // about how long an fsync takes

	Delay      time.Duration // added to each fsync
	HangsUntil time.Duration // no fsync ends before this time
	FullUntil  time.Duration // each call that needs space fails before this time
	SyncFails  bool          // as in Linux, the writes then stay in the page cache, and no later fsync stores them
	OnSync     func()        // called during each fsync, outside the process; it may kill the process
	// FillsAt is called outside the process for each call that needs space, such as "write n1/data/LOCK". True makes that call fail.
	FillsAt func(call string) bool

	files  map[inode]*unsynced
	dirs   map[inode]*directory
	caller *Process
	kept   map[inode]bool // the files with an extra hard link, so that a power loss can undo their removal
}

type inode = uint64

// unsynced records a file's durable state, where that differs from the page cache.
type unsynced struct {
	writer  *Process         // of the first unsynced write
	size    int64            // the durable size
	sectors map[int64][]byte // the durable content of each overwritten sector, by offset
	lost    map[int64]bool   // the sectors whose fsync has failed
}

func NewDisk(dir string, syncTime time.Duration) *Disk {
	d := &Disk{Dir: dir, SyncTime: syncTime}
	d.Wipe()
	return d
}

// Wipe deletes all files. No process may use the disk.
func (d *Disk) Wipe() {
	outside(func() {
		d.forget()
		must(os.RemoveAll(d.Dir))
		must(os.Mkdir(d.Dir, 0o700))
	})
}

// Inherited reports whether a file has unsynced writes of a process that has died.
func (d *Disk) Inherited(path string) bool {
	var st syscall.Stat_t
	if syscall.Stat(path, &st) != nil {
		return false
	}
	u := d.files[st.Ino]
	return u != nil && u.writer.Dead() && len(u.sectors) > 0
}

// onFileCall sees each system call that changes a file, and may replace it, with the result err. The file is path or, if that is
// empty, fd. n is a length. off is the flags for "open", the new size for "truncate", and otherwise the offset, which is negative
// for the current one.
func onFileCall(op string, fd int, path string, off, n int64) (replaced bool, err error) {
	p := current()
	d := p.Host.Disk
	opensWithoutChange := op == "open" && off&(syscall.O_CREAT|syscall.O_TRUNC) == 0
	switch {
	case d == nil || opensWithoutChange:
		return false, nil
	case op == "lock": // always succeeds, because a dead process never closes its files and would keep its locks
		return true, nil
	case op == "sync":
		err = d.sync(fd)
		replaced = true
	default:
		if path != "" && fd != unix.AT_FDCWD {
			path = filepath.Join(pathOf(fd), path)
		}
		d.caller = p
		outside(func() { replaced, err = d.change(op, fd, path, off, n) })
	}
	p.DiskFailed = p.DiskFailed || err != nil
	return replaced, err
}

func pathOf(fd int) string { return fmt.Sprint("/proc/self/fd/", fd) }

func (d *Disk) change(op string, fd int, path string, off, n int64) (replaced bool, err error) {
	switch {
	case d.isFullFor(op, fd, path, off):
		return true, syscall.ENOSPC
	// fadvise drops the file from the page cache.
	case op == "evict":
		d.evict(fd)
	case op == "unlink":
		d.noteNames(filepath.Dir(path))
	case op == "truncate" && path == "":
		d.noteTruncation(pathOf(fd), off)
	case op == "truncate":
		d.noteTruncation(path, off)
	case op == "open" && exists(path):
		if off&syscall.O_TRUNC != 0 {
			d.noteTruncation(path, 0)
		}
	case op == "allocate": // a sparse file saves memory
		d.noteSize(fd)
		return true, syscall.Ftruncate(fd, max(stat(fd).Size, off+n))
	case op == "write":
		if off < 0 {
			off, _ = syscall.Seek(fd, 0, io.SeekCurrent) // noteWrite ignores what is no file
		}
		d.noteWrite(fd, off, n)
	}
	return false, nil
}

// isFullFor reports whether a call fails for lack of space. Overwriting needs space too, as on a copy-on-write file system.
func (d *Disk) isFullFor(op string, fd int, path string, off int64) bool {
	switch {
	case Now() >= d.FullUntil && d.FillsAt == nil:
		return false
	case needsNoSpace(op, fd, path, off):
		return false
	case Now() < d.FullUntil:
		return true
	case path == "":
		path, _ = os.Readlink(pathOf(fd))
	}

	_, name, onDisk := strings.Cut("/"+path, "/"+d.Dir+"/") // what precedes the disk's directory differs between runs
	return onDisk && d.FillsAt(op+" "+filepath.Join(d.Dir, name))
}

func needsNoSpace(op string, fd int, path string, off int64) bool {
	switch op {
	case "unlink", "evict":
		return true
	case "open":
		return exists(path)
	case "truncate":
		return path != "" || off <= stat(fd).Size
	}
	return false
}

// evict drops a file's clean pages from the page cache. The pages of a failed fsync count as clean although they were never
// stored, so their old content returns.
func (d *Disk) evict(fd int) {
	st := stat(fd)
	file := d.files[st.Ino]
	if file == nil || len(file.lost) == 0 {
		return
	}
	f, err := os.OpenFile(pathOf(fd), os.O_WRONLY, 0)
	must(err)
	for at := range file.lost {
		_, err = f.WriteAt(file.sectors[at], at)
		must(err)
		delete(file.sectors, at)
	}
	must(errors.Join(f.Truncate(st.Size), f.Close()))
	clear(file.lost)
	if len(file.sectors) == 0 && file.size == st.Size {
		delete(d.files, st.Ino)
	}
	Counters["unwritten pages evicted"]++
}

// Unlinked returns paths to the files that the process has written after removing their names.
func (p *Process) Unlinked() []string { return p.unlinked }

// noteUnlinked keeps open a deleted file that the process still writes to, so that a fault can corrupt it.
func (p *Process) noteUnlinked(fd int) {
	kept, err := syscall.Dup(fd)
	must(err)
	p.unlinked = append(p.unlinked, pathOf(kept))
}

func exists(path string) bool { return syscall.Access(path, 0) == nil }

func stat(fd int) (st syscall.Stat_t) {
	must(syscall.Fstat(fd, &st))
	return st
}

// noteWrite saves the durable content of the n bytes at off, and the file's size.
func (d *Disk) noteWrite(fd int, off, n int64) {
	st := stat(fd)
	if st.Mode&syscall.S_IFMT != syscall.S_IFREG {
		return
	}
	file := d.files[st.Ino]
	if file == nil {
		file = &unsynced{writer: d.caller, size: st.Size, sectors: map[int64][]byte{}, lost: map[int64]bool{}}
		d.files[st.Ino] = file
		if st.Nlink == 0 {
			d.caller.noteUnlinked(fd)
		}
	}

	// Keep the oldest copy of each sector.
	first := off / sectorSize * sectorSize
	sectors := (off + n - first + sectorSize - 1) / sectorSize
	old := make([]byte, sectors*sectorSize)
	if first < st.Size && n > 0 {
		readAt(fd, old, first)
	}
	for at := first; len(old) > 0; at, old = at+sectorSize, old[sectorSize:] {
		delete(file.lost, at)
		if file.sectors[at] == nil {
			file.sectors[at] = old[:sectorSize]
		}
	}
}

func (d *Disk) noteSize(fd int) { d.noteWrite(fd, 0, 0) }

// readAt reads from a file, even if fd is only open for writing.
func readAt(fd int, b []byte, off int64) {
	_, err := syscall.Pread(fd, b, off)
	if err == syscall.EBADF {
		fd, err = syscall.Open(pathOf(fd), syscall.O_RDONLY, 0)
		must(err)
		defer syscall.Close(fd)
		_, err = syscall.Pread(fd, b, off)
	}
	must(err)
}

func (d *Disk) noteTruncation(path string, size int64) {
	fd, err := syscall.Open(path, syscall.O_RDONLY, 0)
	if err != nil {
		return // the call fails too
	}
	defer syscall.Close(fd)
	if cut := stat(fd).Size - size; cut > 0 {
		d.noteWrite(fd, size, cut)
	} else {
		d.noteSize(fd)
	}
}

// sync makes a file's content, or the names in a directory, durable. It does not make a new file's name durable: POSIX does not
// promise that.
func (d *Disk) sync(fd int) (err error) {
	// Another goroutine may close the file meanwhile, but package os keeps the descriptor open until this call returns.
	time.Sleep(Between(d.SyncTime/4, 2*d.SyncTime) + d.Delay)
	for Now() < d.HangsUntil {
		time.Sleep(d.HangsUntil - Now() + Between(0, d.SyncTime))
	}

	// A fault may kill the process here, and the call then never returns.
	if d.OnSync != nil {
		outside(d.OnSync)
		if current().Dead() {
			select {}
		}
	}

	outside(func() { err = d.finishSync(fd) })
	return err
}

func (d *Disk) finishSync(fd int) error {
	st := stat(fd)
	file := d.files[st.Ino]
	switch {
	case d.SyncFails:
		if file != nil {
			file.markLost()
		}
		return syscall.EIO
	case st.Mode&syscall.S_IFMT == syscall.S_IFDIR:
		d.syncNames(pathOf(fd))
	case file == nil:
	case len(file.lost) == 0:
		delete(d.files, st.Ino)
	default:
		file.syncAllButLost(st.Size)
	}
	return nil
}

func (u *unsynced) markLost() {
	for at := range u.sectors {
		u.lost[at] = true
	}
}

// syncAllButLost makes a file's size and sectors durable. Sectors whose fsync has failed stay unsynced, whatever later fsyncs report.
func (u *unsynced) syncAllButLost(size int64) {
	u.size = size
	for at := range u.sectors {
		if !u.lost[at] {
			delete(u.sectors, at)
		}
	}
}
