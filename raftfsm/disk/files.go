package disk

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sync/errgroup"
)

// ErrDamaged means that stored data is corrupt or partly missing.
var ErrDamaged = errors.New("usher: stored data is corrupt")

// CreateAtomically creates path under a temporary name and then renames it, unless it exists. A crash therefore leaves
// no partial database, which bbolt could never open.
func CreateAtomically(path string, create func(tmp string) error) error {
	if ok, err := Exists(path); ok || err != nil {
		return err
	}
	tmp := path + ".new"
	if err := os.RemoveAll(tmp); err != nil {
		return err
	}
	if err := create(tmp); err != nil {
		return err
	}
	if err := Rename(tmp, path); err != nil {
		return err
	}
	return SyncDir(filepath.Dir(path))
}

// MakeDir creates dir and its missing parents with mode 0700. It syncs each parent, which a file's fsync does not.
func MakeDir(dir string) error {
	dir = filepath.Clean(dir)
	ok, err := Exists(dir)
	if err != nil || ok {
		return err
	}
	parent := filepath.Dir(dir)
	if parent != dir {
		if err := MakeDir(parent); err != nil {
			return err
		}
	}
	if err := os.Mkdir(dir, 0o700); err != nil && !errors.Is(err, os.ErrExist) {
		return err
	}
	return SyncDir(parent)
}

// SyncTree syncs dir, which may be missing or a symbolic link, and everything below it. What a killed process wrote may be only
// in the page cache, so the next one must sync it before relying on it.
func SyncTree(dir string) error {
	var syncs errgroup.Group
	syncs.SetLimit(16)
	err := filepath.WalkDir(dir+string(filepath.Separator), func(path string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case e.IsDir():
			syncs.Go(func() error { return ignoreInaccessible(SyncDir(path)) })
		case e.Type().IsRegular():
			syncs.Go(func() error { return ignoreInaccessible(syncFile(path)) })
		}
		return ignoreInaccessible(err)
	})
	return errors.Join(err, syncs.Wait())
}

// DropCache evicts the clean pages of the files below dir from the page cache. After a failed fsync, Linux marks the pages as
// written, so a later process could read and sync data that never reached the disk.
func DropCache(dir string) error {
	return filepath.WalkDir(dir+string(filepath.Separator), func(path string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() {
			err = dropCachedFile(path)
		}
		return ignoreInaccessible(err)
	})
}

// ignoreInaccessible drops the errors about what this user cannot have written, such as lost+found.
func ignoreInaccessible(err error) error {
	if errors.Is(err, os.ErrPermission) || errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return err
}

func syncFile(path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0) // Windows flushes only through a handle that may write
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// Exists reports whether there is anything at path.
func Exists(path string) (bool, error) {
	_, err := os.Stat(path)
	if errors.Is(err, os.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// ReplaceFile writes data to a temporary file and renames it to path. With durable set, the new content
// survives a power loss once ReplaceFile has returned.
func ReplaceFile(path string, data []byte, durable bool) error {
	tmp, err := os.OpenFile(path+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = tmp.Write(data)
	if err == nil && durable {
		err = tmp.Sync()
	}
	if err := errors.Join(err, tmp.Close()); err != nil {
		return err
	}
	if err := Rename(tmp.Name(), path); err != nil || !durable {
		return err
	}
	return SyncDir(filepath.Dir(path))
}
