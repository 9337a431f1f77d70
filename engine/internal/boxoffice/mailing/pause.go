package mailing

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/shard/boxoffice"
)

// A call that changes the events of a booking one after the other pauses the booking's mail, so that no message shows it half done.
// Mail that meets a pause is never dropped: it waits briefly, and is then deferred. So it is sent even if the caller crashes.

// maxPauseWait is how long a pause may keep one of its group's senders waiting.
const maxPauseWait = time.Second

// PauseBooking pauses the mail about a whole booking until resume is called.
func PauseBooking(ctx context.Context, whole records.Ref) (resume func(), _ error) {
	return pause(ctx, whole.Event, bookingSubject(whole.Event, whole.Number))
}

// PauseSeries pauses the mail about bundles that have a night in ref's series.
func PauseSeries(ctx context.Context, ref *catalog.Event) (resume func(), _ error) {
	return pause(ctx, ref, seriesSubject(ref))
}

func bookingSubject(ref *catalog.Event, booking uint32) uint64 {
	return hash("booking", fmt.Sprint(ref.No, " ", booking))
}

func seriesSubject(ref *catalog.Event) uint64 {
	return hash("series", ref.Settings.Series, fmt.Sprint(ref.SeriesNo))
}

func pause(ctx context.Context, ref *catalog.Event, subject uint64) (resume func(), _ error) {
	call := rand.Uint64()
	resume = func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), noteTimeout)
		defer cancel()
		_, _ = ref.Replicas.Commit(ctx, ref.Group, &boxoffice.PauseMail{Call: call, Subject: subject, End: true}) // or else it expires
	}
	if _, err := ref.Replicas.Commit(ctx, ref.Group, &boxoffice.PauseMail{Call: call, Subject: subject}); err != nil {
		if ctx.Err() != nil { // the caller has left, but the command may still be applied
			resume()
		}
		return nil, err
	}
	return resume, nil
}

type pausedError struct {
	age time.Duration // of the pause
}

func (*pausedError) Error() string { return "usher: a call is still changing the booking's events" }

func checkPauses(v txn.View, n uint32) error {
	for _, subject := range []uint64{bookingSubject(v.Event, n), seriesSubject(v.Event)} {
		if since, paused := v.Office.MailPausedSince(subject, v.Now); paused {
			return &pausedError{age: time.Duration(v.Now-since) * time.Millisecond}
		}
	}
	return nil
}

// Message returns the mail that is due for an entry of the feed, or nil. If the mail is paused for long, the message defers itself.
func (s *Service) Message(ctx context.Context, entry *webhooks.Entry) (*webhooks.Message, error) {
	for waited := time.Duration(0); ; {
		message, err := s.compose(ctx, entry)
		paused, isPaused := errors.AsType[*pausedError](err)
		if !isPaused {
			return message, err
		}
		if max(waited, paused.age) >= maxPauseWait {
			return &webhooks.Message{ID: entry.ID(), Type: entry.Type(), SendMail: deferPaused}, nil
		}
		backoff := max(waited/2, 5*time.Millisecond)
		if !clock.Sleep(ctx, backoff) { // not Jobs.Sleep: the call takes real time, also under a test's clock
			return nil, ctx.Err()
		}
		waited += backoff
	}
}

func deferPaused(context.Context) error {
	return &mail.RejectedError{Code: smtpTryLater, Reason: "Usher defers it, because a call is still changing its booking's events"}
}
