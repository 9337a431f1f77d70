package process

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// Tier is a set of processes of one kind, such as the nodes of a cluster or its gateways.
type Tier []*Process

// Alive returns the processes that were not stopped.
func (t Tier) Alive() Tier {
	return slices.DeleteFunc(slices.Clone(t), func(p *Process) bool { return p.stopped.Load() })
}

func (t Tier) Addrs() (addrs []string) {
	for _, p := range t {
		addrs = append(addrs, p.Addr)
	}
	return addrs
}

// Nodes starts a cluster, and waits until it is ready. It has only one group for events, because the heartbeats of idle groups
// would hide what a sale costs.
func (l *Lab) Nodes(ctx context.Context, binary string, n int, flags ...string) (Tier, error) {
	peers, err := l.Addresses(n)
	if err != nil {
		return nil, err
	}
	return l.NodesAt(ctx, binary, peers, peers, flags...)
}

func (l *Lab) NodesAt(ctx context.Context, binary string, peers, advertised []string, flags ...string) (Tier, error) {
	n := len(peers)
	return l.Servers(ctx, binary, "node", n, func(i int, name string) []string {
		return append([]string{
			"serve", "--data", filepath.Join(l.Dir, name), "--groups", "1", "--node-id", name,
			"--raft-listen", peers[i], "--raft-advertise", advertised[i],
			"--bootstrap-expect", fmt.Sprint(n), "--voters", fmt.Sprint(n), "--join", strings.Join(advertised, ","), "--insecure-peers",
		}, flags...)
	})
}

func (l *Lab) Gateways(ctx context.Context, binary string, n int, upstreams Tier, flags ...string) (Tier, error) {
	return l.Servers(ctx, binary, "gateway", n, func(int, string) []string {
		return append([]string{"gateway", "--upstream", "http://" + strings.Join(upstreams.Addrs(), ",http://")}, flags...)
	})
}

// Servers starts n nodes or gateways, named KIND-1 and so on, and waits until all are ready. args returns a command line without
// listeners. The servers are stopped with SIGKILL, which simulates a crash.
func (l *Lab) Servers(ctx context.Context, binary, kind string, n int, args func(i int, name string) []string) (Tier, error) {
	addrs, err := l.Addresses(2 * n)
	if err != nil {
		return nil, err
	}
	tier := make(Tier, n)
	for i := range tier {
		name := fmt.Sprint(kind, "-", i+1)
		addr := addrs[2*i]
		admin := addrs[2*i+1]
		tier[i], err = l.Start(ctx, Options{Name: name, Stop: syscall.SIGKILL}, binary, append(args(i, name), "--listen", addr, "--admin-listen", admin)...)
		if err != nil {
			return nil, err
		}
		tier[i].Addr = addr
		tier[i].Admin = admin
	}
	for _, p := range tier {
		ready := func(ctx context.Context) error { _, err := p.get(ctx, "/readyz"); return err }
		if err := Await(ctx, p.Name, ready); err != nil {
			return nil, err
		}
	}
	return tier, nil
}

func (p *Process) get(ctx context.Context, path string) ([]byte, error) {
	return Call(ctx, http.MethodGet, "http://"+p.Admin+path, "", "")
}

// Call fails unless the status is 200 or 201. secret and body may be "".
func Call(ctx context.Context, method, url, secret, body string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", "application/json")
	if secret != "" {
		req.Header.Set("Authorization", "Bearer "+secret)
	}
	res, err := (&http.Client{Timeout: startTimeout}).Do(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	if res.StatusCode != http.StatusOK && res.StatusCode != http.StatusCreated {
		return nil, fmt.Errorf("%s %s: %s: %.300s", method, url, res.Status, text)
	}
	return text, err
}
