package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime/pprof"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
)

const (
	maxClients  = 1 << 16
	MaxSeats    = 1_000_000 // of an event
	MaxDuration = 10 * time.Minute
	// CallTimeout is how long a call that is in flight at the end of a run may take.
	CallTimeout = 30 * time.Second
)

// engineFlags are the flags of every benchmark. They have json tags because a report embeds its command.
type engineFlags struct {
	Nodes        int    `json:"nodes" default:"${nodes=3}" placeholder:"N" help:"Replicas in this process: 1, 3 or 5."`
	LogStore     string `json:"log_store" enum:"wal,bolt" default:"wal" help:"How the Raft log is stored: wal or bolt."`
	Dir          string `json:"-" placeholder:"DIR" help:"A new or empty data directory on the disk to measure. It is kept. Default: a temporary directory."`
	CPUProfile   string `json:"-" name:"cpuprofile" placeholder:"FILE" help:"Write a CPU profile of the measured time."`
	cli.JSONFlag `json:"-"`
	backupFlags
}

func (f *engineFlags) Setup() string {
	setup := cli.Counted(f.Nodes, "node") + ", log store " + f.LogStore
	if f.BackupTo != "" {
		setup += ", continuous backup"
	}
	return setup
}

// RequestsFlag is for the benchmarks that have a waiting room.
type RequestsFlag struct {
	Requests float64 `json:"requests,omitempty" placeholder:"SHARE" help:"Share of the people who join with a request, so that their admission holds seats: 0 to 1. Default: none."`
}

func (f RequestsFlag) CheckRequests() error { return InRange("--requests", f.Requests, 0, 1) }

// HasRequest spreads the people with a request evenly, by multiples of the golden ratio. It uses no random numbers, so the flag
// changes nothing else about a crowd.
func (f RequestsFlag) HasRequest(person int) bool {
	const goldenRatio = 2654435769 // its fractional part, times 2^32; the overflow of uint32 drops the product's whole part
	return float64(uint32(person)*goldenRatio) < f.Requests*(1<<32)
}

type Report interface {
	Print(*cli.Term)
	// Verdict returns an error if the results show a fault, so that scripts need not read them.
	Verdict() error
}

// runBenchmark measures an engine that allows inFlight concurrent claims, and prints the report. The engine has no logger, so the
// reason for a halt is returned as the error.
func runBenchmark[R Report](ctx context.Context, t *cli.Term, f *engineFlags, inFlight int, cfg engine.Config, measure func(*engine.Engine) (R, error)) error {
	if f.Nodes != 1 && f.Nodes != 3 && f.Nodes != 5 {
		return fmt.Errorf("--nodes %d: want 1, 3 or 5", f.Nodes)
	}

	dir, remove, err := EmptyDir(f.Dir)
	if err != nil {
		return err
	}
	defer remove()
	cfg.Dir = dir
	cfg.Replicas = f.Nodes
	cfg.LogStore = engine.LogStore(f.LogStore)
	cfg.MaxInFlight = max(1<<16, 2*inFlight)
	cfg.Backup, err = f.backup(ctx, dir)
	if err != nil {
		return err
	}
	e, err := engine.Open(ctx, cfg)
	if err != nil {
		return err
	}

	// The results count only if the engine stayed healthy and closes without an error.
	var report R
	err = whileBackingUp(ctx, t, e, func() (err error) {
		report, err = measure(e)
		return err
	})
	if err := errors.Join(err, ctx.Err(), e.Err(), problems(e), e.Close()); err != nil {
		return err
	}
	return Conclude(t, f.JSON, report)
}

// EmptyDir returns the directory of --dir, which is kept, or else a temporary one.
func EmptyDir(flag string) (dir string, remove func(), err error) {
	if files, _ := os.ReadDir(flag); len(files) > 0 { // a directory that cannot be read fails at its first use
		return "", nil, fmt.Errorf("--dir %s is not empty", flag)
	}
	return cli.DirOrTemporary(flag, "usher-bench-")
}

func Conclude(t *cli.Term, asJSON bool, report Report) error {
	if asJSON {
		return errors.Join(t.JSON(report), report.Verdict())
	}
	report.Print(t)
	return report.Verdict()
}

func problems(e *engine.Engine) error {
	var errs []error
	for _, s := range e.Admin().Status() {
		if s.Problem != "" {
			errs = append(errs, fmt.Errorf("replica %d, group %d: %s", s.Replica, s.Group, s.Problem))
		}
	}
	return errors.Join(errs...)
}

func (f *engineFlags) Profiled(do func() error) error { return profiled(f.CPUProfile, do) }

func profiled(path string, do func() error) error {
	if path == "" {
		return do()
	}
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	if err = pprof.StartCPUProfile(file); err == nil {
		err = do()
		pprof.StopCPUProfile()
	}
	return errors.Join(err, file.Close())
}

func InRange[T cmp.Ordered](flag string, value, low, high T) error {
	return Fault(!(value >= low && value <= high), "%s %v: want %v to %v", flag, value, low, high)
}

// Fault returns an error if found is true. Callers list several in cmp.Or.
func Fault(found bool, format string, args ...any) error {
	if found {
		return fmt.Errorf(format, args...)
	}
	return nil
}
