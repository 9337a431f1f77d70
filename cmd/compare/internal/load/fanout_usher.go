//go:build linux

package load

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/usherhq/usher/cmd/compare/internal/process"
)

// GatewayFanOut has buyers with tokens who watch an event with so many seats at a gateway, with the JSON subprotocol. Only the
// gateway's process is measured, not the node behind it.
func GatewayFanOut(name string, watchers, seats int) *Load {
	return &Load{
		Name: name, Programs: []string{"usher"},
		Measure: func(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error) {
			node, err := startListening(ctx, lab, "serve", "--data", filepath.Join(lab.Dir, "data"))
			return with(node.Server, err, func() (Figures, error) { return gatewayFanOut(ctx, lab, node, watchers, seats, d) })
		},
	}
}

func gatewayFanOut(ctx context.Context, lab *process.Lab, node listening, watchers, seats int, d time.Duration) (Figures, error) {
	event, err := createEvent(ctx, lab, "http://"+node.public, seats)
	if err != nil {
		return Figures{}, err
	}
	keys := map[string]usherKey{}
	for _, role := range []string{"admin", "shop", "gateway"} {
		if keys[role], err = createKey(ctx, lab, node, role); err != nil {
			return Figures{}, err
		}
	}
	keyFile := filepath.Join(lab.Dir, "gateway.key")
	if err := os.WriteFile(keyFile, []byte(keys["gateway"].Secret), 0o600); err != nil {
		return Figures{}, err
	}
	// The other server has no budget for frames either.
	gateway, err := startListening(ctx, lab, "gateway", "--upstream", "http://"+node.public, "--key-file", keyFile, "--trusted-proxy", "127.0.0.1/32",
		"--live-frames", "10000000")
	return with(gateway.Server, err, func() (Figures, error) {
		return fanOut{
			server: gateway.Server, url: "ws://" + gateway.public + "/v1/live", watchers: watchers,
			greeting: func(watcher int) []string {
				return []string{
					fmt.Sprintf(`{"id":1,"auth":{"token":%q}}`, keys["shop"].buyerToken(fmt.Sprint("h", watcher), event)),
					fmt.Sprintf(`{"id":2,"subscribe":{"event_id":%q}}`, event),
				}
			},
			change: func(ctx context.Context, n int) error {
				var ids []string
				for i := range seatsPerChange {
					ids = append(ids, fmt.Sprintf(`"%d"`, n*seatsPerChange+i))
				}
				body := `{"action":"block","seat_ids":[` + strings.Join(ids, ",") + `]}`
				return callJSON(ctx, "POST", "http://"+node.public+"/v1/events/"+event+"/seats", keys["admin"].Secret, body)
			},
		}.measure(ctx, d)
	})
}

// listening is a node or a gateway, with the addresses of its listeners.
type listening struct {
	*process.Server
	public, admin string
}

// startListening runs a command of usher on two free ports, and waits until it is ready.
func startListening(ctx context.Context, lab *process.Lab, args ...string) (l listening, err error) {
	for l.admin == "" || l.admin == l.public {
		port, err := process.Port()
		if err != nil {
			return l, err
		}
		l.admin, l.public = l.public, fmt.Sprintf("127.0.0.1:%d", port)
	}
	ready := func(ctx context.Context) error { return callJSON(ctx, "GET", "http://"+l.admin+"/readyz", "", "") }
	l.Server, err = lab.Start(ctx, syscall.SIGTERM, ready, "usher", append(args, "--listen", l.public, "--admin-listen", l.admin)...)
	return l, err
}

type usherKey struct {
	ID         string `json:"key_id"`
	Secret     string `json:"secret"`
	SigningKey string `json:"signing_key"`
}

func createKey(ctx context.Context, lab *process.Lab, node listening, role string) (k usherKey, err error) {
	out, err := lab.Output(ctx, "usher", "key", "create", "--name", role, "--role", role, "--json", "--admin", node.admin)
	if err == nil {
		err = json.Unmarshal(out, &k)
	}
	return k, err
}

// buyerToken signs a JWT, as a shop does.
func (k usherKey) buyerToken(holder, event string) string {
	encode := base64.RawURLEncoding.EncodeToString
	signed := encode(fmt.Appendf(nil, `{"alg":"HS256","typ":"JWT","kid":%q}`, k.ID)) + "." +
		encode(fmt.Appendf(nil, `{"sub":%q,"events":[%q],"exp":%d}`, holder, event, time.Now().Add(time.Hour).Unix()))
	mac := hmac.New(sha256.New, []byte(k.SigningKey))
	mac.Write([]byte(signed))
	return signed + "." + encode(mac.Sum(nil))
}
