package transport

import (
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/charts"
)

// ChartReport is the response to PUT /v1/charts/{chart_id}: a summary of the imported chart, whether it was stored or
// only validated.
type ChartReport struct {
	engine.ChartInfo
	Rows     int             `json:"rows"` // of all sections
	Format   string          `json:"format"`
	Warnings []chart.Problem `json:"warnings"` // never null
	Contents chart.Contents  `json:"contents"`
	DryRun   bool            `json:"dry_run,omitempty"` // nothing was stored
	ReadAs   charts.ReadAs   `json:"read_as,omitzero"`  // of a spreadsheet
}
