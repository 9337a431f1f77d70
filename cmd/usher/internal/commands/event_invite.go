package commands

import (
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

type eventInviteCmd struct {
	Event string   `arg:"" placeholder:"ID" help:"The event, whose waiting room is for invited people only."`
	File  cli.File `arg:"" optional:"" help:"The codes: a spreadsheet or CSV file with the columns code and seats, or JSON; - for standard input."`
	Count int      `placeholder:"N" help:"Generate N new codes instead, 1 to 500000. They are printed as CSV."`
	Seats int      `placeholder:"N" help:"How many seats a code is good for, 1 to 1000, unless the file specifies it. Default: only the event's limit applies."`
	Out   string   `placeholder:"FILE" help:"Write the new codes to this file, which must not exist."`
	guessableFlag
	cli.SheetFlags
	client.ServerFlag
}

func (c *eventInviteCmd) Validate() error {
	hasFile := c.File != ""
	hasCount := c.Count != 0
	switch {
	case hasFile == hasCount:
		return errors.New("give either a file with codes, or --count for new ones")
	case c.Out != "" && !hasCount:
		return errors.New("--out is for new codes, and needs --count")
	case c.Count < 0 || c.Count > engine.MaxInvitations:
		return fmt.Errorf("--count %d: want 1 to %d", c.Count, engine.MaxInvitations)
	}
	return nil
}

// codesAtOnce is the most codes that one request generates. It keeps a response shorter than client.MaxResponse.
const codesAtOnce = 100_000

func (c *eventInviteCmd) Run(ctx context.Context, t *cli.Term) error {
	server, err := c.API()
	if err != nil {
		return err
	}
	if c.Count > 0 {
		return c.makeCodes(ctx, t, server)
	}
	data, err := c.File.Read(t)
	if err != nil {
		return err
	}
	got, err := c.send(ctx, server, data)
	if err != nil {
		return c.File.Explain(t, client.Questions(err), err)
	}

	// Changed counts the codes that already existed.
	got.Print(t)
	printFileWarnings(t, got.Warnings)
	t.Printf("%s added, %d already existed\n", cli.Counted(got.Added, "invitation"), got.Changed)
	return nil
}

func printFileWarnings(t *cli.Term, warnings []chart.Problem) {
	for _, w := range warnings {
		t.Notef("warning: %s: %s", w.Where, w.Problem)
	}
}

type invited struct {
	engine.Invited
	cli.Reading
	Warnings []chart.Problem
}

func (c *eventInviteCmd) send(ctx context.Context, server *client.API, body []byte) (got invited, err error) {
	query := client.Query{"allow_guessable": client.IfSet(c.AllowGuessable)}
	if c.Seats != 0 {
		query["seats"] = strconv.Itoa(c.Seats)
	}
	path := query.On(client.EventPath(c.Event) + "/room/invitations")
	_, err = server.Do(ctx, client.Post(path, body).WithSheet(c.SheetFlags), &got)
	return got, err
}

// makeCodes writes each batch at once, so that the codes made so far are not lost after an error.
func (c *eventInviteCmd) makeCodes(ctx context.Context, t *cli.Term, server *client.API) error {
	if err := c.checkInvitationLimit(ctx, server); err != nil {
		return err
	}

	// Create the output file first. discard removes it again if no code is made.
	output := io.Writer(t.Out)
	discard := func() error { return nil }
	if c.Out != "" {
		file, err := os.OpenFile(c.Out, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600) // whoever has a code can use it
		if err != nil {
			return err
		}
		defer file.Close()
		output = file
		discard = func() error { return errors.Join(file.Close(), os.Remove(c.Out)) } // Windows removes no open file
	}

	out := csv.NewWriter(output)
	made := 0
	for made < c.Count {
		got, err := c.send(ctx, server, fmt.Appendf(nil, `{"count":%d}`, min(c.Count-made, codesAtOnce)))
		if err != nil {
			if made == 0 {
				err = errors.Join(err, discard())
			}
			return err
		}
		if made == 0 {
			_ = out.Write([]string{"code", "seats"}) // writeInvitations reports a failure
		}
		if err := writeInvitations(out, &got); err != nil {
			return err
		}
		made += len(got.Made)
		if len(got.Made) == 0 {
			return server.Unexpected("no codes")
		}
	}
	if c.Out != "" {
		t.Printf("%s added, and written to %s\n", cli.Counted(made, "invitation"), c.Out)
	}
	return nil
}

func writeInvitations(out *csv.Writer, got *invited) error {
	for _, invitation := range got.Made {
		seats := ""
		if invitation.Seats > 0 {
			seats = strconv.Itoa(invitation.Seats)
		}
		_ = out.Write([]string{invitation.Code, seats}) // out remembers the error
	}
	out.Flush()
	return out.Error()
}

func (c *eventInviteCmd) checkInvitationLimit(ctx context.Context, server *client.API) error {
	var room engine.Room
	if _, err := server.Do(ctx, client.Get(client.EventPath(c.Event)+"/room"), &room); err != nil {
		return err
	}
	if existing := room.Invitations; existing != nil && existing.Total+c.Count > engine.MaxInvitations {
		return fmt.Errorf("--count %d: the waiting room has %s, and can have %d", c.Count, cli.Counted(existing.Total, "invitation"), engine.MaxInvitations)
	}
	return nil
}
