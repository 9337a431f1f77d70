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

const (
	DefaultServer = "http://127.0.0.1:8080"
	defaultAdmin  = "http://127.0.0.1:9090"
)

type ReadFlags struct {
	cli.JSONFlag
	ServerFlag
}

type ListFlags struct {
	pageFlags
	ReadFlags
}

type WriteFlags struct {
	// IdempotencyKey has no environment variable, because one key for all commands of a shell would make the second command fail.
	IdempotencyKey string `env:"-" placeholder:"KEY" help:"Any text that makes the command safe to retry: with the same key, it takes effect only once."`
	cli.JSONFlag
	ServerChange
}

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

type AdminRead struct {
	cli.JSONFlag
	AdminFlag
}

type AdminList struct {
	pageFlags
	AdminRead
}

// AdminWrite has no idempotency key, because the operations listener takes none.
type AdminWrite struct {
	cli.JSONFlag
	AdminChange
}

type ServerFlag struct {
	Server string `default:"http://127.0.0.1:8080" placeholder:"ADDR" help:"The server's address, or those of a cluster's nodes, separated by commas."`
	CAFlag
	KeyFlag
}

func (f ServerFlag) API() (*API, error) {
	a, err := AtAny("--server", f.Server, DefaultServer)
	if err != nil {
		return nil, err
	}
	return a, errors.Join(f.Trust(), f.authenticate(a))
}

// ReadEvent fetches an event without --idempotency-key and --reason, which are meant for the command's change.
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

type AdminFlag struct {
	Admin string `default:"http://127.0.0.1:9090" placeholder:"ADDR" help:"The operations listener of any node of the cluster."`
	CAFlag
	KeyFlag
}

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

type ServerChange struct {
	reasonFlag
	ServerFlag
}

func (f ServerChange) API() (*API, error) { return f.withReason(f.ServerFlag.API()) }

type AdminChange struct {
	reasonFlag
	AdminFlag
}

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

func (f pageFlags) Page(path string, filters Query) Request {
	q := Query{"limit": strconv.Itoa(f.Limit), "after": f.After}
	maps.Copy(q, filters)
	return Get(q.On(path))
}
