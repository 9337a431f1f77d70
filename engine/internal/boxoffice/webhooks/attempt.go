package webhooks

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/shard/inventory"
)

// attempt composes a change's message and sends it once. item is nil if none is needed, or if composing fails with err. The
// permit is used up in any case.
func (d *delivery) attempt(ctx context.Context, permit Permit, feed Feed, change *inventory.FeedEntry) (item *Message, res sendResult, err error) {
	entry := &Entry{feed, *change}
	if d.to.isMail() {
		bookingLock := &d.mail.sending[(change.Booking+change.About)%uint32(len(d.mail.sending))]
		bookingLock.Lock()
		defer bookingLock.Unlock()
		item, err = d.outbox.Mail(ctx, entry)
	} else {
		item, err = d.outbox.Message(ctx, entry, d.to.whole)
	}
	if err != nil || item == nil {
		permit.Drop()
		return nil, res, err
	}
	return item, d.send(ctx, permit, item), nil
}

type sendResult struct {
	accepted bool
	gone     bool
	refused  bool   // the receiver is up, and would refuse the message again
	suspect  bool   // the message itself may cause the failure
	held     bool   // the receiver is down, and its gate delays the next try
	status   uint16 // the HTTP status or SMTP reply code; 0 if there was no response
	err      error
}

func (d *delivery) send(ctx context.Context, permit Permit, item *Message) (res sendResult) {
	var err error
	if d.to.isMail() {
		err = item.SendMail(ctx)
	} else {
		now := d.outbox.Wall()
		d.to.expireOldSecret(now)
		err = d.to.sender.Send(ctx, item.ID, now, item.Body)
	}
	res.err = err

	// Without a response, the message is suspect unless no connection could be made.
	var response *AnswerError
	var rejected *mail.RejectedError
	switch {
	case errors.As(err, &response):
		res.status = uint16(response.Status)
		res.refused = response.Refuses()
		res.suspect = response.Refuses() || response.Fails()
	case errors.As(err, &rejected):
		res.status = uint16(rejected.Code)
		res.refused = true
	default:
		res.suspect = !Unreachable(err)
	}

	// A receiver that refuses a message is up.
	switch {
	case err == nil:
		res.accepted = true
		d.to.counts.delivered.Inc()
		d.to.accepted.Add(1)
		d.outbox.markUp(d.to, permit)
	case errors.Is(err, ErrGone):
		res.gone = true
		d.to.counts.gone.Inc()
		d.outbox.markUp(d.to, permit)
		if !d.to.gone.Swap(true) {
			d.to.alert("usher: a webhook receiver responded with 410 (Gone): delivery stops", " until this process restarts")
		}
	case ctx.Err() != nil:
		permit.Drop()
	case res.refused:
		d.to.counts.failed.Inc()
		d.outbox.markUp(d.to, permit)
	default:
		d.to.counts.failed.Inc()
		wait := time.Duration(0)
		if response != nil {
			wait = response.Wait
			if response.Status == http.StatusTooManyRequests {
				wait = max(wait, retryBackoff.Min)
			}
		}
		res.held = d.outbox.markDown(d.to, permit, wait, err)
	}
	return res
}
