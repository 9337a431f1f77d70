//go:build slow

package engine_test

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/integration"
)

func openLoopback(c *engine.Config) { c.WebhookNetworks = testLoopback }

// A webhook that is created through any node is delivered by each group's leader, also after a failover. Origins and encrypted
// cursors are valid on every node.
func TestIntegrationsInACluster(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 2, openLoopback)
	x := &venueRig{T: t, e: nodes[0], events: map[string]string{}}
	x.addEvents()
	x.e = nodes[1]
	a := x.subscribe(newInbox(t), "a")
	must(boxoffice.Of(x.e).Integrations().SetOrigins(t.Context(), integration.Origins{VenueID: "a", Origins: []string{"https://a.example"}}))(t)
	var sold []string
	after := ""
	for _, e := range nodes {
		x.e = e
		must(boxoffice.Of(e).Integrations().Webhook(t.Context(), a.Ref))(t)
		x.sell("b")
		sold = append(sold, x.sell("a"))
		eventually(t, "the message", func() bool { return a.has(sold...) })
		page := must(e.Feed(t.Context(), engine.FeedQuery{Scope: ofVenues("a"), After: after}))(t)
		after = page.Next
		if len(page.Items) != 1 || page.Items[0].Booking.BookingID != sold[len(sold)-1] {
			t.Errorf("the feed continues with %+v", page.Items)
		}
		eventually(t, "the origin", func() bool {
			venues, _ := boxoffice.Of(e).Integrations().VenuesOf("https://a.example")
			return slices.Equal(venues, []string{"a"})
		})
		transferLead(t, e, 1)
		transferLead(t, e, 2)
	}
}

func TestIntegrationsAreRestored(t *testing.T) {
	t.Parallel()
	x := newVenueRig(t, engine.Config{Groups: 1, Dir: t.TempDir()})
	a := x.subscribe(newInbox(t), "a")
	want := must(boxoffice.Of(x.e).Integrations().SetOrigins(t.Context(), integration.Origins{VenueID: "a", Origins: []string{"https://a.example"}}))(t)
	secret := must(boxoffice.Of(x.e).Integrations().RotateSecret(t.Context(), integration.Rotation{Ref: a.Ref, IdempotencyKey: "k"}))(t).Secret
	x.sell("a")
	before := must(x.e.Feed(t.Context(), engine.FeedQuery{Scope: ofVenues("a")}))(t)

	e, _ := restore(t, backupOf(t, x.e), engine.RestoreOptions{Live: true})
	if got := must(boxoffice.Of(e).Integrations().Origins(t.Context(), "a"))(t); !slices.Equal(got.Origins, want.Origins) {
		t.Errorf("the origins are %q", got.Origins)
	}
	if got := must(boxoffice.Of(e).Integrations().RotateSecret(t.Context(), integration.Rotation{Ref: a.Ref, IdempotencyKey: "k"}))(t); got.Secret != secret || got.URL != a.url {
		t.Errorf("the webhook has another secret, or the URL %s", got.URL)
	}
	wantIs(t, "an encrypted cursor", errOf(e.Feed(t.Context(), engine.FeedQuery{Scope: ofVenues("a"), After: before.Next})), engine.ErrFeedReset)
	if after := must(e.Feed(t.Context(), engine.FeedQuery{Scope: ofVenues("a")}))(t); len(after.Items) != 1 || after.Items[0].ID != before.Items[0].ID {
		t.Errorf("the feed was %+v, and is %+v", before.Items, after.Items)
	}
}
