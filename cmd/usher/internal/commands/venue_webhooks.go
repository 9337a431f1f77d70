package commands

import (
	"context"
	"errors"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine/integration"
)

type webhookCmd struct {
	Create       webhookCreateCmd `cmd:"" help:"Create a webhook. Its secret is shown only once."`
	List         webhookListCmd   `cmd:"" help:"List a venue's webhooks."`
	Change       webhookChangeCmd `cmd:"" help:"Change a webhook's URL, or what it receives."`
	RotateSecret webhookRotateCmd `cmd:"" help:"Give a webhook a new secret."`
	Delete       webhookDeleteCmd `cmd:"" help:"Delete a webhook, with its dead letters."`
	Failed       webhookFailedCmd `cmd:"" help:"List the messages that were dead-lettered because the receiver rejected them."`
	Retry        webhookRetryCmd  `cmd:"" help:"Retry dead-lettered messages."`
	Drop         webhookDropCmd   `cmd:"" help:"Drop dead-lettered messages."`
}

type webhookArgs struct {
	venueArg
	Webhook string `arg:"" name:"webhook_id" help:"The webhook's id, as usher venue webhook list shows it."`
}

func (a webhookArgs) path(rest string) string {
	return a.venueArg.path("/webhooks/" + url.PathEscape(a.Webhook) + rest)
}

type contentFlags struct {
	News       *bool    `env:"-" help:"Also post event notifications: changes to events, and waiting-list offers. --news=false turns it off."`
	Imported   *bool    `env:"-" help:"Also post bookings when they are imported from another system. --imported=false turns it off."`
	OtherVenue []string `env:"-" placeholder:"ID" help:"Also post bookings that include events of this other venue. Repeatable. An empty value removes all."`
}

// body drops empty values of --other-venue, so that --other-venue "" sends an empty list.
func (f *contentFlags) body(url string) any {
	return struct {
		URL         string   `json:"url,omitempty"`
		News        *bool    `json:"news,omitempty"`
		Imported    *bool    `json:"imported,omitempty"`
		OtherVenues []string `json:"other_venues,omitzero"`
	}{url, f.News, f.Imported, slices.DeleteFunc(f.OtherVenue, func(v string) bool { return v == "" })}
}

type webhookCreateCmd struct {
	venueArg
	URL string `arg:"" help:"Where to post the messages: https, at a public address."`
	contentFlags
	client.WriteFlags
}

func (c *webhookCreateCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Post(c.path("/webhooks"), c.body(c.URL)), printSecret)
}

func printSecret(t *cli.Term, w *integration.Webhook) {
	t.Printf("webhook_id  %s\nsecret      %s\n", w.WebhookID, w.Secret)
	t.Notef("save this now: it cannot be shown again")
	if !w.OldSecretExpiresAt.IsZero() {
		t.Notef("messages are also signed with the previous secret until %s", cli.Time(w.OldSecretExpiresAt))
	}
}

type webhookListCmd struct {
	venueArg
	client.ReadFlags
}

func (c *webhookListCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Get(c.path("/webhooks")), func(t *cli.Term, list *struct{ Items []integration.Webhook }) {
		printWebhooks(t, list.Items...)
	})
}

func printWebhooks(t *cli.Term, all ...integration.Webhook) {
	table := cli.Table{Empty: "The venue has no webhooks.", Header: "WEBHOOK\tURL\tNEWS\tIMPORTED\tOTHER VENUES\tPENDING SINCE"}
	for _, w := range all {
		table.Add(w.WebhookID, w.URL, w.News, w.Imported, strings.Join(w.OtherVenues, " "), w.PendingSince)
	}
	table.Print(t)
}

type webhookChangeCmd struct {
	webhookArgs
	URL string `env:"-" help:"The new URL. Delivery continues there."`
	contentFlags
	client.WriteFlags
}

func (c *webhookChangeCmd) Help() string {
	return `Any change, even one without flags, ends the backoff of a receiver that was down, and resumes delivery after a 410.`
}

func (c *webhookChangeCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Patch(c.path(""), c.body(c.URL)), func(t *cli.Term, w *integration.Webhook) { printWebhooks(t, *w) })
}

type webhookRotateCmd struct {
	webhookArgs
	Overlap time.Duration `default:"24h" placeholder:"D" help:"How long messages are also signed with the previous secret (24h), at most 168h. Use 0 if it has leaked."`
	client.WriteFlags
}

func (c *webhookRotateCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Post(c.path("/rotate-secret"), map[string]int64{"overlap_seconds": int64(c.Overlap / time.Second)}), printSecret)
}

type webhookDeleteCmd struct {
	webhookArgs
	client.ServerChange
}

func (c *webhookDeleteCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Remove(ctx, t, c, c.path(""), "Webhook "+c.Webhook+" is deleted.")
}

type webhookFailedCmd struct {
	webhookArgs
	client.ListFlags
}

func (c *webhookFailedCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, c.Page(c.path("/dead-letters"), nil), func(t *cli.Term, page *integration.DeadLetterPage) {
		table := cli.Table{Next: page.Next, Incomplete: page.Incomplete, Empty: "No dead-lettered messages.", Header: "SINCE\tRESPONSE\tMESSAGE\tTYPE\tEVENT\tBOOKING"}
		for _, m := range page.Items {
			table.Add(m.FailedAt, lastResponse(m.Status, m.Retrying), m.MessageID, m.Type, m.EventID, m.BookingID)
		}
		table.Print(t)
	})
}

func lastResponse(status int, retrying bool) string {
	text := "none"
	if status != 0 {
		text = strconv.Itoa(status)
	}
	if retrying {
		text += ", retrying"
	}
	return text
}

// printChangedMessages returns a printer in which done completes the sentence "2 messages …".
func printChangedMessages(done string) func(*cli.Term, *struct{ Messages int }) {
	return func(t *cli.Term, changed *struct{ Messages int }) {
		if changed.Messages == 0 {
			t.Printf("Nothing to do: no such message is dead-lettered, or it is being retried already.\n")
			return
		}
		t.Printf("%s %s.\n", cli.Counted(changed.Messages, "message"), done)
	}
}

type chosenDeadLetters struct {
	webhookArgs
	Message []string `arg:"" optional:"" help:"Ids of the messages, as usher venue webhook failed lists them (msg_…)."`
	All     bool     `help:"All dead-lettered messages of the webhook."`
	client.WriteFlags
}

func (c *chosenDeadLetters) run(ctx context.Context, t *cli.Term, action, done string) error {
	hasIDs := len(c.Message) > 0
	if c.All == hasIDs {
		return errors.New("give the ids of messages, as usher venue webhook failed lists them, or --all")
	}
	body := struct {
		IDs []string `json:"message_ids,omitempty"`
		All bool     `json:"all,omitempty"`
	}{c.Message, c.All}
	return client.Show(ctx, t, c, client.Post(c.path("/dead-letters/"+action), body), printChangedMessages(done))
}

type webhookRetryCmd struct{ chosenDeadLetters }

// Run is idempotent.
func (c *webhookRetryCmd) Run(ctx context.Context, t *cli.Term) error {
	return c.run(ctx, t, "retry", "queued for retry")
}

type webhookDropCmd struct{ chosenDeadLetters }

// Run is idempotent.
func (c *webhookDropCmd) Run(ctx context.Context, t *cli.Term) error {
	return c.run(ctx, t, "drop", "dropped")
}
