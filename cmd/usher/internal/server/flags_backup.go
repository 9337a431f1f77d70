package server

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/objectstore"
	"github.com/usherhq/usher/engine/objectstore/agecrypt"
	"github.com/usherhq/usher/internal/storeurl"
)

type BackupFlags struct {
	BackupTo               string      `placeholder:"URL" help:"Back up every change continuously to file:///DIR or s3://BUCKET/PREFIX. Add ?region=NAME for Amazon, or ?endpoint=URL for another service; credentials come from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Give the same URL on every node."`
	BackupPublicKey        []string    `placeholder:"KEY" help:"Encrypt the backup for this public key of age, age1…. Repeatable: any one of the identities can restore it. An s3:// location requires it, unless it already has an unencrypted backup."`
	BackupPlaintext        bool        `help:"Back up to s3:// without --backup-public-key. Whoever can read the store then has all bookings and signing keys."`
	BackupRetention        *cli.Period `placeholder:"D" help:"How far back any moment can be restored (7d). Older objects are deleted."`
	BackupSnapshotInterval *cli.Period `placeholder:"D" help:"How often all data is uploaded in full. A restore replays the changes since then. Default: 6h, or a quarter of the retention if that is less."`
}

// Backup returns the backup's configuration, or nil without --backup-to. It does not contact the store, so that a node can start
// while the store is down.
func (f *BackupFlags) Backup(ctx context.Context, data string) (*engine.ContinuousBackup, error) {
	keys := strings.Fields(strings.Join(f.BackupPublicKey, " "))
	if f.BackupTo == "" {
		if len(keys) > 0 || f.BackupPlaintext || f.BackupRetention != nil || f.BackupSnapshotInterval != nil {
			return nil, errors.New("--backup-public-key, --backup-plaintext, --backup-retention and --backup-snapshot-interval need --backup-to")
		}
		return nil, nil
	}
	store, err := f.openStore(ctx, data)
	if err != nil {
		return nil, fmt.Errorf("--backup-to: %w", err)
	}
	b := &engine.ContinuousBackup{Store: store, Plaintext: f.BackupPlaintext}
	if len(keys) > 0 {
		b.Encrypt, err = agecrypt.Encrypter(keys...)
		if err != nil {
			return nil, fmt.Errorf("--backup-public-key: %w", err)
		}
	}
	b.Retention, err = positive("--backup-retention", f.BackupRetention)
	if err != nil {
		return nil, err
	}
	b.SnapshotEvery, err = positive("--backup-snapshot-interval", f.BackupSnapshotInterval)
	if err != nil {
		return nil, err
	}
	return b, nil
}

func (f *BackupFlags) openStore(ctx context.Context, data string) (objectstore.Store, error) {
	at, err := storeurl.Parse(f.BackupTo)
	if err != nil {
		return nil, err
	}
	if at.Dir != "" && isInside(at.Dir, data) {
		return nil, errors.New("the backup must not be inside the data directory, with which it would be lost")
	}
	return at.Open(ctx)
}

func (f *BackupFlags) BackupDir() string {
	at, _ := storeurl.Parse(f.BackupTo) // Backup reports the error
	return at.Dir
}

// positive returns 0 if the flag is not given. It rejects an explicit 0, which could mean "never" as well as "forever".
func positive(flag string, p *cli.Period) (time.Duration, error) {
	switch {
	case p == nil:
		return 0, nil
	case *p == 0:
		return 0, fmt.Errorf("%s must be more than 0", flag)
	}
	return time.Duration(*p), nil
}

func isInside(path, dir string) bool {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return false
	}
	rel, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(rel)
}
