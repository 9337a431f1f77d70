package commands

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine/quota"
)

type venueUsageCmd struct {
	venueArg
	client.ReadFlags
}

func (c *venueUsageCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Get(c.path("/usage")), printQuotaUsage)
}

type venueQuotaCmd struct {
	venueArg
	Events        string `env:"-" placeholder:"N" help:"Events that are not archived."`
	Seats         string `env:"-" placeholder:"N" help:"Seats of these events."`
	SettingsBytes string `env:"-" placeholder:"N" help:"Bytes of these events' settings."`
	Charts        string `env:"-" placeholder:"N" help:"Versions of charts."`
	ChartBytes    string `env:"-" placeholder:"N" help:"Bytes of these versions as JSON."`
	Deletions     string `env:"-" placeholder:"N" help:"Deletions of events and charts in 24 hours."`
	client.WriteFlags
}

func (c *venueQuotaCmd) Help() string {
	return `Each N is a number, or the word default. The quotas that you leave out stay as they are.`
}

func (c *venueQuotaCmd) Run(ctx context.Context, t *cli.Term) error {
	body := make(map[quota.Name]*int64)
	for name, text := range map[quota.Name]string{
		quota.Events: c.Events, quota.Seats: c.Seats, quota.SettingsBytes: c.SettingsBytes,
		quota.Charts: c.Charts, quota.ChartBytes: c.ChartBytes, quota.Deletions: c.Deletions,
	} {
		switch n, err := strconv.ParseInt(text, 10, 64); {
		case text == "":
		case text == "default":
			body[name] = nil // null restores the default
		case err != nil:
			return fmt.Errorf("the quota %s: %q is neither a number nor the word default", name, text)
		default:
			body[name] = &n
		}
	}
	if len(body) == 0 {
		return errors.New("name a quota to set, such as --events 100; usher venue usage shows them")
	}
	return client.Show(ctx, t, c, client.Patch(c.path("/quota"), body), printQuotaUsage)
}

func printQuotaUsage(t *cli.Term, u *quota.Usage) {
	table := cli.Table{Header: "QUOTA\tUSED\tLIMIT\tNOTE"}
	for _, name := range quota.Names() {
		use := u.Quotas[name]

		// All venues of one API key share a default limit. Used is this venue's usage, and Counted that of all venues that share
		// the limit.
		note := ""
		if use.Default {
			note = "default"
		}
		if use.Counted != use.Used {
			note += fmt.Sprintf(", of which the key's venues use %d together", use.Counted)
		}
		table.Add(name, use.Used, use.Limit, note)
	}
	table.Print(t)
}
