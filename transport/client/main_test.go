package client_test

import (
	"bufio"
	"context"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/usherhq/usher/transport/client"
)

var program = flag.String("usher", "", "the program usher; default: one built of this source")

const (
	event      = "hall:2030-05-01"
	hookSecret = "whsec_MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE="
)

// All tests and examples share one real server, which has the event.
var (
	server, adminKey string
	usher            *client.Client
	webhooks         = make(chan webhook, 1000) // what the server has posted
)

type webhook struct {
	header http.Header
	body   []byte
}

func TestMain(m *testing.M) {
	flag.Parse()
	if flag.Lookup("test.fuzz").Value.String() != "" && flag.Lookup("test.run").Value.String() == "^$" { // fuzzing needs no server, and each worker would start one
		m.Run()
		return
	}
	dir := must(os.MkdirTemp("", "usher-client-"))
	defer os.RemoveAll(dir)
	if *program == "" {
		*program = filepath.Join(dir, "usher.exe") // Windows needs the extension, and others ignore it
		if out, err := exec.Command("go", "-C", "../..", "build", "-o", *program, "./cmd/usher").CombinedOutput(); err != nil {
			log.Panicf("%v: %s", err, out)
		}
	}
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if body, err := io.ReadAll(r.Body); err == nil {
			webhooks <- webhook{r.Header, body}
		}
	}))
	defer receiver.Close()
	defer serve(dir, receiver.URL)()

	ctx := context.Background()
	usher = must(client.New(client.Config{Server: server}))
	adminKey = must(usher.CreateKey(ctx, client.KeyRequest{Name: "tests", Role: "admin"})).Secret
	usher = must(client.New(client.Config{Server: server + "/", Key: adminKey + "\n"}))
	chart := "section,row,number,category\n"
	for number := 1; number <= 300; number++ {
		chart += fmt.Sprintf("A,1,%d,stalls\n", number)
	}
	must(usher.PutChartFile(ctx, "hall", []byte(chart)))
	must(usher.CreateEvent(ctx, client.EventSpec{ChartID: "hall", VenueID: "hall", EventDate: "2030-05-01", Prices: client.Prices{"stalls": {Amount: 2500, Currency: "EUR"}}}))
	m.Run()
}

// serve starts the program, and sets server.
func serve(dir, hook string) (stop func()) {
	secretFile := filepath.Join(dir, "hook.secret")
	if err := os.WriteFile(secretFile, []byte(hookSecret), 0o600); err != nil {
		log.Panic(err)
	}
	cmd := exec.Command(*program, "serve", "--data", filepath.Join(dir, "data"), "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0",
		"--payments", "sandbox,external", "--hook", hook, "--hook-secret-file", secretFile, "--log-level", "error")
	cmd.Stderr = os.Stderr
	said := bufio.NewScanner(must(cmd.StdoutPipe()))
	if err := cmd.Start(); err != nil {
		log.Panic(err)
	}
	for said.Scan() {
		if m := regexp.MustCompile(`serving (http://[^/]+)`).FindStringSubmatch(said.Text()); m != nil {
			server = m[1]
			return func() {
				_ = cmd.Process.Kill() // fails only if it has ended
				_ = cmd.Wait()         // it was killed, so the error is expected
			}
		}
	}
	log.Panic("the server has ended: ", said.Err(), cmd.Wait())
	return nil
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Panic(err)
	}
	return v
}
