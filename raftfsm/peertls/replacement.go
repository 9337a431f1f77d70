package peertls

import (
	"strconv"
	"strings"
)

// A node whose data was lost comes back as a new member of the cluster, under its old name with a numeric suffix:
// usher-0 as usher-0.2, after a second loss as usher-0.3. Its certificate stays the one for usher-0.

// FirstReplacement is the number of a node's first replacement.
const FirstReplacement = 2

// Replacement returns the id of a node's n-th member, for n from FirstReplacement on.
func Replacement(nodeID string, n int) string { return nodeID + "." + strconv.Itoa(n) }

// ReplacementNumber returns n if member is Replacement(nodeID, n), and 0 for every other id.
func ReplacementNumber(member, nodeID string) int {
	digits, ok := strings.CutPrefix(member, nodeID+".")
	if !ok {
		return 0
	}
	n, err := strconv.Atoi(digits)
	if err != nil || n < FirstReplacement || strconv.Itoa(n) != digits {
		return 0
	}
	return n
}

// coversMember reports whether a certificate that names a node is valid for a member: for the node itself and
// for its replacements.
func coversMember(nodeID, member string) bool {
	return nodeID != "" && (nodeID == member || ReplacementNumber(member, nodeID) > 0)
}
