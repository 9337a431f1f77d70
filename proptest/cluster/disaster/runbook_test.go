//go:build slow && !race

package disaster

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/internal/fakestripe"
	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/proptest/product/guides"
)

// blocks returns the blocks under a heading of the page. There must be n, so that a new one does not go untested.
func blocks(t *testing.T, heading string, n int) (texts []string) {
	t.Helper()
	for _, b := range guides.Blocks(string(must(os.ReadFile("../../../docs/operations/backup.md")))) {
		if b.Heading == heading {
			texts = append(texts, b.Text)
		}
	}
	if len(texts) != n {
		t.Fatalf("there are %d blocks under %q, but this test runs %d", len(texts), heading, n)
	}
	return texts
}

// machine stands in for a host: it has its own addresses and its own /var/lib/usher. All share the working directory.
type machine struct {
	t              *testing.T
	work, data     string
	api, ops, raft string
}

func newMachine(t *testing.T, work string) *machine {
	return &machine{t, work, filepath.Join(t.TempDir(), "usher"), process.FreeAddress(t), process.FreeAddress(t), process.FreeAddress(t)}
}

func (m *machine) command(script string) *exec.Cmd {
	c := exec.Command("bash", "-euc", strings.NewReplacer("/var/lib/usher", m.data, "EVENT_ID", events[0]).Replace(script))
	c.Dir = m.work
	c.Env = append(os.Environ(), "USHER_LISTEN="+m.api, "USHER_ADMIN_LISTEN="+m.ops, "USHER_ADMIN=http://"+m.ops, "USHER_SERVER=http://"+m.api)
	return c
}

// try runs a script, and returns an error unless it prints all these texts.
func (m *machine) try(script string, prints ...string) (string, error) {
	out, err := m.command(script).CombinedOutput()
	for _, text := range prints {
		if err == nil && !strings.Contains(string(out), text) {
			err = fmt.Errorf("it does not print %q", text)
		}
	}
	return string(out), process.Unless(err == nil, "%s\n%v:\n%s", script, err, out)
}

func (m *machine) run(script string, prints ...string) string {
	m.t.Helper()
	out, err := m.try(script, prints...)
	check(m.t, err)
	return out
}

func (m *machine) await(script string, prints ...string) {
	m.t.Helper()
	process.Eventually(m.t, func() error { _, err := m.try(script, prints...); return err })
}

// caughtUp waits until usher doctor is content with the backup.
func (m *machine) caughtUp() {
	m.t.Helper()
	m.await("usher doctor || true", "The continuous backup is 0.0 s behind. Any moment since", "The continuous backup is encrypted.")
}

func (m *machine) createKey(role string) (k access.Created) {
	m.t.Helper()
	check(m.t, json.Unmarshal([]byte(m.run("usher key create --json --name "+role+" --role "+role+" 2>/dev/null")), &k))
	return k
}

// buy books a seat, and waits until Stripe has the money.
func buy(t *testing.T, api process.API, seat string) (b engine.Booking) {
	t.Helper()
	var h process.Hold
	api.Must(t, http.StatusCreated, process.Post("/v1/reservations", fmt.Sprintf(`{"event_id":%q,"seat_ids":[%q],"holder_id":"ada"}`, events[0], seat)), &h)
	pay := fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"stripe","payment_method":"pm_card_visa"}}`, h.HoldID)
	api.Must(t, http.StatusCreated, process.Post("/v1/bookings", pay), &b)
	process.Eventually(t, func() error {
		err := api.Read("/v1/bookings/"+b.BookingID, &b)
		return process.Unless(b.PaymentStatus == engine.PaymentCaptured, "the payment is %s: %v", b.PaymentStatus, err)
	})
	return b
}

// TestRunbook follows docs/operations/backup.md. The old region loses the store first and its node next, so that there is a
// lost sale, a lost refund and a lost revocation to find. Later its node boots again.
func TestRunbook(t *testing.T) {
	weed := startSeaweed(t, "usher-dublin", "usher-stockholm")
	work := t.TempDir()
	stripe := httptest.NewServer(fakestripe.New(fakestripe.Config{}))
	t.Cleanup(stripe.Close)
	check(t, os.Symlink(process.Binary(t), filepath.Join(work, "usher")))
	check(t, os.WriteFile(filepath.Join(work, "stripe.key"), []byte("sk_test_yours\n"), 0o600))
	t.Setenv("PATH", work+":"+os.Getenv("PATH"))
	t.Setenv("AWS_ENDPOINT_URL", weed.URL)
	t.Setenv("USHER_STRIPE_URL", stripe.URL)

	old := newMachine(t, work)
	setUp := blocks(t, "Continuous backup", 3)
	old.run(setUp[0])
	boot := "exec " + strings.TrimSpace(setUp[1]) + " --payments stripe --stripe-key-file stripe.key"
	kill := background(t, old.command(boot))
	old.caughtUp()
	admin, leaked := old.createKey("admin"), old.createKey("shop")
	old.run(fmt.Sprintf("umask 077; echo %s >admin.key; echo %s >gateway.key", admin.Secret, old.createKey("gateway").Secret))
	api := process.API{Base: "http://" + old.api, Secret: admin.Secret}
	api.Must(t, http.StatusCreated, process.PutChart(1, 10, func(int) string { return "seat" }), nil)
	api.Must(t, http.StatusCreated, process.CreateEvent(events[0], `,"prices":{"seat":{"amount":5000,"currency":"EUR"}}`), nil)
	backedUp := func(bookings int) { // with none of their checkouts open
		old.await(strings.TrimSpace(setUp[2]) + fmt.Sprintf(` | grep -E '^ +[1-9] .* %d +0$'`, bookings))
	}
	kept := buy(t, api, "0-0")
	backedUp(1)
	afterFirst := time.Now()
	refunded := buy(t, api, "0-1")
	backedUp(2)
	old.run(setUp[2], "100 %", "verified the cut of")

	moment := strings.Replace(blocks(t, "Restore to a moment", 1)[0], "2027-05-01T18:30:00Z", afterFirst.Format(time.RFC3339Nano), 1)
	if out := old.run(moment, "restored: restored the cut of", "the backup continues for"); !regexp.MustCompile(`(?m)^ +\d +\d+ +1 +10 +9 +0 +1 `).MatchString(out) {
		t.Errorf("want one booked seat at that moment:\n%s", out)
	}

	spare := newMachine(t, work)
	endRehearsal := background(t, spare.command(strings.Replace(blocks(t, "Rehearse with an isolated copy", 1)[0], "usher serve", "exec usher serve", 1)))
	spare.await("usher doctor || true", "This is an isolated copy")
	spare.await("usher bookings cancel " + kept.BookingID + " --key-file admin.key") // a refund at Stripe would be a third mismatch below
	spare.await("usher payments open", "refund")
	endRehearsal()

	weed.set(down)
	lost := buy(t, api, "0-2")
	api.Must(t, http.StatusOK, process.Request{Method: http.MethodDelete, Path: "/v1/bookings/" + refunded.BookingID}, nil)
	scan := func(b engine.Booking) string {
		var tickets struct{ Items []engine.SignedTicket }
		api.Must(t, http.StatusOK, process.Get("/v1/bookings/"+b.BookingID+"/tickets"), &tickets)
		return "echo " + tickets.Items[0].Signed + " | usher checkin scan --offline door"
	}
	scanLost := scan(lost)
	old.run("usher tickets download --event EVENT_ID door --key-file admin.key; " + scan(kept))
	old.run("usher key revoke " + leaked.KeyID)
	old.await("usher doctor || true", "What was sold in that time would be lost", "s3://usher-dublin/sale-1")
	kill()
	weed.set(nil)

	nodes := []*machine{newMachine(t, work), newMachine(t, work), newMachine(t, work)}
	move := blocks(t, "Move a sale to another region", 7)
	first := nodes[0]
	report := first.run(move[0], "may be lost", "replaces the old cluster")
	first.run(move[1])
	for i, m := range nodes {
		background(t, m.command("exec "+strings.NewReplacer(
			"--raft-listen 10.1.0.1:7000", "--raft-listen "+m.raft, "n1", fmt.Sprint("n", i+1),
			"10.1.0.1:7000", nodes[0].raft, "10.1.0.2:7000", nodes[1].raft, "10.1.0.3:7000", nodes[2].raft,
		).Replace(move[2])))
	}
	first.await("usher cluster status | grep -c 'active *ready'", "3")
	first.await(move[3], "verified the cut of")

	background(t, first.command("exec "+strings.NewReplacer(
		"127.0.0.1:8091", process.FreeAddress(t), "https://10.1.0.1:8080", "http://"+first.api,
	).Replace(regexp.MustCompile(`https://10\.0\.0\.\d:8080`).ReplaceAllString(move[4], "http://"+old.api))))
	kill = background(t, old.command(boot))
	old.await("curl -s $USHER_SERVER/v1/events", "cluster was replaced")
	kill()
	salvage := blocks(t, "Buyers whose sales were lost", 2)
	background(t, old.command(strings.Replace(salvage[0], "usher serve", "exec env -u USHER_STRIPE_URL usher serve", 1)))
	old.await(salvage[1]+"\ncat old-bookings.csv", lost.BookingID)

	since := regexp.MustCompile(`usher payments reconcile --since (\S+)\)`).FindStringSubmatch(report)[1]
	redo := strings.NewReplacer("KEY_ID", leaked.KeyID, "2027-05-01T18:25:00Z", since).Replace(strings.TrimSpace(move[5]))
	out := first.run(redo+" || echo status $?", leaked.KeyID, "do not match 2 of 3 payments", "status 1")
	for _, row := range []string{`no booking +50.00 EUR .*` + lost.PaymentID, `unknown refund +50.00 EUR .*` + refunded.BookingID} {
		if !regexp.MustCompile(row).MatchString(out) {
			t.Errorf("no row %q in\n%s", row, out)
		}
	}

	api.Base = "http://" + nodes[2].api
	nodes[2].run("usher bookings cancel " + refunded.BookingID + " --no-refund --key-file admin.key")
	first.run(move[6])
	first.run("usher checkin count --json EVENT_ID --key-file admin.key", `"checked_in":1`)
	first.run(scanLost+" || true", "its sale was lost")
	api.Must(t, http.StatusOK, process.Get("/v1/bookings/"+kept.BookingID), nil)
	api.Must(t, http.StatusNotFound, process.Get("/v1/bookings/"+lost.BookingID), nil)
	process.API{Base: api.Base, Secret: leaked.Secret}.Must(t, http.StatusUnauthorized, process.Get("/v1/bookings/"+kept.BookingID), nil)
	buy(t, api, "0-1")
	nodes[1].caughtUp()
}
