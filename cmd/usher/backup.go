package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/raftfsm/disk"
)

// backupCmd saves the response of GET /backup on the operations listener.
type backupCmd struct {
	Out   string `placeholder:"FILE" help:"File to write; - is standard output. Default: usher-TIME.backup."`
	Force bool   `help:"Replace the file if it exists."`
	client.AdminWrite
}

// backupReport describes the backup that was written.
type backupReport struct {
	File  string `json:"file"`
	Bytes int64  `json:"bytes"`
	*engine.BackupReport
}

// Run writes a backup and verifies it while it arrives. The file gets its name only once it is complete.
func (c *backupCmd) Run(ctx context.Context, t *cli.Term) error {
	server, err := c.API()
	if err != nil {
		return err
	}
	if c.Out == "" {
		c.Out = time.Now().UTC().Format("usher-20060102T150405Z.backup")
	}
	if err := c.checkOverwrite(); err != nil {
		return err
	}
	body, err := server.Open(ctx, "/backup", "application/octet-stream")
	if err != nil {
		return err
	}
	defer body.Close()
	if c.Out == "-" {
		rep, err := c.copy(t.Out, body)
		if err != nil {
			return err
		}
		return c.report(&cli.Term{Out: t.Err, Err: t.Err}, rep) // standard output carries the backup
	}
	rep, err := c.save(body)
	if err != nil {
		return err
	}
	return c.report(t, rep)
}

// checkOverwrite refuses to replace a file without --force.
func (c *backupCmd) checkOverwrite() error {
	if c.Out == "-" || c.Force {
		return nil
	}
	if _, err := os.Lstat(c.Out); !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s exists: use --force to replace it", c.Out)
	}
	return nil
}

// copy writes the backup to w and verifies it at the same time.
func (c *backupCmd) copy(w io.Writer, body io.Reader) (*backupReport, error) {
	n := &byteCount{}
	rep, err := engine.VerifyBackup(io.TeeReader(body, io.MultiWriter(w, n)))
	if err != nil {
		return nil, fmt.Errorf("the backup from %s cannot be used: %w", c.Admin, err)
	}
	return &backupReport{File: c.Out, Bytes: n.n, BackupReport: rep}, nil
}

type byteCount struct{ n int64 }

func (c *byteCount) Write(b []byte) (int, error) {
	c.n += int64(len(b))
	return len(b), nil
}

// save writes to a temporary file, syncs it, and renames it.
func (c *backupCmd) save(body io.Reader) (rep *backupReport, err error) {
	dir := filepath.Dir(c.Out)
	f, err := os.CreateTemp(dir, "."+filepath.Base(c.Out)+".*") // mode 0600: a backup contains the holds of all holders
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, os.Remove(f.Name()))
		}
	}()
	rep, err = c.copy(f, body)
	if err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return nil, err
	}
	if err := c.checkOverwrite(); err != nil { // another process may have created the file meanwhile
		return nil, err
	}
	if err := disk.Rename(f.Name(), c.Out); err != nil {
		return nil, err
	}
	return rep, disk.SyncDir(dir)
}

func (c *backupCmd) report(t *cli.Term, rep *backupReport) error {
	if c.JSON {
		return t.JSON(rep)
	}
	t.Printf("%s: %d bytes, verified. Made %s.\n", rep.File, rep.Bytes, cli.Time(rep.Manifest.MadeAt))
	printTotals(t, rep.Groups)
	return nil
}
