package client_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/transport/client"
)

func TestWebhookTellsWhatTheFeedTells(t *testing.T) {
	id := sold(t).BookingID
	must(usher.CancelAll(t.Context(), id))
	for {
		select {
		case w := <-webhooks:
			told := must(client.VerifyWebhook(hookSecret, w.header, w.body))
			if told.Booking.BookingID != id || told.Booking.Status != client.BookingStatusCancelled {
				continue
			}
			feed := must(usher.Feed(t.Context(), client.FeedParams{Limit: 1000})).Items
			// If the feed has a newer change of the booking, its webhook is still to come.
			if slices.ContainsFunc(feed, func(c client.Change) bool { return c.ID == told.ID && c.Booking.BookingID == id }) {
				return
			}
		case <-time.After(time.Minute):
			t.Fatal("no webhook has the id that the cancellation has in the feed")
		}
	}
}

func TestWebhookNeedsAFreshSignature(t *testing.T) {
	const body = `{"type":"waitlist.offered","data":{"holder_id":"Åsa"}}`
	secret := func(fill string) string {
		return "whsec_" + base64.StdEncoding.EncodeToString([]byte(strings.Repeat(fill, 32)))
	}
	signed := func(id string, age time.Duration, fills ...string) http.Header {
		at := fmt.Sprint(time.Now().Add(-age).Unix())
		signatures := ""
		for _, fill := range fills {
			mac := hmac.New(sha256.New, []byte(strings.Repeat(fill, 32)))
			fmt.Fprintf(mac, "msg_1.%s.%s", at, body)
			signatures += " v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))
		}
		return http.Header{"Webhook-Id": {id}, "Webhook-Timestamp": {at}, "Webhook-Signature": {signatures}}
	}
	change := must(client.VerifyWebhook("\uFEFF"+secret("c")+"\r\n"+secret("a")+"\r\n", signed("msg_1", 0, "b", "a"), []byte(body)))
	if change.ID != "msg_1" || change.Offer.HolderID != "Åsa" || change.Booking != nil {
		t.Errorf("%+v", change)
	}
	for name, w := range map[string]webhook{
		"another secret":  {signed("msg_1", 0, "b"), []byte(body)},
		"another id":      {signed("msg_2", 0, "a"), []byte(body)},
		"another body":    {signed("msg_1", 0, "a"), []byte(body + " ")},
		"old":             {signed("msg_1", 310*time.Second, "a"), []byte(body)},
		"from the future": {signed("msg_1", -310*time.Second, "a"), []byte(body)},
		"no signature":    {signed("msg_1", 0), []byte(body)},
		"no headers":      {nil, []byte(body)},
	} {
		if _, err := client.VerifyWebhook(secret("a"), w.header, w.body); !errors.Is(err, client.ErrBadWebhook) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := client.VerifyWebhook("", signed("msg_1", 0, ""), []byte(body)); err == nil || errors.Is(err, client.ErrBadWebhook) {
		t.Errorf("without a secret: %v", err)
	}
}
