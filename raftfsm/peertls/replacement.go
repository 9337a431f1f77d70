package peertls

import (
	"strconv"
	"strings"
)

// FirstReplacement is the number of a node's first replacement.
const FirstReplacement = 2

// Replacement returns the id of a node's n-th member, for n from FirstReplacement on. A node whose data was lost comes back as a
// new member, usher-0 as usher-0.2, and keeps its certificate.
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

func coversMember(nodeID, member string) bool {
	return nodeID != "" && (nodeID == member || ReplacementNumber(member, nodeID) > 0)
}
