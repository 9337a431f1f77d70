package commands

import (
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
)

// countOnce sends a change of counts, which needs an idempotency key. Without --idempotency-key it makes one up, and it names the key if
// the change may have been applied.
func countOnce(flags *client.WriteFlags, send func() error) error {
	if flags.IdempotencyKey == "" {
		flags.IdempotencyKey = rand.Text()
	}
	err := send()
	p, isProblem := errors.AsType[*client.Problem](err)
	isRejected := isProblem && p.Status < http.StatusInternalServerError || errors.Is(err, errNightsRejected)
	if err == nil || isRejected {
		return err
	}
	return fmt.Errorf("%w. To have it counted only once, retry with --idempotency-key %s", err, cli.ShellQuoted(flags.IdempotencyKey))
}
