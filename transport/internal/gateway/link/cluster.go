package link

import (
	"slices"
	"strconv"
	"strings"

	"github.com/usherhq/usher/internal/serving"
)

// ClusterHeader says in a request which cluster may serve it, and in a response which one has. Since every response to a write has it,
// it also tells clients that a response is not a proxy's.
const ClusterHeader = "Usher-Cluster"

// These values of ClusterHeader are not names.
const (
	AnyCluster  = "any"     // in a request, only asks for the name
	LiveCluster = "live"    // in a request, accepts every cluster but an isolated copy
	Unnamed     = "unnamed" // in a response, the request has not asked for the name, or the server has none
)

const (
	shortName = 12 // hexadecimal digits, of the 32 of a lineage's names
	// rootNames is how many names of a restored cluster's oldest ancestor go into its own. A backup may have only one of the two.
	rootNames = 2
)

// ClusterName returns the name that clients keep for a cluster, or "" if it has none. It is as much of the lineage as it takes to
// recognize the cluster and its replacements: the time of its restore, and its own and its ancestor's names, separated by dots.
func ClusterName(l serving.Lineage) string {
	if len(l.Names) == 0 {
		return ""
	}
	parts := []string{strconv.FormatInt(l.At, 10)}
	for _, name := range slices.Concat(l.Names, l.Replaced[:min(len(l.Replaced), rootNames)]) {
		parts = append(parts, name[:min(len(name), shortName)])
	}
	return strings.Join(parts, ".")
}

// Serves reports whether the policy's cluster is the one that a request's ClusterHeader asks for, or has replaced that one. Without a
// lineage, it leaves the decision to the node.
func (p *Policy) Serves(wanted string) bool {
	switch {
	case wanted == p.Name || wanted == AnyCluster || p.Lineage == nil:
		return true
	case wanted == LiveCluster:
		return !p.Isolated
	}
	restoredAt, names, _ := strings.Cut(wanted, ".")
	if at, err := strconv.ParseInt(restoredAt, 10, 64); err != nil || at > p.Lineage.At {
		return false
	}
	isNamed := func(name string) bool { return strings.Contains(names, name[:min(len(name), shortName)]) }
	return slices.ContainsFunc(p.Lineage.Names, isNamed) || slices.ContainsFunc(p.Lineage.Replaced, isNamed)
}
