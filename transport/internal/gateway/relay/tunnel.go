package relay

import (
	"bytes"
	"context"
	"encoding/json"

	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/live"
)

// tunnelBacklog is how many requests may wait in a tunnel before it ends.
const tunnelBacklog = 32

func (l *session) openTunnel(r link.Record) {
	requests := make(chan []byte, tunnelBacklog)
	requests <- bytes.Clone(r.Payload)
	l.mu.Lock()
	l.tunnels[r.ID] = requests
	l.mu.Unlock()
	if !l.start(r.ID, func(ctx context.Context) error { return l.serveTunnel(ctx, r.ID, requests) }) {
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.tunnels, r.ID)
	}
}

func (l *session) feedTunnel(r link.Record) {
	l.mu.Lock()
	requests := l.tunnels[r.ID]
	l.mu.Unlock()
	select {
	case requests <- bytes.Clone(r.Payload):
	default:
		l.cancel(r.ID)
	}
}

// serveTunnel returns why the tunnel has ended.
func (l *session) serveTunnel(ctx context.Context, id uint64, requests <-chan []byte) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var client *live.Remote
	for {
		var r link.TunnelRequest
		select {
		case <-ctx.Done():
			return ctx.Err()
		case payload := <-requests:
			if err := json.Unmarshal(payload, &r); err != nil {
				return err
			}
		}
		if client == nil || r.Client != nil {
			caller, err := l.Callers.OfSocket(ctx, string(r.Client))
			if err != nil {
				return err
			}
			if client == nil {
				if client, err = l.Live.Attach(caller, r.Binary, func(f live.TunnelFrame) { l.sendFrame(id, f) }, cancel); err != nil {
					return err
				}
				defer client.Close()
			}
			client.Become(caller)
		}
		if r.Frame != nil {
			client.Handle(r.Frame)
		}
	}
}

func (l *session) sendFrame(id uint64, f live.TunnelFrame) {
	payload, _ := json.Marshal(f) // strings and bytes cannot fail
	l.conn.Send(link.KindFrame, id, payload)
}
