package telemetry

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/disk"
)

func bridgeTo(level slog.Level) (*bytes.Buffer, hclog.Logger) {
	var out bytes.Buffer
	h := slog.NewTextHandler(&out, &slog.HandlerOptions{Level: level, ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey {
			return slog.Attr{}
		}
		return a
	}})
	return &out, RaftLogger(slog.New(h), "raft")
}

func TestLines(t *testing.T) {
	out, l := bridgeTo(slog.LevelDebug)
	l.Trace("unseen")
	l.Debug("d", "n", 1)
	l.Info("i", "servers", hclog.Fmt("%d of %d", 2, 3), "hex", hclog.Hex(255), "odd")
	l.Named("net").With("group", 4).Named("tcp").Warn("w", 5, "x")
	l.ResetNamed("").Error("e", "err", hclog.Quote("a"))
	l.Log(hclog.Off, "unseen")
	want := `level=DEBUG msg=d component=raft n=1
level=DEBUG msg=i component=raft servers="2 of 3" hex=0xff extra=odd
level=WARN msg=w group=4 component=raft.net.tcp 5=x
level=ERROR msg=e err="\"a\""
`
	if out.String() != want {
		t.Errorf("got\n%s\nwant\n%s", out, want)
	}
}

func TestLevels(t *testing.T) {
	out, l := bridgeTo(slog.LevelWarn)
	if l.IsInfo() || !l.IsWarn() || !l.IsError() || l.GetLevel() != hclog.Warn {
		t.Errorf("levels: info %v, warn %v, error %v, lowest %v", l.IsInfo(), l.IsWarn(), l.IsError(), l.GetLevel())
	}
	l.SetLevel(hclog.Trace)
	l.Info("unseen")
	if out.Len() != 0 {
		t.Errorf("wrote %q", out)
	}
	// Messages of level Info get the level Debug, so a logger for Info does not write them.
	if _, l := bridgeTo(slog.LevelInfo); l.IsInfo() || l.GetLevel() != hclog.Warn {
		t.Errorf("a logger for Info: info %v, lowest %v", l.IsInfo(), l.GetLevel())
	}
	if nothing := RaftLogger(nil, "x"); nothing.IsError() || nothing.GetLevel() != hclog.Off || nothing.Name() != "x" {
		t.Error("a nil logger writes")
	}
}

// TestOfAMissingEntry proves that a missing entry that is in a snapshot is logged at Debug, and an unreadable
// entry as an error.
func TestOfAMissingEntry(t *testing.T) {
	out, l := bridgeTo(slog.LevelInfo)
	l.Error("failed to get log", "index", 1, "error", raft.ErrLogNotFound)
	if out.Len() != 0 {
		t.Errorf("wrote %q", out)
	}
	l.Error("failed to get log", "index", 1, "error", disk.ErrDamaged)
	if !strings.Contains(out.String(), "level=ERROR") {
		t.Errorf("wrote %q", out)
	}
}

func TestStandard(t *testing.T) {
	out, l := bridgeTo(slog.LevelInfo)
	l.StandardLogger(&hclog.StandardLoggerOptions{ForceLevel: hclog.Error}).Println("from the standard library")
	if !strings.Contains(out.String(), `level=ERROR msg="from the standard library"`) {
		t.Errorf("wrote %q", out)
	}
	if args := l.With("a", 1).With("b", 2).ImpliedArgs(); len(args) != 4 {
		t.Errorf("implied %v", args)
	}
}

// TestWhatRaftSaysToPeople proves that raft's messages about unreachable nodes get the level Debug, and those
// about the disk keep theirs.
func TestWhatRaftSaysToPeople(t *testing.T) {
	out, l := bridgeTo(slog.LevelInfo)
	refused := errors.New("connection refused")
	l.Error("failed to heartbeat to", "peer", "n2", "backoff time", time.Second, "error", refused)
	l.Error("failed to appendEntries to", "peer", raft.Server{ID: "n2"}, "error", refused)
	l.Error("failed to install snapshot", "peer", raft.ServerID("n2"), "id", "x", "error", refused)
	l.Error("failed to take snapshot", "error", fmt.Errorf("x: %w", raft.ErrRaftShutdown))
	l.Warn("heartbeat timeout reached, starting election", "last-leader-id", "n2")
	l.Info("entering candidate state")
	if out.Len() != 0 {
		t.Errorf("wrote %s", out)
	}
	l.Error("failed to append to logs", "error", errors.New("no space left on device"))
	l.Error("failed to install snapshot", "error", errors.New("bad peers"))
	if n := strings.Count(out.String(), "level=ERROR"); n != 2 {
		t.Errorf("%d of 2 errors: %s", n, out)
	}
}
