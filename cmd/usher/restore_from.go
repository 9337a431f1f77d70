package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/server"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/objectstore"
	"github.com/usherhq/usher/engine/objectstore/agecrypt"
	"github.com/usherhq/usher/internal/charset"
	"github.com/usherhq/usher/internal/storeurl"
)

type storeFlags struct {
	ErasuresFrom []string `sep:"none" placeholder:"URL" help:"A continuous backup of the same cluster, or of one that was restored from it. Its later erasures, key revocations and other changes of access are applied again. Repeatable."`
	IdentityFile string   `placeholder:"FILE" help:"The file from age-keygen that decrypts continuous backups; - reads standard input."`
	AllowPartial bool     `help:"If an object of a continuous backup is corrupt or missing and cannot be bypassed, or the end of a recovered log is, restore what comes before it instead of failing."`
}

// fromStore restores or verifies a continuous backup. If file is not nil, it restores that file instead, and takes only the later
// erasures and changes of access from the continuous backups.
func (c *restoreCmd) fromStore(ctx context.Context, t *cli.Term, file io.Reader) error {
	source, err := c.source(ctx, c.From, t.In)
	if err != nil {
		return err
	}
	source.File = file
	source.At = c.At.Time
	bar := t.Progress("objects")
	source.Progress = bar.Set
	var rep *engine.RestoreReport
	if c.Verify {
		rep, err = engine.VerifyFrom(ctx, source)
	} else {
		rep, err = engine.RestoreFrom(ctx, source, c.Data, c.options())
	}
	bar.End()
	if err != nil {
		return fmt.Errorf("%s: %w%s", c.sourceName(), server.InFlags(err), c.remedy(err))
	}

	advice := aftermath{
		cut: rep.Cut, readStores: true, erasures: rep.Erasures, revokedKeys: rep.RevokedKeys, unfinished: rep.Unfinished, access: rep.Access,
		asked: c.options(), verifyOnly: c.Verify,
	}
	if c.JSON {
		return advice.printJSON(t, rep)
	}
	c.printCut(t, rep)
	advice.print(t)
	return nil
}

func (c *restoreCmd) sourceName() string {
	if len(c.ErasuresFrom) > 0 {
		return cmp.Or(c.File, c.From) + " with the erasures of " + strings.Join(c.ErasuresFrom, ", ")
	}
	return c.From
}

// source opens the continuous backups of from, which may be empty, and --erasures-from. The first becomes source.Store.
func (c *storeFlags) source(ctx context.Context, from string, stdin io.Reader) (source engine.BackupSource, err error) {
	source.AllowPartial = c.AllowPartial
	if from != "" {
		source.Store, err = openStore(ctx, from)
		if err != nil {
			return source, fmt.Errorf("--from: %w", err)
		}
	}

	for _, location := range c.ErasuresFrom {
		switch store, err := openStore(ctx, location); {
		case err != nil:
			return source, fmt.Errorf("--erasures-from: %w", err)
		case source.Store == nil:
			source.Store = store
		default:
			source.ErasuresFrom = append(source.ErasuresFrom, store)
		}
	}

	if err := c.readIdentity(&source, stdin); err != nil {
		return source, fmt.Errorf("--identity-file: %w", err)
	}
	return source, nil
}

func (c *storeFlags) readIdentity(source *engine.BackupSource, stdin io.Reader) (err error) {
	if c.IdentityFile == "" {
		return nil
	}
	identity := stdin
	if c.IdentityFile != "-" {
		f, err := os.Open(c.IdentityFile)
		if err != nil {
			return err
		}
		defer f.Close()
		identity = f
	}
	source.Decrypt, err = agecrypt.Decrypter(charset.NewReader(identity))
	return err
}

// openStore opens the store at a URL. A local directory must already exist.
func openStore(ctx context.Context, location string) (objectstore.Store, error) {
	at, err := storeurl.Parse(location)
	if err == nil && at.Dir != "" {
		err = isDirectory(at.Dir)
	}
	if err != nil {
		return nil, err
	}
	return at.Open(ctx)
}

func isDirectory(path string) error {
	info, err := os.Stat(path)
	if err == nil && !info.IsDir() {
		return fmt.Errorf("%s is not a directory: restore a file of usher backup with --file", path)
	}
	return err
}

// remedy returns what to append to an error that a flag can fix.
func (c *storeFlags) remedy(err error) string {
	switch {
	case errors.Is(err, engine.ErrBackupEncrypted) && c.IdentityFile == "":
		return "; give --identity-file"
	case errors.Is(err, engine.ErrBackupEncrypted):
		return "; --identity-file needs the identity of a --backup-public-key of that time"
	case errors.Is(err, engine.ErrBackupPartial):
		return "; --allow-partial restores as much as is intact"
	}
	return ""
}

func (c *restoreCmd) printCut(t *cli.Term, rep *engine.RestoreReport) {
	if c.Verify {
		t.Printf("%s: verified the cut of %s; every checksum and every invariant holds. Nothing was written.\n", c.sourceName(), exact(rep.Cut))
	} else {
		t.Printf("%s: restored the cut of %s.\n", c.Data, exact(rep.Cut))
	}
	printTotals(t, rep.Groups)
	t.Printf("The continuous backup covers %s to %s.\n", exact(rep.Oldest), exact(rep.Newest))
	for _, w := range rep.Warnings {
		t.Line("WARNING: %s", w)
	}
	askedForEarlier := !c.At.IsZero() && c.At.Before(rep.Newest)
	switch {
	case c.File != "":
		t.Printf("Everything that was sold or changed after the file was made is lost.\n")
	case rep.Partial || askedForEarlier:
		t.Printf("Everything that was sold or changed after the cut is lost, although the backup continues for %v.\n", rep.Newest.Sub(rep.Cut).Round(time.Millisecond))
	default:
		t.Printf("What was acknowledged after the cut may be lost: the last two seconds before the nodes stopped, or more if the backup was behind.\n")
	}
}

// exact formats a time so that it can be given to --at.
func exact(at time.Time) string { return at.UTC().Format(time.RFC3339Nano) }
