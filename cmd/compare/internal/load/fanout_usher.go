//go:build linux

package load

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/internal/process"
)

// GatewayFanOut measures a gateway with the JSON subprotocol, without the node behind it.
func GatewayFanOut(name string, watchers, seats int) *Load {
	return &Load{
		Name: name, Programs: []string{"usher"},
		measure: func(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error) {
			return gatewayFanOut(ctx, lab, watchers, seats, d)
		},
	}
}

func gatewayFanOut(ctx context.Context, lab *process.Lab, watchers, seats int, d time.Duration) (Figures, error) {
	node, event, err := startNode(ctx, lab, seats)
	if err != nil {
		return Figures{}, err
	}
	keys := map[string]usherKey{}
	for _, role := range []string{"admin", "shop"} {
		keys[role], err = createKey(ctx, lab, node, role)
		if err != nil {
			return Figures{}, err
		}
	}
	// Lift the limit on frames, because centrifuge has none.
	gateway, err := startGateway(ctx, lab, node, "--trusted-proxy", "127.0.0.1/32", "--live-frames", "10000000")
	if err != nil {
		return Figures{}, err
	}

	return fanOut{
		server: gateway, url: "ws://" + gateway[0].Addr + "/v1/live", watchers: watchers,
		greeting: func(watcher int) []string {
			return []string{
				fmt.Sprintf(`{"id":1,"auth":{"token":%q}}`, buyer.Token(keys["shop"].ID, keys["shop"].SigningKey, fmt.Sprint("h", watcher), event)),
				fmt.Sprintf(`{"id":2,"subscribe":{"event_id":%q}}`, event),
			}
		},
		change: func(ctx context.Context, n int) error {
			var ids []string
			for i := range seatsPerChange {
				ids = append(ids, fmt.Sprintf(`"%d"`, n*seatsPerChange+i))
			}
			body := `{"action":"block","seat_ids":[` + strings.Join(ids, ",") + `]}`
			_, err := process.Call(ctx, "POST", "http://"+node.Addr+"/v1/events/"+event+"/seats", keys["admin"].Secret, body)
			return err
		},
	}.measure(ctx, d)
}

// usherKey is an API key, as "usher key create --json" prints it.
type usherKey struct {
	ID         string `json:"key_id"`
	Secret     string `json:"secret"`
	SigningKey string `json:"signing_key"`
}

func createKey(ctx context.Context, lab *process.Lab, node *process.Process, role string) (k usherKey, err error) {
	out, err := lab.Output(ctx, "usher", "key", "create", "--name", role, "--role", role, "--json", "--admin", node.Admin)
	if err == nil {
		err = json.Unmarshal(out, &k)
	}
	return k, err
}
