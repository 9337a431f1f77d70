package transport

import (
	"cmp"

	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// checkCluster refuses a request that is meant for another cluster.
func (s *Server) checkCluster(r *dispatch.Request) error {
	wanted := request.First(r.Header.Values(link.ClusterHeader))
	if wanted == "" {
		return nil
	}
	own, err := s.ownCluster()
	switch {
	case err != nil || own.Serves(wanted):
		return err
	case own.Isolated:
		return errIsolatedCopy
	}
	return errOtherCluster
}

var (
	errIsolatedCopy = &problem.Problem{Kind: problem.WrongCluster, Detail: "this server is in an isolated copy, and the client wants " +
		"another cluster: remove it from the client's servers. To rehearse, start a client that has only the copy's servers"}
	errOtherCluster = &problem.Problem{Kind: problem.WrongCluster, Detail: "this server is not in the cluster that the client has used " +
		"so far, nor in a restore that replaces it: remove it from the client's servers. If it is the right one, restart the client"}
)

// ownCluster returns a policy of which only the fields about the cluster count.
func (s *Server) ownCluster() (*link.Policy, error) {
	if s.mirrors != nil {
		return s.mirrors.Upstream.Policy(), nil
	}
	if known := s.cluster.Load(); known != nil {
		return known, nil
	}
	if err := s.callers.knowsKeys(); err != nil { // a node that has just joined does not know where its cluster comes from either
		return nil, err
	}
	b := s.pipeline.Backend
	lineage := b.Node.Meet()
	own := &link.Policy{Lineage: &lineage, Name: link.ClusterName(lineage), Isolated: b.Engine.Admin().Isolated()}
	if own.Name != "" { // a cluster may gain names later, but these stay valid
		s.cluster.Store(own)
	}
	return own, nil
}

// nameCluster adds the header that names the cluster to the response to a write, or to a request that asks for it. Other reads go
// without, because caches keep them. s is nil on the operations listener.
func (s *Server) nameCluster(r *dispatch.Request, add func(name, value string)) {
	isAsked := s != nil && r.Header.Values(link.ClusterHeader) != nil
	if !isAsked && isRead(r.Method) {
		return
	}
	name := link.Unnamed
	if isAsked {
		if own, err := s.ownCluster(); err == nil {
			name = cmp.Or(own.Name, name)
		}
	}
	add(link.ClusterHeader, name)
}
