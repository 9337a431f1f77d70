//go:build linux

package load

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"time"

	"github.com/usherhq/usher/cmd/internal/process"
)

// CentrifugeFanOut measures a centrifuge server with the JSON protocol. lean turns on its options for many idle connections. The
// server is built from this module, so the working directory must be inside the module.
func CentrifugeFanOut(name string, watchers int, lean bool) *Load {
	return &Load{Name: name, measure: func(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error) {
		return centrifugeFanOut(ctx, lab, watchers, lean, d)
	}}
}

func centrifugeFanOut(ctx context.Context, lab *process.Lab, watchers int, lean bool, d time.Duration) (Figures, error) {
	build := exec.CommandContext(ctx, "go", "build", "-trimpath", "-o", lab.Dir, "github.com/usherhq/usher/cmd/compare/internal/centrifuged")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		return Figures{}, fmt.Errorf("building centrifuged: %w\n%s", err, out)
	}
	lab.Folders = []string{lab.Dir} // so that lab.Start finds the new binary
	port, err := lab.Port()
	if err != nil {
		return Figures{}, err
	}
	address := fmt.Sprintf("127.0.0.1:%d", port)
	server, err := lab.Start(ctx, process.Options{Ready: process.Listening(port)}, "centrifuged", "-listen", address, fmt.Sprint("-lean=", lean))
	if err != nil {
		return Figures{}, err
	}

	const channel = "arena:2099-05-01" // has the form of an event's id, which Usher's frames contain
	return fanOut{
		server: process.Tier{server}, url: "ws://" + address + "/live", watchers: watchers,
		greeting: func(watcher int) []string {
			return []string{fmt.Sprintf(`{"id":1,"connect":{"token":"h%d"}}`, watcher), `{"id":2,"subscribe":{"channel":"` + channel + `"}}`}
		},
		change: func(ctx context.Context, n int) error {
			_, err := process.Call(ctx, "POST", "http://"+address+"/publish/"+channel, "", fmt.Sprintf(`{"from":%d,"to":%d,%s}`, n, n+1, seatsChanged(n)))
			return err
		},
	}.measure(ctx, d)
}
