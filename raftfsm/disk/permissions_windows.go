package disk

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
)

// On Windows an access control list decides, not the owner. So the explanations name only the user that lacks access.

func mayRead(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return errors.Unwrap(err) // without the path
	}
	return f.Close()
}

func explainDenied(dir string, denied *fs.PathError) error {
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return &deniedError{fmt.Sprintf("usher: data directory %s: %v: this process runs as %s, who cannot create it. Choose another directory", dir, denied, currentUser()), denied}
	}
	return &deniedError{fmt.Sprintf(`usher: data directory %s: %v: this process runs as %s. To grant access, run as an administrator: icacls "%s" /grant "%s:(OI)(CI)F" /T`,
		dir, denied, currentUser(), dir, currentUser()), denied}
}

func explainDeniedFile(err error, _ string) error {
	return &deniedError{fmt.Sprintf("%v: this process runs as %s", err, currentUser()), err}
}

// Misplaced returns "": new files inherit who may use them from the directory, whoever writes them.
func Misplaced(dir string) string { return "" }

func currentUser() string {
	if u, err := user.Current(); err == nil {
		return u.Username
	}
	return os.Getenv("USERNAME")
}
