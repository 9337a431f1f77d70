package process

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

const startTimeout = time.Minute

// On loopback, the whole crowd counts as one address. The limits of each holder stay in force.
var noAddressLimits = []string{"--limit", "address-calls=off,address-joins=off,address-holds=off,address-sockets=off"}

// Tier is the processes of one kind.
type Tier []*Process

// Alive returns the processes that were not killed.
func (t Tier) Alive() Tier {
	return slices.DeleteFunc(slices.Clone(t), func(p *Process) bool { return p.killed.Load() })
}

// Addrs returns the addresses of the API.
func (t Tier) Addrs() (addrs []string) {
	for _, p := range t {
		addrs = append(addrs, p.Addr)
	}
	return addrs
}

// Nodes starts a cluster, and waits until it is ready. It has one group for events, since the heartbeats of idle groups would
// hide what a sale costs.
func (f *Fleet) Nodes(ctx context.Context, binary string, n int) (Tier, error) {
	peers, err := f.freeAddresses(n)
	if err != nil {
		return nil, err
	}
	return f.servers(ctx, binary, "node", n, func(i int, name string) []string {
		return []string{
			"serve", "--data", filepath.Join(f.dir, name), "--groups", "1", "--node-id", name, "--raft-listen", peers[i],
			"--bootstrap-expect", fmt.Sprint(n), "--voters", fmt.Sprint(n), "--join", strings.Join(peers, ","), "--insecure-peers",
		}
	})
}

// Gateways starts n gateways, and waits until each has reached an upstream.
func (f *Fleet) Gateways(ctx context.Context, binary string, n int, upstreams Tier, flags ...string) (Tier, error) {
	return f.servers(ctx, binary, "gateway", n, func(int, string) []string {
		return append([]string{"gateway", "--upstream", "http://" + strings.Join(upstreams.Addrs(), ",http://")}, flags...)
	})
}

func (f *Fleet) servers(ctx context.Context, binary, kind string, n int, args func(i int, name string) []string) (Tier, error) {
	addrs, err := f.freeAddresses(2 * n)
	if err != nil {
		return nil, err
	}
	tier := make(Tier, n)
	for i := range tier {
		name, addr, admin := fmt.Sprint(kind, "-", i+1), addrs[2*i], addrs[2*i+1]
		tier[i], err = f.Start(binary, name, nil, slices.Concat(args(i, name), []string{"--listen", addr, "--admin-listen", admin}, noAddressLimits)...)
		if err != nil {
			return nil, err
		}
		tier[i].Addr, tier[i].Admin = addr, admin
	}
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	for _, p := range tier {
		if err := p.waitReady(ctx); err != nil {
			return nil, err
		}
	}
	return tier, nil
}

func (p *Process) waitReady(ctx context.Context) error {
	for {
		if _, err := p.get(ctx, "/readyz"); err == nil || ctx.Err() != nil {
			return err
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// get reads from the operations listener.
func (p *Process) get(ctx context.Context, path string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+p.Admin+path, nil)
	if err != nil {
		return nil, err
	}
	res, err := (&http.Client{Timeout: startTimeout}).Do(req)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", p.Name, err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if res.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: %s: %s: %.200s", p.Name, path, res.Status, body)
	}
	return body, err
}
