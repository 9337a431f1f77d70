package load

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/usherhq/usher/cmd/compare/internal/process"
)

// UsherBench is a benchmark of the usher binary. It checks by itself that no seat was sold twice, and that its ledger agrees
// with the seat map at the end, and fails otherwise.
type UsherBench struct {
	// Args are the name of the benchmark and its flags.
	Args []string
	// Timed benchmarks run for --duration. Others run for a number of attempts that Args has.
	Timed bool
	// Part names the part of the report that has the results. "": the whole report.
	Part string
	// Rate names the field with the rate, such as attempts_per_second.
	Rate string
}

// Load returns the measurement.
func (u UsherBench) Load(name string) *Load {
	return &Load{Name: name, Programs: []string{"usher"}, Measure: u.measure}
}

func (u UsherBench) measure(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error) {
	args := append([]string{"bench"}, u.Args...)
	if u.Timed {
		args = append(args, "--duration", d.String())
	}
	out, err := lab.Output(ctx, "usher", append(args, "--json")...)
	if err != nil {
		return Figures{}, err
	}
	return u.parse(out)
}

// parse reads the line of JSON that a benchmark prints.
func (u UsherBench) parse(out []byte) (Figures, error) {
	var report map[string]any
	if err := json.Unmarshal(out, &report); err != nil {
		return Figures{}, fmt.Errorf("usher bench: %w", err)
	}
	if u.Part != "" {
		report, _ = report[u.Part].(map[string]any)
	}
	number := func(name string) float64 { n, _ := report[name].(float64); return n }
	f := Figures{
		PerSecond: number(u.Rate), P50: number("p50_ms"), P99: number("p99_ms"), Bytes: number("bytes_per_ticket"),
		Limit: number("limit_p50_ms"), RateLimit: number("limit_per_second"),
	}
	if f.PerSecond <= 0 {
		return Figures{}, fmt.Errorf("usher bench reports no %s: %s", u.Rate, out)
	}
	return f, nil
}

// UsherMap has clients who get the packed map of an event with so many seats from usher serve: from its API-only listener
// alone, or from the one for everything.
func UsherMap(name string, seats int, apiPort bool) *Load {
	return &Load{
		Name: name, Programs: []string{"usher", "wrk"},
		Measure: func(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error) {
			return usherMap(ctx, lab, seats, apiPort, d)
		},
	}
}

func usherMap(ctx context.Context, lab *process.Lab, seats int, apiPort bool, d time.Duration) (Figures, error) {
	dir, err := lab.Folder("usher")
	if err != nil {
		return Figures{}, err
	}
	port, err := process.Port()
	if err != nil {
		return Figures{}, err
	}
	address := fmt.Sprintf("127.0.0.1:%d", port)
	args := []string{"serve", "--data", dir, "--listen", address, "--admin-listen", "off"}
	from := address
	if apiPort {
		if port, err = process.Port(); err != nil {
			return Figures{}, err
		}
		from = fmt.Sprintf("127.0.0.1:%d", port)
		args = append(args, "--api-listen", from)
	}
	server, err := lab.Start(ctx, syscall.SIGTERM, process.Listening(port), "usher", args...)
	return with(server, err, func() (Figures, error) {
		event, err := createEvent(ctx, lab, "http://"+address, seats)
		if err != nil {
			return Figures{}, err
		}
		return get(ctx, lab, fmt.Sprintf("http://%s/v1/events/%s/seats?format=packed", from, event), packedBytes(seats), d)
	})
}

// createEvent puts an event with so many seats on sale, and returns its id.
func createEvent(ctx context.Context, lab *process.Lab, server string, seats int) (string, error) {
	sheet := bytes.NewBufferString("seat_id,section,row,number,category\n")
	for i := range seats {
		fmt.Fprintf(sheet, "%d,s%d,%d,%d,seat\n", i, i/10_000, i/100%100, i%100)
	}
	file := filepath.Join(lab.Dir, "chart.csv")
	if err := os.WriteFile(file, sheet.Bytes(), 0o644); err != nil {
		return "", err
	}
	if _, err := lab.Output(ctx, "usher", "chart", "import", file, "--chart-id", "arena", "--server", server); err != nil {
		return "", err
	}
	out, err := lab.Output(ctx, "usher", "event", "create", "--chart-id", "arena", "--venue-id", "arena", "--event-date", "2099-05-01", "--json", "--server", server)
	if err != nil {
		return "", err
	}
	var event struct {
		EventID string `json:"event_id"`
	}
	return event.EventID, json.Unmarshal(out, &event)
}
