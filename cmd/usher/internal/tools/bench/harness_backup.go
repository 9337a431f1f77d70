package bench

import (
	"context"
	"fmt"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/server"
	"github.com/usherhq/usher/engine"
)

// backupFlags ignore environment variables, so that a benchmark on a server's machine does not write to that server's backup location.
type backupFlags struct {
	BackupTo        string   `json:"backup_to,omitempty" env:"-" placeholder:"URL" help:"Run with a continuous backup to this empty location, as usher serve does. It is kept."`
	BackupPublicKey []string `json:"-" env:"-" placeholder:"KEY" help:"Encrypt the backup for this public key of age."`
}

func (f *backupFlags) backup(ctx context.Context, data string) (*engine.ContinuousBackup, error) {
	// A benchmark's data is made up, and so needs no encryption.
	flags := server.BackupFlags{BackupTo: f.BackupTo, BackupPublicKey: f.BackupPublicKey, BackupPlaintext: f.BackupTo != ""}
	return flags.Backup(ctx, data)
}

// whileBackingUp calls measure. It fails unless the backup works before and catches up afterwards, because a broken backup would
// appear to cost nothing.
func whileBackingUp(ctx context.Context, t *cli.Term, e *engine.Engine, measure func() error) error {
	if !e.BackupStatus().Enabled {
		return measure()
	}
	flush := func() error {
		ctx, cancel := context.WithTimeout(ctx, CallTimeout)
		defer cancel()
		if err := e.Admin().FlushBackup(ctx); err != nil {
			return fmt.Errorf("--backup-to: %s", cli.Joined(err.Error(), e.BackupStatus().Error))
		}
		return nil
	}
	if err := flush(); err != nil {
		return err
	}

	watching, stop := context.WithCancel(ctx)
	worst := make(chan time.Duration, 1)
	go func() {
		var lag time.Duration
		for cli.Sleep(watching, 50*time.Millisecond) {
			lag = max(lag, e.BackupStatus().Lag)
		}
		worst <- lag
	}()
	err := measure()
	if err == nil {
		err = flush()
	}
	stop()
	if err == nil {
		t.Notef("the backup was at most %.2f s behind", (<-worst).Seconds())
	}
	return err
}
