package metrics

import (
	"errors"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

type Counts struct {
	Claims []Claims             // by pattern, an engine.Mode: a map would slow down every claim
	routes []prometheus.Counter // the router's choices, by pattern

	// A join is known if its holder was already in the queue.
	fresh, known, refused, failed prometheus.Counter

	admitted   prometheus.Counter
	admissions map[string]prometheus.Counter
}

type Claims struct{ Granted, Unavailable, Refused, Failed prometheus.Counter }

type admissionResult struct {
	name string
	err  error
}

var admissionResults = []admissionResult{
	{"required", inventory.ErrAdmissionRequired}, {"invalid", queue.ErrInvalid}, {"foreign", waitroom.ErrOtherEvent},
	{"expired", waitroom.ErrLapsed}, {"replayed", waitroom.ErrSessionOver}, {"in_use", waitroom.ErrInUse},
}

// NewCounts takes the names of the patterns, by number.
func NewCounts(reg *Registry, patterns []string) (*Counts, error) {
	claims := prometheus.NewCounterVec(prometheus.CounterOpts{
		Namespace: "usher", Name: "claims_total",
		Help: "Claims of seats by pattern and result: granted, unavailable (seats were taken or had changed), refused (otherwise), failed (no quorum, overload, unknown).",
	}, []string{"pattern", "result"})
	routed := prometheus.NewCounterVec(prometheus.CounterOpts{
		Namespace: "usher", Name: "routed_total", Help: "Requests of mode auto by the pattern that the router chose.",
	}, []string{"pattern"})
	joins := prometheus.NewCounterVec(prometheus.CounterOpts{
		Namespace: "usher", Name: "queue_joins_total",
		Help: "Joins of waiting rooms by result: new, known (the holder already had a place), refused (closed, full, malformed), failed (no quorum, overload, unknown).",
	}, []string{"result"})
	shown := prometheus.NewCounterVec(prometheus.CounterOpts{
		Namespace: "usher", Name: "admissions_shown_total",
		Help: "Admission checks by result: granted, required (the request had no admission), invalid, foreign, expired, replayed, in_use, failed.",
	}, []string{"result"})
	if err := reg.Add(claims, routed, joins, shown); err != nil {
		return nil, err
	}

	c := &Counts{
		fresh: joins.WithLabelValues("new"), known: joins.WithLabelValues("known"),
		refused: joins.WithLabelValues("refused"), failed: joins.WithLabelValues("failed"),
		admitted: shown.WithLabelValues("granted"), admissions: map[string]prometheus.Counter{"failed": shown.WithLabelValues("failed")},
	}
	for _, r := range admissionResults {
		c.admissions[r.name] = shown.WithLabelValues(r.name)
	}
	for _, pattern := range patterns {
		by := func(result string) prometheus.Counter { return claims.WithLabelValues(pattern, result) }
		c.Claims = append(c.Claims, Claims{by("granted"), by("unavailable"), by("refused"), by("failed")})
		c.routes = append(c.routes, routed.WithLabelValues(pattern))
	}
	return c, nil
}

// NewAlarms returns the counter of problems that need an operator. It is separate because guard.Guard needs it before Counts exists.
func NewAlarms() prometheus.Counter {
	return prometheus.NewCounter(prometheus.CounterOpts{
		Namespace: "usher", Name: "checkout_alarms_total",
		Help: "Problems that need an operator: failed captures and refunds, checkouts with the wrong payment, and panics in code passed to Usher, such as a payment provider. The log has the details.",
	})
}

func (c *Counts) Route(pattern int) { c.routes[pattern].Inc() }

func (c *Counts) Claim(pattern int, err error) {
	counters := &c.Claims[pattern]
	switch {
	case err == nil:
		counters.Granted.Inc()
	case errors.Is(err, inventory.ErrSeatsUnavailable), errors.Is(err, inventory.ErrVersionConflict):
		counters.Unavailable.Inc()
	case isFailure(err):
		counters.Failed.Inc()
	default:
		counters.Refused.Inc()
	}
}

func isFailure(err error) bool {
	return errors.Is(err, outcome.ErrNoQuorum) || errors.Is(err, outcome.ErrOverload) || outcome.Of(err) == outcome.Unknown
}

// Joins counts n joins with the same result; fresh of them were new.
func (c *Counts) Joins(n, fresh int, err error) {
	switch {
	case err == nil:
		c.fresh.Add(float64(fresh))
		c.known.Add(float64(n - fresh))
	case isFailure(err):
		c.failed.Add(float64(n))
	default:
		c.refused.Add(float64(n))
	}
}

// AdmissionOfClaim counts the admission check of a claim. begins says that the claim was to begin the buyer's session.
func (c *Counts) AdmissionOfClaim(err error, begins bool) {
	switch {
	case err == nil:
		c.Admission(nil)
	case rejectsAdmission(err):
		c.Admission(err)
	case begins && isFailure(err): // the engine failed before it could accept the admission
		c.Admission(err)
	default: // the claim got no seats, but its admission was accepted
		c.Admission(nil)
	}
}

func rejectsAdmission(err error) bool {
	return slices.ContainsFunc(admissionResults, func(r admissionResult) bool { return errors.Is(err, r.err) })
}

func (c *Counts) Admission(err error) {
	if err == nil {
		c.admitted.Inc()
		return
	}
	result := "failed"
	for _, r := range admissionResults {
		if errors.Is(err, r.err) {
			result = r.name
		}
	}
	c.admissions[result].Inc()
}
