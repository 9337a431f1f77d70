package integration

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/shard"
)

// DeadLetter is a message that a webhook's receiver has rejected for so long that later ones were sent instead. It stays in the list
// until it is delivered or dropped. It also leaves the list if its booking changes again, because the new change is sent as a new
// message.
type DeadLetter struct {
	MessageID string    `json:"message_id"` // the engine.FeedItem.ID of the message
	Type      string    `json:"type"`       // engine.FeedItem.Type
	EventID   string    `json:"event_id"`
	BookingID string    `json:"booking_id,omitempty"` // empty for an event notification
	Status    int       `json:"status,omitempty"`     // HTTP status of the last response; 0: no response
	FailedAt  time.Time `json:"failed_at"`
	Retrying  bool      `json:"retrying,omitempty"` // it is being sent again
}

// DeadLetterQuery selects a page of a webhook's dead letters.
type DeadLetterQuery struct {
	Ref
	After string // DeadLetterPage.Next of the previous page
	Limit int    // 1…1000; 0 means 100
}

// DeadLetterPage is one page of dead letters, the oldest first.
type DeadLetterPage struct {
	Items []DeadLetter `json:"items"`
	Next  string       `json:"next,omitempty"` // empty on the last page
	// Incomplete means that items may be missing, because a group has halted: see engine.ErrHalted.
	Incomplete bool `json:"incomplete,omitempty"`
}

// DeadLetters lists a webhook's dead letters. Error: ErrUnknownWebhook.
func (svc *Service) DeadLetters(ctx context.Context, q DeadLetterQuery) (DeadLetterPage, error) {
	s := serviceOf(svc)

	webhook, err := s.find(ctx, q.Ref, input.PageLimit(&q.Limit))
	if err != nil {
		return DeadLetterPage{}, err
	}
	found, next, incomplete, err := s.outbox.Failed(ctx, [][16]byte{shard.VenueSubscriber(webhook.ID)}, nil, q.After, q.Limit)
	page := DeadLetterPage{Items: []DeadLetter{}, Next: next, Incomplete: incomplete}

	for _, message := range found {
		page.Items = append(page.Items, DeadLetter{
			MessageID: message.ID(), Type: message.Type(), EventID: message.EventID, BookingID: message.BookingID,
			Status: int(message.Aside.Status), FailedAt: localtime.FromLog(message.Aside.Since), Retrying: message.Aside.Retry,
		})
	}
	return page, err
}

// Choice selects dead letters of a webhook.
type Choice struct {
	Ref
	MessageIDs []string // these messages, 1…1000
	All        bool     // all messages, in place of MessageIDs
}

// RetryDeadLetters sends dead letters again, as engine.Admin.RetryMessages does, and returns how many. Error: ErrUnknownWebhook.
//
//go:noinline
func (svc *Service) RetryDeadLetters(ctx context.Context, c Choice) (int, error) {
	return serviceOf(svc).changeDeadLetters(ctx, c, shard.AsideRetry)
}

// DropDeadLetters removes dead letters without sending them, and returns how many. Error: ErrUnknownWebhook.
//
//go:noinline
func (svc *Service) DropDeadLetters(ctx context.Context, c Choice) (int, error) {
	return serviceOf(svc).changeDeadLetters(ctx, c, shard.AsideDrop)
}

func (s *service) changeDeadLetters(ctx context.Context, c Choice, action shard.AsideStep) (int, error) {
	which, invalid := s.outbox.Choose(c.MessageIDs, c.All)
	webhook, err := s.find(ctx, c.Ref, invalid)
	if err != nil {
		return 0, err
	}
	return s.outbox.ResendOrDrop(ctx, [][16]byte{shard.VenueSubscriber(webhook.ID)}, which, action)
}
