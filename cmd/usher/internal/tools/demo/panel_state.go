package demo

import (
	"github.com/usherhq/usher/cmd/usher/internal/tools/demo/cluster"
	"github.com/usherhq/usher/cmd/usher/internal/tools/demo/rush"
)

// transport/console/app/src/demo/state.ts has the same types for the browser.

// panelState is the response of GET /demo/state, and of every control.
type panelState struct {
	EventID string     `json:"event_id"`
	Seats   rush.Seats `json:"seats"`
	// Quorum is false while fewer than two nodes are up, so that nothing can be sold.
	Quorum bool        `json:"quorum"`
	Nodes  []nodeState `json:"nodes"`
	// Samples are those after the request's parameter since, oldest first.
	Samples []measurement `json:"samples"`
	// Rush is nil before the first rush, and after a reset.
	Rush *rush.State `json:"rush"`
	// Earlier holds the last sold-out rushes with and without a waiting room. It never includes Rush.
	Earlier []rush.State `json:"earlier"`
	// Failover is nil until a leader has been stopped or cut off, and after the loss of the majority.
	Failover *failover `json:"failover"`
	// Audit is the latest audit of Rush, or nil.
	Audit *rush.Audit `json:"audit"`
}

type nodeState struct {
	ID    string        `json:"id"`
	State cluster.State `json:"state"`
	Leads bool          `json:"leads"`
	// Applied is the index of the last log entry that the node has applied. A stopped node keeps its last value.
	Applied uint64 `json:"applied"`
}

// measurement is one sample of the plots, which covers sampleEvery.
type measurement struct {
	At int64 `json:"at"` // Unix time in milliseconds
	// Granted and Refused are the simulated buyers' claims per second.
	Granted float64 `json:"granted"`
	Refused float64 `json:"refused"`
	// P50 and P99 are the latencies of those claims in milliseconds, including retries. They are nil if no claim got a response.
	P50    *float64 `json:"p50_ms"`
	P99    *float64 `json:"p99_ms"`
	InLine int      `json:"in_line"`
	Inside int      `json:"inside"` // people who may claim seats
	// Behind is how many log entries each node lags behind the most advanced node, in the order of Nodes.
	Behind []uint64 `json:"behind"`
}

// failover describes the latest loss of the leader of the event's group.
type failover struct {
	Node string `json:"node"` // the leader that was lost
	At   int64  `json:"at"`   // Unix time in milliseconds
	// Leader is the first node that has committed a write since, which is Node if it came back in time. It is empty until then.
	Leader string `json:"leader"`
	// Seconds is the time until that write. It is nil unless Leader is another node.
	Seconds *float64 `json:"seconds"`
}

func (c *controls) state(since int64) panelState {
	event, samples := c.meter.read(since)
	nodes := c.cluster.Status(event.group)
	s := panelState{EventID: event.eventID, Quorum: cluster.HasQuorum(nodes), Samples: samples}
	for _, n := range nodes {
		s.Nodes = append(s.Nodes, nodeState{ID: n.ID, State: n.State, Leads: n.Leads && s.Quorum, Applied: n.Replica.Applied})
	}
	if event.rush != nil {
		s.Rush = new(event.rush.State())
	}
	// Count the seats after reading the rush's state. In the other order, the panel could show a sold-out rush with seats left.
	s.Seats = c.meter.countSeats(event)

	c.mu.Lock()
	defer c.mu.Unlock()
	s.Earlier = append([]rush.State{}, c.earlier...)
	s.Failover = c.failover
	s.Audit = c.audited
	return s
}
