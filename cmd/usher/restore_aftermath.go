package main

import (
	"cmp"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
)

// aftermath is what an operator must know after a restore or a recovery. Changes after the restored moment, the cut, are undone:
// erased personal data is back, and revoked API keys work again. A restore repeats such changes if it can read them from a
// continuous backup, and the operator must repeat the rest. docs/operations/backup.md explains the details.
type aftermath struct {
	cut         time.Time // zero if it is unknown
	readStores  bool      // erasures and revocations came from a continuous backup
	erasures    int
	revokedKeys []string
	unfinished  []engine.UnfinishedSale
	access      engine.AccessReport // repeated and unknown changes of access
	asked       engine.RestoreOptions
	verifyOnly  bool
}

func (a *aftermath) print(t *cli.Term) {
	if a.erasures > 0 {
		t.Printf("Personal data is erased again for %s after the cut.\n", cli.Counted(a.erasures, "erasure"))
	}
	if len(a.revokedKeys) > 0 {
		t.Line("These API keys were revoked after the cut, and are revoked again: %s.", strings.Join(a.revokedKeys, ", "))
	}
	if len(a.access.Repeated) > 0 {
		t.Printf("These changes after the cut are repeated. After a break-in, check that each was yours:\n")
	}
	for _, change := range a.access.Repeated {
		t.Line("  - %s", change)
	}
	for _, unknown := range a.access.Unknown {
		t.Line("WARNING: %s", unknown)
	}

	if a.verifyOnly {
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
	t.Printf(undone, a.accessCheck(), since)
	t.Printf("%s\n", a.purpose())
}

// printJSON prints the report. The caveats have no fields there, so they go to standard error.
func (a *aftermath) printJSON(t *cli.Term, report any) error {
	if !a.verifyOnly {
		t.Notef("%s", a.erasureCaveat())
		t.Notef("Before buyers can reach the server, %s.", strings.Join(strings.Fields(a.accessCheck()), " "))
		t.Notef("%s", strings.ReplaceAll(a.purpose(), "\n", " "))
	}
	return t.JSON(report)
}

func (a *aftermath) erasureCaveat() string {
	if a.readStores {
		return "Only the erasures and key revocations that reached these backups are known. If a restored cluster has run since, add its location with --erasures-from."
	}
	return "Later erasures and key revocations are not known: that personal data is back, and those keys work again. " +
		"Repeat them (usher erase, usher key revoke), or take them from a continuous backup with --erasures-from."
}

func (a *aftermath) accessCheck() string {
	which := "all later changes of access, which are not known without --erasures-from"
	if a.readStores {
		which = "the changes of access that did not reach the backup, such as those of its last seconds"
	}
	return "repeat " + which + `:
    roles, venues, addresses and removals of staff (usher staff list), a rotation of the guest secret
    (usher key rotate-guest-secret), and the webhooks, webhook secrets and origins of venues`
}

func (a *aftermath) purpose() string {
	switch {
	case a.asked.Replace:
		return `This data replaces the old cluster that it comes from, whose nodes stop selling when they meet the new nodes or their gateways.
Until then, keep buyers away from them.`
	case a.asked.Live:
		return `This is a live copy: it contacts buyers, shops and payment providers. The old cluster is not stopped, and takes precedence if they meet.`
	case a.asked.Isolated:
		return `This is an isolated copy: it sends no mail or webhooks and calls no payment provider, whatever flags it is started with.
It can never take over the old cluster's sales.`
	}
	return `This is an isolated copy: it sends no mail or webhooks and calls no payment provider, whatever flags it is started with.
To take over the old cluster's sales, run this again with --replace. To make the copy live later, use usher cluster recover --live with --erasures-from,
unless its data comes from a restore with --isolated.`
}

// undone is the operator's checklist. Its arguments are the text of accessCheck, and the time from which to reconcile payments.
const undone = `Changes that this data lacks are undone. Before buyers can reach the server:
  - give it another --backup-to, such as a new prefix
  - %s
  - create the keys, staff, webhooks and origins that were added since, and repeat changes to events, such as the keys of channels
  - compare the payment provider's records with the bookings: later payments have no booking, and refunded tickets admit again
    (usher payments reconcile --since %s)
  - withdraw vouchers and invitations again; those that were used since can be used once more
  - give every door a new list, and upload its scans again: tickets that were used since admit again
  - have shops read the feed from the beginning
`
