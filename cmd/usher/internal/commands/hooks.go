package commands

import (
	"context"
	"errors"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

type HooksCmd struct {
	Failed hooksFailedCmd `cmd:"" help:"List the messages that were dead-lettered because a receiver refused them."`
	Retry  hooksRetryCmd  `cmd:"" help:"Retry dead-lettered messages."`
	Drop   hooksDropCmd   `cmd:"" help:"Drop dead-lettered messages."`
}

type hooksFailedCmd struct{ client.AdminList }

func (c *hooksFailedCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, c.Page("/hooks/failed", nil), printFailedMessages)
}

func printFailedMessages(t *cli.Term, page *engine.FailedMessagePage) {
	table := cli.Table{Next: page.Next, Incomplete: page.Incomplete, Empty: "No dead-lettered messages.", Header: "SINCE\tHOOK\tHOST\tRESPONSE\tMESSAGE\tTYPE\tEVENT\tBOOKING"}
	for _, m := range page.Items {
		table.Add(m.Since, m.Hook, m.Host, lastResponse(m.Status, m.Retrying), m.MessageID, m.Type, m.EventID, m.BookingID)
	}
	table.Print(t)
}

type chosenHookMessages struct {
	Message []string `arg:"" optional:"" help:"Ids of the messages, as usher hooks failed lists them (msg_…)."`
	All     bool     `help:"All dead-lettered messages."`
	Hook    *int     `env:"-" placeholder:"N" help:"Only messages of this webhook. N is its number in the order of --hook, from 0."`
	client.AdminWrite
}

// run posts the selection to path. done completes the sentence "2 messages …".
func (c *chosenHookMessages) run(ctx context.Context, t *cli.Term, path, done string) error {
	hasIDs := len(c.Message) > 0
	if c.All == hasIDs {
		return errors.New("give the ids of messages, as usher hooks failed lists them, or --all")
	}
	body := struct {
		IDs  []string `json:"message_ids,omitempty"`
		All  bool     `json:"all,omitempty"`
		Hook *int     `json:"hook,omitempty"`
	}{c.Message, c.All, c.Hook}
	return client.Show(ctx, t, c, client.Post(path, body), printChangedMessages(done))
}

type hooksRetryCmd struct{ chosenHookMessages }

func (c *hooksRetryCmd) Help() string {
	return `Each message is sent with its old id and with the current state of the booking. If it is refused again, usher hooks failed lists it again.`
}

// Run is idempotent.
func (c *hooksRetryCmd) Run(ctx context.Context, t *cli.Term) error {
	return c.run(ctx, t, "/hooks/retry", "queued for retry")
}

type hooksDropCmd struct{ chosenHookMessages }

func (c *hooksDropCmd) Help() string {
	return `The receiver will not learn of these changes. If such a booking changes again, a new message is sent.`
}

// Run is idempotent.
func (c *hooksDropCmd) Run(ctx context.Context, t *cli.Term) error {
	return c.run(ctx, t, "/hooks/drop", "dropped")
}
