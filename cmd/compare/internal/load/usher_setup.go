//go:build linux

package load

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"

	"github.com/usherhq/usher/cmd/internal/process"
)

// startNode starts one node with an event, and writes gatewayKey.
func startNode(ctx context.Context, lab *process.Lab, seats int, flags ...string) (node *process.Process, event string, err error) {
	nodes, err := lab.Servers(ctx, "usher", "node", 1, func(_ int, name string) []string { return append([]string{"serve", "--data", name}, flags...) })
	if err != nil {
		return nil, "", err
	}
	event, err = createEvent(ctx, lab, "http://"+nodes[0].Addr, seats)
	if err == nil {
		_, err = lab.Output(ctx, "usher", "key", "create", "--name", "gateway", "--role", "gateway", "--out", gatewayKey, "--admin", nodes[0].Admin)
	}
	return nodes[0], event, err
}

const gatewayKey = "gateway.key"

func startGateway(ctx context.Context, lab *process.Lab, node *process.Process, flags ...string) (process.Tier, error) {
	return lab.Gateways(ctx, "usher", 1, process.Tier{node}, append(flags, "--key-file", gatewayKey)...)
}

func createEvent(ctx context.Context, lab *process.Lab, server string, seats int) (string, error) {
	if err := importChart(ctx, lab, server, "arena", seats); err != nil {
		return "", err
	}
	out, err := lab.Output(ctx, "usher", "event", "create", "--chart-id", "arena", "--venue-id", "arena", "--event-date", "2099-05-01", "--json", "--server", server)
	if err != nil {
		return "", err
	}
	var event struct {
		EventID string `json:"event_id"`
	}
	err = json.Unmarshal(out, &event)
	return event.EventID, err
}

// importChart stores a chart whose seat ids are their numbers from 0.
func importChart(ctx context.Context, lab *process.Lab, server, id string, seats int) error {
	sheet := bytes.NewBufferString("seat_id,section,row,number,category\n")
	for i := range seats {
		// A section has 100 rows of 100 seats.
		fmt.Fprintf(sheet, "%d,s%d,%d,%d,seat\n", i, i/10_000, i/100%100, i%100)
	}
	file := filepath.Join(lab.Dir, "chart.csv")
	if err := os.WriteFile(file, sheet.Bytes(), 0o644); err != nil {
		return err
	}
	_, err := lab.Output(ctx, "usher", "chart", "import", file, "--chart-id", id, "--server", server)
	return err
}

// findLeader returns the leader of group 1, which holds all events. A node that leads the directory too will soon hand one group
// over, so in a cluster of several nodes findLeader waits until the two leaders differ.
func findLeader(ctx context.Context, nodes process.Tier) (leader *process.Process, _ error) {
	err := process.Await(ctx, "a leader", func(ctx context.Context) error {
		text, err := process.Call(ctx, http.MethodGet, "http://"+nodes[0].Admin+"/cluster", "", "")
		if err != nil {
			return err
		}
		var cluster struct{ Groups []struct{ Leader string } }
		if err := json.Unmarshal(text, &cluster); err != nil {
			return err
		}
		groups := cluster.Groups
		known := len(groups) == 2 && groups[0].Leader != ""
		oneLeadsBoth := known && len(nodes) > 1 && groups[0].Leader == groups[1].Leader
		if !known || oneLeadsBoth {
			return fmt.Errorf("the leaders are not spread: %s", text)
		}
		for _, node := range nodes {
			if node.Name == groups[1].Leader {
				leader = node
				return nil
			}
		}
		return fmt.Errorf("no node leads group 1: %s", text)
	})
	return leader, err
}

// postEvent creates an event in a cluster without API keys.
func postEvent(ctx context.Context, addr, spec string) (string, error) {
	text, err := process.Call(ctx, http.MethodPost, "http://"+addr+"/v1/events", "", spec)
	if err != nil {
		return "", err
	}
	var event struct {
		EventID string `json:"event_id"`
	}
	err = json.Unmarshal(text, &event)
	return event.EventID, err
}

const (
	seatFree   = 0
	seatBooked = 2
)

func seatStates(ctx context.Context, url, secret string, seats int) ([]byte, error) {
	packed, err := process.Call(ctx, http.MethodGet, url, secret, "")
	if err != nil {
		return nil, err
	}
	if len(packed) != packedBytes(seats) {
		return nil, fmt.Errorf("%s has %d bytes", url, len(packed))
	}
	states := make([]byte, seats)
	for seat := range states {
		shift := 2 * (seat % 4) // four seats share a byte, the first in its lowest bits
		states[seat] = packed[seat/4] >> shift & 0b11
	}
	return states, nil
}
