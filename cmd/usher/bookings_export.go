package main

import (
	"context"
	"fmt"
	"io"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/term"
)

// bookingsExportCmd streams the list of GET /v1/bookings.
type bookingsExportCmd struct {
	Event  string `placeholder:"ID" help:"Bookings of this event."`
	Holder string `placeholder:"ID" help:"Bookings of this holder."`
	Status string `enum:",booked,cancelled" default:"" placeholder:"booked|cancelled" help:"Only bookings with this status."`
	Format string `enum:"csv,ndjson" default:"csv" placeholder:"csv|ndjson" help:"csv, or ndjson with one line of JSON for each booking (csv)."`
	client.ServerFlag
}

var exportTypes = map[string]string{"csv": "text/csv", "ndjson": "application/x-ndjson"}

// Run copies the list to the output. It fails if the list was cut off, even when most of it was written.
func (c *bookingsExportCmd) Run(ctx context.Context, t *term.Term) error {
	if c.Event == "" && c.Holder == "" {
		return fmt.Errorf("--event or --holder is needed: whose bookings?")
	}
	server, err := c.API()
	if err != nil {
		return err
	}
	body, err := server.Open(ctx, "/v1/bookings"+query(map[string]string{"event_id": c.Event, "holder_id": c.Holder, "status": c.Status}), exportTypes[c.Format])
	if err != nil {
		return err
	}
	defer body.Close()
	if _, err := io.Copy(t.Out, body); err != nil {
		return fmt.Errorf("the list is incomplete: %w", err)
	}
	return nil
}
