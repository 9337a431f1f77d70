package crowd

import (
	"cmp"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/tools/bench"
	"github.com/usherhq/usher/engine/access"
)

type step int

const (
	stepBegin step = iota // replace the people with those of Plan
	stepDial              // open the connections for the next step over HTTP
	stepJoin
	stepConnect         // the first Plan.Connected open a websocket, and subscribe to their tickets
	stepFollowTopics    // open and future websockets also subscribe to the settings and their holder
	stepAwaitDraw       // wait until the connected people know their drawn positions
	stepAwaitLine       // wait until the progress document shows the draw
	stepFetchPositions  // unconnected people fetch their positions, as the page does
	stepFetchTickets    // unconnected people fetch their positions by queue ticket
	stepApproach        // wait until the unconnected people whose turn is near have connected
	stepPoll            // fetch the progress document N times
	stepKeepPolling     // from now on, fetch it N times a second
	stepAwaitBuyers     // wait until the first N in line have paid, and stop polling
	stepWatch           // the first N subscribe to the seats
	stepTimeMaps        // about N of the connected report their Arrivals from now on
	stepCompareMaps     // count the first N people's seat maps that do not converge to Map
	stepRecheck         // the first N fetch their positions again
	stepVerifyPositions // a sample of about N people fetch their positions directly from the nodes
	stepEnter           // everybody but the connected opens a connection, and fetches an admission token over it
	stepClaim           // the people of stepEnter each claim a pair of seats
	stepKeepClaiming    // like stepClaim, but N people a second, for Seconds
	stepLeave           // close all connections, and report the Records
	stepReport
)

// order is an instruction to all load processes. Its numbers count the whole crowd, not one process's share.
type order struct {
	Step      step
	Plan      crowdPlan
	N         int // its meaning depends on Step
	Seconds   int
	Map       []byte // for stepCompareMaps: the true seat map, packed
	Websocket bool
}

// crowdPlan describes the crowd at one event. People are numbered from 0, and dealt to the processes in turn.
type crowdPlan struct {
	Process, Processes int
	Servers            []string       // HOST:PORT
	Certificate        []byte         // of the servers, if they have TLS
	Nodes              []string       // HOST:PORT
	Browsing           bool           // people with a websocket never buy
	Shop               access.Created // signs the buyers' tokens
	EventID            string
	Seats              int
	People, Connected  int // all people, and how many of them keep a websocket open
	Callers            int // calls in flight in this process
	bench.RequestsFlag
}

// personRecord is what one person was told.
type personRecord struct {
	No    int
	Drawn int   // the position in the draw
	Moved bool  // a later response had a different drawn position
	Seats []int // granted, by index in the chart
	Paid  bool

	Rechecked bool
	Position  int // at the recheck; 0 if not in line
}

type Counts struct {
	Joins           int64 `json:"joins"`
	Connections     int64 `json:"connections"` // opened by individual people, including reconnections
	Drops           int64 `json:"dropped_connections"`
	PositionFetches int64 `json:"place_fetches"` // over HTTP
	ChunkFetches    int64 `json:"chunk_fetches"` // position fetches that read a chunk of the published draw
	Polls           int64 `json:"polls"`
	QueueFrames     int64 `json:"queue_frames"`
	TopicFrames     int64 `json:"topic_frames"` // of settings and holders
	Snapshots       int64 `json:"snapshots"`
	Deltas          int64 `json:"deltas"`
	MapBytes        int64 `json:"map_bytes"` // of snapshots and deltas
	Offers          int64 `json:"offers"`    // accepted holds that admissions have made
	Claims          int64 `json:"claims"`    // granted
	Conflicts       int64 `json:"conflicts"` // claims for seats that another buyer had
	Bookings        int64 `json:"bookings"`
	Retries         int64 `json:"retries"`    // of calls and of connection attempts
	Bytes           int64 `json:"bytes_sent"` // by the servers, without TCP and IP headers
}

// seatChange is a granted claim: the version of the seat map that it produced, and the node's time.
type seatChange struct {
	Version uint64
	At      time.Time
}

// frameArrival is a frame that took a watcher's map from one version to another.
type frameArrival struct {
	From, To uint64
	At       time.Time
}

// tally is what has happened since the previous order.
type tally struct {
	Counts
	Delays     []time.Duration // from each admission until its holder knew, if the holder was connected before it
	AwayDelays []time.Duration // the same for holders who had to connect first
	Changes    []seatChange
	Arrivals   []frameArrival
	WrongMaps  int
	Records    []personRecord
	Error      string // the first error, if any
}

func (t *tally) Add(o tally) {
	t.Joins += o.Joins
	t.Connections += o.Connections
	t.Drops += o.Drops
	t.PositionFetches += o.PositionFetches
	t.ChunkFetches += o.ChunkFetches
	t.TopicFrames += o.TopicFrames
	t.Polls += o.Polls
	t.QueueFrames += o.QueueFrames
	t.Snapshots += o.Snapshots
	t.Deltas += o.Deltas
	t.MapBytes += o.MapBytes
	t.Offers += o.Offers
	t.Claims += o.Claims
	t.Conflicts += o.Conflicts
	t.Bookings += o.Bookings
	t.Retries += o.Retries
	t.Bytes += o.Bytes
	t.WrongMaps += o.WrongMaps
	t.Delays = append(t.Delays, o.Delays...)
	t.AwayDelays = append(t.AwayDelays, o.AwayDelays...)
	t.Changes = append(t.Changes, o.Changes...)
	t.Arrivals = append(t.Arrivals, o.Arrivals...)
	t.Records = append(t.Records, o.Records...)
	t.Error = cmp.Or(t.Error, o.Error)
}

// recorder collects a tally from many goroutines.
type recorder struct {
	mu       sync.Mutex
	tally    tally
	received atomic.Int64 // bytes
}

func (r *recorder) record(change func(*tally)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(&r.tally)
}

func (r *recorder) fail(err error) {
	if err != nil {
		r.record(func(t *tally) { t.Error = cmp.Or(t.Error, err.Error()) })
	}
}

func (r *recorder) takeTally() (taken tally) {
	r.record(func(t *tally) {
		taken = *t
		*t = tally{}
	})
	taken.Bytes = r.received.Swap(0)
	return taken
}
