package engine_test

import (
	"bytes"
	"context"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/integration"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/objectstore"
	"github.com/usherhq/usher/engine/objectstore/storetest"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/signed"
)

// outsideWorld is a mail server, a shop and a payment provider that note who was contacted.
type outsideWorld struct {
	payment.Provider
	t       *testing.T
	clock   *enginetest.Clock
	url     string
	file    []byte // a backup with one paid booking, a venue's webhook and a member of staff
	event   string
	booking string

	mu        sync.Mutex
	contacted map[string]bool
}

func newOutsideWorld(t *testing.T) *outsideWorld {
	t.Parallel()
	ctx := t.Context()
	w := &outsideWorld{Provider: payment.NewSandbox(0), t: t, clock: enginetest.NewRunningClock(), contacted: map[string]bool{}}
	shop := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { w.note(r.URL.Path) }))
	t.Cleanup(shop.Close)
	w.url = shop.URL
	e := start(t, w.connect(engine.Config{Groups: 2}))
	w.event = enginetest.Hall(t, e, func(s *engine.EventSpec) { s.MailTo = engine.MailToEveryone })
	venue := must(e.Event(ctx, w.event))(t).VenueID
	must(boxoffice.Of(e).Integrations().CreateWebhook(ctx, integration.NewWebhook{VenueID: venue, URL: w.url + "/venue"}))(t)
	must(e.Access().AddStaff(ctx, access.NewStaff{Email: "kim@example.org", Name: "Kim", Role: access.Door}))(t)
	w.booking = must(w.buy(e, "A-1", "bank"))(t).BookingID
	enginetest.Drain(t, e)
	w.file = backupOf(t, e)
	noError(t, e.Close())
	w.take()
	return w
}

func (w *outsideWorld) connect(cfg engine.Config) engine.Config {
	cfg.Clock = w.clock
	cfg.Mail = w
	cfg.Payments = map[string]payment.Provider{"bank": w, "sandbox": payment.NewSandbox(0)}
	cfg.Hooks = []engine.Hook{{URL: w.url + "/hook", Secrets: []signed.Secret{hookSecret(w.t, "a")}}}
	cfg.WebhookNetworks = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	return cfg
}

func (w *outsideWorld) note(who string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.contacted[who] = true
}

func (w *outsideWorld) take() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	defer clear(w.contacted)
	return slices.Sorted(maps.Keys(w.contacted))
}

func (w *outsideWorld) Send(_ context.Context, m *mail.Message) error {
	w.note(m.To)
	return nil
}

func (w *outsideWorld) Refund(ctx context.Context, c payment.Call) (payment.Payment, error) {
	w.note("bank")
	return w.Provider.Refund(ctx, c)
}

func (w *outsideWorld) Lookup(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	w.note("bank")
	return w.Provider.Lookup(ctx, c)
}

func (w *outsideWorld) Payments(context.Context, time.Time, string) ([]payment.Listed, string, error) {
	w.note("bank's list")
	return nil, "", nil
}

func (w *outsideWorld) buy(e *engine.Engine, seat, method string) (engine.Booking, error) {
	r := bookRequest(hold(w.t, e, w.event, seat), "")
	r.PaymentMethod = method
	r.Email = "ada@example.org"
	return e.Book(w.t.Context(), r)
}

// cancelBooking does not wait for the refund, which an isolated copy never makes.
func (w *outsideWorld) cancelBooking(e *engine.Engine) {
	var call sync.WaitGroup
	defer call.Wait()
	ctx, stop := context.WithCancel(w.t.Context())
	defer stop()
	call.Go(func() { _, _ = e.CancelBooking(ctx, engine.CancelRequest{BookingID: w.booking}) })
	eventually(w.t, "the cancellation", func() bool { return must(e.BookingByID(ctx, w.booking))(w.t).Status == engine.BookingCancelled })
}

// rehearse gives an engine reasons to contact everybody, and returns whom it has contacted.
func (w *outsideWorld) rehearse(e *engine.Engine) []string {
	ctx := w.t.Context()
	must(w.buy(e, "A-2", "sandbox"))(w.t)
	w.cancelBooking(e)
	noError(w.t, e.Access().MailLink(ctx, access.LinkByMail{Email: "kim@example.org"}))
	if _, err := e.Admin().PaymentMismatches(ctx, ledger.MismatchQuery{Since: time.Now()}); e.Admin().Isolated() {
		wantInvalid(w.t, "a comparison with the provider", err, "provider")
	}
	enginetest.Drain(w.t, e)
	w.clock.Advance(2 * time.Second) // a delivery that began before its group was ready has backed off
	enginetest.Drain(w.t, e)
	return w.take()
}

var everybody = []string{"/hook", "/venue", "ada@example.org", "bank", "bank's list", "kim@example.org"}

func TestLiveCopyContactsEverybody(t *testing.T) {
	w := newOutsideWorld(t)
	e, cfg := restore(t, w.file, engine.RestoreOptions{Live: true})
	if got := w.rehearse(reopen(t, e, w.connect(cfg))); !slices.Equal(got, everybody) {
		t.Errorf("contacted %q, want %q", got, everybody)
	}
}

func TestPlainCopyContactsNobody(t *testing.T) {
	w := newOutsideWorld(t)
	e, cfg := restore(t, w.file, engine.RestoreOptions{})
	hold(t, e, w.event, "A-3")
	noError(t, enginetest.Snapshot(e))
	store := new(storetest.Memory)
	store.SetFault(func(context.Context, storetest.Op, string) error {
		w.note("the backup store")
		return nil
	})
	cfg.Backup = &engine.ContinuousBackup{Store: store, Interval: 10 * time.Millisecond}
	e = reopen(t, e, w.connect(cfg))
	wantIs(t, "a flush", e.Admin().FlushBackup(t.Context()), engine.ErrBackupConflict)
	if got := w.rehearse(e); len(got) > 0 || !e.Admin().Isolated() {
		t.Errorf("contacted %q; isolated: %v", got, e.Admin().Isolated())
	}
}

func TestEveryWayToCopyIsolates(t *testing.T) {
	r := newAccessRig(t)
	ctx := t.Context()
	r.flush()
	live := t.TempDir()
	must(engine.RestoreFrom(ctx, engine.BackupSource{Store: r.store}, live, engine.RestoreOptions{Live: true}))(t)
	isolated := map[string]bool{
		"a file":     must(engine.Restore(ctx, bytes.NewReader(backupOf(t, r.e)), t.TempDir(), engine.RestoreOptions{}))(t).Isolated,
		"a store":    must(engine.RestoreFrom(ctx, engine.BackupSource{Store: r.store}, t.TempDir(), engine.RestoreOptions{}))(t).Isolated,
		"a recovery": must(engine.Recover(ctx, live, t.TempDir(), engine.RestoreOptions{}))(t).Isolated,
	}
	for what, is := range isolated {
		if !is {
			t.Errorf("%s is not isolated", what)
		}
	}
	if must(engine.VerifyFrom(ctx, engine.BackupSource{Store: r.store}))(t).Isolated {
		t.Error("the backup of live data is reported as isolated")
	}
}

func TestPlainCopyCanBeMadeLive(t *testing.T) {
	w := newOutsideWorld(t)
	ctx := t.Context()
	e, cfg := restore(t, w.file, engine.RestoreOptions{})
	held := hold(t, e, w.event, "A-3")
	file := backupOf(t, e)
	noError(t, e.Close())
	for o, want := range map[engine.RestoreOptions]bool{{}: true, {Isolated: true}: true, {Live: true}: false, {Replace: true}: false} {
		if got := must(engine.Restore(ctx, bytes.NewReader(file), t.TempDir(), o))(t).Isolated; got != want {
			t.Errorf("its backup with %+v: isolated is %v", o, got)
		}
	}

	live := engine.Config{Dir: t.TempDir()}
	wantInvalid(t, "both options", errOf(engine.Recover(ctx, cfg.Dir, live.Dir, engine.RestoreOptions{Live: true, Isolated: true})), "Live")
	must(engine.Recover(ctx, cfg.Dir, live.Dir, engine.RestoreOptions{Live: true}))(t)
	e = start(t, w.connect(live))
	readHold(t, e, held.HoldID)
	if got := w.rehearse(e); !slices.Equal(got, everybody) {
		t.Errorf("contacted %q, want %q", got, everybody)
	}
}

func TestIsolatedCopyContactsNobody(t *testing.T) {
	w := newOutsideWorld(t)
	e, cfg := restore(t, w.file, engine.RestoreOptions{Isolated: true})
	newEventID := enginetest.Hall(t, e, func(s *engine.EventSpec) { s.EventDate = "2099-02-03" })
	hold(t, e, newEventID, "A-1")
	noError(t, enginetest.Snapshot(e)) // so that the restart does not read the restore's snapshot
	e = reopen(t, e, w.connect(cfg))
	wantInvalid(t, "a new payment", errOf(w.buy(e, "A-3", "bank")), "payment")
	if got := w.rehearse(e); len(got) > 0 || !e.Admin().Isolated() {
		t.Errorf("contacted %q; isolated: %v", got, e.Admin().Isolated())
	}
	if open := must(e.OpenPayments(t.Context(), engine.PaymentQuery{}))(t).Items; len(open) != 1 || open[0].Wants != "refund" {
		t.Errorf("the refund should stay open: %+v", open)
	}
}

func TestBackupsOfAnIsolatedCopyStayIsolated(t *testing.T) {
	r := newAccessRig(t)
	ctx := t.Context()
	live := engine.BackupSource{Store: r.store}
	dir := t.TempDir()
	wantInvalid(t, "both options", errOf(engine.RestoreFrom(ctx, live, dir, engine.RestoreOptions{Isolated: true, Replace: true})), "Isolated")
	must(engine.RestoreFrom(ctx, live, dir, engine.RestoreOptions{Isolated: true}))(t)
	r.open(dir)
	file := backupOf(t, r.e)
	noError(t, r.e.Close())
	for what, restoreTo := range map[string]func(string, engine.RestoreOptions) error{
		"a file": func(to string, o engine.RestoreOptions) error {
			return errOf(engine.Restore(ctx, bytes.NewReader(file), to, o))
		},
		"a store": func(to string, o engine.RestoreOptions) error {
			return errOf(engine.RestoreFrom(ctx, engine.BackupSource{Store: r.store}, to, o))
		},
		"a recovery": func(to string, o engine.RestoreOptions) error { return errOf(engine.Recover(ctx, dir, to, o)) },
	} {
		to := t.TempDir()
		wantInvalid(t, what, restoreTo(to, engine.RestoreOptions{Replace: true}), "Replace")
		wantInvalid(t, what, restoreTo(to, engine.RestoreOptions{Live: true}), "Live")
		noError(t, restoreTo(to, engine.RestoreOptions{}))
		wantInvalid(t, "a copy of "+what, errOf(engine.Recover(ctx, to, t.TempDir(), engine.RestoreOptions{Live: true})), "Live")
		if !start(t, engine.Config{Dir: to}).Admin().Isolated() {
			t.Errorf("%s is not isolated", what)
		}
	}
	live.ErasuresFrom = []objectstore.Store{r.store}
	wantInvalid(t, "rehearsed erasures", errOf(engine.VerifyFrom(ctx, live)), "ErasuresFrom")
}
