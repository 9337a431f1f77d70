package commands

import (
	"bufio"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/charset"
)

type VerifyDrawCmd struct {
	Draw     string `placeholder:"FILE|URL" help:"The response of GET /v1/events/{event_id}/room/draw: commitment, seed, entropy, digest."`
	Entrants string `placeholder:"FILE|URL" help:"The response of GET /v1/events/{event_id}/room/entrants: the list, as CSV."`
	Entrant  string `placeholder:"HEX" help:"Also print the place of this entrant. The page of a queue ticket shows the entrant's id."`
	Server   string `placeholder:"URL" help:"Read the draw and the list of --event from this server, instead of --draw and --entrants."`
	Event    string `placeholder:"ID" help:"An event of the waiting room, with --server."`
	Line     string `env:"-" placeholder:"CHANNEL|ID" help:"The line of a presale, with --server: the line_id of a queue ticket or, for staff, the channel. Default: the general line."`
	cli.JSONFlag
	client.CAFlag
	client.KeyFlag

	server *client.API // nil without --server
}

func (*VerifyDrawCmd) Help() string {
	return `Before the opening, the waiting room publishes a commitment: the SHA-256 of a seed. After the draw, it publishes the seed, the entropy that it added when the lobby had closed, and the list of everybody who was in the lobby, as hashes of their names.

This command checks that the seed matches the commitment, that the list matches the digest that went into the draw, and that nobody is listed twice. Then it replays the draw and compares every place with the list. It needs nothing but these two files.

Save the commitment before the opening, and compare it yourself: the command cannot know whether it was changed.`
}

type drawVerdict struct {
	OK         bool         `json:"ok"`
	Problem    string       `json:"problem,omitempty"`
	Entrants   int          `json:"entrants"`
	Commitment string       `json:"commitment"`
	Digest     string       `json:"digest"`
	Entrant    *drawEntrant `json:"entrant,omitempty"`
}

type drawEntrant struct {
	Entrant  string `json:"entrant"`
	Tier     string `json:"tier,omitempty"`
	Position uint32 `json:"place"` // among the entrants of the same priority tier
}

func (c *VerifyDrawCmd) Run(ctx context.Context, t *cli.Term) error {
	entrantID, err := c.entrantID()
	if err != nil {
		return err
	}
	if err := c.locate(ctx); err != nil {
		return err
	}
	draw, list, err := c.read(ctx)
	if err != nil {
		return err
	}

	mismatch := list.Verify(draw)
	verdict := &drawVerdict{OK: mismatch == nil, Entrants: len(list.Entrants), Commitment: draw.Commitment, Digest: draw.Digest}
	if mismatch != nil {
		verdict.Problem = mismatch.Error()
	} else if c.Entrant != "" {
		index := list.Find(entrantID)
		if index < 0 {
			return fmt.Errorf("--entrant %s was not in the draw", c.Entrant)
		}
		entrant := list.Entrants[index]
		verdict.Entrant = &drawEntrant{c.Entrant, list.Tiers[entrant.Lane], entrant.Ordinal}
	}
	if c.JSON {
		return errors.Join(t.JSON(verdict), mismatch)
	}
	verdict.print(t)
	return mismatch
}

func (c *VerifyDrawCmd) entrantID() (id [16]byte, err error) {
	switch {
	case c.Entrant == "":
	case len(c.Entrant) != 2*len(id):
		return id, fmt.Errorf("--entrant %q is not %d hex digits", c.Entrant, 2*len(id))
	default:
		if _, err := hex.Decode(id[:], []byte(c.Entrant)); err != nil {
			return id, fmt.Errorf("--entrant %q: %w", c.Entrant, err)
		}
	}
	return id, nil
}

// locate checks the flags. With --server, it creates the client, and sets c.Draw and c.Entrants to paths on that server.
func (c *VerifyDrawCmd) locate(ctx context.Context) (err error) {
	if err := c.Trust(); err != nil {
		return err
	}
	if c.Server == "" {
		hasBothFiles := c.Draw != "" && c.Entrants != ""
		hasServerFlags := c.Event != "" || c.Line != ""
		if !hasBothFiles || hasServerFlags {
			return errors.New("give --draw and --entrants, or --server and --event")
		}
		return nil
	}
	if c.Event == "" || c.Draw != "" || c.Entrants != "" {
		return errors.New("--server needs --event, and replaces --draw and --entrants")
	}
	server := client.ServerFlag{Server: c.Server, KeyFlag: c.KeyFlag}
	c.server, err = server.API()
	if err != nil {
		return err
	}

	// Only staff may look up a channel's line. Buyers give the line's id, which lineQuery uses after a failed lookup, so the
	// error is ignored.
	line, _ := lineQuery(ctx, server, c.Event, c.Line)
	room := client.EventPath(c.Event) + "/room/"
	c.Draw, c.Entrants = line.On(room+"draw"), line.On(room+"entrants")
	return nil
}

func (c *VerifyDrawCmd) read(ctx context.Context) (*engine.Draw, *client.DrawList, error) {
	draw := &engine.Draw{}
	list := &client.DrawList{}
	err := c.readFrom(ctx, c.Draw, func(r io.Reader) error {
		return json.NewDecoder(io.LimitReader(r, client.MaxResponse)).Decode(draw)
	})
	if err == nil {
		err = c.readFrom(ctx, c.Entrants, func(r io.Reader) (err error) {
			list, err = client.ReadDrawList(bufio.NewReaderSize(r, 1<<20), draw.Entrants)
			return err
		})
	}
	return draw, list, err
}

// readFrom reads a file, a URL, or a path of --server.
func (c *VerifyDrawCmd) readFrom(ctx context.Context, from string, read func(io.Reader) error) error {
	var body io.ReadCloser
	var err error
	if c.server != nil {
		body, err = c.server.Open(ctx, from, "")
	} else {
		body, err = openFrom(ctx, from)
	}
	if err == nil {
		err = errors.Join(read(charset.NewReader(body)), body.Close())
	}
	if err != nil {
		return fmt.Errorf("%s: %w", client.WithoutUser(from), err)
	}
	return nil
}

func openFrom(ctx context.Context, from string) (io.ReadCloser, error) {
	if !strings.HasPrefix(from, "http://") && !strings.HasPrefix(from, "https://") {
		return os.Open(from)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, from, nil)
	if err != nil {
		return nil, err
	}
	res, err := client.Streaming.Do(req)
	if err != nil {
		return nil, client.UnwrapURL(err)
	}
	if res.StatusCode != http.StatusOK {
		return nil, errors.Join(client.ProblemIn(res), res.Body.Close())
	}
	return res.Body, nil
}

func (v *drawVerdict) print(t *cli.Term) {
	t.Printf("%d entrants\n  commitment  %s\n  digest      %s\n", v.Entrants, v.Commitment, v.Digest)
	if !v.OK {
		t.Printf("The draw does NOT match what was published: %s.\n", v.Problem)
		return
	}
	t.Printf("The draw matches: it gives every published place.\n")
	t.Printf("That does not show that the entrants are real people, or that the operator tried only one entropy.\n")
	if e := v.Entrant; e != nil {
		tier := ""
		if e.Tier != "" {
			tier = " of " + e.Tier
		}
		t.Printf("  %s has place %d%s\n", e.Entrant, e.Position, tier)
	}
}
