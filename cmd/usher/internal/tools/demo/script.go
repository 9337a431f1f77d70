package demo

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/tools/demo/rush"
)

const (
	// With --failover, the leader is killed and restarted when these shares of the seats are sold.
	killAt    = 1.0 / 3
	restartAt = 2.0 / 3
	// auditTimeout bounds the last audit, which also runs after Ctrl-C.
	auditTimeout = 30 * time.Second
)

type rushResult struct {
	People        int     `json:"people"`
	WaitingRoom   bool    `json:"waiting_room"`
	Seats         int     `json:"seats"`
	SeatsSold     int     `json:"seats_sold"`
	SoldOut       bool    `json:"sold_out"`
	SaleSeconds   float64 `json:"sale_seconds"` // from the opening
	ClaimsGranted int64   `json:"claims_granted"`
	ClaimsRefused int64   `json:"claims_refused"`
	P50           float64 `json:"p50_ms"`
	P99           float64 `json:"p99_ms"`
	// FailoverSeconds is 0 if no leader was lost.
	FailoverSeconds float64 `json:"failover_seconds"`
	SoldTwice       int     `json:"sold_twice"`
	SalesLost       int     `json:"sales_lost"`
	ReplicasChecked int     `json:"replicas_checked"`
	DigestsAgree    bool    `json:"digests_agree"`

	verdict error
}

// err returns why the demo must exit with 1 after its report. r may be nil.
func (r *rushResult) err() error {
	if r == nil {
		return nil
	}
	return r.verdict
}

func (d *demo) playRush(ctx context.Context, c *controls) (*rushResult, error) {
	r, err := c.startRush(ctx, !d.cmd.NoWaitingRoom, scriptLobby)
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, r.Stop)()
	if d.cmd.Failover {
		if err := failOver(c, r); err != nil {
			return nil, err
		}
	}
	<-r.Done()
	interrupted := ctx.Err() != nil

	// Every node takes part in the last audit.
	auditing, cancel := context.WithTimeout(d.cluster.Context(), auditTimeout)
	defer cancel()
	if err := d.cluster.RestoreAll(); err != nil {
		return nil, err
	}
	audit, err := c.audit(auditing, r)
	if err != nil {
		return nil, fmt.Errorf("the audit: %w", err)
	}

	result := newRushResult(r, audit, c.lastFailover())
	if state := r.State(); state.Phase == rush.Failed && !interrupted {
		result.verdict = errors.Join(result.verdict, fmt.Errorf("the rush has ended early: %s", state.Problem))
	}
	return result, nil
}

func failOver(c *controls, r *rush.Rush) error {
	if !awaitSold(r, killAt) {
		return nil
	}
	leader, err := c.breakNode(leaderName, stopNode)
	for errors.Is(err, errNoLeader) && cli.Sleep(c.ctx, sampleEvery) { // a machine that stalls causes elections
		leader, err = c.breakNode(leaderName, stopNode)
	}
	if err != nil {
		return err
	}
	awaitSold(r, restartAt)
	return c.restoreNode(leader)
}

// awaitSold returns false if the rush ends first.
func awaitSold(r *rush.Rush, share float64) bool {
	for {
		if seats := r.Seats(); float64(seats.Sold) >= share*float64(seats.Total) {
			return true
		}
		select {
		case <-r.Done():
			return false
		case <-time.After(sampleEvery / 4):
		}
	}
}

func newRushResult(r *rush.Rush, audit *rush.Audit, lost *failover) *rushResult {
	state := r.State()
	seats := r.Seats()
	result := &rushResult{
		People: state.People, WaitingRoom: state.WaitingRoom, Seats: seats.Total, SeatsSold: seats.Sold,
		SoldOut: state.Phase == rush.SoldOut, SaleSeconds: max(state.Seconds, 0),
		ClaimsGranted: state.ClaimsGranted, ClaimsRefused: state.ClaimsRefused, P50: state.P50, P99: state.P99,
		SoldTwice: audit.SoldTwice, SalesLost: audit.SalesLost, ReplicasChecked: audit.Checked(), DigestsAgree: audit.DigestsAgree,
		verdict: audit.Err(),
	}
	if lost != nil && lost.Seconds != nil {
		result.FailoverSeconds = *lost.Seconds
	}
	return result
}
