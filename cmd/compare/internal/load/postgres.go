//go:build linux

package load

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/usherhq/usher/cmd/internal/process"
)

// postgresSeats is large enough that nearly every claim wins.
const postgresSeats = 500_000

const claimSQL = `\set seat random(1, :seats)
UPDATE seats SET holder = 12, until = now() + interval '10 minutes' WHERE seat = :seat AND (until IS NULL OR until < now());
`

// PostgresClaims runs pgbench against default settings, so each claim is on disk before it is acknowledged. Use at most 90
// clients, because the default limit is 100 connections.
func PostgresClaims(name string, clients int) *Load {
	return &Load{
		Name: name, Programs: []string{"initdb", "postgres", "pg_isready", "psql", "pgbench"},
		measure: func(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error) {
			return postgres(ctx, lab, clients, d)
		},
	}
}

func postgres(ctx context.Context, lab *process.Lab, clients int, d time.Duration) (Figures, error) {
	port, err := startPostgres(ctx, lab)
	if err != nil {
		return Figures{}, err
	}
	connectFlags := postgresFlags(port)
	create := fmt.Sprintf(`CREATE TABLE seats (seat int, holder int, until timestamptz);
			INSERT INTO seats SELECT generate_series(1, %d);
			ALTER TABLE seats ADD PRIMARY KEY (seat);`, postgresSeats)
	for _, sql := range []string{create, "VACUUM ANALYZE seats", "CHECKPOINT"} {
		if _, err := lab.Output(ctx, "psql", append(connectFlags, "-v", "ON_ERROR_STOP=1", "-qc", sql, "postgres")...); err != nil {
			return Figures{}, err
		}
	}
	return pgbench(ctx, lab, connectFlags, clients, d)
}

// startPostgres starts an empty server. Each setting is name=value.
func startPostgres(ctx context.Context, lab *process.Lab, settings ...string) (port int, err error) {
	dir, err := lab.Folder("postgres")
	if err != nil {
		return 0, err
	}
	if _, err := lab.Output(ctx, "initdb", "--no-sync", "--auth", "trust", "--username", "postgres", "--pgdata", dir); err != nil {
		return 0, err
	}
	return runPostgres(ctx, lab, dir, settings)
}

func startStandby(ctx context.Context, lab *process.Lab, primary int, settings []string) error {
	dir, err := lab.Folder("standby")
	if err != nil {
		return err
	}
	args := append(postgresFlags(primary), "--pgdata", dir, "--write-recovery-conf", "--checkpoint", "fast", "--no-sync")
	if _, err := lab.Output(ctx, "pg_basebackup", args...); err != nil {
		return err
	}
	_, err = runPostgres(ctx, lab, dir, settings)
	return err
}

func runPostgres(ctx context.Context, lab *process.Lab, dir string, settings []string) (port int, err error) {
	port, err = lab.Port()
	if err != nil {
		return 0, err
	}
	ready := func(ctx context.Context) error {
		_, err := lab.Output(ctx, "pg_isready", postgresFlags(port)...)
		return err
	}
	args := []string{"-D", dir, "-h", "127.0.0.1", "-p", strconv.Itoa(port), "-k", ""}
	for _, setting := range settings {
		args = append(args, "-c", setting)
	}
	// SIGINT ends it at once, without waiting for clients.
	_, err = lab.Start(ctx, process.Options{Stop: syscall.SIGINT, Ready: ready}, "postgres", args...)
	return port, err
}

func postgresFlags(port int) []string {
	return []string{"-h", "127.0.0.1", "-p", strconv.Itoa(port), "-U", "postgres"}
}

func pgbench(ctx context.Context, lab *process.Lab, connectFlags []string, clients int, d time.Duration) (Figures, error) {
	dir, err := os.MkdirTemp(lab.Dir, "pgbench-")
	if err != nil {
		return Figures{}, err
	}
	script, log := filepath.Join(dir, "claim.sql"), filepath.Join(dir, "log")
	if err := os.WriteFile(script, []byte(claimSQL), 0o644); err != nil {
		return Figures{}, err
	}
	threads := min(clients, 2)
	seconds := max(1, int(d.Seconds()))
	args := append(connectFlags,
		"-n", // no vacuum before the run
		"-M", "prepared", "-f", script, "-D", "seats="+strconv.Itoa(postgresSeats),
		"-c", strconv.Itoa(clients), "-j", strconv.Itoa(threads), "-T", strconv.Itoa(seconds),
		"--log", "--log-prefix", log,
		"postgres", // the database
	)
	out, err := lab.Output(ctx, "pgbench", args...)
	if err != nil {
		return Figures{}, err
	}
	f, err := parsePgbench(out)
	if err != nil {
		return Figures{}, err
	}

	// The report gives only the rate, so the latencies come from the logs.
	logs, err := filepath.Glob(log + ".*") // one for each thread
	if err != nil {
		return Figures{}, err
	}
	var took []time.Duration
	for _, name := range logs {
		lines, err := os.ReadFile(name)
		if err != nil {
			return Figures{}, err
		}
		took, err = pgbenchLog(took, lines)
		if err != nil {
			return Figures{}, err
		}
	}
	f.latencies(took)
	return f, nil
}

var pgbenchTPS = regexp.MustCompile(`(?m)^tps = ([0-9.]+) \(without initial connection time\)$`)

func parsePgbench(out []byte) (Figures, error) {
	found := pgbenchTPS.FindSubmatch(out)
	if found == nil {
		return Figures{}, fmt.Errorf("pgbench, version 14 or later, prints transactions a second; this one printed %q", out)
	}
	if failed := regexp.MustCompile(`(?m)^number of failed transactions: ([1-9].*)$`).FindSubmatch(out); failed != nil {
		return Figures{}, fmt.Errorf("pgbench: %s transactions failed", failed[1])
	}
	rate, err := strconv.ParseFloat(string(found[1]), 64)
	return Figures{PerSecond: rate}, err
}

// pgbenchLog appends the third field of each line, which is a transaction's time in microseconds.
func pgbenchLog(took []time.Duration, log []byte) ([]time.Duration, error) {
	for lines := bufio.NewScanner(bytes.NewReader(log)); lines.Scan(); {
		fields := strings.Fields(lines.Text())
		if len(fields) < 3 {
			return nil, errors.New("the log of pgbench has lines without a time")
		}
		us, err := strconv.ParseInt(fields[2], 10, 64)
		if err != nil {
			return nil, fmt.Errorf("the log of pgbench: %w", err)
		}
		took = append(took, time.Duration(us)*time.Microsecond)
	}
	return took, nil
}
