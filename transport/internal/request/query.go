package request

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/problem"
)

// Query reads a query string, each parameter by name and once. Done returns the first error. A parameter given twice,
// or one that nothing has read, is an error.
type Query struct {
	values url.Values
	err    error
}

// ParseQuery parses a query string.
func ParseQuery(raw string) Query {
	if raw == "" {
		return Query{}
	}
	values, err := url.ParseQuery(raw)
	if err != nil {
		return Query{err: problem.BadField("query", "is malformed")}
	}
	return Query{values: values}
}

// Refuse records an error in a parameter, unless there is an earlier error.
func (q *Query) Refuse(name, what string) {
	if q.err == nil {
		q.err = problem.BadField(name, what)
	}
}

// Has reports whether a parameter is given and has not been read.
func (q *Query) Has(name string) bool { return len(q.values[name]) > 0 }

// Text returns a parameter, "" if it is not given. If given, it must not be empty.
func (q *Query) Text(name string) string {
	given, ok := q.values[name]
	delete(q.values, name)
	switch {
	case !ok:
		return ""
	case len(given) > 1:
		q.Refuse(name, "is given twice")
	case given[0] == "":
		q.Refuse(name, "must not be empty")
	}
	return given[0]
}

// Texts returns the values of a parameter that may be given several times.
func (q *Query) Texts(name string) []string {
	given := q.values[name]
	delete(q.values, name)
	return given
}

// TextOrEmpty returns a parameter that may also be given and empty. Empty search boxes send such parameters, as do
// clients that have no position in a list yet.
func (q *Query) TextOrEmpty(name string) string {
	if given := q.values[name]; len(given) == 1 && given[0] == "" {
		delete(q.values, name)
	}
	return q.Text(name)
}

// Flag returns a parameter that is true or false, false if it is not given.
func (q *Query) Flag(name string) bool {
	text := q.Text(name)
	if text == "" {
		return false
	}
	v, err := strconv.ParseBool(text)
	if err != nil {
		q.Refuse(name, "must be true or false")
	}
	return v
}

// Integer returns an integer parameter min ≤ n ≤ max, 0 if it is not given.
func (q *Query) Integer(name string, min, max uint64) uint64 {
	text := q.Text(name)
	if text == "" {
		return 0
	}
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil || n < min || n > max {
		q.Refuse(name, fmt.Sprintf("must be a whole number from %d to %d", min, max))
		return 0
	}
	return n
}

// Page returns the parameters of a paged list: the cursor after, and the limit, 0 if it is not given.
func (q *Query) Page() (after string, limit int) {
	return q.TextOrEmpty("after"), int(q.Integer("limit", 1, 1000))
}

// Done returns the first error, nil if there is none. A parameter that nothing has read is an error.
func (q *Query) Done() error {
	if q.err != nil || len(q.values) == 0 {
		return q.err
	}
	return problem.BadField(cmp.Or(q.names()[0], `""`), "is not a known parameter")
}

// NoQuery returns an error if the request has any query parameter.
func NoQuery(r *http.Request) error {
	q := ParseQuery(r.URL.RawQuery)
	return q.Done()
}

// Consistency returns ctx with the consistency level that ?consistency= names. Without the parameter, reads are stale.
func (q *Query) Consistency(ctx context.Context) (context.Context, engine.Consistency) {
	name := q.Text("consistency")
	if name == "" {
		return ctx, engine.Stale
	}
	level, err := engine.ParseConsistency(name)
	if err != nil {
		q.Refuse("consistency", "must be stale, leader or linearizable")
	}
	return engine.WithConsistency(ctx, level), level
}
