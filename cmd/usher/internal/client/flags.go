package client

import (
	"context"
	"errors"
	"maps"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport"
)

// This file defines the sets of flags that commands embed to reach a server. A server has two listeners: the API (--server), and
// the operations listener for administration (--admin). Each set's method API returns a client for one of them.

// The default addresses of the API and of the operations listener.
const (
	DefaultServer = "http://127.0.0.1:8080"
	defaultAdmin  = "http://127.0.0.1:9090"
)

// ReadFlags are the flags of a command that shows one resource of the API.
type ReadFlags struct {
	cli.JSONFlag
	ServerFlag
}

// ListFlags are the flags of a command that prints a page of a list of the API.
type ListFlags struct {
	pageFlags
	ReadFlags
}

// WriteFlags are the flags of a command that makes one change through the API.
type WriteFlags struct {
	// It has no environment variable, because reusing one key for all commands of a shell would make the second one fail.
	IdempotencyKey string `env:"-" placeholder:"KEY" help:"Any text that makes the command safe to retry: with the same key, it takes effect only once."`
	cli.JSONFlag
	ServerChange
}

// API returns a client that sends the idempotency key.
func (f WriteFlags) API() (*API, error) {
	a, err := f.ServerChange.API()
	if err != nil {
		return nil, err
	}
	if f.IdempotencyKey != "" {
		return a.Keyed(f.IdempotencyKey), nil
	}
	a.makesKeys = true
	return a, nil
}

// AdminRead holds the flags of a command that shows one resource of the operations listener.
type AdminRead struct {
	cli.JSONFlag
	AdminFlag
}

// AdminList holds the flags of a command that prints a page of a list of the operations listener.
type AdminList struct {
	pageFlags
	AdminRead
}

// AdminWrite holds the flags of a command that makes a change through the operations listener, which takes no idempotency keys.
type AdminWrite struct {
	cli.JSONFlag
	AdminChange
}

// ServerFlag holds the address of the API, and the credentials for it.
type ServerFlag struct {
	Server string `default:"http://127.0.0.1:8080" placeholder:"ADDR" help:"The server's address, or those of a cluster's nodes, separated by commas."`
	CAFlag
	KeyFlag
}

// API returns a client of the API.
// Trust, from CAFlag, trusts the CA of --server-ca, and authenticate, from KeyFlag, makes the client send the API key of --key-file.
func (f ServerFlag) API() (*API, error) {
	a, err := AtAny("--server", f.Server, DefaultServer)
	if err != nil {
		return nil, err
	}
	return a, errors.Join(f.Trust(), f.authenticate(a))
}

// ReadEvent fetches an event. A command's --idempotency-key and --reason are meant for its change, so they are not sent with this
// read.
func (f ServerFlag) ReadEvent(ctx context.Context, id string, into *engine.Event) error {
	_, err := Send(ctx, f, Get(EventPath(id)), into)
	return err
}

// Arg returns the flag for a command that the user may type next. It is empty for the default server.
func (f ServerFlag) Arg() string {
	if f.Server == DefaultServer {
		return ""
	}
	return " --server " + cli.ShellQuoted(f.Server)
}

// AdminFlag holds the address of the operations listener, and the credentials for it.
type AdminFlag struct {
	Admin string `default:"http://127.0.0.1:9090" placeholder:"ADDR" help:"The operations listener of any node of the cluster."`
	CAFlag
	KeyFlag
}

// API returns a client of the operations listener.
func (f AdminFlag) API() (*API, error) {
	a, err := At("--admin", f.Admin, defaultAdmin)
	if err != nil {
		return nil, err
	}
	a.hint = "is this the operations listener of an usher server?"

	// The operations listener refuses changes without this header, which a web page in an operator's browser cannot send.
	a.header.Set(transport.OperatorHeader, "usher")
	a.client.Timeout = 5 * time.Minute // a removal waits for groups to move
	return a, errors.Join(f.Trust(), f.authenticate(a))
}

// ServerChange is ServerFlag with a reason for the audit log.
type ServerChange struct {
	reasonFlag
	ServerFlag
}

// API returns a client that sends the reason.
func (f ServerChange) API() (*API, error) { return f.withReason(f.ServerFlag.API()) }

// AdminChange is AdminFlag with a reason for the audit log.
type AdminChange struct {
	reasonFlag
	AdminFlag
}

// API returns a client that sends the reason.
func (f AdminChange) API() (*API, error) { return f.withReason(f.AdminFlag.API()) }

type reasonFlag struct {
	Reason string `placeholder:"TEXT" help:"The reason, for the audit log. See usher audit."`
}

func (f reasonFlag) withReason(a *API, err error) (*API, error) {
	if reason := strings.TrimSpace(f.Reason); err == nil && reason != "" {
		a.header.Set(transport.ReasonHeader, headerText(reason))
	}
	return a, err
}

// headerText encodes a text for a header: by RFC 8187 unless it is printable ASCII.
func headerText(text string) string {
	plain := !strings.ContainsFunc(text, func(c rune) bool { return c < ' ' || c > '~' })
	if plain && !strings.HasPrefix(strings.ToLower(text), "utf-8'") {
		return text
	}
	return "UTF-8''" + strings.ReplaceAll(url.QueryEscape(text), "+", "%20")
}

type pageFlags struct {
	Limit int    `default:"100" placeholder:"N" help:"Maximum number of items to print, up to 1000 (100)."`
	After string `placeholder:"PLACE" help:"Continue from this cursor, which the previous run printed. Default: the beginning."`
}

// Page returns the request for a page of the list at path. filters may be nil.
func (f pageFlags) Page(path string, filters Query) Request {
	q := Query{"limit": strconv.Itoa(f.Limit), "after": f.After}
	maps.Copy(q, filters)
	return Get(q.On(path))
}
