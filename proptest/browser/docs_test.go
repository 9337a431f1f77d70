//go:build slow && !race

package browser

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
)

// TestBrowserDocs holds, pays and cancels with the examples of the documentation, just by sending them: they find an event
// and free seats by themselves, and take the ids from each other's responses.
func TestBrowserDocs(t *testing.T) {
	s := openStadium(t, engine.Config{})
	s.must("POST", "/v1/events", "application/json", []byte(`{"venue_id":"other","event_date":"2030-04-01","chart_id":"metalist"}`), 201)
	p := newPage(t, findBrowser(t), s)
	hold := p.sendExample("/docs/api/reservations", "hold-seats")
	if hold.Status != "held" || hold.EventID != "other:2030-04-01" || len(hold.SeatIDs) != 2 {
		t.Errorf("the hold is %+v", hold)
	}
	booking := p.sendExample("/docs/api/bookings", "pay-for-a-hold")
	if booking.Status != "booked" || booking.HoldID != hold.HoldID {
		t.Errorf("hold %s was paid, and the booking is %+v", hold.HoldID, booking)
	}
	if cancelled := p.sendExample("/docs/api/bookings", "cancel-a-booking"); cancelled.Status != "cancelled" || cancelled.BookingID != booking.BookingID {
		t.Errorf("booking %s was cancelled, and is now %+v", booking.BookingID, cancelled)
	}
	copiesCommands(t, p)
	complainsOfNothing(t, p)
	evaluate[bool](p, `void (document.querySelector('[name=path]').value = '//[') ?? (document.querySelector('[name=send]').click() ?? true)`)
	p.until(`document.querySelector('.answer .bad') !== null && !document.querySelector('[name=send]').disabled`)
}

// copiesCommands checks that a shell understands "Copy as curl", whatever the reader has written.
func copiesCommands(t *testing.T, p *browserPage) {
	const holder = "Jeanne d'Arc `id`"
	body := fmt.Sprintf(`{"event_id": "other:2030-04-01", "best": {"quantity": 2},%s "holder_id": %q}`, "\n", holder)
	evaluate[bool](p, fmt.Sprintf(`void import('/docs/request.js').then(({ curl }) => {
		window.command = curl({ method: 'POST', url: location.origin + '/v1/reservations', headers: { 'Idempotency-Key': "it's $HOME" }, body: %q });
	}) ?? true`, body))
	p.until(`window.command`)
	command := evaluate[string](p, `command`)
	out, err := exec.Command("sh", "-c", command).Output()
	if !strings.Contains(string(out), fmt.Sprintf(`"holder_id":%q`, holder)) {
		t.Errorf("%s\nis answered with %s %v", command, out, err)
	}
}

type exampleAnswer struct {
	EventID   string   `json:"event_id"`
	HoldID    string   `json:"hold_id"`
	BookingID string   `json:"booking_id"`
	SeatIDs   []string `json:"seat_ids"`
	Status    string
}

// sendExample opens a page and sends the example of a call once nothing in it has to be known any more.
func (p *browserPage) sendExample(page, call string) (a exampleAnswer) {
	p.t.Helper()
	p.navigate(page)
	example := fmt.Sprintf(`document.querySelector('[aria-labelledby=%q] .example')`, call)
	p.until(fmt.Sprintf(`!%s.querySelector('[name=send]').disabled &&
		![...%[1]s.querySelectorAll('textarea')].some((text) => /metalist:|west-1-1-1|hold_7f3k|book_9x2m/.test(text.value))`, example))
	evaluate[bool](p, example+`.querySelector('[name=send]').click() ?? true`)
	p.until(example + `.querySelector('.answer .good') !== null`)
	answer := evaluate[string](p, example+`.querySelector('.answer pre').textContent`)
	if err := json.Unmarshal([]byte(answer), &a); err != nil {
		p.t.Fatalf("%v: %s", err, answer)
	}
	return a
}
