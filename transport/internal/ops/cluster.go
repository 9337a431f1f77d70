package ops

import (
	"cmp"
	"context"
	"net/http"
	"strconv"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/response"
)

// clusterWait is how long a request may wait for a node's groups to move.
const clusterWait = 4 * time.Minute

func (o *Ops) clusterRoutes(mux *Mux) {
	e := o.backend.Engine
	nothing := func(*http.Request) (none dispatch.None, _ error) { return none, nil }
	mux.HandleFunc("GET /cluster", read(o, statusTimeout, nothing, withoutRequest(e.Admin().ClusterStatus)))
	mux.HandleFunc("POST /cluster/nodes/{node_id}/add", o.changeNode(e.Admin().AddNode))
	mux.HandleFunc("POST /cluster/nodes/{node_id}/drain", o.changeNode(e.Admin().DrainNode))
	mux.HandleFunc("POST /cluster/nodes/{node_id}/remove", o.changeNode(e.Admin().RemoveNode))
	mux.HandleFunc("POST /cluster/transfer", o.write(writeTimeout, o.transfer))
	mux.HandleFunc("POST /cluster/spread", o.write(clusterWait, func(_ http.ResponseWriter, r *http.Request) (action, error) {
		return action{do: asIs(operation(o, r, dispatch.None{}, withoutRequest(e.Admin().SpreadLeads)))}, nil
	}))
	mux.HandleFunc("POST /cluster/skip", o.skip(e.Admin().SkipCommand))
}

func withoutRequest[Out any](method step[Out]) func(context.Context, dispatch.None) (Out, error) {
	return func(ctx context.Context, _ dispatch.None) (Out, error) { return method(ctx) }
}

// skip takes its arguments from the query, because the audit log records the URL.
func (o *Ops) skip(skip func(context.Context, engine.SkipRequest) (*engine.SkippedCommand, error)) http.HandlerFunc {
	return o.write(clusterWait, func(_ http.ResponseWriter, r *http.Request) (_ action, err error) {
		number := func(name string, bits int) uint64 {
			n, bad := strconv.ParseUint(r.URL.Query().Get(name), 10, bits)
			if bad != nil && err == nil {
				err = &engine.InvalidError{Field: name, Problem: "must be the number that usher cluster status shows"}
			}
			return n
		}
		target := engine.SkipRequest{Group: int(number("group", 31)), Entry: number("entry", 63), Command: int(number("command", 31))}
		return action{do: asIs(operation(o, r, target, skip))}, err
	})
}

func (o *Ops) changeNode(change func(context.Context, engine.NodeChange) error) http.HandlerFunc {
	return o.write(clusterWait, func(_ http.ResponseWriter, r *http.Request) (_ action, err error) {
		nodeChange := engine.NodeChange{NodeID: r.PathValue("node_id")}
		for name, flag := range map[string]*bool{"during_sales": &nodeChange.DuringSales, "force": &nodeChange.Force} {
			*flag, err = strconv.ParseBool(cmp.Or(r.URL.Query().Get(name), "false"))
			if err != nil {
				return action{}, &engine.InvalidError{Field: name, Problem: "must be true or false"}
			}
		}
		show := func(dispatch.None) any { return map[string]string{"node_id": nodeChange.NodeID, "status": "ok"} }
		return action{do: shownAs(show, operation(o, r, nodeChange, dispatch.WithoutResult(change)))}, nil
	})
}

func (o *Ops) transfer(_ http.ResponseWriter, r *http.Request) (_ action, err error) {
	query := r.URL.Query()
	const noGroup = -1
	group := noGroup
	if text := query.Get("group"); text != "" {
		group, err = strconv.Atoi(text)
		if err != nil || group < 0 {
			return action{}, &engine.InvalidError{Field: "group", Problem: "must be the number of a group"}
		}
	}
	transfer := func(ctx context.Context, group int) ([]int, error) {
		return o.backend.Engine.Admin().TransferLead(ctx, group, query.Get("from"), query.Get("to"))
	}
	show := func(moved []int) any { return map[string][]int{"groups": response.NeverNull(moved)} }
	return action{do: shownAs(show, operation(o, r, group, transfer))}, nil
}
