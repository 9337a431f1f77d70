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

// This file is how a command prints. Its result, called the report, goes to standard output, and notes and errors go to standard
// error. Text from a server may come from buyers, so the methods of Term replace or escape control characters, which could command
// the terminal.

// Term is the input and output of a command. Reports go to Out, everything else to Err.
type Term struct {
	In  io.Reader
	Out *Output
	Err *Output

	LogsJSON bool // the log is JSON, so PrintError must write JSON too

	// ReadEvent fetches an event from the command's server, for its time zone, name and date. It is nil if the command has no
	// server.
	ReadEvent func(id string, into *engine.Event) error
	events    map[string]*engine.Event // the events that ReadEvent has fetched, by id
}

// NewTerm returns a Term that uses these streams.
func NewTerm(in io.Reader, out, err io.Writer) *Term {
	return &Term{In: in, Out: newOutput(out), Err: newOutput(err), events: map[string]*engine.Event{}}
}

// Output remembers its first write error, so that callers need not check each write. main's run checks it at the end.
type Output struct {
	mu       sync.Mutex
	w        io.Writer
	terminal bool  // w is a terminal, and not a file or a pipe
	Err      error // the first write error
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

// Line writes a line to the report. Its arguments may have untrusted text.
func (t *Term) Line(format string, args ...any) {
	t.Printf("%s\n", OnScreen(fmt.Sprintf(format, args...)))
}

// Notef writes a line to the error output. Its arguments may have untrusted text.
func (t *Term) Notef(format string, args ...any) {
	fmt.Fprintf(t.Err, "usher: %s\n", OnScreen(fmt.Sprintf(format, args...)))
}

// Warn prints the warnings of a response.
func (t *Term) Warn(warnings []chart.Problem) {
	for _, w := range warnings {
		t.Notef("warning: %s", w)
	}
}

// Field prints an indented line with a name and a value, unless the value is empty.
func (t *Term) Field(name, value string) {
	if value != "" {
		t.Line("  %-10s %s", name, value)
	}
}

// JSONFlag is the flag --json.
type JSONFlag struct {
	JSON bool `name:"json" help:"Print the result as one line of JSON."`
}

// WantsJSON reports whether the flag is set.
func (f JSONFlag) WantsJSON() bool { return f.JSON }

// RawJSON writes a server's JSON as the report, on one line.
func (t *Term) RawJSON(raw json.RawMessage) error {
	var line bytes.Buffer
	if err := json.Compact(&line, raw); err != nil {
		return err
	}
	line.WriteByte('\n')
	return t.copyJSON(&line)
}

// JSON writes v as the report, on one line.
func (t *Term) JSON(v any) error {
	raw, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return t.RawJSON(raw)
}

// PrintError writes an error on one line, as text or as JSON like the log.
func (t *Term) PrintError(err error) {
	// Join the lines, and remove the prefix "usher: " from each wrapped error, since the output gets that prefix once.
	var pieces []string
	for line := range strings.Lines(err.Error()) { // joined errors have a line each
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
