package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/heap"
	"github.com/usherhq/usher/cmd/usher/internal/server"
	"github.com/usherhq/usher/cmd/usher/internal/system"
	"github.com/usherhq/usher/engine"
)

// restoreCmd makes a data directory from a backup, or verifies one.
type restoreCmd struct {
	From   string     `xor:"source" placeholder:"URL" help:"A continuous backup: the --backup-to of its servers."`
	File   string     `xor:"source" placeholder:"FILE" help:"A file of usher backup; - reads standard input, and needs space for a copy of it beside --data."`
	Data   string     `placeholder:"DIR" help:"Data directory to create. It must be new or empty."`
	Verify bool       `help:"Only rehearse the restore: check every checksum and every invariant, and write nothing."`
	At     cli.Moment `placeholder:"TIME" help:"With --from: restore the latest cut at or before this time, e.g. 2027-05-01T18:30:00Z. Default: the latest of all."`
	storeFlags
	cli.JSONFlag
	newNodeFlags
}

// Validate demands one of --from and --file. The tag "required" would make the help show both flags as needed.
func (c *restoreCmd) Validate() error {
	// Ignore empty values, which a script passes when its variable is not set.
	c.ErasuresFrom = slices.DeleteFunc(c.ErasuresFrom, func(url string) bool { return url == "" })
	if c.From == "" && c.File == "" {
		return errors.New("give --from URL for a continuous backup, or --file FILE")
	}
	return nil
}

func (c *restoreCmd) Run(ctx context.Context, t *cli.Term) error {
	heap.SetSlack(heap.OfflineSlack)

	if !c.Verify && c.Data == "" {
		return errors.New("give --data DIR to restore the backup, or --verify to check it")
	}
	if c.File == "" {
		return c.fromStore(ctx, t, nil)
	}
	if err := c.checkFlagsForFile(); err != nil {
		return err
	}

	f, err := c.open(t.In)
	if err != nil {
		return fmt.Errorf("--file: %w", err)
	}
	defer f.Close()
	if len(c.ErasuresFrom) > 0 {
		return c.fromStore(ctx, t, f)
	}
	var rep *engine.BackupReport
	if c.Verify {
		rep, err = engine.VerifyBackup(f)
	} else {
		rep, err = engine.Restore(ctx, f, c.Data, c.options())
	}
	if err != nil {
		return fmt.Errorf("%s: %w", c.File, server.InFlags(err))
	}

	advice := aftermath{cut: rep.Manifest.MadeAt, unfinished: rep.Unfinished, asked: c.options(), verifyOnly: c.Verify}
	if c.JSON {
		return advice.printJSON(t, rep)
	}
	made := cli.Time(rep.Manifest.MadeAt)
	if c.Verify {
		t.Printf("%s: made %s; every checksum and every invariant holds.\n", c.File, made)
	} else {
		t.Printf("%s: restored the state of %s. Nothing that was sold later is in it.\n", c.Data, made)
	}
	printTotals(t, rep.Groups)
	advice.print(t)
	return nil
}

func (c *restoreCmd) checkFlagsForFile() error {
	// With --file, the store flags serve only --erasures-from.
	hasStoreFlags := c.IdentityFile != "" || c.AllowPartial
	hasUnusedStoreFlags := hasStoreFlags && len(c.ErasuresFrom) == 0
	switch {
	case c.Verify && c.Data != "":
		return errors.New("--verify only reads the backup: leave out --data")
	case !c.At.IsZero() || hasUnusedStoreFlags:
		return errors.New("--at, --identity-file and --allow-partial need --from: a backup file has one moment, and is not encrypted")
	case c.File == "-" && c.IdentityFile == "-":
		return errors.New("only one of --file and --identity-file can read standard input")
	}
	return nil
}

type newNodeFlags struct {
	NodeID   string `name:"node-id" placeholder:"ID" help:"Id of the one node that will use the new directory. Default: a new id."`
	LogStore string `enum:",wal,bolt" default:"" placeholder:"wal|bolt" help:"How the node's Raft logs will be stored."`
	Replace  bool   `env:"-" xor:"purpose" help:"The result replaces the old cluster: its nodes stop selling permanently when they meet the new one, or a gateway that knows it."`
	Live     bool   `env:"-" xor:"purpose" help:"The result is a copy that mails buyers, posts webhooks and moves money, while the old cluster may do so too. Without this flag or --replace, it contacts nobody, whatever flags it is started with."`
	Isolated bool   `env:"-" xor:"purpose" help:"The result is a copy for rehearsals, which can never be made live. It contacts nobody but its own --backup-to."`
}

func (f *newNodeFlags) options() engine.RestoreOptions {
	return engine.RestoreOptions{NodeID: f.NodeID, LogStore: engine.LogStore(f.LogStore), Replace: f.Replace, Live: f.Live, Isolated: f.Isolated}
}

// open returns the backup as a file. A pipe is copied to a scratch file, because the backup is read twice.
func (c *restoreCmd) open(pipe io.Reader) (*os.File, error) {
	if c.File != "-" {
		return os.Open(c.File)
	}
	dir := os.TempDir()
	if c.Data != "" {
		dir = filepath.Dir(filepath.Clean(c.Data))
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return nil, err
		}
	}
	f, err := system.ScratchFile(dir, ".usher-backup-")
	if err != nil {
		return nil, err
	}
	_, err = io.Copy(f, pipe)
	_, seekErr := f.Seek(0, io.SeekStart)
	if err = errors.Join(err, seekErr); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}
