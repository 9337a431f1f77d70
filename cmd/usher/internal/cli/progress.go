package cli

import (
	"fmt"
	"strings"
	"sync"
	"time"
)

// Progress is a progress bar on standard error. On a terminal, it is redrawn in place. Otherwise a line is written every few
// seconds.
type Progress struct {
	out   *Output
	units string
	every time.Duration // the shortest interval between two drawings
	live  bool          // out is a terminal

	// mu guards the fields below.
	mu          sync.Mutex
	done, total int
	drawnAt     time.Time
	drawn       string // the text that was drawn last, or "" before the first drawing
}

// Progress returns a bar that counts units, such as "objects". It appears at the first Set. Call End before any other output.
func (t *Term) Progress(units string) *Progress {
	if t.Err.terminal {
		return &Progress{out: t.Err, units: units, every: 100 * time.Millisecond, live: true}
	}
	return &Progress{out: t.Err, units: units, every: 5 * time.Second}
}

// Set moves the bar. It is safe for concurrent use.
func (p *Progress) Set(done, total int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done = done
	p.total = max(total, done, 1)
	if time.Since(p.drawnAt) >= p.every {
		p.draw()
	}
}

// End shows how far the bar has come, and ends its line.
func (p *Progress) End() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.drawn == "" {
		return
	}
	p.draw()
	if p.live {
		fmt.Fprintln(p.out)
	}
}

func (p *Progress) draw() {
	const width = 30
	bar := fmt.Sprintf("[%-*s] %3d %%  %d of %d %s", width, strings.Repeat("#", width*p.done/p.total), 100*p.done/p.total, p.done, p.total, p.units)
	switch {
	case bar == p.drawn:
	case p.live:
		// Return to the start of the line, and pad the bar so that it covers the previous one.
		fmt.Fprintf(p.out, "\r%-*s", len(p.drawn), bar)
	default:
		fmt.Fprintln(p.out, bar)
	}
	p.drawn = bar
	p.drawnAt = time.Now()
}
