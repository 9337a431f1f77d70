package recipes

import (
	"encoding/json"
	"fmt"
	"testing"
)

// event is the event of the operations pages.
const event = "hall:2030-05-01"

// openSale creates the event. usher is the command that reaches a node.
func (m *machine) openSale(usher string) {
	m.t.Helper()
	m.write("hall.csv", "seat_id,section,row,number,category\n"+seats())
	m.run(usher + " chart import - --chart-id hall <hall.csv; " + usher + " event create --chart-id hall --venue-id hall --event-date 2030-05-01 --hold-seconds 3600")
}

func seats() (csv string) {
	for n := 1; n <= 20; n++ {
		csv += fmt.Sprintf("A-%d,stalls,A,%[1]d,standard\n", n)
	}
	return csv
}

// hold returns a command that holds a seat for an hour, and prints the hold.
func hold(server, holder string) string {
	return fmt.Sprintf(`curl -sS --fail-with-body %s/v1/reservations -H 'Idempotency-Key: %s' -d '{"event_id":%q,"best":{"quantity":1},"holder_id":%[2]q}'`, server, holder, event)
}

func decode[T any](t *testing.T, text string) (v T) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &v); err != nil {
		t.Fatalf("%v: %s", err, text)
	}
	return v
}

// finding is what usher doctor reports about one check.
type finding struct {
	Check, State, Text string
	Required           bool
}

// examine returns a finding of usher doctor. usher is the command that reaches the node.
func (m *machine) examine(usher, check string) finding {
	m.t.Helper()
	out := m.run(usher + " doctor --json 2>/dev/null || true") // the status says whether the node is fit
	for _, f := range decode[struct{ Findings []finding }](m.t, out).Findings {
		if f.Check == check {
			return f
		}
	}
	m.t.Fatalf("no finding %s in %s", check, out)
	return finding{}
}
