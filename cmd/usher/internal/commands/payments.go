package commands

import (
	"context"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

// A payment is open while Usher waits for the provider to authorize, capture, void or refund it. An operator ends a payment that
// was settled by hand, and Usher then stops asking the provider.

type PaymentsCmd struct {
	Open  paymentsOpenCmd  `cmd:"" help:"List unfinished payments, oldest first, and failed refunds."`
	End   paymentsEndCmd   `cmd:"" help:"Record that a refund was settled manually, and close the payment."`
	Ended paymentsEndedCmd `cmd:"" help:"List the payments that were closed with usher payments end, and why."`

	Reconcile paymentsReconcileCmd `cmd:"" help:"Compare with the payment providers, and list payments without a booking and unknown refunds. Run it after a restore."`
}

type paymentsOpenCmd struct{ client.AdminList }

func (c *paymentsOpenCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, c.Page("/payments/open", nil), printOpenPayments)
}

func printOpenPayments(t *cli.Term, page *engine.OpenPaymentPage) {
	table := cli.Table{Next: page.Next, Incomplete: page.Incomplete, Empty: "No open payments.", Header: "SINCE\tCHECKOUT\tSTATE\tTO RETURN\tAMOUNT\tMETHOD\tPAYMENT\tEVENT\tBOOKING\tPROBLEM"}
	for _, p := range page.Items {
		table.Add(p.Since, p.CheckoutID, whatIsOpen(&p), cli.MoneyText(p.ToReturn), cli.MoneyText(p.Amount), p.Method, p.PaymentID, p.EventID, p.BookingID, p.Problem)
	}
	for _, f := range page.FailedRefunds {
		table.Add(f.FailedAt, f.CheckoutID, "refund failed", cli.MoneyText(f.Amount), "", f.Method, f.PaymentID, f.EventID, f.BookingID, "refund "+f.RefundID+": "+f.Reason)
	}
	if page.FailedRefundsProblem != "" {
		t.Notef("refunds that failed late may be missing: %s", page.FailedRefundsProblem)
	}
	table.Print(t)
}

func whatIsOpen(p *engine.OpenPayment) string {
	switch p.Wants {
	case "authorize":
		return "being paid"
	case "capture":
		return "to be captured"
	case "refund":
		if p.OnItsWay {
			return "refund pending"
		}
		return "to be refunded"
	}
	if p.State == "lapsed" {
		return "not paid in time"
	}
	return "to be voided"
}

type paymentsEndedCmd struct{ client.AdminList }

func (c *paymentsEndedCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, c.Page("/payments/ended", nil), printEndedPayments)
}

func printEndedPayments(t *cli.Term, page *engine.EndedPaymentPage) {
	table := cli.Table{Next: page.Next, Incomplete: page.Incomplete, Empty: "No payment was ended manually.", Header: "ENDED\tCHECKOUT\tSTATE\tRETURNED\tMETHOD\tPAYMENT\tEVENT\tBOOKING\tBY\tREASON"}
	for _, p := range page.Items {
		table.Add(p.At, p.CheckoutID, p.State, cli.MoneyText(p.Returned), p.Method, p.PaymentID, p.EventID, p.BookingID, p.By, p.Reason)
	}
	table.Print(t)
}

type paymentsEndCmd struct {
	Checkout string `arg:"" help:"The checkout's id, as usher payments open lists it."`
	By       string `required:"" placeholder:"NAME" help:"Who ends the payment, for the record."`
	Reason   string `required:"" placeholder:"TEXT" help:"How the buyer was refunded, or why not, for the record."`
	client.AdminRead
}

func (c *paymentsEndCmd) Help() string {
	return `Usher stops asking the provider about this payment. The command does not refund anything: refund the buyer first, then run it.
A payment that still pays for seats cannot be ended: release the hold or cancel the booking first.`
}

var returnedText = map[string]string{
	"captured":  ": nothing more is to be refunded",
	"refunding": ": another refund of this payment is still open, see usher payments open",
}

// Run is idempotent.
func (c *paymentsEndCmd) Run(ctx context.Context, t *cli.Term) error {
	body := map[string]string{"checkout_id": c.Checkout, "by": c.By, "reason": c.Reason}
	return client.Show(ctx, t, c, client.Post("/payments/end", body), func(t *cli.Term, p *engine.Payment) {
		t.Printf("Payment %s is %s%s.\n", p.CheckoutID, p.State, returnedText[p.State])
	})
}
