package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine/access"
)

type StaffCmd struct {
	Add    staffAddCmd    `cmd:"" help:"Add a person. If the server sends mail, they get a first sign-in link."`
	List   staffListCmd   `cmd:"" help:"List the people who can ask for a sign-in link."`
	Change staffChangeCmd `cmd:"" help:"Change a person. A new address, role or list of venues ends their sessions."`
	Remove staffRemoveCmd `cmd:"" help:"Remove a person, and end their sessions."`
}

const staffPath = "/v1/staff"

type staffList struct{ Items []access.Staff }

func printStaffList(t *cli.Term, list *staffList) {
	table := cli.Table{Empty: "The staff list is empty. Add somebody with usher staff add.", Header: "STAFF\tE-MAIL\tNAME\tROLE\tVENUES\tCREATED"}
	for _, p := range list.Items {
		table.Add(p.StaffID, p.Email, p.Name, p.Role, cmp.Or(strings.Join(p.Venues, " "), "all"), p.CreatedAt)
	}
	table.Print(t)
}

func printStaff(t *cli.Term, p *access.Staff) { printStaffList(t, &staffList{[]access.Staff{*p}}) }

// staffBody adds or changes a person. A nil field stays unchanged.
type staffBody struct {
	Email  *string  `json:"email,omitzero"`
	Name   *string  `json:"name,omitzero"`
	Role   *string  `json:"role,omitzero"`
	Venues []string `json:"venues,omitzero"` // empty but not nil: all venues
}

type staffAddCmd struct {
	Email string   `arg:"" help:"Their e-mail address."`
	Name  string   `env:"-" required:"" help:"Their name, for the audit log and the till."`
	Role  string   `env:"-" required:"" help:"Their role: door, viewer, box-office, shop or admin."`
	Venue []string `env:"-" sep:"none" placeholder:"ID" help:"Restrict them to this venue. Repeatable. Default: all venues."`
	client.AdminWrite
}

// Run fails the second time, since the address is taken.
func (c *staffAddCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Post(staffPath, staffBody{&c.Email, &c.Name, &c.Role, splitVenues(c.Venue)}), printStaff)
}

// splitVenues splits at commas. Unlike the flag parser, it keeps an empty value, so that an unset shell variable is an error and
// does not stand for all venues.
func splitVenues(flags []string) (ids []string) {
	for _, flag := range flags {
		ids = append(ids, strings.Split(flag, ",")...)
	}
	return ids
}

type staffListCmd struct {
	client.AdminRead
}

func (c *staffListCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Get(staffPath), printStaffList)
}

type staffArg struct {
	Person string `arg:"" help:"Their e-mail address, or their id as usher staff list shows it."`
}

// withPath calls change with the person's URL path, after looking up an e-mail address. Its error includes the id for a retry,
// because a change that fails halfway may already have removed the address.
func (a staffArg) withPath(ctx context.Context, server client.Target, change func(path string) error) error {
	who := strings.TrimSpace(a.Person)
	if who != "" && !strings.Contains(who, "@") {
		return change(staffPath + "/" + url.PathEscape(who))
	}
	var list staffList
	if _, err := client.Send(ctx, server, client.Get(staffPath), &list); err != nil {
		return err
	}
	for _, p := range list.Items {
		if p.Email != strings.ToLower(who) {
			continue
		}
		if err := change(staffPath + "/" + url.PathEscape(p.StaffID)); err != nil {
			return fmt.Errorf("%s: %w", p.StaffID, err)
		}
		return nil
	}
	return errors.New("nobody on the staff list has this address: see usher staff list")
}

type staffChangeCmd struct {
	staffArg
	Email     *string  `env:"-" placeholder:"ADDRESS" help:"Their new e-mail address."`
	Name      *string  `env:"-" placeholder:"NAME" help:"Their new name."`
	Role      *string  `env:"-" placeholder:"ROLE" help:"Their new role: door, viewer, box-office, shop or admin."`
	Venue     []string `env:"-" sep:"none" xor:"venues" placeholder:"ID" help:"Restrict them to this venue, in place of their current ones. Repeatable."`
	AllVenues bool     `env:"-" xor:"venues" help:"Give them all venues, as an admin must have."`
	dependentsFlag
	client.AdminWrite
}

// Run is idempotent.
func (c *staffChangeCmd) Run(ctx context.Context, t *cli.Term) error {
	body := staffBody{c.Email, c.Name, c.Role, splitVenues(c.Venue)}
	if c.AllVenues {
		body.Venues = []string{}
	}
	if cmp.Or(c.Email, c.Name, c.Role) == nil && body.Venues == nil {
		return errors.New("nothing to change: give a flag such as --role or --venue")
	}
	return c.withPath(ctx, c.AdminFlag, func(path string) error {
		return showDependents(t, client.Show(ctx, t, c, client.Patch(c.withChoice(path), body), printStaff))
	})
}

type staffRemoveCmd struct {
	staffArg
	revocationFlags
}

func (c *staffRemoveCmd) Help() string {
	return "If the command fails halfway, run it again with the id in its error message."
}

func (c *staffRemoveCmd) Run(ctx context.Context, t *cli.Term) error {
	return c.withPath(ctx, c.AdminFlag, func(path string) error {
		return c.revoke(ctx, t, path, "Removed "+strings.TrimSpace(c.Person)+". Their sessions have ended.")
	})
}
