package server

import (
	"context"
	"fmt"
	"io/fs"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/system"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
)

// Secrets reads the secret files that flags name. [Secrets.Watch] polls them, and applies changes without a restart.
type Secrets struct {
	log   *slog.Logger
	every time.Duration
	files []*flagFile
}

// NewSecrets returns a Secrets that logs to log, but never what is in a file.
func NewSecrets(log *slog.Logger) *Secrets { return &Secrets{log: log, every: time.Second} }

// read reads a file, and registers it for Watch, which calls use on later changes.
func (s *Secrets) read(flag, path string, maxSecrets int, use func(lines []string, e *engine.Engine) error) ([]string, error) {
	f := &flagFile{flag: flag, path: path, maxSecrets: maxSecrets, use: use}
	lines, mode, err := f.lines()
	if err != nil {
		return nil, err
	}
	s.warnIfOpen(f, mode)
	if !mode.IsRegular() {
		s.log.Info("usher: a secret comes from a pipe, so it is replaced only by a restart", "flag", flag, "file", path)
		return lines, nil
	}
	f.inUse = lines
	f.last = strings.Join(lines, "\n")
	s.files = append(s.files, f)
	return lines, nil
}

// current reads a file with one secret, and returns a function that gives the secret in use.
func (s *Secrets) current(flag, path string) (func() string, error) {
	var secret atomic.Pointer[string]
	lines, err := s.read(flag, path, 1, func(lines []string, _ *engine.Engine) error {
		secret.Store(&lines[0])
		return nil
	})
	if err != nil {
		return nil, err
	}
	secret.Store(&lines[0])
	return func() string { return *secret.Load() }, nil
}

// warnIfOpen only warns of a file that everybody can read, because containers get their secrets that way.
func (s *Secrets) warnIfOpen(f *flagFile, mode fs.FileMode) {
	if system.AnybodyReads(mode) {
		s.log.Warn("anybody on this machine can read a secret", "flag", f.flag, "file", f.path, "mode", fmt.Sprintf("%04o", mode.Perm()))
	}
}

// Watch brings new content of the files into use until ctx ends. While a file cannot be used, the secrets that were read
// from it before stay in use, and e has a warning.
func (s *Secrets) Watch(ctx context.Context, e *engine.Engine) {
	if len(s.files) == 0 {
		return
	}
	tick := time.NewTicker(s.every)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		for _, f := range s.files {
			s.poll(f, e)
		}
	}
}

// poll reloads a changed file. It acts only once two polls in a row have found the same content, because a file that is edited in
// place is empty or half written for a moment.
func (s *Secrets) poll(f *flagFile, e *engine.Engine) {
	lines, mode, err := f.linesAgain()
	found := strings.Join(lines, "\n")
	if err != nil {
		found = "error: " + err.Error()
	}
	if found != f.last {
		f.last = found
		return
	}
	if err == nil && !slices.Equal(lines, f.inUse) {
		if err = f.use(lines, e); err == nil {
			f.inUse = lines
			s.log.Info("usher: a secret was replaced", "flag", f.flag, "file", f.path, "secrets", len(lines))
			s.warnIfOpen(f, mode)
		}
	}
	s.reportProblem(f, e, err)
}

func (s *Secrets) reportProblem(f *flagFile, e *engine.Engine, err error) {
	problem := ""
	if err != nil {
		problem = err.Error()
	}
	if problem == f.problem {
		return
	}
	f.problem = problem
	if err == nil {
		s.log.Info("usher: a secret file can be used again", "flag", f.flag, "file", f.path)
		serving.Of(e).SetWarning(f.flag+" "+f.path, "")
		return
	}
	s.log.Warn("usher: a secret file cannot be used: the previous secret stays in use. Fix the file, or the node will not restart", "flag", f.flag, "file", f.path, "cause", err)
	serving.Of(e).SetWarning(f.flag+" "+f.path, "A secret file cannot be used. The node keeps the previous secret, but will not restart until this is fixed: "+problem)
}
