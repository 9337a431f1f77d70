package engine

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/internal/outbox"
	"github.com/usherhq/usher/engine/payment/signed"
	"github.com/usherhq/usher/shard"
)

// hookBody is a FeedItem in the form of Standard Webhooks, which has the id in a header.
type hookBody struct {
	Type string    `json:"type"`
	At   time.Time `json:"timestamp"`
	Data any       `json:"data"`
}

// hookMessage returns the webhook message for an entry of the feed, or nil if feedItem does.
func (e *Engine) hookMessage(ctx context.Context, f *outbox.Entry) (*outbox.Message, error) {
	item, err := e.feedItem(ctx, f)
	if err != nil || item == nil {
		return nil, err
	}
	data := item.News
	if data == nil {
		data = item.Booking
	}
	body, err := json.Marshal(hookBody{item.Type, item.At, data})
	return &outbox.Message{ID: item.ID, Type: item.Type, Event: item.EventID, Booking: item.Booking.BookingID, Body: body}, err
}

// FailedMessage is a webhook message that its receiver refused. It is set aside, so that later messages are
// still sent. It stays in the list until it is sent again, is dropped, or its booking changes: that change
// has its own message.
type FailedMessage struct {
	Hook      int       `json:"hook"` // index in Config.Hooks
	Host      string    `json:"host"`
	MessageID string    `json:"message_id"` // FeedItem.ID
	Type      string    `json:"type"`       // FeedItem.Type
	EventID   string    `json:"event_id"`
	BookingID string    `json:"booking_id,omitempty"` // empty: it is news
	Status    int       `json:"status,omitempty"`     // HTTP status of the last answer; 0: no answer
	Since     time.Time `json:"set_aside_at"`
	Retrying  bool      `json:"retrying,omitempty"` // it is being sent again now
}

// FailedMessageQuery selects a page of failed messages.
type FailedMessageQuery struct {
	After string // FailedMessagePage.Next of the previous page
	Limit int    // 1…1000; 0 means 100
}

// FailedMessagePage is one page of failed messages, the oldest first.
type FailedMessagePage struct {
	Items []FailedMessage `json:"items"`
	Next  string          `json:"next,omitempty"` // empty on the last page
}

// FailedMessageChoice selects failed messages.
type FailedMessageChoice struct {
	MessageIDs []string // these messages, 1…1000
	All        bool     // all messages, in place of MessageIDs
	Hook       *int     // only messages of this hook, by its index in Config.Hooks; nil: of every hook
}

// ReplaceHookSecrets signs messages to the hook with this URL with other secrets than those of its Hook: one, or
// two while one is being replaced. This process alone changes, so call it on every node, and give the same secrets
// to the next Open. The error is an *InvalidError, and contains neither the URL nor a secret.
func (e *Engine) ReplaceHookSecrets(url string, secrets ...signed.Secret) error {
	if err := e.check(context.Background()); err != nil {
		return err
	}
	known, err := e.outbox.ReplaceSecrets((&Hook{URL: url}).ID(), secrets)
	switch {
	case err != nil:
		return &InvalidError{"secrets", err.Error()}
	case !known:
		return &InvalidError{"url", "is not one of Config.Hooks"}
	}
	return nil
}

// FailedMessages lists the webhook messages that their receivers refused. Errors: *InvalidError, those of
// reads.
func (e *Engine) FailedMessages(ctx context.Context, q FailedMessageQuery) (FailedMessagePage, error) {
	if err := e.check(ctx); err != nil {
		return FailedMessagePage{}, err
	}
	if q.Limit == 0 {
		q.Limit = defaultPage
	}
	if q.Limit < 1 || q.Limit > maxPage {
		return FailedMessagePage{}, &InvalidError{"limit", fmt.Sprintf("%d is not between 1 and %d", q.Limit, maxPage)}
	}
	if err := outbox.CheckFailedPosition(q.After); err != nil {
		return FailedMessagePage{}, &InvalidError{"after", "is not a value of next from this list"}
	}
	if err := e.Ready(); err != nil {
		return FailedMessagePage{}, err
	}
	found, next, err := e.outbox.Failed(ctx, q.After, q.Limit)
	if err != nil {
		return FailedMessagePage{}, err
	}
	page := FailedMessagePage{Items: []FailedMessage{}, Next: next}
	for i := range found {
		f := &found[i]
		ref, err := e.catalogue.eventByNumber(ctx, f.Group, f.Event)
		if err != nil {
			return FailedMessagePage{}, err
		}
		m := FailedMessage{
			Hook: f.Hook, Host: f.Host, MessageID: f.ID(), Type: f.Type(), EventID: ref.id,
			Status: int(f.Aside.Status), Since: unixMilli(f.Aside.Since), Retrying: f.Aside.Retry,
		}
		if f.Booking != 0 {
			m.BookingID = ref.bookingID(f.Booking)
		}
		page.Items = append(page.Items, m)
	}
	return page, nil
}

// RetryMessages sends failed messages again. Each is sent once; while its receiver is unreachable, Usher
// keeps trying. Messages that are refused again return to the list. The result is the number of messages
// that will be sent. It does not count messages that are not in the list or are already being sent, so the
// call can be repeated. Errors: *InvalidError, those of writes.
func (e *Engine) RetryMessages(ctx context.Context, which FailedMessageChoice) (int, error) {
	if err := e.check(ctx); err != nil {
		return 0, err
	}
	return e.changeFailedMessages(ctx, &which, shard.AsideRetry)
}

// DropMessages removes failed messages without sending them. It returns how many it removed. Errors:
// *InvalidError, those of writes.
func (e *Engine) DropMessages(ctx context.Context, which FailedMessageChoice) (int, error) {
	if err := e.check(ctx); err != nil {
		return 0, err
	}
	return e.changeFailedMessages(ctx, &which, shard.AsideDrop)
}

func (e *Engine) changeFailedMessages(ctx context.Context, which *FailedMessageChoice, step shard.AsideStep) (int, error) {
	meant, err := which.check(e)
	if err == nil {
		err = e.Ready()
	}
	if err != nil {
		return 0, err
	}
	return e.outbox.ResendOrDrop(ctx, meant, step)
}

func (c *FailedMessageChoice) check(e *Engine) (*outbox.Choice, error) {
	switch {
	case c.Hook != nil && (*c.Hook < 0 || *c.Hook >= len(e.cfg.Hooks)):
		return nil, &InvalidError{"hook", fmt.Sprintf("%d does not exist: this node has %d, numbered from 0", *c.Hook, len(e.cfg.Hooks))}
	case c.All == (len(c.MessageIDs) > 0):
		return nil, &InvalidError{"message_ids", "give either these or all, not both"}
	case len(c.MessageIDs) > maxPage:
		return nil, &InvalidError{"message_ids", fmt.Sprintf("has %d messages, at most %d are possible", len(c.MessageIDs), maxPage)}
	}
	out := &outbox.Choice{All: c.All, Hook: c.Hook}
	for i, text := range c.MessageIDs {
		m, ok := outbox.ParseMessageID(text)
		if !ok || m.Seq == 0 || !e.replicas.Has(m.Group) {
			return nil, &InvalidError{fmt.Sprintf("message_ids[%d]", i), "is not the id of a message, msg_…"}
		}
		out.Messages = append(out.Messages, m)
	}
	return out, nil
}
