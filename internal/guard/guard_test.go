package guard_test

import (
	"bytes"
	"context"
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/guard"
)

// nilError is for a provider that returns a nil pointer as an error, which is not a nil error.
type nilError struct{ text string }

func (e *nilError) Error() string { return e.text }

func TestRun(t *testing.T) {
	t.Parallel()
	var said bytes.Buffer
	alarms := 0
	g := guard.New(slog.New(slog.NewTextHandler(&said, nil)), func() { alarms++ })
	own := errors.New("its own")
	if err := g.Run("x", "y", func() error { return own }); err != own {
		t.Errorf("%v, want the error as it is", err)
	}
	for name, f := range map[string]func() error{
		"a panic":                      func() error { panic("boom") },
		"a panic with a refusal":       func() error { panic(payment.ErrRejected) },
		"an error that cannot be read": func() error { var e *nilError; return e },
	} {
		said.Reset()
		alarms = 0
		for range 3 {
			err := g.Run("its", name, f)
			var p *guard.Panic
			if !errors.As(err, &p) || p.In != "its."+name || errors.Is(err, payment.ErrRejected) {
				t.Errorf("%s: %v", name, err)
			}
		}
		if n := strings.Count(said.String(), "level=ERROR"); n != 1 || alarms != 1 || !strings.Contains(said.String(), "guard_test.go") {
			t.Errorf("%s: %d lines, with the stack once:\n%s", name, n, &said)
		}
	}
}

// badHandler panics in the method of slog.Handler that in names.
type badHandler struct {
	slog.Handler
	in string
}

func (h badHandler) Enabled(ctx context.Context, l slog.Level) bool {
	if h.in == "Enabled" {
		panic("bad " + h.in)
	}
	return h.Handler.Enabled(ctx, l)
}

func (h badHandler) Handle(ctx context.Context, r slog.Record) error {
	if h.in == "Handle" {
		panic("bad " + h.in)
	}
	return h.Handler.Handle(ctx, r)
}

func (h badHandler) WithAttrs(a []slog.Attr) slog.Handler {
	if h.in == "WithAttrs" {
		panic("bad " + h.in)
	}
	return badHandler{h.Handler.WithAttrs(a), h.in}
}

func (h badHandler) WithGroup(name string) slog.Handler {
	if h.in == "WithGroup" {
		panic("bad " + h.in)
	}
	return badHandler{h.Handler.WithGroup(name), h.in}
}

// TestLogger: each line over which a logger panics is written to standard error, exactly once.
func TestLogger(t *testing.T) {
	for _, in := range []string{"none", "Enabled", "Handle", "WithAttrs", "WithGroup"} {
		var given bytes.Buffer
		spare := stderrOf(t, func() {
			log := guard.Logger(slog.New(badHandler{slog.NewTextHandler(&given, nil), in}))
			log.With("a", 1).WithGroup("g").Info("one", "b", 2)
			log.With("a", 1).WithGroup("g").Info("two", "b", 2)
			guard.New(log, func() {}).Run("x", "y", func() error { panic("told by that logger") })
		})
		lines := given.String() + spare
		for _, want := range []string{"msg=one a=1 g.b=2", "msg=two a=1 g.b=2", "told by that logger"} {
			if strings.Count(lines, want) != 1 {
				t.Errorf("%s: %q is not there once:\n%s", in, want, lines)
			}
		}
		if n := strings.Count(spare, "bad "+in); in != "none" && n != 1 || in == "none" && spare != "" {
			t.Errorf("%s: standard error says %d times what the logger panicked with:\n%s", in, n, spare)
		}
	}
}

// stderrOf returns what f writes to standard error.
func stderrOf(t *testing.T, f func()) string {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	was := os.Stderr
	os.Stderr = w
	defer func() { os.Stderr = was }()
	f()
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// badClock is an hour ahead of the machine's clock and panics once it is broken.
type badClock struct{ broken bool }

var begin = time.Now()

func (c *badClock) read() time.Duration {
	if c.broken {
		panic("no battery")
	}
	return time.Since(begin) + time.Hour
}

func (c *badClock) Wall() time.Time               { return begin.Add(c.read()) }
func (c *badClock) Monotonic() time.Duration      { return c.read() }
func (c *badClock) Boot() (string, time.Duration) { return "b", c.read() }

// TestClock: after a clock panics, the machine's clock replaces it and continues from the same time.
func TestClock(t *testing.T) {
	t.Parallel()
	given := &badClock{}
	c := guard.New(slog.New(slog.DiscardHandler), func() {}).Clock(given)
	last := c.Monotonic()
	if id, _ := c.Boot(); last < time.Hour || id != "b" || time.Until(c.Wall()) < 59*time.Minute {
		t.Errorf("%v, %v, %q: want the given clock", last, c.Wall(), id)
	}
	given.broken = true
	if id, _ := c.Boot(); id == "b" || time.Until(c.Wall()).Abs() > time.Minute {
		t.Errorf("%v, %q: want the machine's clock", c.Wall(), id)
	}
	if now := c.Monotonic(); now < last || now-last > 10*time.Minute {
		t.Errorf("%v follows %v", now, last)
	}
	given.broken = false
	if id, _ := c.Boot(); id == "b" {
		t.Error("a clock that broke is believed again")
	}
}

// badListener returns no connection from the first Accept, and then connections whose methods all panic.
type badListener struct {
	net.Listener
	calls int
}

func (l *badListener) Accept() (net.Conn, error) {
	l.calls++
	if l.calls == 1 {
		return nil, nil
	}
	return struct{ net.Conn }{}, nil
}

func (l *badListener) Addr() net.Addr { panic("addr") }
func (l *badListener) Close() error   { panic("close") }

func TestListener(t *testing.T) {
	t.Parallel()
	g := guard.New(slog.New(slog.DiscardHandler), func() {})
	l := g.Listener("l", &badListener{})
	if c, err := l.Accept(); err == nil {
		t.Errorf("%v is a connection", c)
	}
	c, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	_, readErr := c.Read(nil)
	_, writeErr := c.Write(nil)
	for i, err := range []error{readErr, writeErr, c.Close(), c.SetDeadline(begin), c.SetReadDeadline(begin), c.SetWriteDeadline(begin), l.Close()} {
		if err == nil {
			t.Errorf("call %d: no error", i)
		}
	}
	if c.RemoteAddr() == nil || c.LocalAddr() == nil || l.Addr() == nil {
		t.Error("no address")
	}
	tcp, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer tcp.Close()
	if g.Listener("l", tcp) != tcp {
		t.Error("a listener of package net needs no guard")
	}
}

type notifying struct{ payment.Provider }

func (notifying) ReadNotice(http.Header, []byte, time.Time) (payment.Notice, error) { panic("notice") }

// TestProvider: the guarded provider is a payment.Notifier exactly if the given one is.
func TestProvider(t *testing.T) {
	t.Parallel()
	g := guard.New(slog.New(slog.DiscardHandler), func() {})
	n, ok := g.Provider("x", notifying{}, nil).(payment.Notifier)
	if !ok {
		t.Fatal("it sends notices no more")
	}
	if _, err := n.ReadNotice(nil, nil, begin); err == nil {
		t.Error("a panic is no error")
	}
	type silent struct{ payment.Provider }
	if _, ok := g.Provider("x", silent{}, nil).(payment.Notifier); ok {
		t.Error("it sends notices now")
	}
}

// able has all optional interfaces, and panics in each method.
type able struct{ payment.Provider }

func (able) CheckPrice(payment.Money) error { panic("price") }
func (able) Limits() payment.Limits         { panic("limits") }
func (able) FailedRefunds(context.Context) ([]payment.FailedRefund, error) {
	panic("refunds")
}
func (able) CheckRefunds(context.Context, string, []payment.FailedRefund) ([]payment.FailedRefund, error) {
	panic("check")
}
func (able) SeeTo(context.Context, string, string) error { panic("refund") }
func (able) Payments(context.Context, time.Time, string) ([]payment.Listed, string, error) {
	panic("payments")
}

// TestAbilities: the guard calls the optional methods of a provider. For a provider without them, it has no
// limits, accepts every price and knows of no failed refund.
func TestAbilities(t *testing.T) {
	t.Parallel()
	g := guard.New(slog.New(slog.DiscardHandler), func() {})
	for name, p := range map[string]payment.Provider{"able": able{}, "plain": struct{ payment.Provider }{}} {
		guarded := g.Provider(name, p, nil)
		panics := name == "able"
		if err := guarded.(payment.PriceChecker).CheckPrice(payment.Money{}); (err != nil) != panics {
			t.Errorf("%s: %v", name, err)
		}
		if l := guarded.(payment.Limited).Limits(); l.PerSecond != 0 {
			t.Errorf("%s: %v", name, l)
		}
		if all, err := guarded.(payment.RefundWatcher).FailedRefunds(t.Context()); len(all) > 0 || (err != nil) != panics {
			t.Errorf("%s: %v, %v", name, all, err)
		}
		if _, err := guarded.(payment.RefundChecker).CheckRefunds(t.Context(), "pi_1", nil); err == nil || errors.Is(err, errors.ErrUnsupported) == panics {
			t.Errorf("%s: %v", name, err)
		}
		if err := guarded.(payment.RefundWatcher).SeeTo(t.Context(), "re_1", "x"); err == nil {
			t.Errorf("%s saw to it", name)
		}
		if _, _, err := guarded.(payment.Lister).Payments(t.Context(), begin, ""); err == nil || errors.Is(err, errors.ErrUnsupported) == panics {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestBeliever: the guarded provider believes its callers, and sends notices, exactly if the given one does.
func TestBeliever(t *testing.T) {
	t.Parallel()
	external, err := payment.NewExternal()
	if err != nil {
		t.Fatal(err)
	}
	g := guard.New(slog.New(slog.DiscardHandler), func() {})
	for name, p := range map[string]payment.Provider{
		"external": external, "only believes": struct{ payment.Believer }{external}, "sandbox": payment.NewSandbox(0), "plain": struct{ payment.Provider }{external},
	} {
		guarded := g.Provider("x", p, nil)
		_, believes := p.(payment.Believer)
		_, notifies := p.(payment.Notifier)
		if _, is := guarded.(payment.Believer); is != believes {
			t.Errorf("%s: guarded, it believes its callers: %v", name, is)
		}
		if _, is := guarded.(payment.Notifier); is != notifies {
			t.Errorf("%s: guarded, it sends notices: %v", name, is)
		}
		if _, is := guarded.(payment.Limited); !is {
			t.Errorf("%s: guarded, it has lost its other abilities", name)
		}
	}
}

// TestAllKindsOfProvider: the guard knows every interface of package payment. It would hide any other one of
// a given provider.
func TestAllKindsOfProvider(t *testing.T) {
	t.Parallel()
	known := []string{"Believer", "DisputeLister", "Limited", "Lister", "NoticeLister", "Notifier", "PriceChecker", "Provider", "RefundChecker", "RefundWatcher"}
	files, err := filepath.Glob("../../engine/payment/*.go")
	if err != nil {
		t.Fatal(err)
	}
	var found []string
	for _, name := range files {
		f, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(f, func(n ast.Node) bool {
			if spec, ok := n.(*ast.TypeSpec); ok && spec.Name.IsExported() {
				if _, ok := spec.Type.(*ast.InterfaceType); ok {
					found = append(found, spec.Name.Name)
				}
			}
			return true
		})
	}
	slices.Sort(found)
	if !slices.Equal(found, known) {
		t.Errorf("package payment has the interfaces %v, Guard.Provider knows %v: add the others there, then here", found, known)
	}
}
