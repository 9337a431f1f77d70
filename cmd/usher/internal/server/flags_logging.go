package server

import (
	"io"
	"log/slog"
	"os"
	"slices"
	"strings"

	"github.com/usherhq/usher/raftfsm/telemetry"
)

type LogFlags struct {
	LogLevel  string `enum:"debug,info,warn,error" default:"info" help:"What to log: debug, info, warn or error."`
	LogFormat string `enum:"text,json" default:"text" help:"How to log: text or json."`
}

// Logger returns a logger that throttles repeated errors.
func (f *LogFlags) Logger(w io.Writer) *slog.Logger {
	var level slog.Level
	if err := level.UnmarshalText([]byte(f.LogLevel)); err != nil {
		level = slog.LevelInfo // the flag's enum has no others
	}
	opts := &slog.HandlerOptions{Level: level}
	var h slog.Handler = slog.NewTextHandler(w, opts)
	if f.LogFormat == "json" {
		h = slog.NewJSONHandler(w, opts)
	}
	return telemetry.Throttle(slog.New(h))
}

// LogsJSON reports whether a command line asks for logs as JSON. It reads the arguments before they
// are parsed, so that errors in them are written as JSON too. inFile is the format in the configuration file, as far as it is known.
func LogsJSON(args []string, inFile string) bool {
	commandsThatLog := []string{"serve", "gateway", "protect"}
	if len(args) == 0 || !slices.Contains(commandsThatLog, args[0]) {
		return false
	}

	const flag = "--log-format"
	format, set := os.LookupEnv("USHER_LOG_FORMAT")
	if !set {
		format = inFile
	}
	for i, arg := range args {
		if value, ok := strings.CutPrefix(arg, flag+"="); ok {
			format = value
		} else if arg == flag && i+1 < len(args) {
			format = args[i+1]
		}
	}
	return strings.EqualFold(format, "json")
}
