package bench

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/usherhq/usher/cmd/usher/internal/term"
	"github.com/usherhq/usher/engine"
)

// Replicas has the flags of every bench command: the replicas to measure, and the form of
// the report.
type Replicas struct {
	Nodes      int    `default:"${nodes=3}" placeholder:"N" help:"Replicas in this process: 1, 3 or 5."`
	LogStore   string `enum:"wal,bolt" default:"wal" help:"How the Raft log is stored: wal or bolt."`
	Dir        string `placeholder:"DIR" help:"New or empty data folder, on the disk to measure. It is kept. Default: a temporary folder."`
	CPUProfile string `name:"cpuprofile" placeholder:"FILE" help:"Write a CPU profile of the measured time."`
	term.JSONFlag
}

// Check validates the flags. It is not called Validate, because kong would call that by itself, before the command has
// checked its own flags.
func (b *Replicas) Check() error {
	if b.Nodes != 1 && b.Nodes != 3 && b.Nodes != 5 {
		return fmt.Errorf("--nodes %d: want 1, 3 or 5", b.Nodes)
	}
	return nil
}

// WithEngine opens an engine for this many callers at once, passes it to measure, and closes it.
// The engine has no logger: the reason why it halts is returned as its error.
func (b *Replicas) WithEngine(ctx context.Context, clients int, cfg engine.Config, measure func(*engine.Engine) error) error {
	dir, remove, err := newFolder(b.Dir)
	if err != nil {
		return err
	}
	defer remove()
	cfg.Dir, cfg.Replicas, cfg.LogStore = dir, b.Nodes, engine.LogStore(b.LogStore)
	cfg.MaxInFlight = max(1<<16, 2*clients)
	e, err := engine.Open(ctx, cfg)
	if err != nil {
		return err
	}
	return errors.Join(measure(e), e.Close())
}

// Problems returns the problems that the replicas report.
func Problems(e *engine.Engine) error {
	var errs []error
	for _, s := range e.Status() {
		if s.Problem != "" {
			errs = append(errs, fmt.Errorf("replica %d, group %d: %s", s.Replica, s.Group, s.Problem))
		}
	}
	return errors.Join(errs...)
}

// Profiled calls do, and writes a CPU profile of it if the user wants one.
func (b *Replicas) Profiled(do func() error) error {
	stop, err := term.StartProfile(b.CPUProfile)
	if err != nil {
		return err
	}
	return errors.Join(do(), stop())
}

// WriteReport writes a report: v as JSON, or as text with print.
func (b *Replicas) WriteReport(t *term.Term, v any, print func(*term.Term)) error {
	if b.JSON {
		return t.JSON(v)
	}
	print(t)
	return nil
}

// newFolder returns the replicas' folder, and a function that removes it if it is temporary.
// want is a new or empty folder, or "" for a temporary one.
func newFolder(want string) (dir string, remove func(), err error) {
	if want != "" {
		list, err := os.ReadDir(want)
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return "", nil, err
		}
		if len(list) > 0 {
			return "", nil, fmt.Errorf("--dir %s is not empty", want)
		}
		return want, func() {}, nil
	}
	return term.TemporaryFolder("usher-bench-")
}
