package main

import (
	"context"
	"fmt"
	"net"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/server"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport"
)

//go:generate go test -run ^TestReferenceHasAllKeys$ -update .

// configCmd checks and prints the configuration of usher serve or usher gateway, without starting a server.
type configCmd struct {
	Show        showNodeCmd    `cmd:"" help:"Check the configuration that usher serve would use, and print it without secrets."`
	ShowGateway showGatewayCmd `cmd:"" help:"Check the configuration that usher gateway would use, and print it without secrets."`
}

const aboutShow = `The output is a file for --config, with the source of each value as a comment. A key that is not listed has its default.

The command reads the certificates and secret files that the configuration names. It opens no port, and no data directory.`

type showing struct{ config *cli.Config }

func (s *showing) AfterApply(config *cli.Config) error {
	s.config = config
	return nil
}

// show prints the configuration. It first checks the addresses and files, which a server would check only when it opens them.
// addresses alternates between a flag's name and its value.
func (s *showing) show(t *cli.Term, addresses ...string) error {
	for i := 0; i < len(addresses); i += 2 {
		flag, addr := addresses[i], addresses[i+1]
		turnedOff := addr == "off" && flag == "--admin-listen"
		if addr == "" || turnedOff {
			continue
		}
		_, port, err := net.SplitHostPort(addr)
		if err == nil {
			_, err = net.LookupPort("tcp", port)
		}
		if err != nil {
			return fmt.Errorf("%s: address %q: want HOST:PORT", flag, addr)
		}
	}
	if err := s.config.Files(); err != nil {
		return err
	}
	return s.config.Show(t.Out)
}

type showNodeCmd struct {
	serveCmd
	showing
}

func (c *showNodeCmd) Help() string { return aboutShow }

func (c *showNodeCmd) Run(ctx context.Context, t *cli.Term) error {
	node, err := c.configure(ctx, c.Logger(t.Err))
	if err != nil {
		return err
	}
	defer node.stopTraces()

	if err := node.engine.Validate(); err != nil {
		return server.InFlags(err)
	}
	// Validate needs an engine, but this command must not open one.
	node.server.Engine = transport.View(new(engine.Engine))
	if err := node.server.Validate(); err != nil {
		return server.InFlags(err)
	}
	return c.show(t, "--listen", c.Listen, "--api-listen", c.APIListen, "--admin-listen", c.AdminListen, "--monitor-listen", c.MonitorListen, "--raft-listen", c.RaftListen)
}

type showGatewayCmd struct {
	gatewayCmd
	showing
}

func (c *showGatewayCmd) Help() string { return aboutShow }

func (c *showGatewayCmd) Run(ctx context.Context, t *cli.Term) error {
	g, err := c.configure(ctx, c.Logger(t.Err))
	if err != nil {
		return err
	}
	defer g.stopTraces()
	if err := g.gateway.Validate(); err != nil {
		return server.InFlags(err)
	}
	return c.show(t, "--listen", c.Listen, "--admin-listen", c.AdminListen, "--monitor-listen", c.MonitorListen)
}
