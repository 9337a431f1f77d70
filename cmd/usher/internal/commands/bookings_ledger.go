package commands

import (
	"cmp"
	"context"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/tax"
)

// A refund is "owed" while staff have yet to pay it out by hand. Money is "kept" if a cancellation did not refund it.

type bookingsLedgerCmd struct {
	Booking string `arg:"" placeholder:"BOOKING" help:"The booking (book_…)."`
	client.ReadFlags
}

func (c *bookingsLedgerCmd) Run(ctx context.Context, t *cli.Term) error {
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

func (c *bookingsPayOutCmd) Run(ctx context.Context, t *cli.Term) error {
	body := onlyGiven(object{"method": c.Method, "by": c.By, "with": c.With})
	if err := addAmount(body, "amount", client.InCurrencyOf(ctx, c, client.BookingPath(c.Booking)).Amount(c.Amount)); err != nil {
		return err
	}
	return client.Show(ctx, t, c, client.Post(client.BookingPath(c.Booking)+"/payout", body), printLedger)
}

type bookingsRefundKeptCmd struct {
	Booking string `arg:"" placeholder:"BOOKING" help:"The booking (book_…)."`
	Amount  string `env:"-" placeholder:"AMOUNT" help:"How much, e.g. 5.00EUR. Default: all that is kept."`
	client.WriteFlags
}

func (c *bookingsRefundKeptCmd) Run(ctx context.Context, t *cli.Term) error {
	body := object{}
	if err := addAmount(body, "amount", client.InCurrencyOf(ctx, c, client.BookingPath(c.Booking)).Amount(c.Amount)); err != nil {
		return err
	}
	return client.Show(ctx, t, c, client.Post(client.BookingPath(c.Booking)+"/refund", body), printLedger)
}

type bookingsCorrectPaymentCmd struct {
	Booking   string `arg:"" placeholder:"BOOKING" help:"The booking (book_…)."`
	Method    string `arg:"" placeholder:"cash|card" help:"How the buyer has really paid."`
	PaymentID string `env:"-" placeholder:"ID" help:"The payment of a move. Default: that of the sale."`
	client.WriteFlags
}

func (c *bookingsCorrectPaymentCmd) Run(ctx context.Context, t *cli.Term) error {
	body := object{"method": c.Method}
	addGiven(body, object{"payment_id": c.PaymentID})
	return client.Show(ctx, t, c, client.Post(client.BookingPath(c.Booking)+"/tender", body), printLedger)
}

// printMoney counts a refund only once the buyer has received the money.
func printMoney(t *cli.Term, b *engine.Booking) {
	account := cmp.Or(b.Ledger, &ledger.Ledger{}) // a booking without prices has no ledger

	status := b.PaymentStatus
	if account.Owed > 0 && status == engine.PaymentRefunded {
		status = engine.PaymentRefunding
	}

	t.Field("payment", cli.Joined(b.PaymentMethod, b.PaymentID, string(status)))
	t.Field("amount", cli.MoneyText(b.Amount))
	if b.Amount != nil {
		printIncludedTax(t, b.Tax, b.Amount.Currency)
	}
	printUnlessZero(t, "refunded", account.Refunds.Succeeded, account.Currency)
	printUnlessZero(t, "to return", account.Owed, account.Currency)
	printUnlessZero(t, "kept", account.Kept, account.Currency)

	// If the net amount differs from what was paid, the tax in it differs too, so print both.
	if account.Tax != nil && account.Net != account.Paid {
		t.Field("remaining", inCurrency(account.Net, account.Currency))
		printIncludedTax(t, account.Tax, account.Currency)
	}
}

func printUnlessZero(t *cli.Term, name string, amount int64, currency string) {
	if amount > 0 {
		t.Field(name, inCurrency(amount, currency))
	}
}

func printLedger(t *cli.Term, b *engine.Booking) {
	account := b.Ledger
	if account == nil {
		t.Line("%s has no prices", b.BookingID)
		return
	}
	money := func(amount int64) string { return inCurrency(amount, account.Currency) }
	table := cli.Table{Header: "TIME\tTYPE\tREASON\tAMOUNT\tSTATE\tMETHOD\tSELLER\tPAID OUT BY"}
	if account.Tax != nil {
		table.Header += "\tTAX"
	}
	for _, entry := range account.Entries {
		if entry.PaidOutWith != "" {
			entry.PaidOutBy = strings.TrimSpace(entry.PaidOutBy + " (" + entry.PaidOutWith + ")")
		}
		row := []any{t.Time(b.EventID, entry.At), entry.Type, entry.Reason, money(entry.Amount), entry.State, entry.Method, entry.Seller, entry.PaidOutBy}
		if account.Tax != nil {
			row = append(row, money(cmp.Or(entry.Tax, &tax.Breakdown{}).Amount))
		}
		table.Add(row...)
	}
	table.Print(t)

	// The ledger's Refunded includes what is still owed, which is printed separately.
	t.Field("paid", money(account.Paid))
	t.Field("refunded", money(account.Refunded-account.Owed))
	if account.ChargedBack > 0 {
		t.Field("chargeback", money(account.ChargedBack))
	}
	t.Field("net", money(account.Net))
	printIncludedTax(t, account.Tax, account.Currency)
	t.Field("owed", money(account.Owed))
}
