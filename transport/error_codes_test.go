package transport

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/till"
	"github.com/usherhq/usher/internal/errcode"
	"github.com/usherhq/usher/transport/internal/problem"
)

// checkCode checks what Go callers and HTTP callers learn from an error, and from an error that wraps it.
func checkCode(t *testing.T, cause error, status int, code string, retryable bool) {
	t.Helper()
	for _, err := range []error{cause, fmt.Errorf("order 7: %w", cause)} {
		if engine.Code(err) != code || engine.Retryable(err) != retryable {
			t.Errorf("%v: Go has %q, retryable %t; want %q, %t", err, engine.Code(err), engine.Retryable(err), code, retryable)
		}
		w := httptest.NewRecorder()
		problem.Of(err).Write(w, "")
		var sent struct {
			Code      string
			Retryable bool
		}
		if json.Unmarshal(w.Body.Bytes(), &sent) != nil || w.Code != status || sent.Code != code || sent.Retryable != retryable {
			t.Errorf("%v: HTTP has %d %s; want %d %q, retryable %t", err, w.Code, w.Body, status, code, retryable)
		}
	}
}

// This also shows that no entry is hidden by an earlier one.
func TestGoAndHTTPAgreeOnEveryEntry(t *testing.T) {
	if len(errcode.Table) < 100 {
		t.Fatalf("the table has only %d entries", len(errcode.Table))
	}
	for _, entry := range errcode.Table {
		kind := entry.Kind
		checkCode(t, entry.Err, kind.Status, kind.Code, kind.Retryable)
		checkCode(t, errors.Join(engine.ErrRemembered, entry.Err), kind.Status, kind.Code, false)
	}
}

type brokenDisk struct{}

func (brokenDisk) Error() string    { return "write /data/wal: input/output error" }
func (brokenDisk) Redacted() string { return "the disk has failed" }

func TestGoAndHTTPAgreeOnOtherErrors(t *testing.T) {
	undecided := &engine.SeatsUnavailableError{Undecided: true}
	checkCode(t, &engine.InvalidError{Field: "hold_id"}, 400, "bad_request", false)
	checkCode(t, &access.FieldError{Field: "role"}, 400, "bad_request", false)
	checkCode(t, &chart.BadChart{Problems: []chart.Problem{{Problem: "is empty"}}}, 422, "bad_chart", false)
	checkCode(t, brokenDisk{}, 503, "halted", true)
	checkCode(t, &engine.SeatsUnavailableError{}, 409, "seats_unavailable", false)
	checkCode(t, undecided, 409, "seats_unavailable", true)
	checkCode(t, errors.Join(engine.ErrRemembered, undecided), 409, "seats_unavailable", false)
	checkCode(t, &engine.EventCancelledError{}, 409, "event_cancelled", false)
	checkCode(t, errors.Join(&engine.PaymentPendingError{}, context.DeadlineExceeded), 202, "payment_pending", true)
	checkCode(t, context.DeadlineExceeded, 503, "no_quorum", true)
	checkCode(t, context.Canceled, 503, "no_quorum", true)
	checkCode(t, &problem.Problem{Kind: problem.RateLimited}, 429, "rate_limited", true)
	checkCode(t, errors.New("the shop's database is down"), 500, "internal", false)
	if engine.Code(nil) != "" || engine.Retryable(nil) {
		t.Errorf("nil has the code %q, retryable %t", engine.Code(nil), engine.Retryable(nil))
	}
}

// codedElsewhere has the exported errors that the table does not name, but that match one of its entries.
var codedElsewhere = map[string]error{
	"access.ErrForbidden":    access.ErrForbidden,
	"access.ErrSessionEnded": access.ErrSessionEnded,
	"till.ErrClosed":         till.ErrClosed,
}

// withoutCode says why exported errors have no code.
var withoutCode = map[string][]string{
	"it only qualifies another error, which has the code": {
		"engine.ErrRemembered", "engine.ErrOldNodes", "engine.ErrOtherCluster", "engine.ErrTicketLost",
	},
	"the API responds by sending the whole seat map": {"engine.ErrEpochChanged"},
	"it comes from opening, restoring or backing up a data directory, which no route does": {
		"engine.ErrNodeWiped", "engine.ErrBadBackup", "engine.ErrFolderInUse", "engine.ErrBackupConflict", "engine.ErrNoBackup",
		"engine.ErrBackupEncrypted", "engine.ErrBackupPartial", "objectstore.ErrNotFound", "s3store.ErrNoCredentials",
	},
	"it is between the engine and a provider, and callers get an error about their payment or webhook": {
		"payment.ErrRejected", "payment.ErrUnknownPayment", "payment.ErrWrongState", "payment.ErrBadOptions", "payment.ErrKeyReused",
		"payment.ErrDisputed", "payment.ErrSandboxFull", "signed.ErrNoSecret", "signed.ErrHeader", "signed.ErrAge", "signed.ErrSignature",
	},
	"it comes from a function that reads or compares data, and callers get an error about their field or file": {
		"chart.ErrBadRename", "chart.ErrTooMany", "bookinglist.ErrTooLong", "charts.ErrUnknownFormat",
	},
	"only clients get it": {"transport.ErrBadFrame"},
}

func TestEveryExportedErrorHasACode(t *testing.T) {
	accounted := namesInTable(t)
	listed := slices.Concat(slices.Collect(maps.Values(withoutCode))...)
	for name, err := range codedElsewhere {
		if engine.Code(err) == "internal" {
			t.Errorf("%s has no code", name)
		}
		listed = append(listed, name)
	}
	exported := exportedErrors(t)
	for _, name := range listed {
		if accounted[name] || !slices.Contains(exported, name) {
			t.Errorf("%s is listed as an exception, but is in the table or does not exist", name)
		}
		accounted[name] = true
	}
	for _, name := range exported {
		if !accounted[name] {
			t.Errorf("%s has no code: add it to errorKinds in package engine, or to withoutCode", name)
		}
	}
}

// namesInTable returns the errors that the source of the engine's table names, each with its package.
func namesInTable(t *testing.T) map[string]bool {
	names := map[string]bool{}
	eachPublicVariable(t, func(pkg, name string, spec *ast.ValueSpec) {
		if pkg != "engine" || name != "errorKinds" {
			return
		}
		ast.Inspect(spec, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.SelectorExpr:
				names[fmt.Sprint(n.X, ".", n.Sel)] = true
				return false
			case *ast.Ident:
				names["engine."+n.Name] = true
			}
			return true
		})
	})
	return names
}

func exportedErrors(t *testing.T) (names []string) {
	sentinel := regexp.MustCompile(`^Err[A-Z]`)
	eachPublicVariable(t, func(pkg, name string, _ *ast.ValueSpec) {
		if sentinel.MatchString(name) {
			names = append(names, pkg+"."+name)
		}
	})
	return names
}

// eachPublicVariable visits the top-level variables of the packages that applications can import, except for the client's own module.
func eachPublicVariable(t *testing.T, visit func(pkg, name string, spec *ast.ValueSpec)) {
	t.Helper()
	walk := func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case slices.Contains([]string{"internal", "testdata", "node_modules", "client"}, entry.Name()):
			return fs.SkipDir
		case !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		ast.Inspect(file, func(n ast.Node) bool {
			if spec, ok := n.(*ast.ValueSpec); ok {
				for _, name := range spec.Names {
					visit(file.Name.Name, name.Name, spec)
				}
			}
			_, isFunc := n.(*ast.FuncDecl)
			return !isFunc
		})
		return nil
	}
	if err := errors.Join(filepath.WalkDir("../engine", walk), filepath.WalkDir("../transport", walk)); err != nil {
		t.Fatal(err)
	}
}
