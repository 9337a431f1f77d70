package mirror

import (
	"context"
	"errors"
	"math"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/scope"
)

const (
	maxBatch = 1024 // tickets in a PositionsRequest
	// never is a version that no waiting room reaches. An update since this version lists no changes.
	never = math.MaxUint64
	// retryTimeout is how long the tickets that a replica lacks may delay the rest of their batch.
	retryTimeout = 500 * time.Millisecond
	// maxRetries is how many such tickets are retried at once. Concurrent retries share one request from the engine to the leader.
	maxRetries = 256
	// maxAdmissions bounds the tickets that are listed as changed after a gap; see serving.LineUpdate.Gap.
	maxAdmissions = 16 * maxBatch
)

// RoomSource is the upstream of a mirror. It keeps no state about its callers, and is safe for concurrent use. It serves any
// queue ticket that a gateway names, and the gateway decides what its client sees.
type RoomSource interface {
	Positions(context.Context, PositionsRequest) (PositionsResponse, error)
	// Progress returns what has happened in a waiting room, without waiting. Errors: engine.ErrUnknownTicket, and read errors.
	Progress(context.Context, ProgressRequest) (ProgressResponse, error)
}

// PositionsRequest names at most 1,024 queue tickets.
type PositionsRequest struct {
	Tickets []string `json:"tickets"`
	// Holders has, for each ticket or for none, the holder for whom it is read; "" for an operator.
	Holders []string `json:"holders,omitempty"`
	// Local forbids waiting for the leader, so a ticket that is reported as unknown may exist nevertheless.
	Local bool `json:"local,omitempty"`
}

// PositionsResponse holds one element for each ticket of the request: nil for one that is unknown or has failed.
type PositionsResponse struct {
	Positions []*FoundPosition `json:"-"`
	Packed    []byte           `json:"packed,omitempty"` // Positions, as they are sent
	// Foreign has the tickets that do not belong to the request's holders, by their index.
	Foreign map[int]bool `json:"foreign,omitempty"`
	// Failed lists the tickets that could not be read and may well exist, by their index.
	Failed map[int]PositionFailure `json:"failed,omitempty"`
}

// PositionFailure is what clients may know of the error of one ticket.
type PositionFailure struct {
	Kind   problem.Kind `json:"kind"`
	Detail string       `json:"detail"`
}

// at returns the position of ticket i. For an unknown ticket it returns nil and no error.
func (r PositionsResponse) at(i int) (*FoundPosition, error) {
	if f, failed := r.Failed[i]; failed {
		return nil, &problem.Problem{Kind: f.Kind, Detail: f.Detail, Cause: problem.Sentinel(f.Kind.Code)}
	}
	return r.Positions[i], nil
}

// FoundPosition is a ticket's position, with the state that its waiting room had just before the position was read.
type FoundPosition struct {
	Position engine.Place
	Number   uint32 // of the ticket in its waiting room
	Line     string // identifies the waiting room
	Epoch    string
	Basis    string // see origin
	Version  uint64 // the room's version within the epoch
}

type ProgressRequest struct {
	Ticket string `json:"ticket"`
	Since  uint64 `json:"since"`
}

// ProgressResponse holds the progress document, and the numbers of the tickets that have changed. After a gap, it lists the admitted
// tickets instead.
type ProgressResponse = serving.LineUpdate

// NewRoomSource returns the RoomSource of a node. allow is asked before each read of a ticket.
func NewRoomSource(b *backend.Backend, allow func(ctx context.Context, ticket string) error) RoomSource {
	return nodeRooms{b, allow}
}

type nodeRooms struct {
	b     *backend.Backend
	allow func(ctx context.Context, ticket string) error
}

func (s nodeRooms) Positions(ctx context.Context, req PositionsRequest) (PositionsResponse, error) {
	if len(req.Tickets) > maxBatch {
		return PositionsResponse{}, problem.BadField("tickets", "has too many elements")
	}
	if len(req.Holders) > len(req.Tickets) {
		return PositionsResponse{}, problem.BadField("holders", "has more elements than tickets")
	}

	positions, errs := s.findAll(ctx, req.Tickets)
	if !req.Local {
		s.retry(ctx, req.Tickets, positions, errs)
	}
	foreign := s.findForeign(ctx, &req, positions, errs)

	// Report a ticket's own failure with that ticket, so that it does not fail the batch.
	res := PositionsResponse{Positions: positions, Foreign: foreign, Failed: map[int]PositionFailure{}}
	for i, err := range errs {
		if err == nil || errors.Is(err, engine.ErrUnknownTicket) {
			continue
		}
		p := problem.Of(err)
		if p.Kind == problem.Internal || errors.Is(err, engine.ErrClosed) { // the node has failed, not the ticket
			return PositionsResponse{}, err
		}
		res.Failed[i] = PositionFailure{p.Kind, p.Detail}
	}
	res.pack(req.Tickets)
	return res, nil
}

func (s nodeRooms) findAll(ctx context.Context, tickets []string) ([]*FoundPosition, []error) {
	positions := make([]*FoundPosition, len(tickets))
	errs := make([]error, len(tickets))
	local := engine.WithConsistency(ctx, engine.Local)
	updates := map[serving.Line[engine.Place]]serving.LineUpdate{}
	for i, ticket := range tickets {
		positions[i], errs[i] = s.find(local, ticket, updates)
	}
	return positions, errs
}

// findForeign compares the tickets that were found with the request's holders. A ticket for which that fails loses its position.
func (s nodeRooms) findForeign(ctx context.Context, req *PositionsRequest, positions []*FoundPosition, errs []error) map[int]bool {
	foreign := map[int]bool{}
	local := engine.WithConsistency(ctx, engine.Local)
	for i, holder := range req.Holders {
		if positions[i] == nil {
			continue
		}
		isForeign, err := scope.IsForeignTicket(local, s.b, req.Tickets[i], holder)
		if err != nil {
			positions[i] = nil
			errs[i] = err
		}
		if isForeign {
			foreign[i] = true
		}
	}
	return foreign
}

// retry lets the tickets that this replica has rejected wait for the leader: they may be newer than the replica.
func (s nodeRooms) retry(ctx context.Context, tickets []string, positions []*FoundPosition, errs []error) {
	ctx, cancel := context.WithTimeout(ctx, retryTimeout)
	defer cancel()
	var retries errgroup.Group
	retries.SetLimit(maxRetries)
	for i, ticket := range tickets {
		if errs[i] == nil {
			continue
		}
		retries.Go(func() error {
			defer func() { // the relay recovers only its own goroutine
				if v := recover(); v != nil {
					errs[i] = problem.OfPanic(v)
				}
			}()
			positions[i], errs[i] = s.find(ctx, ticket, map[serving.Line[engine.Place]]serving.LineUpdate{})
			return nil
		})
	}
	_ = retries.Wait()
}

// find reads one position. updates caches the state that each waiting room had before the first of its positions was read, so a
// position is never older than the version that it is sent with.
func (s nodeRooms) find(ctx context.Context, ticket string, updates map[serving.Line[engine.Place]]serving.LineUpdate) (*FoundPosition, error) {
	if err := s.allow(ctx, ticket); err != nil {
		return nil, err
	}
	line, number, err := s.b.Line(ctx, ticket)
	if err != nil {
		return nil, err
	}
	roomState, ok := updates[line]
	if !ok {
		roomState, err = s.update(ctx, line, ticket, never)
		if err != nil {
			return nil, err
		}
		updates[line] = roomState
	}
	position, err := line.Place(ctx, number)
	if err != nil {
		return nil, err
	}
	return &FoundPosition{Position: position, Number: number, Line: roomState.Line, Epoch: roomState.Document.Epoch, Basis: roomState.Basis, Version: roomState.Version}, nil
}

func (s nodeRooms) Progress(ctx context.Context, req ProgressRequest) (ProgressResponse, error) {
	if err := s.allow(ctx, req.Ticket); err != nil {
		return ProgressResponse{}, err
	}
	line, _, err := s.b.Line(ctx, req.Ticket)
	if err != nil {
		return ProgressResponse{}, err
	}
	return s.update(ctx, line, req.Ticket, req.Since)
}

func (s nodeRooms) update(ctx context.Context, line serving.Line[engine.Place], ticket string, since uint64) (serving.LineUpdate, error) {
	u, err := s.b.Node.LineUpdate(ctx, ticket, since)
	if err == nil && u.Gap {
		// After a gap, list the admitted tickets. The progress document does not show when the turn has come for tickets without
		// a drawn position.
		err = line.View(func(v serving.LineView) { u.Changed = admissions(v) })
	}
	return u, err
}

// admissions returns up to maxAdmissions admitted tickets. Tickets whose holders have begun to shop come last, since those holders
// already know of their admission.
func admissions(v serving.LineView) (tickets []uint32) {
	collect := func(shopping bool) {
		v.Admitted(func(n uint32, _ int64, started bool) {
			if started == shopping && len(tickets) < maxAdmissions {
				tickets = append(tickets, n)
			}
		})
	}
	const notShoppingYet, alreadyShopping = false, true
	collect(notShoppingYet)
	collect(alreadyShopping)
	return tickets
}
