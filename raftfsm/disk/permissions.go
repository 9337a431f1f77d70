package disk

import (
	"errors"
	"io/fs"
	"path/filepath"
	"strings"
)

type deniedError struct {
	text string
	err  error
}

func (e *deniedError) Error() string { return e.text }
func (e *deniedError) Unwrap() error { return e.err }

// ExplainDeniedFolder adds the files' owner and a remedy to a permission error in a data directory. It returns other errors unchanged.
func ExplainDeniedFolder(dir string, err error) error {
	denied := unexplainedDenial(err)
	if denied == nil {
		return err
	}
	if !within(dir, denied.Path) && !within(denied.Path, dir) {
		return ExplainDeniedFile(err)
	}
	return explainDenied(dir, denied)
}

func unexplainedDenial(err error) *fs.PathError {
	isExplained := errors.As(err, new(*deniedError))
	if isExplained || !errors.Is(err, fs.ErrPermission) {
		return nil
	}
	denied, _ := errors.AsType[*fs.PathError](err)
	return denied
}

// CheckReadable returns an explained permission error if a directory has a file that this process may not read, which would
// otherwise seem corrupt.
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

func within(dir, path string) bool {
	rel, err := filepath.Rel(dir, path)
	return err == nil && rel != ".." && !strings.HasPrefix(rel, ".."+string(filepath.Separator))
}

// ExplainDeniedFile is like ExplainDeniedFolder, for a single file.
func ExplainDeniedFile(err error) error {
	denied := unexplainedDenial(err)
	if denied == nil {
		return err
	}
	return explainDeniedFile(err, denied.Path)
}
