package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"slices"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/raftfsm/disk"
)

type TicketsCmd struct {
	Show     ticketsShowCmd     `cmd:"" help:"Print the tickets of a booking, and optionally save their QR codes as images."`
	List     ticketsListCmd     `cmd:"" help:"Export all valid tickets of an event as CSV, JSON, or a printable page."`
	Download ticketsDownloadCmd `cmd:"" help:"Download what an offline scanner needs: the keys, and the list of valid tickets."`
}

type ticketsShowCmd struct {
	Booking string `arg:"" name:"booking-id" help:"The booking's id."`
	Out     string `placeholder:"DIR" help:"Save each ticket's code in this directory, as TICKET_ID.png."`
	IDs     bool   `name:"ids" env:"-" help:"Print each ticket's id in place of its signed text."`
	client.ServerFlag
}

func (c *ticketsShowCmd) Run(ctx context.Context, t *cli.Term) error {
	server, err := c.API()
	if err != nil {
		return err
	}
	var list struct {
		Items  []engine.SignedTicket
		Passes []boxoffice.Pass
	}
	if _, err := server.Do(ctx, client.Get(client.BookingPath(c.Booking)+"/tickets"), &list); err != nil {
		return err
	}

	all, spans := withPasses(list.Items, list.Passes)

	severalNights := slices.ContainsFunc(all, func(other engine.SignedTicket) bool { return other.EventID != all[0].EventID })
	for _, ticket := range all {
		place := placeOf(&ticket.Ticket)
		if severalNights || len(spans) > 0 {
			place += "  " + cmp.Or(ticket.EventID, spans[ticket.TicketID], "season pass")
		}
		text := ticket.Signed
		if c.IDs {
			text = ticket.TicketID
		}
		t.Printf("%s\n%s\n", place, text)
		if c.Out == "" {
			continue
		}
		path := filepath.Join(c.Out, filepath.Base(ticket.TicketID)+".png")
		if err := saveTicketFile(ctx, server, "/v1/tickets/"+url.PathEscape(ticket.TicketID)+"/code", "image/png", path); err != nil {
			return err
		}
		t.Printf("%s\n", path)
	}
	return nil
}

// withPasses returns the passes in the form of tickets, followed by the tickets that no span's pass replaces. spans describes the
// events of each span's pass, by its id.
func withPasses(tickets []engine.SignedTicket, passes []boxoffice.Pass) (all []engine.SignedTicket, spans map[string]string) {
	spans = make(map[string]string)
	for _, p := range passes {
		if isSpan := p.Package == ""; isSpan {
			spans[p.PassID] = passSpanText(p.EventIDs)
			tickets = slices.DeleteFunc(tickets, func(ticket engine.SignedTicket) bool { return slices.Contains(p.TicketIDs, ticket.TicketID) })
		}
		all = append(all, engine.SignedTicket{Signed: p.Signed, Ticket: engine.Ticket{
			TicketID: p.PassID, SeatID: p.SeatID, AreaID: p.AreaID, Section: p.Section, Row: p.Row, Number: p.Number, TicketType: p.TicketType, Name: p.Name,
		}})
	}
	return append(all, tickets...), spans
}

// saveTicketFile leaves no incomplete file.
func saveTicketFile(ctx context.Context, server *client.API, from, mediaType, path string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	body, err := server.Open(ctx, from, mediaType)
	if err != nil {
		return err
	}
	defer body.Close()
	out, err := os.OpenFile(path+".part", os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, body)
	if err = errors.Join(err, out.Close()); err != nil {
		return errors.Join(fmt.Errorf("%s is incomplete: %w", path, err), os.Remove(path+".part"))
	}
	return disk.Rename(path+".part", path)
}

type ticketsListCmd struct {
	Event    string `required:"" placeholder:"ID" help:"The event's id."`
	Sections string `placeholder:"NAMES" help:"Only these sections and areas, separated by commas. A name may contain commas itself."`
	Format   string `enum:"csv,ndjson,html,xlsx" default:"csv" placeholder:"csv|ndjson|html|xlsx" help:"csv, ndjson with one line of JSON for each ticket, html to print, or xlsx for Excel (csv)."`
	BOM      bool   `name:"bom" help:"Start the CSV with a byte order mark, so that Excel reads it as UTF-8."`
	Readable bool   `env:"-" help:"Write the spreadsheet for people: with the console's headings, names, amounts such as 208.33, and the venue's times."`
	client.ServerFlag
}

func (c *ticketsListCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Download(ctx, t, c, client.Query{"sections": c.Sections, "bom": client.IfSet(c.BOM), "readable": client.IfSet(c.Readable)}.On(ticketsPath(c.Event)), c.Format)
}

func ticketsPath(event string) string { return client.EventPath(event) + "/tickets" }

type ticketsDownloadCmd struct {
	Event  string `required:"" placeholder:"ID" help:"The event's id."`
	Folder string `arg:"" placeholder:"DIR" help:"The directory to save to. Scans that are already there are kept."`
	client.ServerFlag
}

// Run saves the files of usher checkin scan --offline. The ids of lost tickets come with any page of the door list, so the
// shortest page is enough.
func (c *ticketsDownloadCmd) Run(ctx context.Context, t *cli.Term) error {
	server, err := c.API()
	if err != nil {
		return err
	}
	keys := client.EventPath(c.Event) + "/ticket-keys"
	if err := saveTicketFile(ctx, server, keys, "application/json", filepath.Join(c.Folder, keysFile)); err != nil {
		return err
	}
	if err := saveTicketFile(ctx, server, client.EventPath(c.Event), "application/json", filepath.Join(c.Folder, eventFile)); err != nil {
		return err
	}
	if err := saveTicketFile(ctx, server, ticketsPath(c.Event), "application/x-ndjson", filepath.Join(c.Folder, listFile)); err != nil {
		return err
	}
	if err := saveTicketFile(ctx, server, client.EventPath(c.Event)+"/door-list?limit=1", "application/json", filepath.Join(c.Folder, lostFile)); err != nil {
		return err
	}
	t.Printf("%s is ready: usher checkin scan --offline %s\n", c.Folder, cli.ShellQuoted(c.Folder))
	return nil
}
