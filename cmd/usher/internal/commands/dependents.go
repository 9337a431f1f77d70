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
)

type dependentsFlag struct {
	Dependents string `env:"-" placeholder:"keep|revoke" help:"What becomes of the keys, staff, sign-in links and webhooks that it has created, and of theirs: keep, as for a rotation, or revoke, as after a leak. Without the flag, they are listed, and nothing changes."`
}

// revocationFlags are those of the commands that end a key, a session or a member of staff.
type revocationFlags struct {
	dependentsFlag
	client.AdminChange
}

// revoke deletes path, and prints done.
func (f revocationFlags) revoke(ctx context.Context, t *cli.Term, path, done string) error {
	return showDependents(t, client.Remove(ctx, t, f, f.withChoice(path), done))
}

func (f dependentsFlag) withChoice(path string) string {
	if f.Dependents == "" {
		return path
	}
	return path + "?dependents=" + url.QueryEscape(f.Dependents)
}

// showDependents prints the dependents that err lists, if any, and adds the way out to it.
func showDependents(t *cli.Term, err error) error {
	refusal, ok := errors.AsType[*client.Problem](err)
	if !ok || len(refusal.Dependents) == 0 {
		return err
	}

	table := cli.Table{Header: "KIND\tID\tNAME\tROLE\tVENUES\tCREATED"}
	for _, d := range refusal.Dependents {
		table.Add(d.Kind, d.ID, d.Name, d.Role, cmp.Or(strings.Join(d.Venues, " "), "all"), d.CreatedAt)
	}
	table.Print(t)
	return fmt.Errorf("%w. Nothing has changed yet: add --dependents keep or --dependents revoke", err)
}
