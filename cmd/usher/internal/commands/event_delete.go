package commands

import (
	"context"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
)

// deleteFlags are client.WriteFlags without --json, because a deletion has no response.
type deleteFlags struct {
	IdempotencyKey string `env:"-" placeholder:"KEY" help:"Any text that makes the command safe to retry: with the same key, it takes effect only once."`
	client.ServerChange
}

func (f deleteFlags) API() (*client.API, error) {
	return client.WriteFlags{IdempotencyKey: f.IdempotencyKey, ServerChange: f.ServerChange}.API()
}

type eventDeleteCmd struct {
	Event string `arg:"" placeholder:"ID" help:"The event."`
	deleteFlags
}

func (c *eventDeleteCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Remove(ctx, t, c, client.EventPath(c.Event), "event "+c.Event+" deleted")
}
