package engine_test

import (
	"errors"
	"fmt"
	"net/http"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment/signed"
)

// TestHooks: every change arrives, in order and signed, whatever errors the receiver returns.
func TestHooks(t *testing.T) {
	x := newHookRig(t, 2)
	r := x.addHook(-1)
	r.responds(func(http.Header, *engine.Booking) int { return []int{503, 500, 200, 302, 404, 200}[r.n%6] })
	x.open(3)
	all := x.sellEverywhere(12)
	r.awaitAll()
	for _, b := range all[:4] {
		x.cancel(b)
	}
	r.checkAll()
	x.awaitProgress()
	ids, types, _ := r.got()
	if len(ids) != len(types) {
		t.Errorf("a message came twice without a failover: %q", types)
	}
	x.wantMetric("usher_hook_lag", "", 0)
	x.wantMetric("usher_hook_deliveries_total", "delivered", len(ids))
	x.wantMetric("usher_hook_deliveries_total", "failed", r.requests()-len(ids))
}

// TestHookSecretsRotate: while messages are signed with two secrets, a receiver that knows either one accepts them.
func TestHookSecretsRotate(t *testing.T) {
	x := newHookRig(t, 2)
	before, after := x.addHook(0), x.addHook(0)
	after.secret = hookSecret(t, "b")
	for i := range x.cfg.Hooks {
		x.cfg.Hooks[i].Secrets = []signed.Secret{after.secret, before.secret}
	}
	x.open(1)
	x.sell("ada", "A-1")
	before.checkAll()
	after.checkAll()
}

// TestHookSecretsAreReplaced: the secrets of a hook change while the engine sells, and a receiver that changes at the same
// time as the engine misses nothing.
func TestHookSecretsAreReplaced(t *testing.T) {
	x := newHookRig(t, 2)
	r := x.addHook(0)
	url := x.cfg.Hooks[0].URL
	old := r.secret
	fresh := hookSecret(t, "b")
	x.open(1)
	for i, step := range []struct {
		known signed.Secret
		signs []signed.Secret
	}{{old, []signed.Secret{old}}, {old, []signed.Secret{old, fresh}}, {fresh, []signed.Secret{old, fresh}}, {fresh, []signed.Secret{fresh}}} {
		noError(t, x.e.ReplaceHookSecrets(url, step.signs...))
		r.mu.Lock()
		r.secret = step.known
		r.mu.Unlock()
		x.sell("ada", fmt.Sprint("A-", i+1))
		r.checkAll()
	}
	for what, err := range map[string]error{
		"no secret":   x.e.ReplaceHookSecrets(url),
		"another URL": x.e.ReplaceHookSecrets("https://shop.example/t0ken", fresh),
	} {
		if !errors.As(err, new(*engine.InvalidError)) || strings.Contains(err.Error(), "t0ken") {
			t.Errorf("%s: %v", what, err)
		}
	}
}

// TestHookGone: a receiver that responds with 410 gets no more messages, and others still do.
func TestHookGone(t *testing.T) {
	x := newHookRig(t, 2)
	gone, there := x.addHook(0), x.addHook(0)
	gone.refuses(http.StatusGone, "")
	x.open(1)
	for _, seat := range []string{"A-1", "A-3", "A-5", "A-7"} {
		x.sell("ada", seat)
		there.awaitAll()
	}
	if n := gone.requests(); n != 1 {
		t.Errorf("%d requests to a receiver that is gone", n)
	}
	x.wantMetric("usher_hook_deliveries_total", "gone", 1)
}

// TestHookThatIsSlow: a receiver that does not respond delays no other receiver, no sale, and not Close. When it works
// again, it gets each booking's latest state.
func TestHookThatIsSlow(t *testing.T) {
	x := newHookRig(t, 2)
	slow, quick := x.addHook(0), x.addHook(0)
	slow.hang.Store(new(make(chan struct{})))
	x.open(1)
	b := x.sell("ada", "A-1")
	quick.awaitAll()
	slow.awaitHung()
	x.cancel(b)
	quick.awaitAll()
	close(*slow.hang.Swap(nil))
	slow.checkAll()
	if ids, types, _ := slow.got(); len(types) != 1 || types[ids[0]][0] == "booking.created" {
		t.Errorf("it came as %q", types)
	}
	slow.hang.Store(new(make(chan struct{})))
	x.sell("ada", "A-3")
	quick.awaitAll()
	slow.awaitHung()
	noError(t, x.e.Close())
}

// TestHookGoesOn: after a restart a hook continues where it was, and a new one gets everything from the beginning.
func TestHookGoesOn(t *testing.T) {
	x := newHookRig(t, 2)
	r := x.addHook(0)
	x.cfg.Dir = t.TempDir()
	x.open(1)
	x.sellEverywhere(2)
	r.awaitAll()
	x.awaitProgress()
	late := x.addHook(0)
	x.e = reopen(t, x.e, x.cfg)
	late.awaitAll()
	x.sell("ada", "A-5")
	r.checkAll()
	late.checkAll()
	if ids, types, _ := r.got(); len(ids) != len(types) {
		t.Errorf("a message was sent again after an orderly restart: %q", types)
	}
}

// TestHookRoom: when the log has no room for another hook, hooks that are no longer configured are removed from it.
func TestHookRoom(t *testing.T) {
	x := newHookRig(t, 1)
	r := x.addHook(0)
	x.open(1)
	for i := range 16 {
		noError(t, x.e.Deliver(t.Context(), 1, [16]byte{byte(i + 1)}, 0))
	}
	if _, _, known := x.e.Delivered(1, [16]byte{1}); known != 16 {
		t.Fatalf("the log knows %d hooks, and has room for another one", known)
	}
	x.sell("ada", "A-1")
	r.awaitAll()
	x.awaitProgress()
}

func TestHooksAreChecked(t *testing.T) {
	t.Parallel()
	s := []signed.Secret{hookSecret(t, "a")}
	for field, hooks := range map[string][]engine.Hook{
		"Hooks":    make([]engine.Hook, 17),
		"Hooks[0]": {{URL: "http://shop.example", Secrets: s}},
		"Hooks[1]": {{URL: "https://shop.example", Secrets: s}, {URL: "https://shop.example", Secrets: s}},
		"Hooks[2]": {{URL: "https://a.example", Secrets: s}, {URL: "https://b.example", Secrets: s}, {URL: "https://c.example"}},
	} {
		_, err := engine.Start(t.Context(), engine.Config{Dir: t.TempDir(), Hooks: hooks})
		wantInvalid(t, field, err, field)
	}
}

// TestHookWaitsAsTold: a Retry-After header delays the messages of all groups, and a response with that header does not
// count as a refusal.
func TestHookWaitsAsTold(t *testing.T) {
	t.Parallel()
	for _, status := range []int{429, 503, 413} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			x := newHookRig(t, 2)
			r := x.addHook(time.Millisecond)
			r.responds(func(h http.Header, _ *engine.Booking) int {
				h.Set("Retry-After", "240")
				return status
			})
			x.open(4)
			began := x.clock.Now()
			x.sell("ada", "B-1")
			enginetest.Drain(t, x.e)
			r.responds(nil)
			x.sellEverywhere(4)
			x.until("the next attempt", func() bool { return r.requests() > 1 })
			if took := x.clock.Now().Sub(began); took < 239*time.Second {
				t.Errorf("told to wait 4 minutes, it waited %v", took)
			}
			r.awaitAll()
			x.wantNoneFailed()
		})
	}
}

const (
	releases          = "../cmd/usher/testdata/released"
	releaseOfVersion9 = "9def9081"
)

// unpackRelease returns a copy of the data directory that a released binary has written.
func unpackRelease(t *testing.T, release string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	if out, err := exec.Command("tar", "-xzf", releases+"/"+release+"/data.tar.gz", "-C", dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return dir
}

// TestReleasedWebhooksGoOn: a receiver gets no changes again that a released binary has already sent. make.sh beside the
// test data has the receiver's URL.
func TestReleasedWebhooksGoOn(t *testing.T) {
	t.Parallel()
	e := start(t, engine.Config{Dir: unpackRelease(t, "b147a3a")})
	hook := engine.Hook{URL: "http://127.0.0.1:18473/usher"}
	changes := uint64(0)
	for group := 1; group <= 2; group++ {
		had, end, known := e.Delivered(group, hook.ID())
		if had != end || end > 0 && known != 1 {
			t.Errorf("group %d: %d of %d changes were told, %d receivers are known", group, had, end, known)
		}
		changes += end
	}
	if changes == 0 {
		t.Error("nothing was ever told")
	}
}
