package main

import (
	"cmp"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
)

// aftermath is what an operator must know after a restore or a recovery. docs/operations/backup.md has the details.
type aftermath struct {
	cut                 time.Time // the moment whose state was restored; zero if it is unknown
	readStores          bool      // erasures and revocations came from a continuous backup
	erasures            int
	revokedKeys         []string
	unfinished          []engine.UnfinishedSale
	replaces, rehearsal bool
}

// erasureCaveat says which erasures and revocations the restore cannot know of.
func (a *aftermath) erasureCaveat() string {
	if a.readStores {
		return "Only the erasures and key revocations that reached these backups are known. If a restored cluster has run since, add its location with --erasures-from."
	}
	return "Later erasures and key revocations are not known: that personal data is back, and those keys work again. " +
		"Repeat them (usher erase, usher key revoke), or take them from a continuous backup with --erasures-from."
}

// printJSON prints a report as JSON. The report has no field for erasureCaveat, so that goes to standard error.
func (a *aftermath) printJSON(t *cli.Term, report any) error {
	if !a.rehearsal {
		t.Notef("%s", a.erasureCaveat())
	}
	return t.JSON(report)
}

func (a *aftermath) print(t *cli.Term) {
	if a.erasures > 0 {
		t.Printf("Personal data is erased again for %s after the cut.\n", cli.Counted(a.erasures, "erasure"))
	}
	if len(a.revokedKeys) > 0 {
		t.Line("These API keys were revoked after the cut, and are revoked again: %s.", strings.Join(a.revokedKeys, ", "))
	}
	if a.rehearsal {
		return
	}
	t.Line("%s", a.erasureCaveat())
	if len(a.unfinished) > 0 {
		t.Printf("These sales were in flight. The server completes them under other IDs, or refunds them. Send their buyers new tickets:\n")
		table := cli.Table{Indent: "  ", Header: "hold or booking\tevent\tholder\te-mail\treference"}
		for _, s := range a.unfinished {
			table.Add(cmp.Or(s.HoldID, s.BookingID), s.EventID, s.HolderID, s.Email, s.OrderReference)
		}
		table.Print(t)
	}
	since := "TIME"
	if !a.cut.IsZero() {
		since = exact(a.cut.Add(-5 * time.Minute).Truncate(time.Minute)) // the provider's clock may be behind
	}
	if t.Printf(undone, since); a.replaces {
		t.Printf("This data replaces the old cluster that it comes from, whose nodes stop selling when they meet the new nodes or their gateways.\n" +
			"Until then, keep buyers away from them.\n")
	} else {
		t.Printf("This is a copy: the old cluster is not stopped, and takes precedence if they meet. To take over its sales, run this again with --replace before you sell.\n")
	}
}

const undone = `Changes that this data lacks are undone. Before buyers can reach the server:
  - give it another --backup-to, such as a new prefix
  - compare the payment provider's records with the bookings: later payments have no booking, and refunded tickets admit again
    (usher payments reconcile --since %s)
  - withdraw vouchers and invitations again; those that were used since can be used once more
  - give every door a new list, and upload its scans again: tickets that were used since admit again
  - have shops read the feed from the beginning
`
