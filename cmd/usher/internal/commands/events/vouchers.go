package events

import (
	"context"
	"strconv"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/term"
	"github.com/usherhq/usher/engine"
)

// eventVouchersCmd prints GET /v1/events/{event_id}/vouchers.
type eventVouchersCmd struct {
	Event string `arg:"" placeholder:"ID" help:"The event."`
	client.ReadFlags
}

// Run prints a line for each voucher.
func (c *eventVouchersCmd) Run(ctx context.Context, t *term.Term) error {
	return client.Show(ctx, t, c, client.Get(client.EventPath(c.Event)+"/vouchers"), printVouchers)
}

func printVouchers(t *term.Term, list *struct{ Items []engine.VoucherUse }) {
	table := term.Table{Empty: "This event has no vouchers.", Header: "CODE\tDISCOUNT\tUSED\tOF"}
	for _, v := range list.Items {
		uses := "any"
		if v.Uses > 0 {
			uses = strconv.Itoa(v.Uses)
		}
		table.Add(v.Code, amountOrPercent(v.Amount, v.Percent), v.Used, uses)
	}
	table.Print(t)
}
