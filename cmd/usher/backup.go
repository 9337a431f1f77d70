package main

import (
	"context"
	"crypto/cipher"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/heap"
	"github.com/usherhq/usher/cmd/usher/internal/system"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/raftfsm/disk"
)

type backupCmd struct {
	Out   string `placeholder:"FILE" help:"File to write; - is standard output. Default: usher-TIME.backup."`
	Force bool   `help:"Replace the file if it exists."`
	client.AdminWrite
}

type backupReport struct {
	File  string `json:"file"`
	Bytes int64  `json:"bytes"`
	*engine.BackupReport
}

// Run downloads the whole backup before it verifies it, because verifying takes longer than a node waits for a slow reader. The
// file gets its final name only once it is verified.
func (c *backupCmd) Run(ctx context.Context, t *cli.Term) error {
	heap.SetSlack(heap.OfflineSlack)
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
		rep, err := c.pipe(t.Out, body)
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

func (c *backupCmd) checkOverwrite() error {
	if c.Out == "-" || c.Force {
		return nil
	}
	if _, err := os.Lstat(c.Out); !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s exists: use --force to replace it", c.Out)
	}
	return nil
}

// pipe verifies the backup in a temporary file before it copies it to w. The file is encrypted with a throwaway key, because a
// user who pipes the backup into an encryption tool expects no plain copy on disk.
func (c *backupCmd) pipe(w io.Writer, body io.Reader) (*backupReport, error) {
	f, err := system.ScratchFile("", "usher-backup-")
	if err != nil {
		return nil, fmt.Errorf("the backup needs a temporary file, whose directory TMPDIR sets: %w", err)
	}
	defer f.Close()

	key := disk.NewScratchKey()
	decrypted := func() io.Reader { return cipher.StreamReader{S: key.Stream(0), R: fromStart(f)} }
	rep, err := c.download(body, cipher.StreamWriter{S: key.Stream(0), W: f}, decrypted())
	if err != nil {
		return nil, err
	}
	_, err = io.Copy(w, decrypted())
	return rep, err
}

func fromStart(f *os.File) io.Reader { return io.NewSectionReader(f, 0, math.MaxInt64) }

func (c *backupCmd) download(body io.Reader, file io.Writer, readBack io.Reader) (*backupReport, error) {
	size, err := io.Copy(file, body)
	if _, isDiskError := errors.AsType[*fs.PathError](err); isDiskError {
		return nil, err // writing the file failed, and not the download
	}
	if err != nil {
		return nil, fmt.Errorf("the download from %s broke off after %d bytes: %w. Try again; the node's log may say why", c.Admin, size, err)
	}
	rep, err := engine.VerifyBackup(readBack)
	if err != nil {
		return nil, fmt.Errorf("the backup from %s cannot be used: %w", c.Admin, err)
	}
	return &backupReport{File: c.Out, Bytes: size, BackupReport: rep}, nil
}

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
	rep, err = c.download(body, f, fromStart(f))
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
