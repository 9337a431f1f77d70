package directory

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strconv"
)

// A restored cluster and the one that it replaces could sell the same seats, so the replaced one must stop. No single ID names a
// cluster in all of its backups: a single node has no cluster ID, and older backups have no backup ID. So any of several
// [ClusterNames] identifies it. A restore records them in the new cluster's [Ancestry]. Nodes and gateways exchange the public
// side of both, the [Lineage].

// MaxAncestors bounds each list of an Ancestry. A restore adds a few names to a list.
const MaxAncestors = 64

// ClusterNames identify one cluster, or several.
type ClusterNames struct {
	Clusters [][16]byte // cluster IDs, which are public
	Secrets  [][16]byte // only operators can know these: no buyer, shop or gateway
}

// Overlap reports whether n and other have a name in common, and so name the same cluster.
func (n ClusterNames) Overlap(other ClusterNames) bool {
	return overlap(inHex(n.public()), inHex(other.public()))
}

// Ancestry says where a cluster comes from. It is zero for one that was never restored. Its slices are never changed.
type Ancestry struct {
	// Replaced names the cluster whose backup was restored, and those that it had replaced.
	Replaced ClusterNames
	// At is the time of the replacement in unix ms, or 0. Of two clusters that replace the same one, the later replaces the earlier.
	At int64
	// CopyOf lists the public names of the clusters whose data this cluster has without replacing them.
	CopyOf [][16]byte
}

// IsZero reports whether there is nothing to store.
func (a Ancestry) IsZero() bool { return a.At == 0 && len(a.CopyOf) == 0 }

// Replacement returns the ancestry of a cluster that replaces the one with ancestry a and the names own. at is in unix ms.
func (a Ancestry) Replacement(own ClusterNames, at int64) Ancestry {
	replaced := ClusterNames{
		Clusters: joinAncestors(a.Replaced.Clusters, own.Clusters),
		Secrets:  joinAncestors(a.Replaced.Secrets, own.Secrets),
	}
	return Ancestry{Replaced: replaced, At: max(at, a.At+1), CopyOf: a.CopyOf}
}

// Copy returns the ancestry for a copy, such as one for staging, of the cluster with ancestry a and the names own. It has no
// secrets, so neither the copy nor a restore of it can replace the original.
func (a Ancestry) Copy(own ClusterNames) Ancestry {
	return Ancestry{CopyOf: joinAncestors(a.CopyOf, a.Replaced.public(), own.public())}
}

// joinAncestors concatenates lists. Beyond MaxAncestors it keeps the oldest names, which all descendants share, and the newest.
func joinAncestors(lists ...[][16]byte) [][16]byte {
	all := slices.Concat(lists...)
	if len(all) > MaxAncestors {
		all = slices.Delete(all, MaxAncestors/2, len(all)-MaxAncestors/2)
	}
	return all
}

// Lineage is what a cluster tells others about itself. Its names are cluster IDs and hashes of secrets, in hexadecimal.
type Lineage struct {
	Names    []string `json:"names,omitempty"`
	Replaced []string `json:"replaced,omitempty"` // this and the next two are as in Ancestry
	At       int64    `json:"at,omitempty"`
	CopyOf   []string `json:"copy_of,omitempty"`
	// Proofs holds a MAC of At under each secret of the replaced clusters.
	Proofs []string `json:"proofs,omitempty"`
}

// Lineage returns the public lineage of the cluster with ancestry a and the names own.
func (a Ancestry) Lineage(own ClusterNames) Lineage {
	return Lineage{
		Names:    inHex(own.public()),
		Replaced: inHex(a.Replaced.public()),
		At:       a.At,
		CopyOf:   inHex(a.CopyOf),
		Proofs:   a.Replaced.proofs(a.At),
	}
}

// Verifies reports whether another cluster's lineage l is genuine. a and own are this cluster's ancestry and names. l needs a
// proof made with a secret of this cluster, or of one that it replaces. Such a proof takes a backup, so public names are not
// enough to stop a sale.
func (a Ancestry) Verifies(own ClusterNames, l Lineage) bool {
	return overlap(l.Proofs, own.proofs(l.At), a.Replaced.proofs(l.At))
}

// Replaces reports whether l was restored later than o, and replaces o or a cluster that o replaces too. o must then stop selling.
func (l Lineage) Replaces(o Lineage) bool {
	return l.At > o.At && overlap(l.Replaced, o.Names, o.Replaced)
}

// IsCopyOf reports whether l was restored from o, or from a cluster that o replaces, without replacing it.
func (l Lineage) IsCopyOf(o Lineage) bool { return overlap(l.CopyOf, o.Names, o.Replaced) }

// Differs reports whether both clusters have names, and none in common.
func (l Lineage) Differs(o Lineage) bool {
	return len(l.Names) > 0 && len(o.Names) > 0 && !overlap(l.Names, o.Names)
}

// overlap compares names in constant time.
func overlap(names []string, others ...[]string) bool {
	for _, other := range slices.Concat(others...) {
		if slices.ContainsFunc(names, func(name string) bool { return hmac.Equal([]byte(name), []byte(other)) }) {
			return true
		}
	}
	return false
}

func (n ClusterNames) public() [][16]byte { return append(n.macs("name"), n.Clusters...) }

func (n ClusterNames) proofs(at int64) []string {
	return inHex(n.macs("replaced at " + strconv.FormatInt(at, 10)))
}

func (n ClusterNames) macs(text string) (all [][16]byte) {
	for _, secret := range n.Secrets {
		h := hmac.New(sha256.New, secret[:])
		h.Write([]byte(text))
		all = append(all, [16]byte(h.Sum(nil)))
	}
	return all
}

func inHex(names [][16]byte) (all []string) {
	for _, name := range names {
		all = append(all, hex.EncodeToString(name[:]))
	}
	return all
}
