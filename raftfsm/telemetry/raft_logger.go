// Package telemetry writes a node's log lines and spans. It uses only OpenTelemetry's API: the application supplies the SDK.
package telemetry

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"slices"
	"strings"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

const levelTrace = slog.LevelDebug - 4

// slogBridge is an hclog.Logger over slog, and is safe for concurrent use. The slog handler decides which levels are written, so
// SetLevel is ignored.
type slogBridge struct {
	base    *slog.Logger // without the attribute "component"
	logger  *slog.Logger // base with name as "component"
	name    string
	implied []any
}

var _ hclog.Logger = (*slogBridge)(nil)

// RaftLogger returns a logger that writes to l, or discards everything if l is nil. A non-empty name becomes the attribute
// "component". Info becomes Debug, and so do the messages that raft repeats during an election or while a node is down.
func RaftLogger(l *slog.Logger, name string) hclog.Logger {
	if l == nil {
		l = slog.New(slog.DiscardHandler)
	}
	return newBridge(l, name, nil)
}

func newBridge(base *slog.Logger, name string, implied []any) *slogBridge {
	b := &slogBridge{base: base, logger: base, name: name, implied: implied}
	if name != "" {
		b.logger = base.With("component", name)
	}
	return b
}

func (b *slogBridge) Log(level hclog.Level, msg string, args ...any) {
	ctx := context.Background()
	if isRoutine(msg, args) {
		level = min(level, hclog.Debug)
	}
	if at, ok := slogLevel(level); ok && b.logger.Enabled(ctx, at) {
		b.logger.Log(ctx, at, msg, slogArgs(args)...)
	}
}

// routine lists the prefixes of raft's errors and warnings that every node start and stop causes, once per group and attempt. The
// node's health watcher reports these conditions to operators instead.
var routine = []string{
	// a node is down, or its connections end
	"failed to heartbeat to", "failed to appendEntries to", "failed to pipeline appendEntries", "failed to start pipeline replication to",
	"failed to contact", "failed to send snapshot to", "failed to make requestVote", "failed to make requestPreVote", "unable to get address for server",
	"failed to decode incoming command", "failed to accept connection", "failed to flush response",
	// elections and changes of the leader
	"heartbeat timeout reached", "Election timeout reached", "new leader elected, stepping down", "peer has newer term, stopping replication",
	"no known peers, aborting election", "not part of stable configuration, aborting election", "target does not support pre-vote RPC",
	"rejecting vote request", "rejecting pre-vote request", "duplicate requestVote from",
	// a follower's log is brought in line with the leader's
	"appendEntries rejected, sending older logs", "installSnapshot rejected to", "previous log term mis-match", "failed to get previous log",
	"clearing log suffix", "skipping application of old log",
}

// transientErrors need no action: the next attempt succeeds, or the node is stopping.
var transientErrors = []string{raft.ErrRaftShutdown.Error(), raft.ErrTransportShutdown.Error(), "cannot take snapshot now", raft.ErrNothingNewToSnapshot.Error()}

func isRoutine(msg string, args []any) bool {
	if slices.ContainsFunc(routine, func(r string) bool { return strings.HasPrefix(msg, r) }) {
		return true
	}
	for i := 0; i+1 < len(args); i += 2 {
		switch v := args[i+1].(type) {
		case error:
			// The follower gets a snapshot instead.
			if msg == "failed to get log" && errors.Is(v, raft.ErrLogNotFound) {
				return true
			}
			if slices.ContainsFunc(transientErrors, func(p string) bool { return strings.Contains(v.Error(), p) }) {
				return true
			}
		case raft.ServerID:
			// The peer logs the cause.
			if args[i] == "peer" && msg == "failed to install snapshot" {
				return true
			}
		}
	}
	return false
}

func (b *slogBridge) Trace(msg string, args ...any) { b.Log(hclog.Trace, msg, args...) }

func (b *slogBridge) Debug(msg string, args ...any) { b.Log(hclog.Debug, msg, args...) }

func (b *slogBridge) Info(msg string, args ...any) { b.Log(hclog.Info, msg, args...) }

func (b *slogBridge) Warn(msg string, args ...any) { b.Log(hclog.Warn, msg, args...) }

func (b *slogBridge) Error(msg string, args ...any) { b.Log(hclog.Error, msg, args...) }

func (b *slogBridge) IsTrace() bool { return b.enabled(hclog.Trace) }

func (b *slogBridge) IsDebug() bool { return b.enabled(hclog.Debug) }

func (b *slogBridge) IsInfo() bool { return b.enabled(hclog.Info) }

func (b *slogBridge) IsWarn() bool { return b.enabled(hclog.Warn) }

func (b *slogBridge) IsError() bool { return b.enabled(hclog.Error) }

func (b *slogBridge) ImpliedArgs() []any { return b.implied }

func (b *slogBridge) With(args ...any) hclog.Logger {
	implied := append(append([]any(nil), b.implied...), args...)
	return newBridge(b.base.With(slogArgs(args)...), b.name, implied)
}

func (b *slogBridge) Name() string { return b.name }

func (b *slogBridge) Named(name string) hclog.Logger {
	if b.name != "" {
		name = b.name + "." + name
	}
	return b.ResetNamed(name)
}

func (b *slogBridge) ResetNamed(name string) hclog.Logger {
	return newBridge(b.base, name, b.implied)
}

func (b *slogBridge) SetLevel(hclog.Level) {}

func (b *slogBridge) GetLevel() hclog.Level {
	for _, l := range []hclog.Level{hclog.Trace, hclog.Debug, hclog.Info, hclog.Warn, hclog.Error} {
		if b.enabled(l) {
			return l
		}
	}
	return hclog.Off
}

func (b *slogBridge) StandardLogger(opts *hclog.StandardLoggerOptions) *log.Logger {
	return log.New(b.StandardWriter(opts), "", 0)
}

func (b *slogBridge) StandardWriter(opts *hclog.StandardLoggerOptions) io.Writer {
	level := hclog.Info
	if opts != nil && opts.ForceLevel != hclog.NoLevel {
		level = opts.ForceLevel
	}
	return bridgeWriter{b, level}
}

func (b *slogBridge) enabled(l hclog.Level) bool {
	at, ok := slogLevel(l)
	return ok && b.logger.Enabled(context.Background(), at)
}

type bridgeWriter struct {
	b     *slogBridge
	level hclog.Level
}

func (w bridgeWriter) Write(p []byte) (int, error) {
	w.b.Log(w.level, string(bytes.TrimRight(p, " \t\r\n")))
	return len(p), nil
}

func slogLevel(l hclog.Level) (slog.Level, bool) {
	switch l {
	case hclog.Trace:
		return levelTrace, true
	case hclog.Debug, hclog.Info: // raft's messages of level Info are about its internals
		return slog.LevelDebug, true
	case hclog.Warn:
		return slog.LevelWarn, true
	case hclog.Error:
		return slog.LevelError, true
	case hclog.Off:
		return 0, false
	default:
		return slog.LevelInfo, true
	}
}

func slogArgs(args []any) []any {
	out := make([]any, 0, len(args)+1)
	for i := 0; i+1 < len(args); i += 2 {
		out = append(out, slog.Any(fmt.Sprint(args[i]), slogValue(args[i+1])))
	}
	if len(args)%2 == 1 {
		out = append(out, slog.Any("extra", slogValue(args[len(args)-1])))
	}
	return out
}

func slogValue(v any) any {
	switch v := v.(type) {
	case hclog.Format:
		if format, ok := v[0].(string); ok {
			return fmt.Sprintf(format, v[1:]...)
		}
		return fmt.Sprint(v...)
	case hclog.Hex:
		return fmt.Sprintf("0x%x", int(v))
	case hclog.Octal:
		return fmt.Sprintf("0%o", int(v))
	case hclog.Binary:
		return fmt.Sprintf("0b%b", int(v))
	case hclog.Quote:
		return fmt.Sprintf("%q", string(v))
	default:
		return v
	}
}
