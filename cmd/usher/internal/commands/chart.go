package commands

import (
	"context"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
)

type ChartCmd struct {
	Import      chartImportCmd   `cmd:"" help:"Store a seat map on a server."`
	List        chartListCmd     `cmd:"" help:"List the seat maps of your venues."`
	Versions    chartVersionsCmd `cmd:"" help:"List the versions of a seat map, and how many events are on each."`
	Delete      chartDeleteCmd   `cmd:"" help:"Delete a seat map that no event is on, or its old versions."`
	Drafts      chartDraftsCmd   `cmd:"" help:"List the drafts that the chart designer has saved."`
	ExportDraft exportDraftCmd   `cmd:"" help:"Print a draft as JSON, with its design and its pictures."`
	DeleteDraft deleteDraftCmd   `cmd:"" help:"Delete a draft. The stored seat map stays."`
}

type chartDeleteCmd struct {
	Chart       string `arg:"" placeholder:"ID" help:"The chart."`
	OldVersions bool   `env:"-" help:"Keep the chart and its draft, and delete only its earlier versions that no event is on."`
	deleteFlags
}

func (c *chartDeleteCmd) Run(ctx context.Context, t *cli.Term) error {
	query := client.Query{"old_versions": client.IfSet(c.OldVersions)}
	done := "chart " + c.Chart + " deleted"
	if c.OldVersions {
		done = "unused versions of " + done
	}
	return client.Remove(ctx, t, c, query.On(client.ChartPath(c.Chart)), done)
}
