package crowd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/internal/process"
	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/tools/bench"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

const venue = "bench" // also the chart's id

// noAddressLimits is needed because the whole crowd connects over loopback, and would be limited as a single caller.
const noAddressLimits = "--limit=address-calls=off,address-joins=off,address-holds=off,address-sockets=off"

// site is the installation that usher bench crowd measures: nodes and gateways, and the load processes that simulate the people.
type site struct {
	*Cmd
	term *cli.Term
	dir  string
	self string // this binary

	nodes, gateways  process.Tier
	loads            loads
	shop             access.Created // the API key with which the benchmark calls the nodes
	certificate      []byte         // of the gateways, with --tls
	events, profiles int            // how many were created so far
}

func (s *site) start(ctx context.Context, lab *process.Lab) (err error) {
	s.self, err = os.Executable()
	if err := cmp.Or(err, os.MkdirAll(s.dir, 0o700)); err != nil {
		return err
	}
	s.nodes, err = lab.Nodes(ctx, cmp.Or(s.NodeBinary, s.self), s.Nodes, noAddressLimits)
	if err != nil {
		return err
	}
	s.shop, err = s.createKey(ctx, "shop")
	if err != nil {
		return err
	}
	if err := s.call(ctx, client.Put("/v1/charts/"+venue, bench.Stadium(s.Seats).Encode()), nil); err != nil {
		return err
	}
	if s.Gateways > 0 {
		if err := s.startGateways(ctx, lab); err != nil {
			return err
		}
	}

	sockets := max(s.Connected, s.Watchers) + 60*s.Admissions // people connect a minute before their turn
	return s.loads.start(ctx, lab, s.self, max(2, (sockets+socketsPerProcess-1)/socketsPerProcess))
}

func (s *site) startGateways(ctx context.Context, lab *process.Lab) (err error) {
	if _, err := s.createKey(ctx, "gateway"); err != nil {
		return err
	}
	upstreams := s.nodes
	if s.Scenario == "claims" || s.Scenario == "costs" {
		// These scenarios compare costs, and a follower would add that of forwarding.
		leader, err := s.leader(ctx)
		if err != nil {
			return err
		}
		upstreams = process.Tier{leader}
	}
	flags := []string{"--key-file", s.keyFile("gateway"), noAddressLimits}
	if s.TLS {
		var key []byte
		s.certificate, key, err = bench.Certificate()
		if err != nil {
			return err
		}
		certFile := filepath.Join(s.dir, "tls.crt")
		keyFile := s.keyFile("tls")
		if err := errors.Join(os.WriteFile(certFile, s.certificate, 0o600), os.WriteFile(keyFile, key, 0o600)); err != nil {
			return err
		}
		flags = append(flags, "--tls-cert", certFile, "--tls-key", keyFile)
	}
	s.gateways, err = lab.Gateways(ctx, cmp.Or(s.GatewayBinary, s.self), s.Gateways, upstreams, flags...)
	return err
}

func (s *site) front() process.Tier {
	if s.Gateways == 0 {
		return s.nodes
	}
	return s.gateways
}

func (s *site) keyFile(role string) string { return filepath.Join(s.dir, role+".key") }

func (s *site) createKey(ctx context.Context, role string) (key access.Created, err error) {
	if err := s.operate(ctx, client.Post("/v1/keys", map[string]string{"name": role, "role": role}), &key); err != nil {
		return key, err
	}
	return key, os.WriteFile(s.keyFile(role), []byte(key.Secret), 0o600)
}

func (s *site) operate(ctx context.Context, r client.Request, response any) error {
	_, err := client.Send(ctx, client.AdminFlag{Admin: s.nodes.Alive()[0].Admin}, r, response)
	return err
}

func (s *site) asShop(node *process.Process) client.ServerFlag {
	server := client.ServerFlag{Server: node.Addr}
	server.KeyFile = s.keyFile("shop")
	return server
}

func (s *site) call(ctx context.Context, r client.Request, response any) error {
	for start := time.Now(); ; {
		_, err := client.Send(ctx, s.asShop(s.nodes.Alive()[0]), r, response)
		p, ok := errors.AsType[*client.Problem](err)
		if !ok || !p.Retryable {
			return err
		}
		if time.Since(start) > bench.CallTimeout || !cli.Sleep(ctx, 100*time.Millisecond) {
			return err
		}
	}
}

// leader returns the leader of group 1, which has the events.
func (s *site) leader(ctx context.Context) (*process.Process, error) {
	at := -1
	err := waitFor(ctx, "a leader", func() (bool, error) {
		var view engine.ClusterView
		if err := s.operate(ctx, client.Get("/cluster"), &view); err != nil || len(view.Groups) < 2 {
			return false, err
		}
		at = slices.IndexFunc(s.nodes, func(p *process.Process) bool { return p.Name == view.Groups[1].Leader })
		return at >= 0, nil
	})
	if err != nil {
		return nil, err
	}
	return s.nodes[at], nil
}

func waitFor(ctx context.Context, what string, done func() (bool, error)) error {
	const timeout = 2 * time.Minute
	for start := time.Now(); ; {
		if ok, err := done(); ok || err != nil {
			return err
		}
		if time.Since(start) > timeout || !cli.Sleep(ctx, 50*time.Millisecond) {
			return fmt.Errorf("waited %v for %s", timeout, what)
		}
	}
}
