package jsonread

import (
	"fmt"
	"strconv"
	"strings"
	"unsafe"
)

// Without these limits, a body of 32 MiB could become gigabytes of empty objects or of problems.
const (
	MaxElements = 2_500_000 // in all lists together
	MaxProblems = 100_000   // the Reader stops at the next one
	maxPath     = 64        // keys and indexes that lead to a value that is read
)

// Problem is an error and its location: a path, "chart" for the whole document, or a line and column for invalid JSON.
type Problem struct{ Where, Problem string }

// Reader reads one chart document. It is not safe for concurrent use.
type Reader struct {
	in       *decoder
	path     []step
	elements int
	problems []Problem
	stopped  bool
	counts   map[string]int
	lastText string
	texts    []string
	numbers  map[string]uint32 // the position of each in texts, from 1
	lenient  bool
}

type step struct {
	key   string
	index int // notInList if the step is a key
}

const notInList = -1

// New returns a Reader of data, which must not change while it is read, or a Problem if data is not one JSON value in UTF-8. A
// lenient Reader skips unknown fields and accepts numbers in quotes.
func New(data []byte, lenient bool) (*Reader, *Problem) {
	text := unsafe.String(unsafe.SliceData(data), len(data)) // megabytes that need no copy, since the Reader clones what it returns
	if bad := new(Checker).Check(text); bad != nil {
		where := lineAndColumn(text, bad.Offset)
		if bad.Syntax == "" {
			return nil, &Problem{where, "is not valid UTF-8"}
		}
		return nil, &Problem{where, "is not valid JSON: " + bad.Syntax + remedy(bad.Syntax)}
	}
	in := new(decoder)
	in.Reset(text)
	return &Reader{in: in, lenient: lenient}, nil
}

func (r *Reader) Problems() []Problem { return r.problems }

func (r *Reader) Note(problem string) {
	switch {
	case r.stopped:
	case len(r.problems) == MaxProblems:
		r.stop("chart", fmt.Sprintf("has more than %d problems; the rest was not read", MaxProblems))
	default:
		r.problems = append(r.problems, Problem{r.Where(), problem})
	}
}

// Stop records an error, and makes all further objects and lists seem empty.
func (r *Reader) Stop(problem string) { r.stop(r.Where(), problem) }

func (r *Reader) stop(where, problem string) {
	if !r.stopped {
		r.problems = append(r.problems, Problem{where, problem})
		r.stopped = true
	}
}

func (r *Reader) Stopped() bool { return r.stopped }

func (r *Reader) Count(what string, limit int) {
	if r.counts == nil {
		r.counts = map[string]int{}
	}
	r.counts[what]++
	if r.counts[what] > limit {
		r.Stop(fmt.Sprintf("is one too many: a chart may have %d %s", limit, what))
	}
}

func (r *Reader) Where() string {
	var path []byte
	for _, s := range r.path {
		if s.index >= 0 {
			path = append(path, '[')
			path = strconv.AppendInt(path, int64(s.index), 10)
			path = append(path, ']')
			continue
		}
		if len(path) > 0 {
			path = append(path, '.')
		}
		if s.key == "" {
			path = append(path, `""`...)
		}
		path = append(path, s.key...)
	}
	if len(path) == 0 {
		return "chart"
	}
	return string(path)
}

// Aside calls read, and then puts the Reader back where it was. It returns the problems that read noted instead of keeping them.
// Only the counters of Count keep what read has added.
func (r *Reader) Aside(read func()) []Problem {
	was := *r
	r.in = r.in.lookAhead()
	r.problems = nil
	read()
	noted := r.problems
	was.counts = r.counts
	*r = was
	return noted
}

func (r *Reader) Has(key string) (found bool) {
	r.eachKey(func(k string) bool { found = k == key; return !found })
	return found
}

// Keys returns at most a thousand keys of the next value, without moving the Reader.
func (r *Reader) Keys() (keys []string) {
	r.eachKey(func(key string) bool { keys = append(keys, key); return len(keys) < 1000 })
	return keys
}

func (r *Reader) eachKey(visit func(key string) bool) {
	if r.in.Peek() != '{' {
		return
	}
	ahead := r.in.lookAhead()
	ahead.Step()
	for ahead.More() && visit(strings.Clone(Unquote(ahead.Value()))) {
		ahead.Value()
	}
}

func remedy(err string) string {
	switch {
	case strings.Contains(err, "'}' at start of string"), strings.Contains(err, "']' at start of value"):
		return ": remove the comma before it"
	case strings.Contains(err, "after object value"), strings.Contains(err, "after array element"):
		return ": is a comma missing before it?"
	case strings.Contains(err, `'\'' at start of`):
		return ": put text in double quotes"
	case strings.Contains(err, "unexpected end"):
		return ": the file is truncated, or a closing bracket is missing"
	}
	return ""
}

// lineAndColumn counts from 1, and columns in bytes.
func lineAndColumn(text string, offset int) string {
	before := text[:max(0, offset)]
	line := 1 + strings.Count(before, "\n")
	column := len(before) - strings.LastIndexByte(before, '\n')
	return fmt.Sprintf("line %d, column %d", line, column)
}
