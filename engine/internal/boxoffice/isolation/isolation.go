// Package isolation keeps a restored copy of a cluster from contacting buyers, shops and payment providers. The directory records
// whether the cluster is such a copy.
package isolation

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

var ErrIsolated = errors.New("this is an isolated copy, which sends no mail or webhooks and calls no payment provider")

// Barrier stands between an engine and the outside. It is open unless the cluster is an isolated copy.
type Barrier struct {
	Replicas *replicas.Set        // must be set before a function of the barrier runs
	known    atomic.Pointer[bool] // whether the cluster is isolated, which only a restore changes; nil until known
}

// Read reports, without waiting, whether the cluster is an isolated copy. A copy's log begins with the snapshot that isolates it,
// so the result is known once the directory has applied any entry.
func (b *Barrier) Read() (isolated, known bool, err error) {
	if cached := b.known.Load(); cached != nil {
		return *cached, true, nil
	}
	const directoryGroup = 0
	err = b.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		isolated = d.IsIsolated()
		known = isolated || d.Now() > 0 // The directory's clock is 0 until it has applied an entry.
	})
	if known {
		b.known.Store(new(isolated))
	}
	return isolated, known, err
}

// Check returns ErrIsolated in an isolated copy. A new node may lead a group before it has the directory, so it catches up first.
func (b *Barrier) Check(ctx context.Context) error {
	if _, known, _ := b.Read(); !known && !b.Replicas.Alone() {
		const directoryGroup = 0
		if err := b.Replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable); err != nil {
			return err
		}
	}
	isolated, _, err := b.Read()
	if isolated {
		return ErrIsolated
	}
	return err
}

// Announce tells operators of an isolated copy, as soon as the node knows.
func (b *Barrier) Announce(ctx context.Context, log *slog.Logger, waitReady func(context.Context) error) {
	if _, known, _ := b.Read(); !known && waitReady(ctx) != nil {
		return
	}
	if isolated, _, _ := b.Read(); isolated {
		log.Warn("usher: " + ErrIsolated.Error())
		b.Replicas.Node().SetWarning("isolation", "This is an isolated copy: keep buyers away from it.")
	}
}

// GateFor returns the check before each call of p. It is nil for the built-in providers that contact nobody, with which a
// rehearsal can sell.
func (b *Barrier) GateFor(p payment.Provider) func(context.Context) error {
	switch p.(type) {
	case *payment.Sandbox, *payment.External:
		return nil
	}
	return func(ctx context.Context) error {
		switch err := b.Check(ctx); {
		case errors.Is(err, ErrIsolated):
			return &payment.NotDoneError{After: time.Minute, Err: err}
		case err != nil:
			return &payment.NotDoneError{Err: err}
		}
		return nil
	}
}

// Silence makes the outbox of an isolated copy find no webhook or mail for any change.
func (b *Barrier) Silence(outbox *webhooks.Config) {
	message := outbox.Message
	outbox.Message = func(ctx context.Context, e *webhooks.Entry, scope *access.Identity) (*webhooks.Message, error) {
		if err := b.Check(ctx); err != nil {
			return nil, ignoreIsolated(err)
		}
		return message(ctx, e, scope)
	}
	if mail := outbox.Mail; mail != nil {
		outbox.Mail = func(ctx context.Context, e *webhooks.Entry) (*webhooks.Message, error) {
			if err := b.Check(ctx); err != nil {
				return nil, ignoreIsolated(err)
			}
			return mail(ctx, e)
		}
	}
}

func ignoreIsolated(err error) error {
	if errors.Is(err, ErrIsolated) {
		return nil
	}
	return err
}

// AsInvalid turns ErrIsolated from a provider's call into an *InvalidError, since a retry of the call would fail too.
func AsInvalid(err error) error {
	if errors.Is(err, ErrIsolated) {
		return input.Invalid("provider", "%v", ErrIsolated)
	}
	return err
}
