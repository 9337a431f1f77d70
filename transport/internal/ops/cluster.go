package ops

import (
	"context"
	"net/http"
	"strconv"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/problem"
)

// leadSpreader is an engine that can spread the leadership of its groups over the nodes. Its method is not part of
// Engine, so that older engines of embedders still fit.
type leadSpreader interface {
	SpreadLeads(ctx context.Context) (*engine.LeadSpread, error)
}

// clusterWait is how long a request may wait for a node's groups to move. It ends earlier if the caller hangs up.
const clusterWait = 4 * time.Minute

// clusterRoutes adds the routes for nodes and leaders.
func (o *Ops) clusterRoutes(mux *http.ServeMux) {
	mux.HandleFunc("GET /cluster", o.clusterStatus)
	mux.HandleFunc("POST /cluster/nodes/{node_id}/add", withOperatorHeader(o.clusterNode(o.engine.AddNode)))
	mux.HandleFunc("POST /cluster/nodes/{node_id}/drain", withOperatorHeader(o.clusterNode(o.engine.DrainNode)))
	mux.HandleFunc("POST /cluster/nodes/{node_id}/remove", withOperatorHeader(o.clusterNode(o.engine.RemoveNode)))
	mux.HandleFunc("POST /cluster/transfer", withOperatorHeader(o.clusterTransfer))
	if e, ok := backend.As[leadSpreader](o.engine, o.core); ok {
		mux.HandleFunc("POST /cluster/spread", withOperatorHeader(o.clusterSpread(e)))
	}
}

// OperatorHeader is described at transport.OperatorHeader.
const OperatorHeader = "Usher-Operator"

// CheckHeader returns an error if a request that changes something lacks OperatorHeader.
func CheckHeader(r *http.Request) error {
	if r.Header.Get(OperatorHeader) == "" {
		return &problem.Problem{Kind: problem.BadRequest, Detail: "the header " + OperatorHeader + " is missing: use the usher command, or set it to anything"}
	}
	return nil
}

func withOperatorHeader(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if err := CheckHeader(r); err != nil {
			problem.Of(err).Write(w, "")
			return
		}
		next(w, r)
	}
}

// audited calls do, and keeps in the audit who asked for it, why, and how it ended.
func audited[T any](o *Ops, r *http.Request, reason string, do func() (T, error)) (T, error) {
	ended, err := o.audit(r, reason)
	if err != nil {
		var none T
		return none, err
	}
	done, err := do()
	if err != nil {
		ended(problemOf(err).Status)
		return done, err
	}
	ended(http.StatusOK)
	return done, nil
}

// problemOf returns the answer to an error. It has the text also of internal errors, because operators must repair their cause.
func problemOf(err error) *problem.Problem {
	p := problem.Of(err)
	if p.Code == problem.Internal.Code {
		p = &problem.Problem{Kind: problem.ClusterRefused, Detail: problem.Trimmed(err), Cause: err}
	}
	return p
}

func (o *Ops) writeProblem(w http.ResponseWriter, err error) { problemOf(err).Write(w, "") }

func (o *Ops) clusterStatus(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), 10*time.Second)
	defer cancel()
	v, err := o.engine.ClusterStatus(ctx)
	if err != nil {
		o.writeProblem(w, err)
		return
	}
	_ = answer.JSON(w, http.StatusOK, v) // strings and numbers cannot fail
}

// clusterNode makes a handler that changes a node. The query may have during_sales=true and force=true.
func (o *Ops) clusterNode(change func(context.Context, engine.NodeChange) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		c := engine.NodeChange{NodeID: r.PathValue("node_id")}
		for name, flag := range map[string]*bool{"during_sales": &c.DuringSales, "force": &c.Force} {
			text := r.URL.Query().Get(name)
			if text == "" {
				continue
			}
			v, err := strconv.ParseBool(text)
			if err != nil {
				o.writeProblem(w, &engine.InvalidError{Field: name, Problem: "must be true or false"})
				return
			}
			*flag = v
		}
		ctx, cancel := context.WithTimeout(r.Context(), clusterWait)
		defer cancel()
		if _, err := audited(o, r, "", func() (struct{}, error) { return struct{}{}, change(ctx, c) }); err != nil {
			o.writeProblem(w, err)
			return
		}
		_ = answer.JSON(w, http.StatusOK, map[string]string{"node_id": c.NodeID, "status": "ok"})
	}
}

// clusterTransfer moves the leadership of groups. The query has group=N or from=NODE, and may have to=NODE.
func (o *Ops) clusterTransfer(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	group := -1
	if text := q.Get("group"); text != "" {
		n, err := strconv.Atoi(text)
		if err != nil || n < 0 {
			o.writeProblem(w, &engine.InvalidError{Field: "group", Problem: "must be the number of a group"})
			return
		}
		group = n
	}
	ctx, cancel := context.WithTimeout(r.Context(), 30*time.Second)
	defer cancel()
	moved, err := audited(o, r, "", func() ([]int, error) { return o.engine.TransferLead(ctx, group, q.Get("from"), q.Get("to")) })
	if err != nil {
		o.writeProblem(w, err)
		return
	}
	if moved == nil {
		moved = []int{}
	}
	_ = answer.JSON(w, http.StatusOK, map[string][]int{"groups": moved})
}

// clusterSpread moves the leadership of groups so that all nodes lead equally many.
func (o *Ops) clusterSpread(e leadSpreader) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), clusterWait)
		defer cancel()
		done, err := audited(o, r, "", func() (*engine.LeadSpread, error) { return e.SpreadLeads(ctx) })
		if err != nil {
			o.writeProblem(w, err)
			return
		}
		_ = answer.JSON(w, http.StatusOK, done) // strings and numbers cannot fail
	}
}
