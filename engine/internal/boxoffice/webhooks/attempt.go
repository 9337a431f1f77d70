package webhooks

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/shard/inventory"
)

// This file makes one attempt to send the message for a change in the feed, and classifies the result. The receiver, d.to, is a
// webhook or the mail server. Its "gate" holds messages back while the receiver is down. Each attempt needs a permit from the gate,
// and returns it with what it has learnt: the receiver is up, it is down, or nothing was sent (Drop).

// attempt composes the message for a change, and sends it once. item is nil if the receiver needs no message, or if the booking could
// not be read, which err then reports. It uses up the permit in either case.
func (d *delivery) attempt(ctx context.Context, permit Permit, feed Feed, change *inventory.FeedEntry) (item *Message, res sendResult, err error) {
	entry := &Entry{feed, *change}
	if d.to.isMail() {
		// Send one message about a booking at a time, so that a retry cannot race with the booking's next message. A fixed set of locks
		// is shared. The lock is chosen by the booking's number or, for news of an event, by About, the number of what the news concerns.
		bookingLock := &d.mail.sending[(change.Booking+change.About)%uint32(len(d.mail.sending))]
		bookingLock.Lock()
		defer bookingLock.Unlock()
		item, err = d.outbox.Mail(ctx, entry)
	} else {
		// d.to.whole is the set of events that the receiver's messages may describe.
		item, err = d.outbox.Message(ctx, entry, d.to.whole)
	}
	if err != nil || item == nil {
		permit.Drop()
		return nil, res, err
	}
	return item, d.send(ctx, permit, item), nil
}

// sendResult is the result of sending a message.
type sendResult struct {
	accepted bool
	gone     bool   // the receiver responded with 410, and wants no more messages
	refused  bool   // the receiver is up, and would refuse the message again
	suspect  bool   // the message itself may cause the failure
	held     bool   // the receiver is down, and its gate delays the next try
	status   uint16 // the HTTP status or SMTP reply code; 0 if there was no response
	err      error
}

// send sends a message once, and tells the receiver's gate whether the receiver is up.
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

	// Work out whether the message itself may be at fault. Refuses means a 4xx status that a retry would get again, and Fails means an
	// error such as 5xx. Without a response, the message is suspect unless the connection itself could not be made.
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

	// Count the result, and tell the gate. A receiver that refuses a message is up.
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
