package disk

import (
	"errors"
	"io/fs"
	"path/filepath"
	"strings"
)

// This file explains permission errors: which user the files belong to, and how to fix that.

// deniedError is a permission error whose text names the files' owner and says what to do.
type deniedError struct {
	text string
	err  error // the error that it explains
}

func (e *deniedError) Error() string { return e.text }
func (e *deniedError) Unwrap() error { return e.err }

// ExplainDeniedFolder explains a permission error in a data directory: who owns the offending files, and what to do. It
// returns every other error unchanged.
func ExplainDeniedFolder(dir string, err error) error {
	denied := unexplainedDenial(err)
	if denied == nil {
		return err
	}
	if !within(dir, denied.Path) && !within(denied.Path, dir) { // the file is neither in the directory nor above it
		return ExplainDeniedFile(err)
	}
	return explainDenied(dir, denied)
}

// unexplainedDenial returns the *fs.PathError in a permission error. It returns nil for any other error, and for one that has been
// explained already.
func unexplainedDenial(err error) *fs.PathError {
	isExplained := errors.As(err, new(*deniedError))
	if isExplained || !errors.Is(err, fs.ErrPermission) {
		return nil
	}
	denied, _ := errors.AsType[*fs.PathError](err)
	return denied
}

// CheckReadable returns an explained permission error if a directory contains a file that this process may not read. Without this
// check, the caller would mistake such a file for a corrupt one.
func CheckReadable(dir string) error {
	return ExplainDeniedFolder(dir, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return nil // a file may just have been deleted; a missing directory is reported by its reader
		case err != nil && filepath.Base(path) == "lost+found":
			return fs.SkipDir
		case err != nil || entry.IsDir():
			return err
		}
		if err := mayRead(path); errors.Is(err, fs.ErrPermission) {
			return &fs.PathError{Op: "open", Path: path, Err: err}
		}
		return nil
	}))
}

// within reports whether path is dir or something in it.
func within(dir, path string) bool {
	rel, err := filepath.Rel(dir, path)
	return err == nil && rel != ".." && !strings.HasPrefix(rel, ".."+string(filepath.Separator))
}

// ExplainDeniedFile adds the file's owner to a permission error on a single file. It returns every other error
// unchanged.
func ExplainDeniedFile(err error) error {
	denied := unexplainedDenial(err)
	if denied == nil {
		return err
	}
	return explainDeniedFile(err, denied.Path)
}
