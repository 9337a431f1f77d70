package bootstrap

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// Config says how a node that is not in a cluster finds one.
type Config struct {
	// Join lists the addresses of nodes, this one's included. The list must be the same on every node.
	Join []string
	// Expect is the number of nodes that bootstrap a new cluster. With 0, this node can only join an existing one.
	Expect int
	// ReplaceLost means that if the node's id is registered to another data directory, that directory is assumed lost, and the
	// node joins as a new member.
	ReplaceLost bool
	// Report is called with a description of what the node waits for, whenever that changes. It must not block.
	Report func(string)
}

const askEvery = 500 * time.Millisecond

// Assemble waits until this node is in a cluster, and returns that cluster. The node joins a cluster at one of the listed
// addresses, or bootstraps one with the first Expect addresses in alphabetical order. The caller stores the result in the data
// directory, and then calls SetCluster. These rules prevent a split into two clusters, in whatever order nodes start, stop or
// fail:
//
//   - All bootstrap nodes must respond, and each must report that it is looking for a cluster (Hello.Assembling). A
//     node with data never does: it names its cluster from its first response, and the others join that.
//   - Each bootstrap node computes the same cluster independently: the cluster id is a hash of the initial members and
//     of everything that determines the first log entries.
//   - A bootstrap node that stops before it has stored the cluster is still the same node after a restart. The others
//     either list it as an initial member or are still waiting for it. If its data directory was recreated, it is a
//     different node.
//   - If the addresses still lead to several clusters, the rule in rivals.go decides.
func (p *Port) Assemble(ctx context.Context, cfg Config) (Joined, error) {
	if err := cfg.check(); err != nil {
		return Joined{}, err
	}
	lastReported := ""
	for {
		joined, waitingFor, err := p.assembleOnce(ctx, &cfg)
		if err != nil {
			return Joined{}, err
		}
		if joined != nil {
			return *joined, nil
		}
		if waitingFor != lastReported && cfg.Report != nil {
			cfg.Report(waitingFor)
		}
		lastReported = waitingFor
		if !clock.Sleep(ctx, askEvery) {
			return Joined{}, fmt.Errorf("%w: no cluster yet: %s: %w", outcome.ErrStarting, waitingFor, ctx.Err())
		}
	}
}

func (c *Config) check() error {
	switch {
	case c.Expect == 0 && len(c.Join) == 0:
		return errors.New("usher: a node that does not bootstrap a cluster needs the addresses of one to join")
	case c.Expect < 0 || c.Expect > directory.MaxVoters:
		return fmt.Errorf("usher: cannot bootstrap a cluster with %d nodes: use 1 to %d", c.Expect, directory.MaxVoters)
	case c.Expect > 1 && len(c.Join) < c.Expect:
		return fmt.Errorf("usher: %d nodes should bootstrap the cluster, but the number of addresses in the list is %d", c.Expect, len(c.Join))
	}
	return nil
}

// assembleOnce asks all addresses once. If it returns neither a cluster nor an error, the text says what is missing. The same
// holds for joinCluster, askToJoin and bootstrap.
func (p *Port) assembleOnce(ctx context.Context, cfg *Config) (j *Joined, why string, err error) {
	addrs := slices.Compact(slices.Sorted(slices.Values(cfg.Join)))
	if len(addrs) == 0 {
		return newCluster([]Hello{*p.hello.Load()}), "", nil // check allows an empty list only if Expect is 1
	}

	hellos, errs := p.askAll(ctx, addrs)
	seen := answersOf(addrs, hellos, errs)

	switch existing, why := chooseCluster(seen); {
	case why != "":
		return nil, why, nil
	case existing != nil:
		return p.joinCluster(ctx, existing, seen, cfg.ReplaceLost)
	case cfg.Expect == 0:
		return nil, "no cluster responds at " + strings.Join(addrs, ", "), nil
	case cfg.Expect > len(addrs):
		return nil, "", fmt.Errorf("usher: %d nodes should bootstrap the cluster, but the number of distinct addresses in the list is %d", cfg.Expect, len(addrs))
	}

	if err := checkVersions(seen); err != nil {
		return nil, "", err
	}
	return p.bootstrap(addrs[:cfg.Expect], hellos, errs)
}

// AskEach asks all addresses at once, and returns the responses in the order of addrs.
func (p *Port) AskEach(ctx context.Context, addrs []string) []Answer {
	hellos, errs := p.askAll(ctx, addrs)
	return answersOf(addrs, hellos, errs)
}

func answersOf(addrs []string, hellos []Hello, errs []error) (seen []Answer) {
	for i, h := range hellos {
		if errs[i] == nil {
			seen = append(seen, Answer{addrs[i], h})
		}
	}
	return seen
}

func (p *Port) askAll(ctx context.Context, addrs []string) ([]Hello, []error) {
	hellos := make([]Hello, len(addrs))
	errs := make([]error, len(addrs))
	var wg sync.WaitGroup
	for i, addr := range addrs {
		wg.Go(func() { hellos[i], errs[i] = p.Ask(ctx, addr) })
	}
	wg.Wait()
	return hellos, errs
}

// chooseCluster returns the cluster that outweighs the others, or nil if there is none. A suspended cluster is never chosen. If
// why is not empty, the node must wait.
func chooseCluster(seen []Answer) (best *Rival, why string) {
	all := Rivals(seen)
	suspendedReason := ""
	for _, rival := range all {
		switch {
		case rival.Suspended:
			suspendedReason = fmt.Sprintf("%s is in cluster %s, which is suspended because of another cluster that does not respond", rival.Nodes[0], rival.Cluster)
		case best == nil || rival.outweighs(best) > 0:
			best = rival
			why = ""
		case rival.outweighs(best) == 0:
			why = fmt.Sprintf("%s is in cluster %s, but %s is in cluster %s: stop the wrong one", best.Nodes[0], best.Cluster, rival.Nodes[0], rival.Cluster)
		}
	}
	if best == nil {
		why = suspendedReason
	}
	return best, why
}

func (p *Port) joinCluster(ctx context.Context, cluster *Rival, seen []Answer, replaceLost bool) (j *Joined, why string, err error) {
	if err := checkVersions(cluster.Nodes); err != nil {
		return nil, "", err
	}
	self := p.Self()

	for _, node := range cluster.Nodes {
		if !isAmong(node.Founders, &self) {
			continue
		}
		for _, other := range seen {
			contradicts := other.Cluster != cluster.Cluster && !other.Assembling
			if contradicts && isAmong(node.Founders, &other.Self) {
				return nil, fmt.Sprintf("%s reports that it bootstrapped cluster %s together with %s, which does not confirm this", node, cluster.Cluster, other), nil
			}
		}
		return &node.Joined, "", nil
	}

	return p.askToJoin(ctx, cluster, joinRequest{self, replaceLost})
}

func (p *Port) askToJoin(ctx context.Context, cluster *Rival, request joinRequest) (*Joined, string, error) {
	var reasons []string
	var refusedErr error
	for _, node := range cluster.Nodes {
		joined, why, err := p.joinAt(ctx, node.Addr, request)
		switch {
		case joined != nil:
			return joined, "", nil
		case err == nil:
			reasons = append(reasons, why)
		case !request.ReplaceLost: // the refusal of an ordinary request is final
			return nil, "", err
		case strings.Contains(err.Error(), StillAnswers): // the member to be replaced still responds, so no node will replace it
			return nil, "", err
		default: // another node may be able to replace the member
			refusedErr = err
		}
	}
	if len(reasons) == 0 {
		return nil, "", refusedErr
	}
	return nil, strings.Join(reasons, "; "), nil
}

func isAmong(founders []directory.Member, m *directory.Member) bool {
	return slices.ContainsFunc(founders, func(f directory.Member) bool { return sameNode(&f, m) })
}

func (p *Port) bootstrap(addrs []string, hellos []Hello, errs []error) (*Joined, string, error) {
	mine := p.hello.Load()

	var missing []string
	isBootstrapNode := false
	for i, addr := range addrs {
		if errs[i] != nil {
			missing = append(missing, fmt.Sprintf("%s (%v)", addr, errs[i]))
			continue
		}
		h := &hellos[i]
		isBootstrapNode = isBootstrapNode || sameNode(&h.Self, &mine.Self)
		for k := range i {
			if errs[k] == nil && hellos[k].Self.NodeID == h.Self.NodeID {
				return nil, "", fmt.Errorf("usher: %s and %s are both node %q: each needs an id and an address of its own", addrs[k], addr, h.Self.NodeID)
			}
		}
		if h.Groups != mine.Groups || h.Voters != mine.Voters {
			return nil, "", fmt.Errorf("usher: the nodes have different settings: %s wants %d groups with %d voters each, this node wants %d with %d", addr, h.Groups, h.Voters, mine.Groups, mine.Voters)
		}
		if h.Self.ReadReplica {
			return nil, "", fmt.Errorf("usher: node %q at %s is a read replica and cannot bootstrap a cluster", h.Self.NodeID, addr)
		}
	}
	switch {
	case len(missing) > 0:
		return nil, fmt.Sprintf("waiting for %d of the %d nodes that should bootstrap the cluster: %s", len(missing), len(addrs), strings.Join(missing, "; ")), nil
	case !isBootstrapNode:
		return nil, "waiting for the cluster: this node is not a bootstrap node, and those have not formed the cluster yet", nil
	}
	return newCluster(hellos[:len(addrs)]), "", nil
}

func newCluster(hellos []Hello) *Joined {
	j := &Joined{Groups: hellos[0].Groups, Voters: hellos[0].Voters}
	for i := range hellos {
		m := hellos[i].Self
		m.State = directory.MemberActive
		j.Founders = append(j.Founders, m)
	}
	slices.SortFunc(j.Founders, func(a, b directory.Member) int { return strings.Compare(a.NodeID, b.NodeID) })
	j.Cluster = clusterID(j)
	return j
}

func sameNode(a, b *directory.Member) bool {
	return a.NodeID == b.NodeID && a.Incarnation == b.Incarnation
}

// joinAt returns an error for a refusal. With neither a cluster nor an error, the text says why, and the node should ask again.
func (p *Port) joinAt(ctx context.Context, addr string, request joinRequest) (*Joined, string, error) {
	body, err := json.Marshal(request)
	if err != nil {
		return nil, "", err
	}
	timeout := joinTimeout
	if request.ReplaceLost {
		timeout = replaceTimeout
	}
	callCtx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	_, raw, err := p.calls.CallAddr(callCtx, addr, CallJoin, body)
	if errors.Is(err, directory.ErrNodeWiped) || errors.Is(err, directory.ErrNodeRemoved) {
		return nil, "", fmt.Errorf("node %q: %w", request.NodeID, err)
	}
	if err != nil {
		return nil, fmt.Sprintf("the cluster at %s has not admitted this node yet: %v", addr, err), nil
	}
	joined := &Joined{}
	if err := json.Unmarshal(raw, joined); err != nil || joined.Cluster.IsZero() || joined.Groups < 1 {
		return nil, "", fmt.Errorf("usher: %s sent an invalid response to the join request: %v", addr, err)
	}
	joined.Founders = nil // initial members start a group's log; a node that joins later must not
	return joined, "", nil
}

// joinTimeout allows group 0 to commit an entry, possibly after an election.
const joinTimeout = 10 * time.Second

// clusterID hashes everything that determines the first log entries, so nodes whose logs would differ get different clusters.
func clusterID(j *Joined) (id directory.ID128) {
	h := sha256.New()
	fmt.Fprintf(h, "%d groups, %d voters\n", j.Groups, j.Voters)
	for i := range j.Founders {
		m := &j.Founders[i]
		fmt.Fprintf(h, "%q %s %q\n", m.NodeID, m.Incarnation, m.Zone)
	}
	copy(id[:], h.Sum(nil))
	return id
}
