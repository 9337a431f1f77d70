package commands

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"strconv"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport"
	"github.com/usherhq/usher/transport/charts"
)

type chartImportCmd struct {
	File     cli.File `arg:"" help:"The seat map: a spreadsheet, a seating plan of pretix, a chart of seats.io, or Usher's own JSON; - for standard input."`
	ChartID  string   `placeholder:"ID" help:"Id to store the seat map under. Not needed with --dry-run."`
	DryRun   bool     `help:"Show how the seat map is read, and store nothing. No server is needed; with --server, that server parses the file."`
	Format   string   `enum:",usher,csv,tsv,xlsx,ods,pretix,seatsio" default:"" placeholder:"FORMAT" help:"usher, csv, tsv, xlsx, ods, pretix or seatsio. Default: detected from the file's content."`
	Drawings *bool    `env:"-" help:"Keep the file's drawings and display names even if the id has the same chart without them. --drawings=false leaves them out."`
	IfSHA256 string   `name:"if-sha256" env:"-" placeholder:"SHA256" help:"Store nothing unless this is the chart's current version. With none, the id must have no chart."`
	Ranges   *bool    `env:"-" help:"Read 1-12 and 1,3,5 as several seats. With --ranges=false, each names one seat. Default: detected."`
	Split    *bool    `env:"-" help:"Without a row column, read A12 as seat 12 in row A. With --split=false, the seats have no rows. Default: detected."`
	Headings *bool    `env:"-" help:"Without a section column, read lines of text between the seats as sections. --headings=false ignores them."`

	AllowDuplicateSeats bool `env:"-" help:"Accept seats with different ids and the same section, row and number. Each of them is sold."`
	cli.SheetFlags
	cli.JSONFlag
	client.ServerChange
}

func (c *chartImportCmd) Validate() error {
	if c.ChartID == "" && !c.DryRun {
		return fmt.Errorf("missing flags: --chart-id=ID, e.g. --chart-id=%s, or --dry-run", c.File.ChartID())
	}
	return nil
}

func (c *chartImportCmd) Run(ctx context.Context, t *cli.Term) error {
	// A dry run needs no data, so it uses a server in this process unless the user has named one.
	target := c.ServerChange
	if c.DryRun && target.Server == client.DefaultServer {
		addr, stopServer, err := dryServer()
		if err != nil {
			return err
		}
		defer stopServer()
		target.Server = addr
	}
	server, err := target.API()
	if err != nil {
		return err
	}
	data, err := c.File.Read(t)
	if err != nil {
		return err
	}
	if c.ChartID == "" {
		c.ChartID = c.File.ChartID()
	}

	// The server recognizes the format, since a file's extension may be wrong.
	query := client.Query{"format": c.Format, "dry_run": client.IfSet(c.DryRun), "if_sha256": c.IfSHA256}
	query["allow_duplicate_seats"] = client.IfSet(c.AllowDuplicateSeats)
	maps.Copy(query, c.switches())
	status, raw, err := server.Call(ctx, client.Put(query.On(client.ChartPath(c.ChartID)), data).WithSheet(c.SheetFlags))

	var rejection *client.Problem
	if errors.As(err, &rejection) && len(rejection.Problems) > 0 {
		return c.refused(t, raw, rejection)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", c.File.Name(), err)
	}
	return c.report(t, status, raw)
}

// switches returns the optional booleans that were given. Flags and query parameters have the same names.
func (c *chartImportCmd) switches() map[string]string {
	given := map[string]string{}
	for name, value := range map[string]*bool{"drawings": c.Drawings, "ranges": c.Ranges, "split": c.Split, "headings": c.Headings} {
		if value != nil {
			given[name] = strconv.FormatBool(*value)
		}
	}
	return given
}

func (c *chartImportCmd) refused(t *cli.Term, raw json.RawMessage, rejection *client.Problem) error {
	var details struct {
		Total  int           `json:"problems_total"`
		ReadAs charts.ReadAs `json:"read_as"`
	}
	if err := json.Unmarshal(raw, &details); err != nil {
		return fmt.Errorf("the server's response: %w", err)
	}
	if c.JSON {
		if err := t.RawJSON(raw); err != nil {
			return err
		}
	} else if len(rejection.Questions) > 0 {
		return c.File.Explain(t, rejection.Questions, rejection)
	} else {
		printReadAs(t, details.ReadAs)
		c.printProblems(t, rejection.Problems)
	}
	return fmt.Errorf("%s: %s, nothing was stored (%d %s)", c.File.Name(), cli.Counted(max(details.Total, len(rejection.Problems)), "problem"), rejection.Status, rejection.Code)
}

// dryServer starts a server without data, so that a dry run parses the file exactly as a real import does.
func dryServer() (addr string, end func() error, err error) {
	s, err := transport.New(transport.Config{Engine: transport.View(new(engine.Engine))})
	if err != nil {
		return "", nil, err
	}
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", nil, err
	}
	server := &http.Server{Handler: s.Handler(), ReadHeaderTimeout: time.Minute}
	go func() { _ = server.Serve(ln) }() // ends with server.Close; a failure shows in the caller's request
	return "http://" + ln.Addr().String(), server.Close, nil
}
