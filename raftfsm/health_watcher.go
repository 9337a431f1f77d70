package raftfsm

import (
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"
)

const (
	// confirmRounds is how many rounds in a row must agree before something is logged. A machine that slept, or has
	// just started, reaches no other node at first.
	confirmRounds = 3
	remindAfter   = 24 * time.Hour
)

// NodeHealth is the health of a node of the cluster, as this node sees it.
type NodeHealth struct {
	NodeID  string    `json:"node_id"`
	Answers bool      `json:"answers"`
	Since   time.Time `json:"since"`             // when it last became reachable or unreachable; no earlier than this process's start
	Problem string    `json:"problem,omitempty"` // why it is unreachable
	// Certificate is as the node last reported it, or nil if it has none.
	Certificate *Certificate `json:"certificate,omitempty"`
}

type healthReport struct {
	Certificate *Certificate `json:"certificate,omitempty"`
	Leads       []int        `json:"leads,omitempty"`
}

type healthResponse struct {
	Report healthReport
	Err    error // non-nil if the node is unreachable
}

// healthWatcher logs each change in the cluster's health once, not once for each group and connection. Only one goroutine may use it.
type healthWatcher struct {
	log              *slog.Logger
	rounds           int
	nodes            map[string]*watchedNode
	leaderlessRounds int                         // rounds in a row in which some group had no leader
	lossLogged       bool                        // the loss of a leader has been logged, and its return has not
	certStates       map[string]CertificateState // of expiring certificates in the last round, by owner
	certsLoggedAt    time.Time
}

type watchedNode struct {
	NodeHealth
	missed int // rounds in a row without a response
}

func newHealthWatcher(log *slog.Logger) *healthWatcher {
	return &healthWatcher{log: log, nodes: map[string]*watchedNode{}}
}

// Update records one round, in which all nodes were asked, and returns their health sorted by id.
func (w *healthWatcher) Update(now time.Time, responses map[string]healthResponse, leaderless []int) []NodeHealth {
	var all []NodeHealth

	maps.DeleteFunc(w.nodes, func(id string, _ *watchedNode) bool {
		_, asked := responses[id]
		return !asked
	})

	w.rounds++
	for _, id := range slices.Sorted(maps.Keys(responses)) {
		n := w.nodes[id]
		if n == nil {
			n = &watchedNode{NodeID: id, Answers: true, Since: now}
			w.nodes[id] = n
		}
		w.updateNode(now, n, responses[id])
		all = append(all, n.NodeHealth)
	}

	// A replica that installs a snapshot hears from no leader even if there is one, so believe any node that says it leads.
	for _, response := range responses {
		isLedByNode := func(group int) bool { return slices.Contains(response.Report.Leads, group) }
		leaderless = slices.DeleteFunc(slices.Clone(leaderless), isLedByNode)
	}
	w.logLeaderless(now, leaderless)

	if w.isConfirmed() {
		w.logCertificates(now, all)
	}
	return all
}

// isConfirmed reports whether every node either responds or has been silent for confirmRounds. It is false in the first rounds,
// which may reach only some nodes.
func (w *healthWatcher) isConfirmed() bool {
	for _, n := range w.nodes {
		if n.missed > 0 && n.missed < confirmRounds {
			return false
		}
	}
	return w.rounds >= confirmRounds
}

func (w *healthWatcher) updateNode(now time.Time, n *watchedNode, response healthResponse) {
	if response.Err != nil {
		n.missed++
		if n.missed == confirmRounds {
			n.Answers = false
			n.Since = now
			n.Problem = response.Err.Error()
			w.log.Warn("usher: a node is unreachable", "peer", n.NodeID, "since", stamp(now), "err", response.Err)
		}
		return
	}
	if !n.Answers {
		w.log.Info("usher: a node is reachable again", "peer", n.NodeID, "after", now.Sub(n.Since).Round(time.Second))
		n.Answers = true
		n.Since = now
		n.Problem = ""
	}
	n.missed = 0
	n.Certificate = response.Report.Certificate
}

// stamp formats a time for a log attribute, which keeps telemetry.Throttle from suppressing a new occurrence as a repeat.
func stamp(now time.Time) string { return now.UTC().Format(time.RFC3339) }

func (w *healthWatcher) logLeaderless(now time.Time, leaderless []int) {
	w.leaderlessRounds++
	if len(leaderless) == 0 {
		w.leaderlessRounds = 0
	}
	switch {
	case w.leaderlessRounds >= confirmRounds && !w.lossLogged:
		w.lossLogged = true
		w.log.Error("usher: groups have no leader: nothing can be sold for their events", "groups", fmt.Sprint(leaderless), "since", stamp(now))
	case w.leaderlessRounds == 0 && w.lossLogged:
		w.lossLogged = false
		w.log.Info("usher: all groups have a leader again")
	}
}

var certificateSeverity = map[CertificateState]int{CertificateGood: 0, CertificateSoon: 1, CertificateNow: 2, CertificateExpired: 3}

// logCertificates logs at once when a certificate becomes more urgent, and otherwise every remindAfter.
func (w *healthWatcher) logCertificates(now time.Time, all []NodeHealth) {
	certStates := map[string]CertificateState{}
	worst := CertificateGood
	worsened := false
	var list []string
	for _, c := range expiriesOf(all) {
		state := certificateState(c.end, now)
		if state == CertificateGood {
			continue
		}
		certStates[c.owner] = state
		list = append(list, c.owner+": "+stamp(c.end))
		if certificateSeverity[state] > certificateSeverity[w.certStates[c.owner]] {
			worsened = true
		}
		if certificateSeverity[state] > certificateSeverity[worst] {
			worst = state
		}
	}
	w.certStates = certStates

	if len(list) == 0 {
		return
	}
	if loggedRecently := now.Sub(w.certsLoggedAt) < remindAfter; loggedRecently && !worsened {
		return
	}
	w.certsLoggedAt = now

	log := w.log.With("ends", strings.Join(list, ", "))
	switch worst {
	case CertificateSoon:
		log.Warn("usher: peer certificates expire soon: renew them")
	case CertificateNow:
		log.Error("usher: peer certificates expire within two days: renew them")
	default:
		log.Error("usher: peer certificates have expired: a restarted node cannot connect until they are renewed")
	}
}

type certificateExpiry struct {
	owner string
	end   time.Time
}

func expiriesOf(nodes []NodeHealth) (all []certificateExpiry) {
	for _, n := range nodes {
		if c := n.Certificate; c != nil {
			all = append(all, certificateExpiry{n.NodeID, c.NotAfter}, certificateExpiry{"the CA of " + n.NodeID, c.CANotAfter})
		}
	}
	return all
}
