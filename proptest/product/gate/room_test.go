//go:build slow

package gate

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/usherhq/usher/proptest/process"
)

// accidents are the calls that would leave the gate without a room that works.
var accidents = map[string]process.Request{
	"delete":       {Method: "DELETE", Path: embeddedEvent},
	"cancel":       process.Post(embeddedEvent+"/cancel", `{"reason":"Oops."}`),
	"unpublish":    {Method: "PATCH", Path: embeddedEvent, Body: `{"unpublished":true}`},
	"end the sale": {Method: "PATCH", Path: embeddedEvent, Body: `{"offsale_at":"2020-01-01T00:00:00Z"}`},
	"no guests":    {Method: "PATCH", Path: embeddedEvent, Body: `{"guest_checkout":false}`},
	"confirm mail": {Method: "PATCH", Path: embeddedEvent, Body: `{"confirm_email":true}`},
	"no return":    {Method: "PATCH", Path: embeddedEvent, Body: `{"waiting_room":{"return_urls":[]}}`},
}

func TestEmbeddedNodeKeepsItsRoom(t *testing.T) {
	t.Parallel()
	g := startEmbedded(t, "--max-active", "1", "--done", "/thanks")
	ada := newBrowser(t, g.URL)
	bob := newBrowser(t, g.URL)
	refusesAll := func() {
		for name, call := range accidents {
			var problem struct{ Code string }
			g.operator.Must(t, 409, call, &problem)
			equal(t, name, problem.Code, "room_in_use")
		}
	}
	refusesAll() // also while the room is empty
	ada.reaches("/buy")
	_, back := bob.waits("/buy")
	refusesAll()
	g.operator.Must(t, 409, process.Request{Method: "PATCH", Path: embeddedEvent, Body: `{"offsale_before_seconds":0}`}, nil)
	g.operator.Must(t, 400, process.Request{Method: "PATCH", Path: embeddedEvent, Body: `{"waiting_room":null}`}, nil)

	batch, err := g.operator.Batch([]process.Request{accidents["delete"]})
	check(t, err)
	equal(t, "the node takes no batches", batch[0].Status, 404)

	var keys struct {
		Items []struct {
			KeyID string `json:"key_id"`
			Name  string
		}
	}
	check(t, g.operator.Read("/v1/keys", &keys))
	refused := 0
	for _, key := range keys.Items {
		if key.Name == "gate" {
			g.operator.Must(t, 409, process.Request{Method: "DELETE", Path: "/v1/keys/" + key.KeyID}, nil)
			refused++
		}
	}
	equal(t, "the gate's keys", refused, 1)

	// What does no harm is allowed, and the room goes on.
	g.operator.Must(t, 200, process.Request{Method: "PATCH", Path: embeddedEvent, Body: `{"name":"Shoes","event_date":"2098-01-01"}`}, nil)
	for _, state := range []string{"closed", "open"} {
		g.operator.Must(t, 200, process.Request{Method: "PATCH", Path: embeddedEvent + "/room", Body: `{"state":"` + state + `"}`}, nil)
	}
	ada.reaches("/buy")
	ada.reaches("/thanks")
	bob.comesBack(back, "/buy")
}

// Releases before cluster version 19 allowed the accidents, as a plain node on the same directory does.
func TestBrokenRoomServesAgain(t *testing.T) {
	for name, call := range accidents {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			address := process.FreeAddress(t)
			node := process.FreeAddress(t)
			flags := []string{"protect", "--listen", address, "--site", StartSite(t), "--data", dir, "--node-listen", node}
			first := Start(t, address, exec.Command(process.Binary(t), append(flags, "--max-active", "1", "--per-minute", "900", "--session", "20m")...))
			newBrowser(t, first.URL).get("/.usher/queue/") // it responds once the room is made
			first.Kill()

			plain := Start(t, node, exec.Command(process.Binary(t), "serve", "--data", filepath.Join(dir, "node"), "--listen", node, "--admin-listen", "off"))
			key, err := os.ReadFile(filepath.Join(dir, "admin.key"))
			check(t, err)
			operator := process.API{Base: "http://" + node, Secret: strings.TrimSpace(string(key))}
			check(t, process.Poll(func() error { return operator.Read(embeddedEvent, new(struct{})) }))
			response, err := operator.Do(call)
			check(t, err)
			equal(t, "a plain node allows it", response.Status < 300, true)
			plain.Kill()

			command := exec.Command(process.Binary(t), flags...)
			g := Start(t, address, command)
			newBrowser(t, g.URL).reaches("/buy")
			var room struct {
				MaxActive int `json:"max_active"`
				PerMinute int `json:"new_per_minute"`
				Session   int `json:"session_seconds"`
			}
			check(t, operator.Read(embeddedEvent+"/room", &room))
			if name == "delete" {
				printed := command.Stderr.(interface{ String() string }).String()
				equal(t, "the log says that the limits are lost", strings.Contains(printed, "max_active=1000"), true)
				return
			}
			equal(t, "the limits", [3]int{room.MaxActive, room.PerMinute, room.Session}, [3]int{1, 900, 1200})
			newBrowser(t, g.URL).waits("/buy")
		})
	}
}

func TestRoomOfAClusterIsEndedOnlyOnPurpose(t *testing.T) {
	t.Parallel()
	const event = "shop:2030-01-01"
	c := process.Start(t, process.Config{Alone: true})
	server := c.Nodes[0].API
	address := process.FreeAddress(t)
	_, err := c.Usher("event", "create", "--server", server, "--venue-id", "shop", "--event-date", "2030-01-01", "--room-standalone", "--room-return-url", "http://"+address+"/.usher/")
	check(t, err)
	key := c.CreateKey("admin").File
	operate := func(words ...string) error {
		_, err := c.Usher(append(words, "--server", server, "--key-file", key)...)
		return err
	}
	flags := []string{"--site", StartSite(t), "--server", server, "--event", event, "--key-file", key}
	g := Protect(t, address, flags...)
	newBrowser(t, g.URL).reaches("/buy")

	cancel := []string{"event", "cancel", event, "--reason", "The drop is over."}
	for _, words := range [][]string{cancel, {"event", "delete", event}} {
		if err := operate(words...); err == nil || !strings.Contains(err.Error(), "close the room") {
			t.Fatalf("%v: %v", words, err)
		}
	}
	newBrowser(t, g.URL).reaches("/buy")

	check(t, operate("event", "room", event, "--state", "closed"))
	check(t, operate(cancel...))
	refusesToStart(t, "is cancelled", flags...)
}
