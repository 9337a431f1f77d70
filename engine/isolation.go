package engine

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm/directory"
)

var errIsolated = errors.New("this is an isolated copy, which sends no mail or webhooks and calls no payment provider")

// Isolated reports whether the engine's data is a copy that contacts nobody: see RestoreOptions.Replace. A node that has just joined
// a cluster knows that once it is ready.
func (a *Admin) Isolated() bool {
	e := instanceOf(a.eng)
	if !e.isOpen() {
		return false
	}
	isolated, _, _ := e.isolation.read()
	return isolated
}

// isolation keeps an isolated copy from contacting buyers, shops and payment providers.
type isolation struct {
	replicas *replicas.Set
	known    atomic.Pointer[bool] // caches whether the cluster is isolated, which only a restore changes; nil until known
}

// read reports whether the cluster is an isolated copy, and whether this node knows that yet. It does not wait. A copy's log begins
// with the snapshot that isolates it, so the answer is known once the directory has applied any entry.
func (i *isolation) read() (isolated, known bool, err error) {
	if cached := i.known.Load(); cached != nil {
		return *cached, true, nil
	}
	const directoryGroup = 0
	err = i.replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		isolated = d.IsIsolated()
		known = isolated || d.Now() > 0 // The directory's clock is 0 until it has applied an entry.
	})
	if known {
		i.known.Store(new(isolated))
	}
	return isolated, known, err
}

// check returns nil if the cluster may contact others, and otherwise errIsolated or a read error. A new node may lead a group before
// it has the directory, so it catches up first.
func (i *isolation) check(ctx context.Context) error {
	if _, known, _ := i.read(); !known && !i.replicas.Alone() {
		const directoryGroup = 0
		if err := i.replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable); err != nil {
			return err
		}
	}
	isolated, _, err := i.read()
	if isolated {
		return errIsolated
	}
	return err
}

// announce tells operators of an isolated copy, as soon as the node knows.
func (i *isolation) announce(ctx context.Context, log *slog.Logger, waitReady func(context.Context) error) {
	if _, known, _ := i.read(); !known && waitReady(ctx) != nil {
		return
	}
	if isolated, _, _ := i.read(); isolated {
		log.Warn("usher: " + errIsolated.Error())
		i.replicas.Node().SetWarning("isolation", "This is an isolated copy: keep buyers away from it.")
	}
}

// gateFor returns a function to call before each call of a provider, which fails in an isolated copy. It returns nil for the
// built-in providers that contact nobody, with which a rehearsal can sell.
func (i *isolation) gateFor(p payment.Provider) func(context.Context) error {
	switch p.(type) {
	case *payment.Sandbox, *payment.External:
		return nil
	}
	return func(ctx context.Context) error {
		switch err := i.check(ctx); {
		case errors.Is(err, errIsolated):
			return &payment.NotDoneError{After: time.Minute, Err: err}
		case err != nil:
			return &payment.NotDoneError{Err: err}
		}
		return nil
	}
}

// silence wraps the two functions from which the outbox gets all webhook messages and all queued mail, so that in an isolated copy
// they find no message for any change.
func (i *isolation) silence(outbox *webhooks.Config) {
	message := outbox.Message
	outbox.Message = func(ctx context.Context, e *webhooks.Entry, scope *access.Identity) (*webhooks.Message, error) {
		if err := i.check(ctx); err != nil {
			return nil, ignoreIsolated(err)
		}
		return message(ctx, e, scope)
	}
	if mail := outbox.Mail; mail != nil {
		outbox.Mail = func(ctx context.Context, e *webhooks.Entry) (*webhooks.Message, error) {
			if err := i.check(ctx); err != nil {
				return nil, ignoreIsolated(err)
			}
			return mail(ctx, e)
		}
	}
}

// ignoreIsolated returns nil for errIsolated, and any other error unchanged.
func ignoreIsolated(err error) error {
	if errors.Is(err, errIsolated) {
		return nil
	}
	return err
}

// refuseIsolated turns errIsolated from a provider's call into an *InvalidError, since a retry of the call would fail too.
func refuseIsolated(err error) error {
	if errors.Is(err, errIsolated) {
		return input.Invalid("provider", "%v", errIsolated)
	}
	return err
}
