package commands

import (
	"context"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine/draft"
)

type chartDraftsCmd struct {
	Words string `arg:"" optional:"" help:"A part of the name or of the id."`
	client.ListFlags
}

func (c *chartDraftsCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, c.Page("/v1/drafts", client.Query{"q": c.Words}), func(t *cli.Term, page *draft.Page) {
		table := cli.Table{Next: page.Next, Empty: "No drafts found.", Header: "CHART\tSEATS\tEDITED\tSAVED\tBY\tREVISION\tNAME"}
		for _, d := range page.Items {
			table.Add(d.ChartID, d.Seats, d.Edited, d.SavedAt, d.SavedBy, d.Revision, d.Name)
		}
		table.Print(t)
	})
}

type exportDraftCmd struct {
	Chart string `arg:"" placeholder:"ID" help:"The chart."`
	client.ServerFlag
}

// Run copies the response, which can be longer than the client reads into memory.
func (c *exportDraftCmd) Run(ctx context.Context, t *cli.Term) error {
	server, err := c.API()
	if err != nil {
		return err
	}
	body, err := server.Open(ctx, client.ChartPath(c.Chart)+"/draft", "application/json")
	if err != nil {
		return err
	}
	defer body.Close()
	return t.Copy(body, "application/json")
}

type deleteDraftCmd struct {
	Chart      string `arg:"" placeholder:"ID" help:"The chart."`
	IfRevision string `env:"-" placeholder:"REVISION" help:"Delete nothing if the draft has another revision."`
	deleteFlags
}

func (c *deleteDraftCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Remove(ctx, t, c, client.Query{"if_revision": c.IfRevision}.On(client.ChartPath(c.Chart)+"/draft"), "draft of chart "+c.Chart+" deleted")
}
