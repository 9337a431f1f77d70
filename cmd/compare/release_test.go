//go:build linux

package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestNoiseIsNoLoss(t *testing.T) {
	for name, c := range map[string]struct {
		ratios []float64
		loss   bool
	}{
		"steady":         {[]float64{1.25, 1.3, 1.2, 1.4, 1.25}, true},
		"one lucky pair": {[]float64{1.25, 0.7, 1.3, 1.4, 1.25}, true},
		"both ways":      {[]float64{1.5, 0.7, 1.3, 0.9, 1.4}, false},
		"two outliers":   {[]float64{1.05, 3, 1.1, 2, 1.02}, false},
		"too few":        {[]float64{2, 2, 2}, false},
	} {
		if isLoss(c.ratios) != c.loss {
			t.Errorf("%s: want %v", name, c.loss)
		}
	}
}

func TestAgainstFailsOnALoss(t *testing.T) {
	usher := func(cpu int) string {
		file := filepath.Join(t.TempDir(), "usher")
		if err := os.WriteFile(file, fmt.Appendf(nil, "#!/bin/sh\necho '{\"wins_per_second\":1,\"cpu_us_per_win\":%d}'\n", cpu), 0o700); err != nil {
			t.Fatal(err)
		}
		return file
	}
	for _, c := range []struct {
		cpu   int
		want  string
		fails bool
	}{
		{6, "| 6 µs | 4 µs | 1.5 ×, a loss |", true},
		{4, "| 4 µs | 1 µs | 4 × |", false}, // only the first binary is judged
		{0, "", true},
	} {
		var out strings.Builder
		f := flags{Rounds: minPairs, Only: []string{"many"}, Usher: usher(c.cpu), Against: []string{usher(4), usher(1)}, Data: "/var/tmp"}
		if err := f.run(t.Context(), &out, io.Discard); (err != nil) != c.fails || !strings.Contains(out.String(), c.want) {
			t.Errorf("%d µs: %v\n%s", c.cpu, err, &out)
		}
	}
}
