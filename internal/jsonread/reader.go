package jsonread

import (
	"fmt"
	"strconv"
	"strings"
	"unsafe"
)

// Limits on what one document can make its reader hold. Without them, a body of 32 MiB could become gigabytes of empty objects or of problems.
const (
	MaxElements = 2_500_000 // in all lists together
	MaxProblems = 100_000   // the Reader stops at the next one
	maxPath     = 64        // keys and indexes that lead to a value that is read
)

// Problem is one error and its location: a path ("zones[0].rows[3].seats[2].seat_guid"), "chart" for the whole
// document, or the line and column at which the text is not valid JSON.
type Problem struct{ Where, Problem string }

// Reader reads one chart document, value by value. It does not fail at the first error, but notes each problem with its path and goes
// on. It is not safe for concurrent use.
type Reader struct {
	in       *decoder
	path     []step            // leads to the value being read
	elements int               // how many elements of lists have been read, for MaxElements
	problems []Problem         // noted so far
	stopped  bool              // reading has ended, and all further objects and lists seem empty
	counts   map[string]int    // how often Count was called for each name
	lastText string            // the last string that Shared has read, which is reused if the next is equal
	texts    []string          // the distinct strings that Numbered has read
	numbers  map[string]uint32 // the position of each in texts, from 1
	lenient  bool              // unknown fields and numbers in quotes are accepted
}

// step is one segment of the path to the value being read: a key, or an index in a list.
type step struct {
	key   string
	index int // notInList if the step is a key
}

// notInList is the index of a step that is a key of an object.
const notInList = -1

// New returns a Reader at the start of data, which must not change while it is read. It returns a Problem instead if data is not exactly one
// well-formed JSON value in UTF-8. A lenient Reader skips unknown fields and accepts numbers in quotes; a strict one notes both.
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

// Problems returns the errors noted so far, in document order.
func (r *Reader) Problems() []Problem { return r.problems }

// Note records an error at the value being read.
func (r *Reader) Note(problem string) {
	switch {
	case r.stopped:
	case len(r.problems) == MaxProblems:
		r.stop("chart", fmt.Sprintf("has more than %d problems; the rest was not read", MaxProblems))
	default:
		r.problems = append(r.problems, Problem{r.Where(), problem})
	}
}

// Stop records an error at the value being read, and ends the reading: all further objects and lists seem empty.
func (r *Reader) Stop(problem string) { r.stop(r.Where(), problem) }

func (r *Reader) stop(where, problem string) {
	if !r.stopped {
		r.problems = append(r.problems, Problem{where, problem})
		r.stopped = true
	}
}

// Stopped reports whether the document exceeds a limit, so that only its beginning was read.
func (r *Reader) Stopped() bool { return r.stopped }

// Count adds one to the counter named what, such as "seats", and stops the Reader if the counter exceeds limit.
func (r *Reader) Count(what string, limit int) {
	if r.counts == nil {
		r.counts = map[string]int{}
	}
	r.counts[what]++
	if r.counts[what] > limit {
		r.Stop(fmt.Sprintf("is one too many: a chart may have %d %s", limit, what))
	}
}

// Where returns the path to the value being read, or "chart" for the document itself.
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

// Aside lets a caller look ahead, or try to read a value without committing to the result. It calls read, and then puts the Reader
// back where it was. The problems that read noted are returned; the Reader neither keeps them nor stops because of them. Only the
// counters of Count keep what read has added.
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

// Has reports whether the next value is an object with this key.
func (r *Reader) Has(key string) (found bool) {
	r.eachKey(func(k string) bool { found = k == key; return !found })
	return found
}

// Keys returns the first thousand keys of the next value, or none if it is not an object.
func (r *Reader) Keys() (keys []string) {
	r.eachKey(func(key string) bool { keys = append(keys, key); return len(keys) < 1000 })
	return keys
}

// eachKey calls visit with each key of the next value until visit returns false. It does not move the Reader.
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

// remedy returns advice for common errors in hand-written JSON, chosen by the text of jsontext's error.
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

// lineAndColumn returns the position of a byte. Lines and columns count from 1, columns in bytes.
func lineAndColumn(text string, offset int) string {
	before := text[:max(0, offset)]
	line := 1 + strings.Count(before, "\n")
	column := len(before) - strings.LastIndexByte(before, '\n')
	return fmt.Sprintf("line %d, column %d", line, column)
}
