package main

import (
	"context"
	"net/http"
	"strconv"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/term"
	"github.com/usherhq/usher/engine"
)

// eventVouchersCmd prints GET /v1/events/{event_id}/vouchers.
type eventVouchersCmd struct {
	Event string `arg:"" placeholder:"ID" help:"The event."`
	readFlags
}

// Run prints a line for each voucher.
func (c *eventVouchersCmd) Run(ctx context.Context, t *term.Term) error {
	var list struct{ Items []engine.VoucherUse }
	raw, err := ask(ctx, c, http.MethodGet, eventPath(c.Event)+"/vouchers", nil, &list)
	if err != nil {
		return err
	}
	if c.JSON {
		return t.RawJSON(raw)
	}
	l := client.List{None: "This event has no vouchers.", Header: "CODE\tDISCOUNT\tUSED\tOF"}
	for _, v := range list.Items {
		uses := "any"
		if v.Uses > 0 {
			uses = strconv.Itoa(v.Uses)
		}
		l.Rows = append(l.Rows, cells(v.Code, amountOrPercent(v.Amount, v.Percent), strconv.Itoa(v.Used), uses))
	}
	return l.Print(t)
}
