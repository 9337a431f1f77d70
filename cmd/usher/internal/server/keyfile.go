package server

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/raftfsm/disk"
)

// KeepKey returns the secret of the API key in a file. If the file is missing or its key is no longer valid, it creates a key and
// saves it there. The engine must be ready.
func (n *Node) KeepKey(ctx context.Context, path string, wanted access.NewKey) (string, error) {
	secret, err := client.ReadKey(path)
	if err == nil {
		_, err = n.Engine.Access().Recognise(ctx, secret)
	}
	needsNewKey := errors.Is(err, os.ErrNotExist) || errors.Is(err, access.ErrUnauthenticated)
	if !needsNewKey {
		return secret, err
	}
	created, err := n.Engine.Access().Create(ctx, wanted)
	if err != nil {
		return "", err
	}
	const durable = true
	if err := disk.ReplaceFile(path, []byte(created.Secret+"\n"), durable); err != nil {
		_, revokeErr := n.Engine.Access().Revoke(ctx, created.KeyID)
		return "", &unsavedKeyError{errors.Join(err, revokeErr)}
	}
	return created.Secret, nil
}

// unsavedKeyError means that a key's file cannot be written. A retry would only add another revoked key.
type unsavedKeyError struct{ error }

func (e *unsavedKeyError) Unwrap() error { return e.error }

// KeepGatewayKey is KeepKey for --gateway-key-out. It retries, because a new cluster may still change its leaders, and only logs
// errors, since the node can sell without gateways.
func (n *Node) KeepGatewayKey(ctx context.Context, path string) {
	for n.Engine.WaitReady(ctx) == nil {
		_, err := n.KeepKey(ctx, path, access.NewKey{Name: "gateways", Role: access.Gateway})
		if err == nil || ctx.Err() != nil {
			return
		}
		n.Log.Error("usher: --gateway-key-out has no valid key", "err", err)
		if _, unsaved := errors.AsType[*unsavedKeyError](err); unsaved || !cli.Sleep(ctx, 2*time.Second) {
			return
		}
	}
}
