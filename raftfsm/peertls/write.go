package peertls

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/usherhq/usher/raftfsm/disk"
)

const (
	keyMode  = 0o600
	certMode = 0o644
)

// Write stores the private key and then the certificate, each atomically. With force, it replaces existing files. Without force, if
// either file exists, it writes neither and returns an ErrExists that names the file.
func (p *Pair) Write(certFile, keyFile string, force bool) error {
	if err := Absent(force, certFile, keyFile); err != nil {
		return err
	}
	if err := writeFile(keyFile, p.Key, keyMode, force); err != nil {
		return err
	}
	return writeFile(certFile, p.Cert, certMode, force)
}

// WriteCert copies the CA's certificate to path, unless the file already holds it. If the file holds anything else, the error is
// an ErrExists, unless force is set.
func (ca *CA) WriteCert(path string, force bool) error {
	if there, err := readFile(path); err == nil && bytes.Equal(there, ca.text) {
		return nil
	}
	return writeFile(path, ca.text, certMode, force)
}

// Absent returns an ErrExists that names the first of the files that exists. With force it checks nothing.
func Absent(force bool, paths ...string) error {
	if force {
		return nil
	}
	for _, path := range paths {
		_, err := os.Lstat(path)
		if err == nil {
			return fmt.Errorf("%s: %w", path, ErrExists)
		}
		if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

func writeFile(path string, text []byte, mode fs.FileMode, force bool) error {
	f, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+"-*")
	if err != nil {
		return err
	}
	_, err = f.Write(text)
	err = errors.Join(err, f.Chmod(mode), f.Sync(), f.Close())
	if err == nil {
		err = install(f.Name(), path, force)
	}
	if err != nil {
		return errors.Join(fmt.Errorf("%s: %w", path, err), remove(f.Name()))
	}
	return disk.SyncDir(filepath.Dir(path))
}

// install gives a complete file its name. Unless force is set, it uses a link, because only a link fails when the name is taken.
func install(from, to string, force bool) error {
	if force {
		return disk.Rename(from, to)
	}
	if err := os.Link(from, to); err != nil {
		if errors.Is(err, fs.ErrExist) {
			return ErrExists
		}
		return err
	}
	return disk.Remove(from)
}

func remove(path string) error {
	if err := disk.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
