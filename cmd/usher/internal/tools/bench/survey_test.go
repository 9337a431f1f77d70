//go:build slow

package bench

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/transport/apidocs"
)

func tinyShop(t *testing.T) *shop {
	e := enginetest.Open(t, func(cfg *engine.Config) { cfg.Payments = shopPayments() })
	s, err := newShop(t.Context(), e, shopSize{seats: 120, events: 3, rooms: 6, nights: 12, waiting: 3})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestSurveyOperationsSucceed(t *testing.T) {
	s := tinyShop(t)
	server, err := serveShop(t.Context(), s.Engine)
	if err != nil {
		t.Fatal(err)
	}
	defer server.close()
	for _, op := range operations {
		for _, way := range []string{"http", "websocket", "go"} {
			if !op.isOffered(way) {
				continue
			}
			if _, err := s.round(op, server.sender(way), 1); err != nil {
				t.Errorf("%s, over %s: %v", op.name, way, err)
			}
			s.ctx, s.stop = context.WithCancelCause(t.Context()) // forget a failure, to report the others too
		}
	}

	// The rounds must leave the seats as they were, or a long run would sell out.
	for _, event := range []string{s.sold, s.work} {
		if free := do(s, s.Event, event).Seats.Available; free != 2*len(s.pairs.items) {
			t.Errorf("%s has %d free seats, want %d", event, free, 2*len(s.pairs.items))
		}
	}

	// A survey that took an error for a result would report the time of the error.
	failing := operation{"unknown event", 0, func(s *shop) call { return newCall(with(s.Event, "hall:2001-01-01"), "GET /v1/events/hall:2001-01-01") }}
	for _, way := range []string{"http", "websocket", "go"} {
		if _, err := s.round(failing, server.sender(way), 1); err == nil {
			t.Errorf("an error over %s was not noticed", way)
		}
	}
}

// excuses maps each reason for leaving routes out of the survey to their operation ids in the API's description.
var excuses = map[string]string{
	"carries other calls, or is a subscription, which usher bench api and crowd measure": "live relay batch",
	"is an operator's call, or a probe, about a node or the cluster": `alive ready metrics doctor backup cluster addNode drainNode removeNode transferLead
		spreadLeads skipCommand roomKeys adminDoctor adminCluster adminBackupStatus adminBackup`,
	"needs a payment provider whose payments wait, fail or are disputed": `cancelPayment paymentNotice openPayments endedPayments paymentMismatches endPayment
		adminOpenPayments adminEndPayment`,
	"needs a mail server": "mailStatus bookingMail resendMail failedMail retryMail sendOrderLinks sendGuestCode openLink mailSignInLink",
	"needs a receiver of webhooks": `venueWebhooks createVenueWebhook venueWebhook changeVenueWebhook deleteVenueWebhook rotateVenueWebhookSecret deadLetters
		retryDeadLetters dropDeadLetters failedMessages retryMessages dropMessages adminFailedMessages adminRetryMessages adminDropMessages`,
	"is about credentials or staff, of which a larger shop has no more": `keys createKey revokeKey signInOptions signIn signOut beginSignIn sessions createSignInLink
		revokeSession staff addStaff changeStaff removeStaff guestToken rotateGuestSecret counter`,
	"reads or writes one record that is independent of events and sales": `saveDraft draft deleteDraft drafts venueProfile setVenueProfile venueLogo setVenueLogo
		deleteVenueLogo setVenueQuota venueOrigins setVenueOrigins`,
	"changes a whole event, series or shop, or loads it from a file, which later rounds cannot repeat": `moveToChart cancelEvent changeSeries blockInSeries
		addSeriesVouchers withdrawSeriesVouchers importBookings importBookingFile startRenewals renewals erase erasure removeNetwork`,
	"needs a waiting room that draws and admits, as in usher bench queue and onsale": "draw drawChunk entrants verifyAdmission reportHealth setRequest withdrawRequest acceptHold takeOverPlaces",
	"needs a sold-out event with a waiting list, which the shop lacks":               "joinWaitlist waitlist waitlistEntries waitlistEntry leaveWaitlist changeWaitlistEntry giveBack takeBack",
	"needs a channel, which the shop lacks":                                          "channelAccess packageChannelSeats",
	"needs money in a till, kept or disputed, which the shop lacks":                  "closeTill tillClosings correctTender refundKept recordDispute",
	"changes a list of codes, as the rows about a voucher and an invitation do":      "withdrawVouchers withdrawInvitation",
}

func TestSurveyHasEveryRoute(t *testing.T) {
	var api struct {
		Paths map[string]map[string]json.RawMessage
	}
	if err := json.Unmarshal(apidocs.OpenAPI(), &api); err != nil {
		t.Fatal(err)
	}
	routes := http.NewServeMux()
	ids := map[string]string{} // by pattern
	for path, fields := range api.Paths {
		for method, field := range fields {
			var route struct{ OperationID string }
			if json.Unmarshal(field, &route) == nil && route.OperationID != "" { // a path also has fields that are no methods
				pattern := strings.ToUpper(method) + " " + path
				routes.Handle(pattern, http.NotFoundHandler())
				ids[pattern] = route.OperationID
			}
		}
	}

	surveyed := map[string]bool{}
	s := tinyShop(t)
	for _, op := range operations {
		c := op.prepare(s)
		_, pattern := routes.Handler(httptest.NewRequest(c.method, c.target, nil))
		surveyed[ids[pattern]] = true
		s.undo = nil // the call was not made
		s.tidy()
	}
	if err := s.failure(); err != nil {
		t.Fatal(err)
	}

	excused := map[string]bool{}
	for _, list := range excuses {
		for id := range strings.FieldsSeq(list) {
			excused[id] = true
		}
	}
	for pattern, id := range ids {
		switch {
		case surveyed[id] && excused[id]:
			t.Errorf("%s is in the survey: remove %s from excuses", pattern, id)
		case !surveyed[id] && !excused[id]:
			t.Errorf("%s needs a row in survey_operations.go, or a reason for %s in excuses", pattern, id)
		}
		delete(excused, id)
	}
	for id := range excused {
		t.Errorf("the API has no operation %s: remove it from excuses", id)
	}
}
