package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

// Term is the input and output of a command. The result, called the report, goes to Out, and everything else to Err. Text from a
// server may come from buyers, so the methods replace or escape control characters, which could command the terminal.
type Term struct {
	In  io.Reader
	Out *Output
	Err *Output

	LogsJSON bool // the log is JSON, so PrintError must write JSON too

	// ReadEvent is nil if the command has no server.
	ReadEvent func(id string, into *engine.Event) error
	events    map[string]*engine.Event
}

func NewTerm(in io.Reader, out, err io.Writer) *Term {
	return &Term{In: in, Out: newOutput(out), Err: newOutput(err), events: map[string]*engine.Event{}}
}

// Output remembers its first write error, so that callers need not check each write. main's run checks it at the end.
type Output struct {
	mu       sync.Mutex
	w        io.Writer
	terminal bool
	Err      error
}

func newOutput(w io.Writer) *Output {
	s := &Output{w: w}
	if f, ok := w.(*os.File); ok {
		info, err := f.Stat()
		s.terminal = err == nil && info.Mode()&os.ModeCharDevice != 0
	}
	return s
}

func (s *Output) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.Err != nil {
		return 0, s.Err
	}
	n, err := s.w.Write(b)
	s.Err = err
	return n, err
}

// Failed reports whether a write has failed. All later output is lost then.
func (s *Output) Failed() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.Err != nil
}

// Printf writes to the report. It replaces control characters other than newlines and tabs.
func (t *Term) Printf(format string, args ...any) {
	fmt.Fprint(t.Out, strings.Map(replaceControl, fmt.Sprintf(format, args...)))
}

// Line writes a line to the report, without any control characters.
func (t *Term) Line(format string, args ...any) {
	t.Printf("%s\n", OnScreen(fmt.Sprintf(format, args...)))
}

func (t *Term) Notef(format string, args ...any) {
	fmt.Fprintf(t.Err, "usher: %s\n", OnScreen(fmt.Sprintf(format, args...)))
}

func (t *Term) Warn(warnings []chart.Problem) {
	for _, w := range warnings {
		t.Notef("warning: %s", w)
	}
}

func (t *Term) Field(name, value string) {
	if value != "" {
		t.Line("  %-10s %s", name, value)
	}
}

type JSONFlag struct {
	JSON bool `name:"json" help:"Print the result as one line of JSON."`
}

func (f JSONFlag) WantsJSON() bool { return f.JSON }

func (t *Term) RawJSON(raw json.RawMessage) error {
	var line bytes.Buffer
	if err := json.Compact(&line, raw); err != nil {
		return err
	}
	line.WriteByte('\n')
	return t.copyJSON(&line)
}

func (t *Term) JSON(v any) error {
	raw, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return t.RawJSON(raw)
}

// PrintError writes an error on one line, as text or as JSON like the log.
func (t *Term) PrintError(err error) {
	// Remove the prefix "usher: " from each wrapped error, since the output gets it once.
	var pieces []string
	for line := range strings.Lines(err.Error()) {
		line = strings.TrimPrefix(strings.TrimSpace(line), "usher: ")
		pieces = append(pieces, strings.ReplaceAll(line, ": usher: ", ": "))
	}
	line := strings.Join(slices.Compact(pieces), "; ")
	if t.LogsJSON {
		slog.New(slog.NewJSONHandler(t.Err, nil)).Error("usher: exiting", "err", line)
		return
	}
	t.Notef("%s", line)
}
