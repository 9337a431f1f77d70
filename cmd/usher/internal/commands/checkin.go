package commands

import (
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/charset"
)

type CheckinCmd struct {
	Scan  checkinScanCmd  `cmd:"" help:"Check tickets in, reading them line by line, as scanners type them."`
	Send  checkinSendCmd  `cmd:"" help:"Upload the check-ins that were scanned offline."`
	Undo  checkinUndoCmd  `cmd:"" help:"Undo a check-in, so that the ticket is valid again, or an exit."`
	Count checkinCountCmd `cmd:"" help:"Show how many people have checked in, by door."`
}

type checkinScanCmd struct {
	Event   string `placeholder:"ID" help:"The event at this door. Tickets for other events are refused. Default: any event of today."`
	Door    string `placeholder:"NAME" help:"The name of this door."`
	Exit    bool   `help:"Scan the people who leave, so that their tickets admit once more."`
	Offline string `placeholder:"DIR" help:"Work without a server, from the directory that usher tickets download created."`
	client.ServerFlag
}

// Run does not fail for a refused ticket.
func (c *checkinScanCmd) Run(ctx context.Context, t *cli.Term) error {
	if c.Offline == "" {
		checkIn, err := c.online()
		if err != nil {
			return err
		}
		return scanInput(ctx, t, checkIn)
	}

	scanner, err := openScanner(c.Offline)
	if err != nil {
		return fmt.Errorf("--offline: %w", err)
	}
	defer scanner.Close()
	if listed := downloadedEvent(c.Offline).EventID; c.Event != "" && listed != "" && listed != c.Event {
		return fmt.Errorf("--offline %s has the tickets of %s, not of --event %s", c.Offline, listed, c.Event)
	}
	return scanInput(ctx, t, func(_ context.Context, text string) (*engine.Checkin, error) {
		return scanner.CheckIn(text, c.Door, c.Exit)
	})
}

type checkInFunc func(ctx context.Context, text string) (*engine.Checkin, error)

func scanInput(ctx context.Context, t *cli.Term, checkIn checkInFunc) error {
	lines := bufio.NewScanner(charset.NewReader(t.In))
	for lines.Scan() && ctx.Err() == nil {
		text := strings.TrimSpace(lines.Text())
		if text == "" {
			continue
		}
		accepted, err := checkIn(ctx, text)
		var refused *refusedScanError
		var problem *client.Problem
		switch {
		case err == nil:
			way := "IN "
			if accepted.Exit {
				way = "OUT"
			}
			t.Line("%s %s", way, withCheckin(placeOf(&accepted.Ticket), accepted.CheckinID))
			if accepted.ScannerFault != "" {
				t.Notef("warning: %s", accepted.ScannerFault)
			}
		case errors.As(err, &refused):
			t.Line("NO  %s", refused.Why)
		case errors.As(err, &problem) && refusesOnlyTicket(problem.Status):
			why := strings.Replace(problem.Detail, "name it as event_id", "name it with --event", 1)
			t.Line("NO  %s", withCheckin(why, problem.CheckinID))
		default:
			return err
		}
	}
	return lines.Err()
}

// refusesOnlyTicket reports whether the door can go on scanning. The other errors are about the door's credentials or the server.
func refusesOnlyTicket(status int) bool {
	return status != http.StatusUnauthorized && status != http.StatusForbidden && status < 500
}

// withCheckin appends the id that usher checkin undo needs, which may be empty.
func withCheckin(line, id string) string { return strings.TrimSpace(line + "  " + id) }

// online gives each scan an idempotency key, with which it is retried if its response is lost.
func (c *checkinScanCmd) online() (checkInFunc, error) {
	server, err := c.API()
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context, text string) (*engine.Checkin, error) {
		return postCheckin(ctx, server.Keyed(rand.Text()), checkinBody{Ticket: text, Door: c.Door, Event: c.Event, Exit: c.Exit})
	}, nil
}

// checkinBody has Scanned set only for a scan that was made offline.
type checkinBody struct {
	Ticket  string    `json:"ticket"`
	Door    string    `json:"door,omitempty"`
	Event   string    `json:"event_id,omitempty"`
	Scanned time.Time `json:"scanned_at,omitzero"`
	Exit    bool      `json:"exit,omitempty"`
}

func postCheckin(ctx context.Context, server *client.API, b checkinBody) (*engine.Checkin, error) {
	var in engine.Checkin
	_, err := server.Do(ctx, client.Post("/v1/checkins", b), &in)
	if err == nil && in.CheckinID == "" {
		err = server.Unexpected("not a check-in")
	}
	return &in, err
}

// placeOf includes the ticket's type and name, which the door may want to verify.
func placeOf(t *engine.Ticket) string {
	var pieces []string
	for _, field := range []struct{ label, value string }{
		{"", t.AreaID}, {"", t.Section}, {"row ", t.Row}, {"seat ", t.Number}, {"", t.TicketType}, {"", t.Name},
	} {
		if field.value != "" {
			pieces = append(pieces, field.label+field.value)
		}
	}
	place := strings.Join(pieces, ", ")
	if t.SeatID != "" {
		place += "  (" + t.SeatID + ")"
	}
	return cli.OnScreen(place)
}

type checkinSendCmd struct {
	Folder string `arg:"" placeholder:"DIR" help:"The directory of usher checkin scan --offline."`
	client.ServerFlag
}

// Run is safe to retry, because each scan's idempotency key is a hash of the scan.
func (c *checkinSendCmd) Run(ctx context.Context, t *cli.Term) error {
	server, err := c.API()
	if err != nil {
		return err
	}
	scans, err := readScans(c.Folder)
	if err != nil {
		return err
	}
	refused := 0

	local := venueTime(c.Folder)
	for _, scan := range scans {
		key := sha256.Sum256([]byte(scan.At.Format(time.RFC3339Nano) + scan.Door + scan.Ticket))
		body := checkinBody{Ticket: scan.Ticket, Door: scan.Door, Event: scan.Listed.EventID, Scanned: scan.At, Exit: scan.Exit}
		accepted, err := postCheckin(ctx, server.Keyed(hex.EncodeToString(key[:])), body)
		if problem, ok := errors.AsType[*client.Problem](err); ok && refusesUploadedScan(problem.Status) {
			refused++
			t.Line("%s  %s  %s", cli.Time(local(scan.At)), cmp.Or(placeOf(&scan.Listed), scan.Ticket), problem.Detail)
			continue
		}
		if err != nil {
			return err
		}

		// Listed is empty in scans by older releases. If the server has checked in another ticket, the listed one was replaced
		// after the download.
		wasReplaced := scan.Listed.TicketID != "" && scan.Listed.TicketID != accepted.TicketID
		if wasReplaced {
			t.Line("%s  %s  was replaced, and the scan counts for %s", cli.Time(local(scan.At)), placeOf(&scan.Listed), placeOf(&accepted.Ticket))
		}
	}
	t.Printf("%s sent, %d of them refused\n", cli.Counted(len(scans), "scan"), refused)
	return nil
}

func refusesUploadedScan(status int) bool {
	return status == http.StatusConflict || status == http.StatusUnprocessableEntity
}

type checkinUndoCmd struct {
	Checkin string `arg:"" name:"checkin-id" help:"The check-in's id, as printed by usher checkin scan."`
	client.ServerFlag
}

// Run is idempotent.
func (c *checkinUndoCmd) Run(ctx context.Context, t *cli.Term) error {
	var undone engine.Checkin
	if _, err := client.Send(ctx, c, client.Delete("/v1/checkins/"+url.PathEscape(c.Checkin)), &undone); err != nil {
		return err
	}
	if undone.Exit {
		t.Printf("%s undone: the exit no longer counts\n", c.Checkin)
		return nil
	}
	t.Printf("%s undone: the ticket is valid again\n", c.Checkin)
	return nil
}

type checkinCountCmd struct {
	Event string `arg:"" name:"event-id" help:"The event's id."`
	client.ReadFlags
}

func (c *checkinCountCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Get(client.EventPath(c.Event)+"/checkins"), printCheckinCounts)
}

func printCheckinCounts(t *cli.Term, counts *engine.CheckinCounts) {
	t.Printf("%d checked in, %d tickets are valid\n", counts.CheckedIn, counts.Tickets)
	for _, d := range counts.Doors {
		t.Line("%7d  %s", d.CheckedIn, cmp.Or(d.Door, "(no door named)"))
	}
	if counts.Inside < counts.CheckedIn {
		t.Printf("%d inside, %d have left\n", counts.Inside, counts.CheckedIn-counts.Inside)
	}
}
