package continuous

import (
	"context"
	"errors"
	"slices"
)

// ErrPlaintext means that the data would be uploaded unencrypted to a location that has no unencrypted backup yet.
var ErrPlaintext = errors.New("usher: whoever can read the backup store would have all bookings and signing keys: " +
	"give --backup-public-key, or ContinuousBackup.Encrypt in Go")

// CheckPlaintext returns nil if the store's latest snapshots are unencrypted, and ErrPlaintext if they are encrypted or there are
// none. Any other error is the store's, whose calls are tried once.
func CheckPlaintext(ctx context.Context, store Store) error {
	loc := location{store: store, attempts: 1}
	return loc.checkPlaintext(ctx)
}

func (loc *location) checkPlaintext(ctx context.Context) error {
	checkpoints, err := loc.checkpoints(ctx)
	if err != nil {
		return err
	}

	// A manifest has no payload, and so is never encrypted. The first chunk of the directory's state tells.
	for _, c := range slices.Backward(checkpoints) {
		switch chunk, err := loc.get(ctx, chunkName(c.id, 0, 0)); {
		case isBad(err):
		case err != nil:
			return err
		case chunk.flags&flagEncrypted != 0:
			return ErrPlaintext
		default:
			return nil
		}
	}
	return ErrPlaintext
}

// refusePlaintext enforces Config.PlaintextIfPresent. It remembers a success, so that the node can replace a backup that is
// deleted later.
func (s *Shipper) refusePlaintext(ctx context.Context) error {
	if !s.cfg.PlaintextIfPresent || s.foundPlaintext.Load() {
		return nil
	}
	err := s.location.checkPlaintext(ctx)
	s.foundPlaintext.Store(err == nil)
	return err
}
