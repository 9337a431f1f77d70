package disk

import (
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"unsafe"

	"golang.org/x/sys/windows"

	"github.com/usherhq/usher/raftfsm/syserr"
)

// SyncDir makes the file names in a directory survive a power loss. Windows flushes only through a handle that may write, so
// os.Open would not do. SyncDir does nothing where the user may not write to the directory itself, as in C:\, or the file system
// cannot flush one, as on a network share.
func SyncDir(dir string) error {
	f, err := os.OpenFile(dir, os.O_WRONLY|windows.O_FILE_FLAG_BACKUP_SEMANTICS, 0)
	if err == nil {
		err = errors.Join(f.Sync(), f.Close())
	}
	cannotFlush := errors.Is(err, errors.ErrUnsupported) ||
		errors.Is(err, windows.ERROR_INVALID_FUNCTION) || errors.Is(err, windows.ERROR_INVALID_PARAMETER)
	if cannotFlush || isBusy(err) { // isBusy includes a denied access
		return nil
	}
	return err
}

// ReadFileSystem returns the space of the file system that holds folder, within the user's quota.
func ReadFileSystem(folder string) (FileSystem, error) {
	var fs FileSystem
	name, err := windows.UTF16PtrFromString(filepath.Clean(folder) + `\`) // the name of a share must end in one
	if err == nil {
		err = windows.GetDiskFreeSpaceEx(name, &fs.Free, &fs.Total, nil)
	}
	return fs, err
}

// CreateUnlinked creates a file that is deleted when it is closed or the process ends. Its name begins with path. On NTFS it has
// that name for a moment only. Other file systems show it until the file is closed, so each file gets its own.
func CreateUnlinked(path string) (*os.File, error) {
	path += "." + rand.Text()
	name, err := windows.UTF16PtrFromString(path)
	if err != nil {
		return nil, &os.PathError{Op: "open", Path: path, Err: err}
	}
	// Not os.OpenFile, which lets nobody delete an open file.
	h, err := windows.CreateFile(name, windows.GENERIC_READ|windows.GENERIC_WRITE, windows.FILE_SHARE_READ|windows.FILE_SHARE_DELETE,
		nil, windows.CREATE_NEW, windows.FILE_FLAG_DELETE_ON_CLOSE, 0)
	if err != nil {
		return nil, &os.PathError{Op: "open", Path: path, Err: err}
	}
	_ = os.Remove(path) // otherwise closing removes it
	return os.NewFile(uintptr(h), path), nil
}

// makePrivateDir gives a new directory the nearest thing to mode 0700. An existing one keeps its access control list, which may
// name a service's account.
func makePrivateDir(dir string) error {
	dir = filepath.Clean(dir)
	if ok, err := Exists(dir); ok || err != nil {
		return err
	}
	if err := MakeDir(filepath.Dir(dir)); err != nil {
		return err
	}
	if err := createPrivateDir(dir); err != nil && !errors.Is(err, os.ErrExist) {
		return &os.PathError{Op: "mkdir", Path: dir, Err: err}
	}
	return SyncDir(filepath.Dir(dir))
}

func createPrivateDir(dir string) error {
	name, err := windows.UTF16PtrFromString(dir)
	if err != nil {
		return err
	}
	user, err := windows.GetCurrentProcessToken().GetTokenUser()
	if err != nil {
		return err
	}
	// SDDL. P: nothing is inherited from above. OICI: files and directories inherit this. FA: full access.
	access, err := windows.SecurityDescriptorFromString("D:P(A;OICI;FA;;;" + user.User.Sid.String() + ")(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)")
	if err != nil {
		return err
	}
	return windows.CreateDirectory(name, &windows.SecurityAttributes{Length: uint32(unsafe.Sizeof(windows.SecurityAttributes{})), SecurityDescriptor: access})
}

// lockedByte lies far beyond the process id, because other processes cannot read a locked byte on Windows.
func lockedByte() *windows.Overlapped { return &windows.Overlapped{Offset: 1 << 30} }

// tryLock takes a lock that belongs to the handle, so it also excludes a second node in this process.
func tryLock(f *os.File) (locked bool, err error) {
	err = windows.LockFileEx(windows.Handle(f.Fd()), windows.LOCKFILE_EXCLUSIVE_LOCK|windows.LOCKFILE_FAIL_IMMEDIATELY, 0, 1, 0, lockedByte())
	if err == windows.ERROR_LOCK_VIOLATION {
		return false, nil
	}
	return err == nil, err
}

func unlock(f *os.File) error {
	return windows.UnlockFileEx(windows.Handle(f.Fd()), 0, 1, 0, lockedByte())
}

// isBusy includes "access is denied", which is the error for replacing an open file, and for opening one that is being deleted.
func isBusy(err error) bool { return syserr.FileInUse(err) || syserr.AccessDenied(err) }
