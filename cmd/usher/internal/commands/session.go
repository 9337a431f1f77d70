package commands

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine/access"
)

type ConsoleCmd struct {
	Name          string        `default:"admin" help:"Who will open the link. The audit log names them (admin)."`
	Role          string        `default:"admin" help:"Their role: door, viewer, box-office, shop or admin (admin)."`
	Venue         []string      `placeholder:"ID" help:"Restrict them to this venue. Repeatable. Default: all venues."`
	ValidFor      time.Duration `default:"10m" placeholder:"DURATION" help:"How long the link can be opened, up to 24h (10m)."`
	SessionLength time.Duration `placeholder:"DURATION" help:"How long the session lasts from then on, up to 720h. Default: that of the server."`
	ConsoleURL    string        `name:"console-url" placeholder:"URL" help:"Where they reach the console, e.g. https://tickets.example.com. Default: that of the server, or else the node's own address."`
	client.AdminWrite
}

func (c *ConsoleCmd) Help() string {
	return `On the server's own machine this needs no key. From elsewhere, give the API's address as --admin, and an admin's key.

Whoever opens the link first is signed in, so send it as you would a password.`
}

type signInLink struct {
	access.Link
	URL string `json:"url"`
}

// Run prints only the link on standard output, so that it can be passed to a browser.
func (c *ConsoleCmd) Run(ctx context.Context, t *cli.Term) error {
	lengthInRange := c.SessionLength >= time.Second && c.SessionLength <= access.MaxSessionLength
	switch {
	case c.ValidFor < time.Second || c.ValidFor > access.MaxLinkValidity:
		return fmt.Errorf("--valid-for %v: want 1s to 24h", c.ValidFor)
	case c.SessionLength != 0 && !lengthInRange: // 0 stands for the server's default
		return fmt.Errorf("--session-length %v: want 1s to 720h", c.SessionLength)
	}
	body := struct {
		Name    string   `json:"name"`
		Role    string   `json:"role"`
		Venues  []string `json:"venues,omitempty"`
		Valid   int      `json:"valid_seconds"`
		Session int      `json:"session_seconds,omitempty"`
		Origin  string   `json:"origin,omitempty"`
	}{c.Name, c.Role, c.Venue, int(c.ValidFor.Seconds()), int(c.SessionLength.Seconds()), c.ConsoleURL}
	return client.Show(ctx, t, c, client.Post("/v1/sessions", body), func(t *cli.Term, link *signInLink) {
		t.Printf("%s\n", link.URL)
		t.Notef("this link signs in %s as %s. It works once, within %v", link.Name, link.Role, link.ExpiresAt.Sub(link.CreatedAt).Round(time.Second))
	})
}

type SessionCmd struct {
	List   sessionListCmd   `cmd:"" help:"List who is signed in to the console, and the links that are still unused."`
	Revoke sessionRevokeCmd `cmd:"" help:"End a session, or an unused link."`
}

type sessionListCmd struct {
	client.AdminRead
}

func (c *sessionListCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Get("/v1/sessions"), func(t *cli.Term, list *struct{ Items []access.Session }) {
		table := cli.Table{
			Empty:  "Nobody is signed in. For a link to the console, run usher console.",
			Header: "SESSION\tNAME\tROLE\tVENUES\tMETHOD\tKEY\tSTATUS\tCREATED\tEXPIRES",
		}
		for _, s := range list.Items {
			table.Add(s.SessionID, s.Name, s.Role, cmp.Or(strings.Join(s.Venues, " "), "all"), s.Method, s.KeyID, s.Status, s.CreatedAt, s.ExpiresAt)
		}
		table.Print(t)
	})
}

type sessionRevokeCmd struct {
	Session string `arg:"" name:"session_id" help:"The session's id, as usher session list shows it."`
	revocationFlags
}

// Run is idempotent.
func (c *sessionRevokeCmd) Run(ctx context.Context, t *cli.Term) error {
	id := strings.TrimSpace(c.Session)
	return c.revoke(ctx, t, "/v1/sessions/"+url.PathEscape(id), "Session "+id+" has ended.")
}
