package lines

import (
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/problem"
)

const (
	maxBatch = 1024 // tickets in a PlacesRequest
	// never is a version that no waiting room reaches.
	never = math.MaxUint64
)

// Source is the upstream of a Mirror. It keeps no state about its callers, and is safe for concurrent use. The id of a queue
// ticket is the only credential, as it is for the ticket's holder.
type Source interface {
	// Places reads the places of queue tickets, which may belong to different waiting rooms.
	Places(context.Context, PlacesRequest) (PlacesResponse, error)
	// Progress returns what has happened in a waiting room, without waiting. Errors: engine.ErrUnknownTicket, and read errors.
	Progress(context.Context, ProgressRequest) (ProgressResponse, error)
}

// PlacesRequest names at most 1,024 queue tickets.
type PlacesRequest struct {
	Tickets []string `json:"tickets"`
}

// PlacesResponse has one element for each ticket of the request: nil for an unknown one.
type PlacesResponse struct {
	Places []*Found `json:"places"`
}

// Found is a place, with the values that [engine.LineUpdate] had just before it was read.
type Found struct {
	Place   engine.Place `json:"place"`
	Number  uint32       `json:"number"` // of the ticket in its waiting room
	Line    string       `json:"line"`
	Epoch   string       `json:"epoch"`
	Basis   string       `json:"basis"`
	Version uint64       `json:"version"`
}

// ProgressRequest asks about the waiting room of a queue ticket.
type ProgressRequest struct {
	Ticket string `json:"ticket"`
	Since  uint64 `json:"since"` // a version of the waiting room
}

// ProgressResponse has the progress document, and the numbers of the tickets that have changed.
type ProgressResponse = engine.LineUpdate

// NewSource returns the Source of a node.
func NewSource(b *backend.Backend) Source { return node{b} }

type node struct{ b *backend.Backend }

var errNoCore = fmt.Errorf("%w: to serve waiting rooms through gateways, give Config.Engine a method Unwrap", errors.ErrUnsupported)

func (s node) Places(ctx context.Context, req PlacesRequest) (PlacesResponse, error) {
	if len(req.Tickets) > maxBatch {
		return PlacesResponse{}, problem.BadField("tickets", "has too many elements")
	}
	places, updates := make([]*Found, len(req.Tickets)), map[backend.Line]engine.LineUpdate{}
	for i, ticket := range req.Tickets {
		var err error
		if places[i], err = s.find(ctx, ticket, updates); err != nil && !errors.Is(err, engine.ErrUnknownTicket) {
			return PlacesResponse{}, err
		}
	}
	return PlacesResponse{places}, nil
}

// find reads a place. updates has the state of each waiting room before the first of its places was read.
func (s node) find(ctx context.Context, ticket string, updates map[backend.Line]engine.LineUpdate) (*Found, error) {
	line, n, err := s.b.Line(ctx, ticket)
	if err != nil {
		return nil, err
	}
	u, ok := updates[line]
	if !ok {
		if u, err = s.update(ctx, ticket, never); err != nil {
			return nil, err
		}
		updates[line] = u
	}
	p, err := line.Place(ctx, n)
	if err != nil {
		return nil, err
	}
	return &Found{p, n, u.Line, u.Document.Epoch, u.Basis, u.Version}, nil
}

func (s node) Progress(ctx context.Context, req ProgressRequest) (ProgressResponse, error) {
	// A wrapper of the engine decides whether the ticket counts.
	line, n, err := s.b.Line(ctx, req.Ticket)
	if err == nil {
		_, err = line.Place(ctx, n)
	}
	if err != nil {
		return ProgressResponse{}, err
	}
	return s.update(ctx, req.Ticket, req.Since)
}

func (s node) update(ctx context.Context, ticket string, since uint64) (engine.LineUpdate, error) {
	if s.b.Core == nil {
		return engine.LineUpdate{}, errNoCore
	}
	line, _, err := s.b.Core.Line(ctx, ticket)
	if err != nil {
		return engine.LineUpdate{}, err
	}
	return line.Update(ctx, since)
}
