package sales

import (
	"context"
	"fmt"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/term"
	"github.com/usherhq/usher/cmd/usher/internal/values"
	"github.com/usherhq/usher/engine"
)

type bookingsLedgerCmd struct {
	Booking string `arg:"" placeholder:"BOOKING" help:"The booking (book_…)."`
	client.ReadFlags
}

// Run prints the booking's ledger.
func (c *bookingsLedgerCmd) Run(ctx context.Context, t *term.Term) error {
	return client.Show(ctx, t, c, client.Get(client.BookingPath(c.Booking)), printLedger)
}

type bookingsPayOutCmd struct {
	Booking string `arg:"" placeholder:"BOOKING" help:"The booking (book_…)."`
	Amount  string `env:"-" placeholder:"AMOUNT" help:"What you pay, e.g. 20.00EUR. Nothing is recorded if another amount is owed."`
	Method  string `env:"-" placeholder:"NAME" help:"Only the refunds of payments by this method, e.g. cash or imported."`
	By      string `placeholder:"NAME" help:"Who pays, e.g. 'till 2'. Default: the name of your key."`
	With    string `env:"-" placeholder:"cash|card" help:"How you pay. Default: as the buyer has paid."`
	client.WriteFlags
}

// Run records the payout, and prints the ledger.
func (c *bookingsPayOutCmd) Run(ctx context.Context, t *term.Term) error {
	body := map[string]any{}
	for field, text := range map[string]string{"method": c.Method, "by": c.By, "with": c.With} {
		if text != "" {
			body[field] = text
		}
	}
	if err := addAmount(body, "amount", c.Amount); err != nil {
		return err
	}
	return client.Show(ctx, t, c, client.Post(client.BookingPath(c.Booking)+"/payout", body), printLedger)
}

// addAmount adds the value of a flag to the body of a request, under the flag's name, unless it is empty.
func addAmount(body map[string]any, flag, text string) error {
	if text == "" {
		return nil
	}
	amount, problem := values.ParseAmount(text)
	if problem != "" {
		return fmt.Errorf("--%s %q: %s", flag, text, problem)
	}
	body[flag] = amount
	return nil
}

func printLedger(t *term.Term, b *engine.Booking) {
	l := b.Ledger
	if l == nil {
		t.Line("%s has no prices", b.BookingID)
		return
	}
	text := func(amount int64) string { return engine.Money{Amount: amount, Currency: l.Currency}.String() }
	table := term.Table{Header: "TIME\tTYPE\tREASON\tAMOUNT\tSTATE\tMETHOD\tSELLER\tPAID OUT BY"}
	for _, e := range l.Entries {
		if e.PaidOutWith != "" {
			e.PaidOutBy = strings.TrimSpace(e.PaidOutBy + " (" + e.PaidOutWith + ")")
		}
		table.Add(t.Time(b.EventID, e.At), e.Type, e.Reason, text(e.Amount), e.State, e.Method, e.Seller, e.PaidOutBy)
	}
	table.Print(t)
	t.Field("paid", text(l.Paid))
	t.Field("refunded", text(l.Refunded))
	if l.ChargedBack > 0 {
		t.Field("chargeback", text(l.ChargedBack))
	}
	t.Field("net", text(l.Net))
	t.Field("owed", text(l.Owed))
}
