package server

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"regexp"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/system"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/charset"
)

const maxSecretFile = 4 << 10

// flagFile is a file of secrets, one per line, that a flag names.
type flagFile struct {
	flag, path string
	maxSecrets int
	use        func(lines []string, e *engine.Engine) error // replaces the secrets in use

	// The state of Secrets.poll.
	inUse   []string
	last    string // what the last poll found: the lines, or an error message
	problem string // why the file's present content is not in use; "" if it is
}

// secretStart detects a Stripe key or a webhook secret that was given in place of a file name. Errors must then not quote the
// flag's value.
var secretStart = regexp.MustCompile(`^\s*(sk|rk|whsec)_`)

// lines returns the file's secrets. Errors never contain its text.
func (f *flagFile) lines() ([]string, fs.FileMode, error) {
	file, err := os.Open(f.path)
	if err != nil && secretStart.MatchString(f.path) {
		return nil, 0, fmt.Errorf("%s takes the name of a file with the secret, not the secret itself", f.flag)
	}
	if err != nil {
		return nil, 0, fmt.Errorf("%s: %w", f.flag, err)
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return nil, 0, fmt.Errorf("%s: %w", f.flag, err)
	}
	mode := info.Mode()
	switch {
	case mode.IsDir():
		return nil, 0, fmt.Errorf("%s: %s is a directory", f.flag, f.path)
	case system.AnybodyWrites(mode):
		return nil, 0, fmt.Errorf("%s: everybody can write to %s (mode %04o)", f.flag, f.path, mode.Perm())
	}
	raw, err := io.ReadAll(io.LimitReader(charset.NewReader(file), maxSecretFile+1))
	if err != nil {
		return nil, 0, fmt.Errorf("%s: %w", f.flag, err)
	}
	if len(raw) > maxSecretFile {
		return nil, 0, fmt.Errorf("%s: %s has more than %d bytes, so it is not a secret file", f.flag, f.path, maxSecretFile)
	}

	var lines []string
	for line := range strings.Lines(string(raw)) {
		line = strings.TrimSpace(line)
		if line != "" {
			lines = append(lines, line)
		}
	}
	if len(lines) < 1 || len(lines) > f.maxSecrets {
		return nil, 0, fmt.Errorf("%s: %s has %d secrets: %w", f.flag, f.path, len(lines), errSecretCount(f.maxSecrets))
	}
	return lines, mode, nil
}

// linesAgain rereads the file. It fails if the file has become a pipe or a device, since opening that might block forever.
func (f *flagFile) linesAgain() ([]string, fs.FileMode, error) {
	if info, err := os.Stat(f.path); err == nil && !info.Mode().IsRegular() && !info.IsDir() {
		return nil, 0, fmt.Errorf("%s: %s is not a regular file any more", f.flag, f.path)
	}
	return f.lines()
}

func errSecretCount(maxSecrets int) error {
	if maxSecrets == 1 {
		return errors.New("want one line")
	}
	return errors.New("want one line, or two while the secret is being rotated")
}
