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

// Query reads a query string as [Fields] reads an object. An absent parameter yields a zero value.
type Query struct {
	values url.Values
	err    error
}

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

func (q *Query) Refuse(name, what string) {
	if q.err == nil {
		q.err = problem.BadField(name, what)
	}
}

func (q *Query) Has(name string) bool { return len(q.values[name]) > 0 }

// Text refuses a parameter that is given but empty.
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

func (q *Query) Texts(name string) []string {
	given := q.values[name]
	delete(q.values, name)
	return given
}

// TextOrEmpty accepts an empty parameter, as sent by empty search boxes and by clients that have no cursor yet.
func (q *Query) TextOrEmpty(name string) string {
	if given := q.values[name]; len(given) == 1 && given[0] == "" {
		delete(q.values, name)
	}
	return q.Text(name)
}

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

func (q *Query) Page() (after string, limit int) {
	return q.TextOrEmpty("after"), int(q.Integer("limit", 1, 1000))
}

func (q *Query) Done() error {
	if q.err != nil || len(q.values) == 0 {
		return q.err
	}
	return problem.BadField(cmp.Or(q.names()[0], `""`), "is not a known parameter")
}

func NoQuery(r *http.Request) error {
	q := ParseQuery(r.URL.RawQuery)
	return q.Done()
}

// Consistency applies ?consistency= to ctx. By default, reads are stale.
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
