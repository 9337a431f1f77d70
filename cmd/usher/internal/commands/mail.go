package commands

import (
	"cmp"
	"context"
	"fmt"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine/mail"
)

type MailCmd struct {
	List   mailListCmd   `cmd:"" help:"List the messages about a booking."`
	Resend mailResendCmd `cmd:"" help:"Send a booking's tickets again."`
	Failed mailFailedCmd `cmd:"" help:"List the messages that the mail server has deferred or rejected."`
	Retry  mailRetryCmd  `cmd:"" help:"Try all deferred and rejected messages again."`
}

type mailListCmd struct {
	Booking string `arg:"" help:"The booking's id."`
	client.ReadFlags
}

func (c *mailListCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Get(client.BookingPath(c.Booking)+"/mail"), printMailLog)
}

type mailResendCmd struct {
	Booking string `arg:"" help:"The booking's id."`
	client.WriteFlags
}

func (c *mailResendCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Post(client.BookingPath(c.Booking)+"/mail", nil), printMailLog)
}

func printMailLog(t *cli.Term, log *mail.Log) {
	table := cli.Table{Empty: "No messages.", Header: "MESSAGE\tSTATUS\tTO\tTIME"}
	for _, m := range log.Items {
		table.Add(m.Kind, mailStatus(m.Status, m.ReplyCode), cmp.Or(m.To, "an earlier address"), m.At)
	}
	table.Print(t)
}

func mailStatus(status mail.Status, replyCode int) string {
	if replyCode == 0 {
		return string(status)
	}
	return fmt.Sprintf("%s (%d)", status, replyCode)
}

type mailFailedCmd struct{ client.ListFlags }

func (c *mailFailedCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, c.Page("/v1/mail/failed", nil), func(t *cli.Term, page *mail.FailedPage) {
		table := cli.Table{Next: page.Next, Incomplete: page.Incomplete, Empty: "No undelivered messages.", Header: "LAST TRY\tSTATUS\tEVENT\tBOOKING"}
		for _, m := range page.Items {
			table.Add(m.At, mailStatus(m.Status, m.ReplyCode), m.EventID, m.BookingID)
		}
		table.Print(t)
	})
}

type mailRetryCmd struct{ client.WriteFlags }

// Run is idempotent.
func (c *mailRetryCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Post("/v1/mail/retry", nil), printChangedMessages("queued for retry"))
}
