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

// Counts holds the Prometheus counters for the results of claims, of joins to waiting rooms, and of admission checks. A pattern is
// the way in which a claim gets its seats, an engine.Mode.
type Counts struct {
	Claims []Claims             // by the number of the pattern: a map would slow down every claim
	routes []prometheus.Counter // the patterns that the router chose, indexed in the same way

	// These count joins to waiting rooms. A join is known if its holder was already in the queue.
	fresh, known, refused, failed prometheus.Counter

	// These count the checks of admissions, the permissions to claim that a waiting room gives.
	admitted   prometheus.Counter            // the admission was accepted
	admissions map[string]prometheus.Counter // the other results, by label
}

// Claims counts the claims of one allocation pattern (an engine.Mode) by result.
type Claims struct{ Granted, Unavailable, Refused, Failed prometheus.Counter }

// admissionResult pairs an error that rejects an admission with its label in the metrics.
type admissionResult struct {
	name string
	err  error
}

// admissionResults are the names of the rejections. The other results are granted and failed.
var admissionResults = []admissionResult{
	{"required", inventory.ErrAdmissionRequired}, {"invalid", queue.ErrInvalid}, {"foreign", waitroom.ErrOtherEvent},
	{"expired", waitroom.ErrLapsed}, {"replayed", waitroom.ErrSessionOver}, {"in_use", waitroom.ErrInUse},
}

// NewCounts registers the metrics. patterns are the names of the allocation patterns, by number.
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

	// Look up each combination of labels once, so that counting needs no lookup.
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

// NewAlarms returns the counter of problems that need an operator. It is separate from Counts because it is needed earlier, by the
// guard.Guard that catches panics in the embedding application's code.
func NewAlarms() prometheus.Counter {
	return prometheus.NewCounter(prometheus.CounterOpts{
		Namespace: "usher", Name: "checkout_alarms_total",
		Help: "Problems that need an operator: failed captures and refunds, checkouts with the wrong payment, and panics in code passed to Usher, such as a payment provider. The log has the details.",
	})
}

// Route counts a choice of the router.
func (c *Counts) Route(pattern int) { c.routes[pattern].Inc() }

// Claim counts the result of a claim.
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

// isFailure reports whether an error is the engine's fault, and not a rejection.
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

// AdmissionOfClaim counts the admission check of a claim that ended with err. begins says that the claim was to begin the buyer's
// shopping session.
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

// rejectsAdmission reports whether err is about the admission itself.
func rejectsAdmission(err error) bool {
	return slices.ContainsFunc(admissionResults, func(r admissionResult) bool { return errors.Is(err, r.err) })
}

// Admission counts the result of an admission check.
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
