//go:build linux

package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/usherhq/usher/cmd/compare/internal/load"
)

// results is what --json writes and --from reads.
type results struct {
	Started  time.Time         `json:"started"`
	Machine  string            `json:"machine"`
	Programs map[string]string `json:"programs"`          // versions of the other systems
	Usher    string            `json:"usher,omitempty"`   // its version
	Against  []string          `json:"against,omitempty"` // the other binaries of Usher
	// Rounds is keyed by the name of a load. A load that failed is missing.
	Rounds []map[string]load.Figures `json:"rounds"`
}

func (r *results) write(path string) error {
	data, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(path, append(data, '\n'), 0o644)
}

// readResults joins the rounds of several runs, which must have the same machine and versions.
func readResults(paths []string) (*results, error) {
	var all *results
	for _, path := range paths {
		data, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		var r results
		if err := json.Unmarshal(data, &r); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		if len(r.Rounds) == 0 {
			return nil, errors.New(path + " has no results")
		}
		if all == nil {
			all = &r
		} else if !r.sameConditions(all) {
			return nil, fmt.Errorf("%s and %s are from different machines or versions: report each by itself", paths[0], path)
		} else {
			all.Rounds = append(all.Rounds, r.Rounds...)
		}
	}
	return all, nil
}

func (r *results) sameConditions(other *results) bool {
	return r.Machine == other.Machine && r.Usher == other.Usher &&
		maps.Equal(r.Programs, other.Programs) && slices.Equal(r.Against, other.Against)
}

func thisMachine() string {
	model := "an unknown CPU"
	cpu, _ := os.ReadFile("/proc/cpuinfo")
	for line := range bytes.Lines(cpu) {
		if name, value, _ := strings.Cut(string(line), ":"); strings.TrimSpace(name) == "model name" {
			model = strings.TrimSpace(value)
			break
		}
	}
	var memory unix.Sysinfo_t
	var kernel unix.Utsname
	_ = unix.Sysinfo(&memory)
	_ = unix.Uname(&kernel)
	return fmt.Sprintf("%d cores of %s, %.0f GB, Linux %s", runtime.NumCPU(), model,
		float64(memory.Totalram)*float64(memory.Unit)/1e9, unix.ByteSliceToString(kernel.Release[:]))
}
