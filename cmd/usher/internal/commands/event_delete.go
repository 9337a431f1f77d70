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

func (f deleteFlags) send(ctx context.Context, path string) error {
	_, err := client.Send(ctx, client.WriteFlags{IdempotencyKey: f.IdempotencyKey, ServerChange: f.ServerChange}, client.Delete(path), nil)
	return err
}

type eventDeleteCmd struct {
	Event string `arg:"" placeholder:"ID" help:"The event."`
	deleteFlags
}

// Run deletes the event.
func (c *eventDeleteCmd) Run(ctx context.Context, t *cli.Term) error {
	if err := c.send(ctx, client.EventPath(c.Event)); err != nil {
		return err
	}
	t.Line("event %s deleted", c.Event)
	return nil
}

type chartDeleteCmd struct {
	Chart       string `arg:"" placeholder:"ID" help:"The chart."`
	OldVersions bool   `env:"-" help:"Keep the chart and its draft, and delete only its earlier versions that no event is on."`
	deleteFlags
}

// Run deletes the chart, or its old versions.
func (c *chartDeleteCmd) Run(ctx context.Context, t *cli.Term) error {
	query := client.Query{"old_versions": client.IfSet(c.OldVersions)}
	if err := c.send(ctx, query.On(client.ChartPath(c.Chart))); err != nil {
		return err
	}
	if c.OldVersions {
		t.Line("unused versions of chart %s deleted", c.Chart)
	} else {
		t.Line("chart %s deleted", c.Chart)
	}
	return nil
}
