//go:build slow && !race

package released

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/proptest/process"
)

// mix says which node, gateway and client work together. Each is "released" or "new", and there may be "no" gateway.
type mix struct{ node, gateway, client string }

// TestReleasesWorkTogether takes a buyer from the lobby to a hold with each mix of node, gateway and client.
// Others have requests, and there is a presale.
func TestReleasesWorkTogether(t *testing.T) {
	t.Parallel()
	room := fmt.Sprintf(`,"onsale_at":%q,"waiting_room":{"max_active":10,"new_per_minute":600}`, time.Now().Add(time.Hour).Format(time.RFC3339))
	runScript(t, "buyer.js", room, []mix{
		{"new", "no", "released"}, {"new", "new", "released"}, {"new", "released", "released"}, {"new", "released", "new"},
		{"released", "no", "new"}, {"released", "new", "new"}, {"released", "new", "released"},
	})
}

// TestReleasesServeNewRooms uses rooms that are added, guarantee tickets or stand alone through a released gateway or client.
func TestReleasesServeNewRooms(t *testing.T) {
	t.Parallel()
	runScript(t, "rooms.js", "", []mix{{"new", "no", "released"}, {"new", "released", "released"}, {"new", "released", "new"}})
}

// runScript runs a script of proptest/browser/released with each mix. Its event has the settings, as for process.CreateEvent.
func runScript(t *testing.T, script, settings string, mixes []mix) {
	binary, source := newest(t)
	binaries := map[string]string{"released": binary, "new": process.Binary(t)}
	sources := map[string]string{"released": source, "new": "../../.."}
	for _, mix := range mixes {
		t.Run(fmt.Sprintf("%s node, %s gateway, %s client", mix.node, mix.gateway, mix.client), func(t *testing.T) {
			t.Parallel()
			const event = "hall:2099-05-01:19:30"
			c := process.Start(t, process.Config{Alone: true, Shards: 1, Binary: binaries[mix.node]})
			node, front := c.Nodes[0], c.Nodes[0]
			for _, r := range append(process.Hall(nil), process.CreateEvent(event, settings)) {
				node.Public().Must(t, 201, r, nil)
			}
			shop, key := c.CreateKey("shop"), c.CreateKey("gateway")
			c.Binary = binaries[mix.gateway]
			if c.Binary != "" {
				front = c.StartGateway(key, node)
			}
			token := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{"sub": "ada", "events": []string{event}, "exp": time.Now().Add(time.Hour).Unix()})
			token.Header["kid"] = shop.KeyID
			signed, err := token.SignedString([]byte(shop.SigningKey))
			if err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
			defer cancel()
			buyer := exec.CommandContext(ctx, "node", "../../browser/released/"+script,
				filepath.Join(sources[mix.client], "transport/web/dist/usher.js"), node.API, front.API, event, shop.Secret, signed)
			process.Tie(buyer)
			if out, err := buyer.CombinedOutput(); err != nil {
				t.Errorf("%v\n%s", err, out)
			}
		})
	}
}
