package engine_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"reflect"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/serving"
)

// called is the result of a method for a context and zero values.
type called struct {
	name     string
	takesCtx bool
	fails    bool  // the method can return an error
	err      error // the error that it returned
}

// ofTests reports whether a method exists only in test files.
func ofTests(m reflect.Method) bool {
	file, _ := runtime.FuncForPC(m.Func.Pointer()).FileLine(0)
	return strings.HasSuffix(file, "_test.go")
}

// receiversOf returns an engine, and the other values whose methods are operations of it.
func receiversOf(e *engine.Engine) []reflect.Value {
	return []reflect.Value{
		reflect.ValueOf(e), reflect.ValueOf(e.Admin()), reflect.ValueOf(e.Rooms()), reflect.ValueOf(boxoffice.Of(e)), reflect.ValueOf(serving.Of(e)),
	}
}

// callAll calls every operation of an engine, except those named in but, with ctx and zero values. A panic fails the test.
func callAll(t *testing.T, what string, e *engine.Engine, ctx context.Context, but ...string) (all []called) {
	t.Helper()
	for _, v := range receiversOf(e) {
		all = append(all, callMethods(t, what, v, ctx, but...)...)
	}
	if len(all) < 40 {
		t.Fatalf("%s: %d methods were called: this test looks at next to nothing", what, len(all))
	}
	return all
}

func callMethods(t *testing.T, what string, v reflect.Value, ctx context.Context, but ...string) (all []called) {
	t.Helper()
	skip := map[string]bool{}
	for _, name := range but {
		skip[name] = true
	}
	for i := range v.NumMethod() {
		c := called{name: v.Type().Method(i).Name}
		if skip[c.name] || ofTests(v.Type().Method(i)) {
			continue
		}
		m := v.Method(i)
		var args []reflect.Value
		for k := range m.Type().NumIn() {
			in := reflect.New(m.Type().In(k)).Elem()
			if in.Type() == reflect.TypeFor[context.Context]() {
				c.takesCtx = true
				if ctx != nil {
					in.Set(reflect.ValueOf(ctx))
				}
			}
			if !m.Type().IsVariadic() || k < m.Type().NumIn()-1 {
				args = append(args, in)
			}
		}
		func() {
			defer func() {
				if p := recover(); p != nil {
					t.Errorf("%s: %s panics: %v", what, c.name, p)
				}
			}()
			out := m.Call(args)
			if n := len(out); n > 0 && out[n-1].Type() == reflect.TypeFor[error]() {
				c.fails = true
				c.err, _ = out[n-1].Interface().(error)
			}
		}()
		all = append(all, c)
	}
	return all
}

// TestNothingGiven: functions and methods outside Engine refuse missing arguments without a panic.
func TestNothingGiven(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	e, _ := open(t, engine.Config{Groups: 1})
	_, _, err := e.PutChart(ctx, "club", nil)
	wantInvalid(t, "no chart", err, "chart")
	_, err = engine.CheckChart("club", nil)
	wantInvalid(t, "no chart to check", err, "chart")
	_, err = engine.CheckChart("", new(chart.Chart))
	wantInvalid(t, "no id to check", err, "chart_id")
	_, err = engine.Restore(ctx, nil, t.TempDir(), engine.RestoreOptions{})
	wantInvalid(t, "no backup to restore", err, "backup")
	_, err = engine.VerifyBackup(nil)
	wantInvalid(t, "no backup to verify", err, "r")
	_, err = engine.Recover(ctx, "", t.TempDir(), engine.RestoreOptions{})
	wantInvalid(t, "no folder to recover", err, "from")
	if _, err := e.Hold(ctx, engine.HoldRequest{HolderID: "ada"}); !errors.Is(err, engine.ErrUnknownEvent) {
		t.Errorf("no event: %v, which once was an unknown one", err)
	}
}

// TestOddMethods: a payment method with a name that the log does not accept does not disturb the others.
func TestOddMethods(t *testing.T) {
	t.Parallel()
	p := payment.NewSandbox(0)
	e, ev := open(t, engine.Config{Groups: 1, Payments: map[string]payment.Provider{"sandbox": p, "": p, "a:b": p, strings.Repeat("m", 33): p}})
	h := hold(t, e, ev, "A-1")
	for _, method := range []string{"", "a:b", strings.Repeat("m", 33)} {
		r := bookRequest(h, "")
		r.PaymentMethod = method
		_, err := e.Book(t.Context(), r)
		wantInvalid(t, method, err, "payment.method")
	}
	book(t, e, h)
}

func TestOpenWithoutContext(t *testing.T) {
	t.Parallel()
	var none context.Context
	wantInvalid(t, "Open", errOf(engine.Open(none, engine.Config{Dir: t.TempDir()})), "ctx")
	wantInvalid(t, "Start", errOf(engine.Start(none, engine.Config{Dir: t.TempDir()})), "ctx")
}

// TestEveryMethod: every exported method of an engine returns an error, and never panics, if it is called
// with wrong arguments, before Open or after Close. Reflection finds the methods.
func TestEveryMethod(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	for what, e := range map[string]*engine.Engine{"nil": nil, "nobody opened it": {}} {
		for _, c := range callAll(t, what, e, ctx) {
			if c.fails && c.err == nil {
				t.Errorf("%s: %s returns no error", what, c.name)
			}
		}
		select {
		case <-e.Done():
		default:
			t.Errorf("%s: Done waits forever", what)
		}
	}

	for what, office := range map[string]*boxoffice.Office{"a nil box office": nil, "a box office without an engine": {}} {
		for _, c := range callMethods(t, what, reflect.ValueOf(office), ctx) {
			if c.fails && c.err == nil {
				t.Errorf("%s: %s returns no error", what, c.name)
			}
		}
	}

	e, _ := open(t, engine.Config{Groups: 1})
	for _, c := range callAll(t, "zero values", e, ctx, "Close", "TransferLead") {
		var bad *engine.InvalidError
		if c.err != nil && !errors.As(c.err, &bad) {
			t.Errorf("%s of nothing: %v, want the name of what is missing", c.name, c.err)
		}
	}
	for _, c := range callAll(t, "nil context", e, nil, "Close") {
		if c.takesCtx && c.fails {
			wantInvalid(t, c.name+" without a context", c.err, "ctx")
		}
	}

	noError(t, e.Close())
	for _, c := range callAll(t, "closed", e, ctx, "Close") {
		if c.fails && !errors.Is(c.err, engine.ErrClosed) {
			t.Errorf("%s of a closed engine: %v", c.name, c.err)
		}
	}
	if err := e.Close(); err != nil || e.Admin().Status() != nil {
		t.Errorf("closed twice: %v, %v", err, e.Admin().Status())
	}
}

// randomArgs generates arguments from a careless caller: zero values, too many elements, and existing names in
// wrong places.
type randomArgs struct {
	*rand.Rand
	names   []string
	fitting map[string][]string // by field: the usual values, so that some calls get past the first checks
}

func (w *randomArgs) fill(v reflect.Value, names []string, deep int) {
	if w.IntN(4) == 0 || deep == 0 {
		return // it stays zero
	}
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		w.fill(v.Elem(), names, deep-1)
	case reflect.Struct:
		w.fillFields(v, deep)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1+w.IntN(3), 4))
		for i := range v.Len() {
			w.fill(v.Index(i), names, deep-1)
		}
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		key := reflect.New(v.Type().Key()).Elem()
		value := reflect.New(v.Type().Elem()).Elem()
		w.fill(key, names, deep-1)
		w.fill(value, names, deep-1)
		v.SetMapIndex(key, value)
	case reflect.String:
		v.SetString(names[w.IntN(len(names))])
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		v.SetInt([]int64{1, -1, 3, 1000, math.MaxInt64, math.MinInt64}[w.IntN(6)])
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		v.SetUint([]uint64{1, 2, 1000, math.MaxUint64}[w.IntN(4)])
	case reflect.Float64:
		v.SetFloat([]float64{1, -1, math.NaN(), math.Inf(1)}[w.IntN(4)])
	case reflect.Interface:
		if v.Type() == reflect.TypeFor[io.Writer]() {
			v.Set(reflect.ValueOf(io.Discard))
		}
	}
}

func (w *randomArgs) fillFields(v reflect.Value, deep int) {
	if t, ok := v.Addr().Interface().(*time.Time); ok {
		*t = time.Unix(w.Int64(), 0)
		return
	}
	for i := range v.NumField() {
		f := v.Type().Field(i)
		names := w.names
		if fit := w.fitting[f.Name]; fit != nil && w.IntN(4) > 0 {
			names = fit
		}
		if f.IsExported() {
			w.fill(v.Field(i), names, deep-1)
		}
	}
}

// arguments returns random arguments for a method, with ctx as its context.
func (w *randomArgs) arguments(m reflect.Type, ctx context.Context) (args []reflect.Value) {
	for k := range m.NumIn() {
		in := reflect.New(m.In(k)).Elem()
		if in.Type() == reflect.TypeFor[context.Context]() {
			in.Set(reflect.ValueOf(ctx))
		} else {
			w.fill(in, w.names, 6)
		}
		args = append(args, in)
	}
	return args
}

func panicOf(m reflect.Value, args []reflect.Value) (p string) {
	defer func() {
		if v := recover(); v != nil {
			p = fmt.Sprintf("%v\n%s", v, debug.Stack())
		}
	}()
	if m.Type().IsVariadic() {
		m.CallSlice(args)
	} else {
		m.Call(args)
	}
	return ""
}

var update = flag.Bool("update", false, "rewrite the golden files")

// TestErrorsCount: errors about seats are correct sentences for one seat and for several.
func TestErrorsCount(t *testing.T) {
	t.Parallel()
	a := engine.SeatConflict{SeatID: "A-1", Status: engine.SeatHeld}
	b := engine.SeatConflict{SeatID: "A-2", Status: engine.SeatBooked}
	got := errors.Join(
		&engine.SeatsUnavailableError{EventID: "e", Conflicts: []engine.SeatConflict{a}},
		&engine.SeatsUnavailableError{EventID: "e", Conflicts: []engine.SeatConflict{a, b}},
		&engine.SeatsUnavailableError{EventID: "hall:2040-01-01", Areas: []engine.AreaConflict{{AreaID: "pit", Left: 1}}},
		&engine.SeatsUnavailableError{EventID: "shop", Areas: []engine.AreaConflict{{AreaID: "socks", Left: 1}, {AreaID: "cap"}}},
		&engine.VersionConflictError{EventID: "e", Seats: make([]engine.SeatAt, 1)},
		&engine.VersionConflictError{EventID: "e", Seats: make([]engine.SeatAt, 2)},
		&engine.LimitError{EventID: "e", Limit: 6, Has: 5},
	).Error() + "\n"
	const golden = "testdata/errors.golden"
	if *update {
		noError(t, os.WriteFile(golden, []byte(got), 0o644))
	}
	if want := string(must(os.ReadFile(golden))(t)); got != want {
		t.Errorf("got\n%swant (-update accepts the change)\n%s", got, want)
	}
}
