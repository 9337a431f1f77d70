package mailer

import (
	"context"
	"crypto/rand"
	"errors"
	"net/url"
	"os"
	"path/filepath"
	"time"
)

// directory stores each message as an .eml file. Only the owner can read the files, since they hold tickets or sign-in links.
type directory string

// pathOf returns the path for what follows "file://". Unlike in RFC 8089, it may be relative, and need not be percent-encoded.
func pathOf(rest, goos string) string {
	if decoded, err := url.PathUnescape(rest); err == nil {
		rest = decoded
	}
	slashBeforeDrive := len(rest) > 2 && rest[0] == '/' && rest[2] == ':'
	if goos == "windows" && slashBeforeDrive {
		return rest[1:] // file:///D:/mail
	}
	return rest
}

// deliver gives a file its name only when it is complete. Names sort by time.
func (d directory) deliver(_ context.Context, _ string, message []byte) error {
	temporary, err := d.writeTemporary(message)
	if err != nil {
		return err
	}
	name := time.Now().UTC().Format("20060102T150405.000000000Z") + "-" + rand.Text()[:8] + ".eml"
	if err := os.Rename(temporary, filepath.Join(string(d), name)); err != nil {
		return errors.Join(err, os.Remove(temporary))
	}
	return nil
}

func (d directory) writeTemporary(content []byte) (path string, _ error) {
	if err := os.MkdirAll(string(d), 0o700); err != nil {
		return "", err
	}
	f, err := os.CreateTemp(string(d), ".*.tmp")
	if err != nil {
		return "", err
	}
	_, err = f.Write(content)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return "", errors.Join(err, os.Remove(f.Name()))
	}
	return f.Name(), nil
}

func (d directory) check(context.Context) error {
	temporary, err := d.writeTemporary(nil)
	if err != nil {
		return err
	}
	return os.Remove(temporary)
}

func (directory) close() {}
