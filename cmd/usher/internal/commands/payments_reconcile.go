package commands

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine/ledger"
)

type paymentsReconcileCmd struct {
	Since cli.Moment `required:"" placeholder:"TIME" help:"Compare the payments that were made or refunded since this time, e.g. 2027-05-01T18:30:00Z. usher restore prints it."`
	client.AdminRead
}

func (c *paymentsReconcileCmd) Help() string {
	return `The command changes nothing. It exits with 1 if it finds a mismatch, or if no provider can list its payments.`
}

func (c *paymentsReconcileCmd) Run(ctx context.Context, t *cli.Term) error {
	if c.Since.After(time.Now()) {
		return fmt.Errorf("--since %s is in the future", cli.Time(c.Since.Time))
	}
	all, listed, err := c.collect(ctx)
	if err != nil {
		return err
	}
	unsupported := fmt.Sprintf("Usher cannot list the payments of %s: compare your own records with usher bookings export --ledger", strings.Join(all.Unsupported, ", "))
	if !listed {
		return errors.New(unsupported)
	}
	if c.JSON {
		err = t.JSON(all)
	} else {
		printMismatches(t, all)
		if len(all.Unsupported) > 0 {
			t.Notef("%s", unsupported)
		}
	}
	if err == nil && len(all.Items) > 0 {
		err = fmt.Errorf("the bookings do not match %d of %s", len(all.Items), cli.Counted(all.Compared, "payment"))
	}
	return err
}

// collect merges all pages, with each payment once. listed is false if no provider can list its payments.
func (c *paymentsReconcileCmd) collect(ctx context.Context) (all *ledger.MismatchPage, listed bool, err error) {
	server, err := c.API()
	if err != nil {
		return nil, false, err
	}
	all = &ledger.MismatchPage{Items: []ledger.Mismatch{}}
	type paymentKey struct{ method, paymentID string }
	seen := make(map[paymentKey]bool)
	for after := ""; ; {
		var page ledger.MismatchPage
		query := client.Query{"since": c.Since.Format(time.RFC3339), "after": after}
		if _, err := server.Do(ctx, client.Get(query.On("/payments/mismatches")), &page); err != nil {
			return nil, false, err
		}

		// If no provider can list its payments, the response is a last page with entries in Unsupported and no compared payments.
		onlyUnsupported := len(page.Unsupported) > 0 && page.Compared == 0 && page.Next == ""
		listed = listed || !onlyUnsupported
		all.Compared += page.Compared
		all.Unsupported = append(all.Unsupported, page.Unsupported...)
		for _, m := range page.Items {
			if id := (paymentKey{m.Method, m.PaymentID}); !seen[id] {
				seen[id] = true
				all.Items = append(all.Items, m)
			}
		}
		after = page.Next
		if after == "" {
			return all, listed, nil
		}
	}
}

func printMismatches(t *cli.Term, all *ledger.MismatchPage) {
	table := cli.Table{
		Empty:  fmt.Sprintf("Compared %s: the bookings match.", cli.Counted(all.Compared, "payment")),
		Header: "CREATED\tPROBLEM\tDIFFERENCE\tAMOUNT\tSTATUS\tMETHOD\tPAYMENT\tEVENT\tHOLD\tBOOKING",
	}
	for _, m := range all.Items {
		status := string(m.Status)
		if m.Disputed {
			status += ", disputed"
		}
		table.Add(m.CreatedAt, strings.ReplaceAll(string(m.Kind), "_", " "), cli.MoneyText(&m.Difference), cli.MoneyText(&m.Amount), status,
			m.Method, m.PaymentID, m.EventID, m.HoldID, m.BookingID)
	}
	table.Print(t)
}
