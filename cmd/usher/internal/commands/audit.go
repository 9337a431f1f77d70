package commands

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

type AuditCmd struct {
	About string `placeholder:"TEXT" help:"Only changes whose path contains this text, e.g. an event id."`
	Key   string `placeholder:"KEY_ID" help:"Only changes made with this key, or in the session with this id."`
	Since string `placeholder:"TIME" help:"Only changes since this time: a duration such as 24h, or a date or time in UTC, e.g. 2030-05-01."`
	client.AdminList
}

func (c *AuditCmd) Run(ctx context.Context, t *cli.Term) error {
	filters := client.Query{"about": c.About, "key_id": strings.TrimSpace(c.Key)}
	if c.Since != "" {
		since, err := parseSince(c.Since, time.Now())
		if err != nil {
			return err
		}
		filters["since"] = since.UTC().Format(time.RFC3339Nano)
	}
	return client.Show(ctx, t, c, c.Page("/v1/audit", filters), printAudit)
}

func printAudit(t *cli.Term, page *access.AuditPage) {
	table := cli.Table{Next: page.Next, Empty: "No changes found.", Header: "AT\tKEY\tNAME\tFROM\tCHANGE\tRESPONSE\tREASON"}
	for _, e := range page.Items {
		// Status is 0 if there was no response. Made is the path of what the call created.
		status := ""
		if e.Status != 0 {
			status = strings.TrimSpace(strconv.Itoa(e.Status) + " " + e.Made)
		}

		action := e.Action
		if e.Privilege != "" {
			action += " (" + e.Privilege + ")"
		}
		table.Add(e.At, cmp.Or(e.SessionID, e.KeyID), e.Name, e.Address, action, status, e.Reason)
	}
	table.Print(t)
}

func parseSince(text string, now time.Time) (time.Time, error) {
	text = strings.TrimSpace(text)
	if ago, err := time.ParseDuration(text); err == nil && ago >= 0 {
		return now.Add(-ago), nil
	}
	if day, err := time.Parse(time.DateOnly, text); err == nil {
		return day, nil
	}
	at, err := engine.ParseTime(text, "")
	if err != nil {
		return at, fmt.Errorf("--since %q: want a date such as 2030-05-01, a time such as 2030-05-01T10:00:00Z, or how long ago, such as 24h", text)
	}
	return at, nil
}
