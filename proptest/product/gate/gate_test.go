//go:build slow

package gate

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/usherhq/usher/proptest/process"
)

func TestMain(m *testing.M) { os.Exit(process.Main(m)) }

const embeddedEvent = "/v1/events/site:2099-01-01"

// embedded is a reverse proxy with an embedded node.
type embedded struct {
	Server
	operator process.API
	restart  func() // with kill -9, and without the test's flags
}

func startEmbedded(t *testing.T, flags ...string) embedded {
	dir := t.TempDir()
	address := process.FreeAddress(t)
	node := process.FreeAddress(t)
	always := []string{"--site", StartSite(t), "--data", dir, "--node-listen", node}
	g := Protect(t, address, slices.Concat(always, flags)...)
	newBrowser(t, g.URL).reaches("/robots.txt")
	key, err := os.ReadFile(filepath.Join(dir, "admin.key"))
	check(t, err)
	return embedded{g, process.API{Base: "http://" + node, Secret: strings.TrimSpace(string(key))}, func() {
		g.Kill()
		Protect(t, address, always...)
	}}
}

func TestReverseProxy(t *testing.T) {
	t.Parallel()
	CheckAll(t, func(t *testing.T, flags ...string) string { return startEmbedded(t, flags...).URL })
}

func TestUnlistedProxyJoinsNobody(t *testing.T) {
	t.Parallel()
	hidden := newBrowser(t, startEmbedded(t).URL)
	hidden.header.Set("X-Forwarded-For", "203.0.113.7")
	equal(t, "through the gate", hidden.get("/buy").StatusCode, 503)
	equal(t, "on the queue page", hidden.send("POST", "/.usher/queue/v1/guests", `{"event_id":"site:2099-01-01"}`).StatusCode, 403)
}

// TestProxyKeepsThePath has characters that Go would escape, and that some browsers send as they are.
func TestProxyKeepsThePath(t *testing.T) {
	t.Parallel()
	g := startEmbedded(t)
	ada := newBrowser(t, g.URL)
	ada.reaches("/buy")
	for _, path := range []string{"/a%2Fb|c", "/a^b/%41", "/größe"} {
		r, err := http.NewRequest("GET", g.URL, nil)
		check(t, err)
		r.URL.Opaque = path
		response, err := ada.Do(r)
		check(t, err)
		text, err := io.ReadAll(response.Body)
		check(t, errors.Join(err, response.Body.Close()))
		equal(t, "the page", string(text), "GET "+path)
	}
}

func TestUploadOutlastsTheResponsesStart(t *testing.T) {
	t.Parallel()
	g := startEmbedded(t)
	ada := newBrowser(t, g.URL)
	ada.reaches("/buy")
	equal(t, "a complete upload closes the connection", ada.send("POST", "/buy", "size=9").Close, false)

	ctx, cancel := context.WithTimeout(t.Context(), process.RequestTimeout)
	defer cancel()
	rest, upload := io.Pipe()
	context.AfterFunc(ctx, func() { upload.Close() }) // the client's timeout does not end a read of the body
	response, err := ada.Post(g.URL+"/echo", "text/plain", io.MultiReader(strings.NewReader("first\n"), rest))
	check(t, err)
	defer response.Body.Close()
	_, err = io.WriteString(upload, "second\n")
	check(t, errors.Join(err, upload.Close()))
	text, err := io.ReadAll(response.Body)
	check(t, err)
	equal(t, "the echo", string(text), "first\nsecond\n")
}

// TestBurstSeesNoQueue has more visitors than the default pace admits at once, and than the share of their network.
func TestBurstSeesNoQueue(t *testing.T) {
	for _, address := range []string{"10.0.0.1", "203.0.113.7"} {
		g := startEmbedded(t, "--trusted-proxy", "127.0.0.1")
		var visitors sync.WaitGroup
		for range 18 {
			visitors.Go(func() {
				t.Run(address, func(t *testing.T) {
					b := newBrowser(t, g.URL)
					b.header.Set("X-Forwarded-For", address)
					b.reaches("/buy")
				})
			})
		}
		visitors.Wait()
	}
}

// TestIdleCrowdKeepsNobodyOut leaves more connections open than the gate accepts at once.
func TestIdleCrowdKeepsNobodyOut(t *testing.T) {
	t.Parallel()
	address := process.FreeAddress(t)
	withFewFiles := []string{"-c", `ulimit -n 256 && exec "$@"`, "bash", process.Binary(t), "protect", "--listen", address}
	g := Start(t, address, exec.Command("bash", append(withFewFiles, Embedded(t, "--site", StartSite(t))...)...))
	for range 300 {
		visitor := newBrowser(t, g.URL)
		visitor.Transport = new(http.Transport)
		visitor.reaches("/robots.txt")
	}
}

func TestPlacesSurviveAKill(t *testing.T) {
	t.Parallel()
	g := startEmbedded(t, "--max-active", "1", "--name", "Sole Mates")
	ada := newBrowser(t, g.URL)
	ada.reaches("/buy")
	bob := newBrowser(t, g.URL)
	ticket, _ := bob.waits("/buy")

	g.restart()
	again, _ := bob.waits("/buy")
	equal(t, "Bob's ticket", again, ticket)
	ada.header.Set("Accept", "application/json") // which gets no new pass
	ada.reaches("/buy")
	equal(t, "the name is kept", strings.Contains(bob.get("/.usher/queue/v1/venues/site").text, "Sole Mates"), true)
}

func TestIdlePlaceIsFreed(t *testing.T) {
	t.Parallel()
	g := startEmbedded(t, "--max-active", "1", "--idle", "4s")
	ada := newBrowser(t, g.URL)
	ada.reaches("/buy")
	ada.header.Set("Accept", "application/json")
	bob := newBrowser(t, g.URL)
	for range 8 { // each waits in the gate for over a second, so together they outlast Ada's first lease
		bob.waits("/buy")
		ada.reaches("/buy")
	}
	bob.comesBack("/buy", "/buy")
	equal(t, "Ada's old pass", ada.get("/buy").StatusCode, 401)
}

func TestFailingSiteLowersThePace(t *testing.T) {
	t.Parallel()
	g := startEmbedded(t)
	ada := newBrowser(t, g.URL)
	bob := newBrowser(t, g.URL)
	process.Eventually(t, func() error {
		equal(t, "Ada's status", ada.get("/broken").StatusCode, 500)
		equal(t, "Bob's status", bob.get("/broken").StatusCode, 500)
		var room struct{ Pace *int }
		check(t, g.operator.Read(embeddedEvent+"/room", &room))
		return process.Unless(*room.Pace < 600, "the pace is %d", *room.Pace)
	})
}

func TestVisitorsReachOnlyTheQueue(t *testing.T) {
	t.Parallel()
	g := startEmbedded(t)
	eve := newBrowser(t, g.URL+"/.usher/queue")
	eve.header.Set("Authorization", "Bearer "+g.operator.Secret)
	for _, call := range []string{
		"GET /console/", "GET /console", "GET /docs", "GET /metrics", "GET /backup", "GET /v1/keys", "GET /v1%2Fkeys", "GET /client/../v1/keys",
		"POST /v1/keys", "POST /v1/batch", "POST /v1/admissions", "POST /v1/events", "PATCH " + embeddedEvent + "/room", "POST " + embeddedEvent + "/room/health",
	} {
		method, path, _ := strings.Cut(call, " ")
		status := eve.send(method, path, "").StatusCode
		equal(t, fmt.Sprint(call, " gets ", status), status == 404 || status == 405, true)
	}
	equal(t, "a join with the admin's key", eve.send("POST", embeddedEvent+"/queue", `{"holder_id":"eve"}`).StatusCode, 401)
	process.API{Base: g.operator.Base}.Must(t, 401, process.Get("/v1/keys"), nil)

	var guest struct{ Token string }
	check(t, json.Unmarshal([]byte(eve.send("POST", "/v1/guests", `{"event_id":"site:2099-01-01"}`).text), &guest))
	eve.header.Set("Authorization", "Bearer "+guest.Token)
	for address, want := range map[string]int{
		"/.usher/enter?to=Lw": 201, "/buy": 400, "/.usher/../buy": 400, ".usher/": 400,
		"//other.test/.usher/": 400, "///.usher/": 400, `/\other.test/.usher/`: 400, "http://other.test/.usher/": 400, "http:/.usher/": 400,
	} {
		equal(t, address, eve.send("POST", embeddedEvent+"/queue", fmt.Sprintf(`{"return_url":%q}`, address)).StatusCode, want)
	}
}

// TestGatesOfACluster has a gate that fails closed and one that fails open, behind a gateway.
func TestGatesOfACluster(t *testing.T) {
	t.Parallel()
	c := process.Start(t, process.Config{Alone: true, Flags: []string{"--limit", "holder-joins=3"}})
	node := c.Nodes[0]
	addresses := []string{process.FreeAddress(t), process.FreeAddress(t)}
	_, err := c.Usher("event", "create", "--server", node.API, "--venue-id", "shop", "--event-date", "2030-01-01", "--room-standalone", "--waiting-room", "2,600",
		"--room-return-url", "http://"+addresses[0]+"/.usher/", "--room-return-url", "http://"+addresses[1]+"/.usher/", "--room-return-url", "http://shop.test/.usher/")
	check(t, err)
	gateway := c.StartGateway(c.CreateKey("gateway"), node)
	flags := []string{"--site", StartSite(t), "--server", gateway.API, "--event", "shop:2030-01-01", "--key-file"}
	refusesToStart(t, "does not allow", append(flags, c.CreateKey("viewer").File)...)
	refusesToStart(t, "shop:2030-01-01", append(flags, c.CreateKey("shop", "--venue", "other").File)...)
	flags = append(flags, c.CreateKey("box-office", "--venue", "shop").File)
	closed := Protect(t, addresses[0], flags...)
	open := Protect(t, addresses[1], append(flags, "--fail-open")...)

	ada := newBrowser(t, closed.URL)
	ada.reaches("/buy")
	newBrowser(t, open.URL).reaches("/buy")
	ada.header.Set("Accept", "application/json")
	ada.origin = open.URL
	ada.reaches("/buy")

	// Eve's rate limit neither opens the gate nor stops others.
	eve := newBrowser(t, open.URL)
	for range 3 {
		eve.waits("/buy")
	}
	equal(t, "past the limit", eve.get("/buy").StatusCode, http.StatusTooManyRequests)
	newBrowser(t, open.URL).waits("/buy")

	node.Kill(t)
	ada.origin = closed.URL
	ada.reaches("/buy")
	equal(t, "failing closed", newBrowser(t, closed.URL).get("/buy").StatusCode, 503)
	newBrowser(t, open.URL).reaches("/buy")
	closed.Kill()
	Protect(t, addresses[0], flags...)
	ada.reaches("/buy")
}

func TestRoomWithoutGuestsStopsTheStart(t *testing.T) {
	t.Parallel()
	c := process.Start(t, process.Config{Alone: true})
	server := c.Nodes[0].API
	_, err := c.Usher("event", "create", "--server", server, "--venue-id", "shop", "--event-date", "2030-01-01", "--room-standalone", "--room-return-url", "http://shop.test/.usher/")
	check(t, err)
	_, err = c.Usher("event", "change", "shop:2030-01-01", "--server", server, "--guest-checkout=false")
	check(t, err)
	refusesToStart(t, "--guest-checkout", "--forward-auth", "--server", server, "--event", "shop:2030-01-01")
}

func TestInvalidFlags(t *testing.T) {
	t.Parallel()
	site := StartSite(t)
	refusesToStart(t, "--forward-auth")
	refusesToStart(t, "--guard", "--site", site+"/shop")
	refusesToStart(t, "--event", "--site", site, "--server", site)
	refusesToStart(t, "embedded node", "--site", site, "--server", site, "--event", "a", "--max-active", "1")
	for flag, value := range map[string]string{"--guard": "/buy/*", "--idle": "1ms", "--max-active": "0", "--session": "48h", "--logo": "missing.png"} {
		refusesToStart(t, flag, Embedded(t, "--site", site, flag, value)...)
	}
	for flag, value := range map[string]string{"--domain": "https://shop.test", "--except": "/", "--done": "/", "--idle": "0"} {
		refusesToStart(t, flag, Embedded(t, "--site", site, flag, value)...)
	}
	own := process.FreeAddress(t)
	ownByName := "http://" + strings.Replace(own, "127.0.0.1", "localhost", 1)
	refusesToStart(t, "--listen another port", Embedded(t, "--site", ownByName, "--listen", own)...)
	refusesToStart(t, "--node-listen another port", "--site", ownByName, "--node-listen", own, "--data", t.TempDir())
}

func refusesToStart(t *testing.T, mention string, flags ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), process.RequestTimeout)
	defer cancel()
	out, err := exec.CommandContext(ctx, process.Binary(t), append([]string{"protect", "--listen", "127.0.0.1:0"}, flags...)...).CombinedOutput()
	if err == nil || ctx.Err() != nil || !strings.Contains(string(out), mention) {
		t.Errorf("%v: want an error that mentions %q, got %v: %s", flags, mention, err, out)
	}
}
