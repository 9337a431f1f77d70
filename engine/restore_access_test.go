package engine_test

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/integration"
	"github.com/usherhq/usher/engine/objectstore"
	"github.com/usherhq/usher/engine/objectstore/storetest"
)

// accessRig is an engine with a continuous backup, three admins, a guest, two webhooks and two origins.
type accessRig struct {
	*testing.T
	e        *engine.Engine
	clock    *enginetest.Clock
	store    *storetest.Memory
	bare     time.Time // a moment before the staff, webhooks and origins
	staff    []string
	hooks    []integration.Ref
	oldGuest guest.Request
}

func newAccessRig(t *testing.T) *accessRig {
	t.Parallel()
	ctx := t.Context()
	r := &accessRig{T: t, clock: enginetest.NewClock(time.Now())}
	r.open("")
	r.oldGuest.EventID = enginetest.Hall(t, r.e, func(s *engine.EventSpec) { s.GuestCheckout = true })
	r.oldGuest.RefreshToken = must(boxoffice.Of(r.e).GuestToken(ctx, r.oldGuest))(t).RefreshToken
	r.bare = r.flush()
	for _, name := range []string{"ada", "bob", "eve"} {
		p := must(r.e.Access().AddStaff(ctx, access.NewStaff{Email: name + "@example.org", Name: name, Role: access.Admin}))(t)
		r.staff = append(r.staff, p.StaffID)
	}
	for _, url := range []string{"https://a.example/", "https://b.example/"} {
		w := must(boxoffice.Of(r.e).Integrations().CreateWebhook(ctx, integration.NewWebhook{VenueID: "club", URL: url}))(t)
		r.hooks = append(r.hooks, integration.Ref{VenueID: "club", WebhookID: w.WebhookID})
	}
	r.setOrigins("https://a.example", "https://b.example")
	return r
}

// open continues with another engine and a new store.
func (r *accessRig) open(dir string) {
	r.store = new(storetest.Memory)
	backup := &engine.ContinuousBackup{Store: r.store, Interval: 10 * time.Millisecond}
	r.e = start(r, engine.Config{Dir: dir, Groups: 1, Clock: r.clock, Backup: backup, PauseVenueWebhooks: true})
	r.flush()
}

// flush returns a moment that has all earlier changes and no later one.
func (r *accessRig) flush() time.Time {
	noError(r, r.e.Admin().FlushBackup(r.Context()))
	defer r.clock.Advance(time.Second)
	return r.clock.Now()
}

func (r *accessRig) restore(from engine.BackupSource) engine.AccessReport {
	dir := r.TempDir()
	report := must(engine.RestoreFrom(r.Context(), from, dir, engine.RestoreOptions{Replace: true}))(r)
	r.open(dir)
	return report.Access
}

func (r *accessRig) setOrigins(origins ...string) {
	must(boxoffice.Of(r.e).Integrations().SetOrigins(r.Context(), integration.Origins{VenueID: "club", Origins: origins}))(r)
}

// decide makes one decision of each kind, and returns a check that the rig's engine has them all.
func (r *accessRig) decide() (check func(what string)) {
	ctx := r.Context()
	noError(r, r.e.Access().RemoveStaff(ctx, r.staff[2]))
	for _, c := range []access.StaffChange{ // ada and bob swap their addresses
		{StaffID: r.staff[0], Email: new("eve@example.org"), Role: new(access.Door), Venues: &[]string{"club"}},
		{StaffID: r.staff[1], Email: new("ada@example.org")},
		{StaffID: r.staff[0], Email: new("bob@example.org")},
	} {
		must(r.e.Access().ChangeStaff(ctx, c))(r)
	}
	must(boxoffice.Of(r.e).RotateGuestSecret(ctx, guest.Rotation{}))(r)
	newGuest := guest.Request{EventID: r.oldGuest.EventID}
	newGuest.RefreshToken = must(boxoffice.Of(r.e).GuestToken(ctx, newGuest))(r).RefreshToken
	noError(r, boxoffice.Of(r.e).Integrations().DeleteWebhook(ctx, r.hooks[1]))
	r.setOrigins("https://b.example")
	state := func() []any {
		x := boxoffice.Of(r.e).Integrations()
		rotated := must(x.RotateSecret(ctx, integration.Rotation{Ref: r.hooks[0], IdempotencyKey: "once"}))(r) // a retry shows the secret
		return []any{rotated, must(r.e.Access().Staff(ctx))(r), must(x.Webhooks(ctx, "club"))(r), must(x.Origins(ctx, "club"))(r)}
	}
	want := state()
	r.flush()
	return func(what string) {
		r.Helper()
		if got := state(); !reflect.DeepEqual(got, want) {
			r.Errorf("%s has\n%+v, want\n%+v", what, got, want)
		}
		if errOf(boxoffice.Of(r.e).GuestToken(ctx, r.oldGuest)) == nil || errOf(boxoffice.Of(r.e).GuestToken(ctx, newGuest)) != nil {
			r.Errorf("%s does not have the new guest secret", what)
		}
	}
}

func TestRestoreRepeatsDecisionsAboutAccess(t *testing.T) {
	r := newAccessRig(t)
	file := backupOf(t, r.e)
	cut := r.flush()
	check := r.decide()
	store := r.store
	for what, from := range map[string]engine.BackupSource{"a cut": {Store: store, At: cut}, "a file": {Store: store, File: bytes.NewReader(file)}} {
		if report := r.restore(from); len(report.Repeated) != 6 || len(report.Unknown) > 0 {
			t.Errorf("%s: %+v", what, report)
		}
		check(what)
	}
}

func TestRestoreRepeatsDecisionsOfASuccessor(t *testing.T) {
	r := newAccessRig(t)
	r.flush()
	first := r.store
	stale := t.TempDir()
	must(engine.RestoreFrom(t.Context(), engine.BackupSource{Store: first}, stale, engine.RestoreOptions{Live: true}))(t)
	r.restore(engine.BackupSource{Store: first})
	check := r.decide()
	second := r.store
	r.restore(engine.BackupSource{Store: first, ErasuresFrom: []objectstore.Store{second, first}})
	check("a restore")

	dir := t.TempDir()
	must(engine.RecoverWith(t.Context(), stale, dir, engine.RestoreOptions{Live: true}, engine.BackupSource{Store: second}))(t)
	r.open(dir)
	check("a recovery")
}

func TestRestoreKeepsWhatASuccessorNeverHad(t *testing.T) {
	r := newAccessRig(t)
	r.flush()
	first := r.store
	r.restore(engine.BackupSource{Store: first, At: r.bare})
	report := r.restore(engine.BackupSource{Store: first, ErasuresFrom: []objectstore.Store{r.store}})
	if hooks := must(boxoffice.Of(r.e).Integrations().Webhooks(t.Context(), "club"))(t); len(hooks) != 2 || len(report.Repeated) > 0 || len(report.Unknown) != 7 {
		t.Errorf("%d webhooks are left: %+v", len(hooks), report)
	}
}

func TestRestoreTakesNoAccessFromAnOlderStore(t *testing.T) {
	r := newAccessRig(t)
	r.flush()
	older := r.store.Clone()
	check := r.decide()
	r.restore(engine.BackupSource{Store: older, File: bytes.NewReader(backupOf(t, r.e))})
	check("a newer file")
}

func TestRestoreReportsUnreadableDecisions(t *testing.T) {
	r := newAccessRig(t)
	cut := r.flush()
	r.setOrigins("https://b.example")
	r.flush()
	intact := r.store.Names("log/")
	r.decide()
	store := r.store.Clone()
	for _, name := range store.Names("log/") {
		if !slices.Contains(intact, name) {
			store.Corrupt(name)
		}
	}

	// A removed member of the staff would be back.
	from := engine.BackupSource{Store: store, At: cut}
	wantIs(t, "a restore that will sell", errOf(engine.RestoreFrom(t.Context(), from, t.TempDir(), engine.RestoreOptions{Replace: true})), engine.ErrBackupPartial)
	wantIs(t, "a copy that can be made live", errOf(engine.RestoreFrom(t.Context(), from, t.TempDir(), engine.RestoreOptions{})), engine.ErrBackupPartial)
	must(engine.RestoreFrom(t.Context(), from, t.TempDir(), engine.RestoreOptions{Isolated: true}))(t)
	from.AllowPartial = true
	if report := r.restore(from); len(report.Repeated) != 1 || len(report.Unknown) != 1 {
		t.Errorf("%+v", report)
	}
}

func TestRestoreKeepsADemotionThatASuccessorLacks(t *testing.T) {
	r := newAccessRig(t)
	r.flush()
	older := r.store.Clone()
	first := r.store
	must(r.e.Access().ChangeStaff(t.Context(), access.StaffChange{StaffID: r.staff[0], Role: new(access.Viewer)}))(t)
	r.flush()
	r.restore(engine.BackupSource{Store: older})
	must(r.e.Access().ChangeStaff(t.Context(), access.StaffChange{StaffID: r.staff[0], Name: new("Ada")}))(t)
	r.flush()
	r.restore(engine.BackupSource{Store: first, ErasuresFrom: []objectstore.Store{r.store}})
	staff := must(r.e.Access().Staff(t.Context()))(t)
	if !slices.ContainsFunc(staff, func(p access.Staff) bool { return p.Name == "Ada" && p.Role == access.Viewer }) {
		t.Errorf("%+v", staff)
	}
}

// The copy has run beyond the end of the original's backup.
func TestCopyThatGoesLiveRepeatsDecisionsOfItsOriginal(t *testing.T) {
	r := newAccessRig(t)
	booking := r.sell("A-1", engine.OrderDetails{Email: "ada@example.org"})
	r.flush()
	original := engine.BackupSource{Store: r.store}
	copied := t.TempDir()
	must(engine.RestoreFrom(t.Context(), original, copied, engine.RestoreOptions{}))(t)
	r.change(engine.BookingChange{BookingID: booking, Email: new("")})
	check := r.decide()

	r.e = start(t, engine.Config{Dir: copied, Clock: r.clock})
	r.clock.Advance(time.Minute)
	enginetest.Hall(t, r.e, func(s *engine.EventSpec) { s.EventDate = "2099-02-03" })
	r.change(engine.BookingChange{BookingID: booking, BuyerName: new("Ada")})
	noError(t, r.e.Close())

	live := t.TempDir()
	must(engine.RecoverWith(t.Context(), copied, live, engine.RestoreOptions{Live: true}, original))(t)
	r.open(live)
	check("the live copy")
	r.wantDetails("the live copy", booking, engine.OrderDetails{BuyerName: "Ada"})
}

func (r *accessRig) sell(seat string, details engine.OrderDetails) (bookingID string) {
	request := bookRequest(hold(r, r.e, r.oldGuest.EventID, seat), "")
	request.OrderDetails = details
	return must(r.e.Book(r.Context(), request))(r).BookingID
}

func (r *accessRig) change(c engine.BookingChange) { must(r.e.ChangeBooking(r.Context(), c))(r) }

func (r *accessRig) wantDetails(what, bookingID string, want engine.OrderDetails) {
	r.Helper()
	if got := must(r.e.BookingByID(r.Context(), bookingID))(r).OrderDetails; fmt.Sprint(got) != fmt.Sprint(want) {
		r.Errorf("%s has %+v, want %+v", what, got, want)
	}
}

func TestRestoreRepeatsRemovalsOfOrderDetails(t *testing.T) {
	r := newAccessRig(t)
	details := func(seat string) engine.OrderDetails {
		return engine.OrderDetails{
			OrderReference: "W-1", Email: "ada@example.org", BuyerName: "Ada", Names: map[string]string{seat: "Gus"}, Metadata: map[string]any{"phone": "123", "crm": "7"},
		}
	}
	removed := r.sell("A-1", details("A-1"))
	replaced := r.sell("A-2", details("A-2"))
	file := backupOf(t, r.e)
	cut := r.flush()
	r.change(engine.BookingChange{BookingID: removed, OrderReference: new(""), Email: new(""), BuyerName: new(""), NoNames: true, Metadata: map[string]any{"phone": nil}})
	r.change(engine.BookingChange{BookingID: replaced, Email: new("eve@example.org"), Names: map[string]string{"A-2": "Eve"}})
	r.flush()

	store := r.store
	for what, from := range map[string]engine.BackupSource{"a cut": {Store: store, At: cut}, "a file": {Store: store, File: bytes.NewReader(file)}} {
		if report := r.restore(from); len(report.Repeated) != 1 || len(report.Unknown) > 0 {
			t.Errorf("%s: %+v", what, report)
		}
		r.wantDetails(what, removed, engine.OrderDetails{Metadata: map[string]any{"crm": "7"}})
		r.wantDetails(what, replaced, details("A-2"))
	}
}

func TestRestoreRepeatsRemovalsFromAnOrderThatWasUnpaid(t *testing.T) {
	r := newAccessRig(t)
	h := hold(t, r.e, r.oldGuest.EventID, "A-1")
	request := bookRequest(h, `{"method":"sandbox","outcome":"pending","delay_ms":50}`)
	request.OrderDetails = engine.OrderDetails{Email: "ada@example.org", BuyerName: "Ada"}
	wantIs(t, "the payment", errOf(r.e.Book(t.Context(), request)), engine.ErrPaymentPending)
	cut := r.flush()
	awaitBooking := func() (id string) {
		enginetest.Eventually(t, "the booking", func() bool {
			r.clock.Advance(time.Second)
			enginetest.Drain(t, r.e)
			id = must(r.e.HoldByID(t.Context(), h.HoldID))(t).BookingID
			return id != ""
		})
		return id
	}
	r.change(engine.BookingChange{BookingID: awaitBooking(), Email: new("")})
	r.flush()

	r.restore(engine.BackupSource{Store: r.store, At: cut})
	r.wantDetails("the restored order", awaitBooking(), engine.OrderDetails{BuyerName: "Ada"})
}

func TestRestoreKeepsOrderDetailsThatABackupNeverHad(t *testing.T) {
	r := newAccessRig(t)
	booking := r.sell("A-1", engine.OrderDetails{Email: "ada@example.org"})
	r.flush()
	older := r.store.Clone()
	r.change(engine.BookingChange{BookingID: booking, BuyerName: new("Ada")})
	lost := r.sell("A-2", engine.OrderDetails{Email: "bob@example.org"})
	r.flush()
	first := r.store

	r.restore(engine.BackupSource{Store: older, File: bytes.NewReader(backupOf(t, r.e))})
	r.wantDetails("a newer file", booking, engine.OrderDetails{Email: "ada@example.org", BuyerName: "Ada"})

	r.restore(engine.BackupSource{Store: older})
	r.change(engine.BookingChange{BookingID: booking, Email: new("")})
	r.sell("A-2", engine.OrderDetails{}) // it gets the number of the lost booking
	r.flush()
	r.restore(engine.BackupSource{Store: first, ErasuresFrom: []objectstore.Store{r.store}})
	r.wantDetails("after a successor", booking, engine.OrderDetails{BuyerName: "Ada"})
	r.wantDetails("a booking that the successor lacks", lost, engine.OrderDetails{Email: "bob@example.org"})
}
