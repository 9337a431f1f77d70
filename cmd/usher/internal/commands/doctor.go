package commands

import (
	"context"
	"fmt"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/transport"
)

type DoctorCmd struct {
	client.AdminRead
}

// Run fails if a finding must be fixed before going live.
func (c *DoctorCmd) Run(ctx context.Context, t *cli.Term) error {
	found, err := client.ShowAndReturn(ctx, t, c, client.Get("/doctor"), printCheckup)
	if err == nil && !found.Fit {
		err = fmt.Errorf("not ready for production: %s to fix", cli.Counted(countRequired(found), "problem"))
	}
	return err
}

func countRequired(c *transport.Checkup) (n int) {
	for _, f := range c.Findings {
		if f.Required && f.State == transport.FindingOpen {
			n++
		}
	}
	return n
}

func printCheckup(t *cli.Term, c *transport.Checkup) {
	title := ""
	for _, f := range c.Findings {
		if next := titleOf(&f); next != title {
			if title != "" {
				t.Printf("\n")
			}
			t.Printf("%s\n", next)
			title = next
		}
		t.Printf("  %s\n", f.Text)
		if f.Do != "" && f.State != transport.FindingDone {
			t.Printf("    %s\n", strings.TrimSpace(f.Do))
		}
	}
}

func titleOf(f *transport.Finding) string {
	switch {
	case f.State == transport.FindingDone:
		return "Done"
	case f.State == transport.FindingUnknown:
		return "Unknown"
	case f.Required:
		return "Fix before going live"
	}
	return "Fix soon"
}
