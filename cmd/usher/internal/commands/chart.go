package commands

// ChartCmd is usher chart.
type ChartCmd struct {
	Import      chartImportCmd   `cmd:"" help:"Store a seat map on a server."`
	List        chartListCmd     `cmd:"" help:"List the seat maps of your venues."`
	Versions    chartVersionsCmd `cmd:"" help:"List the versions of a seat map, and how many events are on each."`
	Delete      chartDeleteCmd   `cmd:"" help:"Delete a seat map that no event is on, or its old versions."`
	Drafts      chartDraftsCmd   `cmd:"" help:"List the drafts that the chart designer has saved."`
	ExportDraft exportDraftCmd   `cmd:"" help:"Print a draft as JSON, with its design and its pictures."`
	DeleteDraft deleteDraftCmd   `cmd:"" help:"Delete a draft. The stored seat map stays."`
}
