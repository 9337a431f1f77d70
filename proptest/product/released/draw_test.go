//go:build slow && !race

package released

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/process"
)

// TestADrawOfTheReleaseIsVerified runs verify-draw on a lobby of the released binary that one network has crowded.
func TestADrawOfTheReleaseIsVerified(t *testing.T) {
	t.Parallel()
	binary, _ := newest(t)
	const event = "hall:2099-05-01:19:30"
	c := process.Start(t, process.Config{Binary: binary, Alone: true, Shards: 1, Flags: []string{"--trusted-proxy", "127.0.0.0/8"}})
	api := c.Nodes[0].Public()
	const room = `,"guest_checkout":true,"prices":{"seat":{"amount":0,"currency":"EUR"}},"onsale_at":"2099-01-01T10:00:00Z","waiting_room":{"max_active":10,"new_per_minute":600}`
	for _, r := range append(process.Hall(nil), process.CreateEvent(event, room)) {
		api.Must(t, 201, r, nil)
	}
	for i := range 60 {
		var guest struct{ Token string }
		api.Must(t, 201, process.Post("/v1/guests", fmt.Sprintf(`{"event_id":%q}`, event)), &guest)
		join := process.Post("/v1/events/"+event+"/queue", `{}`)
		join.Secret = guest.Token
		join.Header = map[string]string{"X-Forwarded-For": fmt.Sprint("203.0.113.", max(i, 39))}
		api.Must(t, 201, join, nil)
	}

	soon := fmt.Sprintf(`{"onsale_at":%q}`, time.Now().Add(2*time.Second).Format(time.RFC3339))
	api.Must(t, 200, process.Request{Method: "PATCH", Path: "/v1/events/" + event, Body: soon}, nil)
	c.Eventually(func() error {
		var d engine.Draw
		err := api.Read("/v1/events/"+event+"/room/draw", &d)
		return process.Unless(d.Done, "the draw is not done: %v", err)
	})
	out, err := exec.CommandContext(t.Context(), process.Binary(t), "verify-draw", "--server", c.Nodes[0].API, "--event", event).CombinedOutput()
	if err != nil || !strings.Contains(string(out), "27") { // 20 people, and 7 of the network's 40
		t.Errorf("%v\n%s", err, out)
	}
}
