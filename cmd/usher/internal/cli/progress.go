package cli

import (
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/jedib0t/go-pretty/v6/progress"
	"github.com/jedib0t/go-pretty/v6/text"
)

// Progress is a progress bar on standard error. On a terminal, it is redrawn in place. Otherwise a line is written every few
// seconds.
type Progress struct {
	units   string
	drawer  progress.Progress
	tracker progress.Tracker

	mu    sync.Mutex
	ended chan struct{} // closed after the last drawing; nil before the first Set
}

// Progress returns a bar that counts units, such as "objects". It appears after the first Set. Call End before any other output.
func (t *Term) Progress(units string) *Progress {
	p := &Progress{units: units, tracker: progress.Tracker{AutoStopDisabled: true}}
	p.drawer.SetStyle(progress.Style{
		Chars:      progress.StyleChars{BoxLeft: "[", BoxRight: "]", Finished: "#", Unfinished: " "},
		Visibility: progress.StyleVisibility{Tracker: true},
	})
	p.drawer.SetTrackerLength(32)
	p.drawer.SetOutputWriter(t.Err)
	if !t.Err.terminal {
		p.drawer.SetOutputWriter(&progressLog{out: t.Err})
		p.drawer.SetUpdateFrequency(5 * time.Second)
	}
	return p
}

// Set moves the bar. It is safe for concurrent use.
func (p *Progress) Set(done, total int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	total = max(total, done, 1)
	p.tracker.UpdateTotal(int64(total))
	p.tracker.SetValue(int64(done))
	p.tracker.UpdateMessage(fmt.Sprintf(" %3d %%  %d of %d %s", 100*done/total, done, total, p.units))
	if p.ended == nil {
		p.ended = make(chan struct{})
		p.drawer.AppendTracker(&p.tracker)
		go func() {
			defer close(p.ended)
			p.drawer.Render()
		}()
	}
}

func (p *Progress) End() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for p.ended != nil {
		p.drawer.Stop() // has no effect until Render has begun, so it is repeated
		select {
		case <-p.ended:
			return
		case <-time.After(time.Millisecond):
		}
	}
}

// progressLog writes each drawing of a bar that differs from the last, without the codes that move the cursor.
type progressLog struct {
	out  *Output
	last string
}

func (l *progressLog) Write(drawing []byte) (int, error) {
	line := strings.TrimSpace(text.StripEscape(string(drawing)))
	if line != l.last {
		fmt.Fprintln(l.out, line) // l.out remembers the error
		l.last = line
	}
	return len(drawing), nil
}
