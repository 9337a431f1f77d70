package server

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport"
)

const endsSoon = 14 * 24 * time.Hour

func checkSomeKey(f *nodeFacts) transport.Finding {
	const id = "keys"
	makeOne := f.makeAdmin()
	switch {
	case f.Unknown[id] != nil:
		return cannotTell(id, fmt.Sprintf("The keys could not be read: %v", f.Unknown[id]), "")
	case len(f.Keys) == 0 && f.Public && !f.TrustCallers:
		return mustDo(id, "There is no key yet, so the node serves only health checks.", makeOne)
	case len(f.Keys) == 0 && !f.TrustCallers:
		return mustDo(id, "There is no key, so every caller on this machine may do everything.", makeOne)
	case len(f.Keys) == 0:
		return mustDo(id, "There is no key, so every caller may do everything.", makeOne)
	case len(f.active()) == 0:
		return mustDo(id, "All keys are expired or revoked, so no shop can sell.", makeOne)
	}
	return checkPassed(id, fmt.Sprintf("Callers need a key: %s.", namedKeys(f.active())))
}

func (f *nodeFacts) makeAdmin() string {
	return "usher key create --name ops --role admin --expires " + f.Now.AddDate(1, 0, 0).Format(time.DateOnly)
}

func checkAdminKey(f *nodeFacts) transport.Finding {
	const id = "admin_key"
	active := f.active()
	if len(active) == 0 {
		return noFinding // checkSomeKey reports that
	}
	if !slices.ContainsFunc(active, func(k access.Key) bool { return k.Role == access.Admin }) {
		return shouldDo(id, "There is no admin key, so keys, backups and the audit log are available only on this machine.", f.makeAdmin())
	}
	return checkPassed(id, "There is an admin key.")
}

func checkTrustedCallers(f *nodeFacts) transport.Finding {
	const id, off = "trust_callers", "Start the node without --trust-callers"
	switch {
	case !f.TrustCallers:
		return checkPassed(id, "--trust-callers is off.")
	case len(f.Keys) == 0:
		return mustDo(id, "--trust-callers is on: callers without a key may do everything, even once there are keys.", off+" when the shop sends its key.")
	case f.Keyless > 0:
		return mustDo(id, fmt.Sprintf("--trust-callers is on: callers without a key may do everything. %s without a key came to this node since %s.", cli.Counted(f.Keyless, "call"), when(f.Started)), "Issue keys to the remaining callers. "+off+" once this number stops growing.")
	}
	return mustDo(id, fmt.Sprintf("--trust-callers is on: callers without a key may do everything. None came to this node since %s.", when(f.Started)), off+".")
}

func checkEndingKeys(f *nodeFacts) transport.Finding {
	const id = "ending_keys"
	active := f.active()
	if len(active) == 0 {
		return noFinding
	}
	var ending []access.Key
	for _, key := range active {
		expiresSoon := !key.ExpiresAt.IsZero() && key.ExpiresAt.Sub(f.Now) <= endsSoon
		if expiresSoon && !hasReplacement(key, active) {
			ending = append(ending, key)
		}
	}
	if len(ending) > 0 {
		key := ending[0]
		return shouldDo(id, fmt.Sprintf("These keys expire within 14 days, and have no replacement of the same name: %s.", namedKeys(ending)),
			fmt.Sprintf("usher key create --name %q --role %s --expires %s, with the same --venue, and deploy it wherever the old one is used", key.Name, key.Role, key.ExpiresAt.AddDate(1, 0, 0).Format(time.DateOnly)))
	}
	return checkPassed(id, "No key expires within 14 days without a replacement.")
}

func hasReplacement(key access.Key, active []access.Key) bool {
	return slices.ContainsFunc(active, func(other access.Key) bool {
		samePurpose := other.Name == key.Name && other.Role == key.Role
		lastsLonger := other.ExpiresAt.IsZero() || other.ExpiresAt.After(key.ExpiresAt)
		return samePurpose && lastsLonger
	})
}

func checkEndlessKeys(f *nodeFacts) transport.Finding {
	const id = "endless_keys"
	active := f.active()
	if len(active) == 0 {
		return noFinding
	}
	endless := slices.DeleteFunc(active, func(k access.Key) bool { return !k.ExpiresAt.IsZero() })
	if len(endless) > 0 {
		return shouldDo(id, fmt.Sprintf("These keys never expire, so a leaked one would stay valid: %s.", namedKeys(endless)), "Create replacements with --expires, and revoke these once they are unused.")
	}
	return checkPassed(id, "Every key has an expiry date.")
}

const unusedAfter = 7 * 24 * time.Hour

// checkUnusedKeys finds keys that nobody uses. A node knows only of the calls that it has served since its start, so in a cluster
// the result is uncertain.
func checkUnusedKeys(f *nodeFacts) transport.Finding {
	const id = "unused_keys"
	active := f.active()
	if len(active) == 0 {
		return noFinding
	}
	if f.Now.Sub(f.Started) < unusedAfter {
		return cannotTell(id, "Unused keys can be detected once the node has run for a week.", "")
	}
	unused := slices.DeleteFunc(active, func(k access.Key) bool {
		return !k.LastUsedAt.IsZero() || f.Now.Sub(k.CreatedAt) < unusedAfter
	})
	switch {
	case len(unused) == 0:
		return checkPassed(id, "Every key was used on this node.")
	case f.Cluster == nil || len(f.Cluster.Nodes) > 1:
		return cannotTell(id, fmt.Sprintf("Keys were not used on this node since %s, but may have been on others: %s.", when(f.Started), namedKeys(unused)), "Ask the other nodes. usher key revoke "+unused[0].KeyID)
	}
	return shouldDo(id, fmt.Sprintf("Keys were not used since %s: %s.", when(f.Started), namedKeys(unused)), "usher key revoke "+unused[0].KeyID)
}

func (f *nodeFacts) active() (all []access.Key) {
	for _, k := range f.Keys {
		if k.Status == access.Active {
			all = append(all, k)
		}
	}
	return all
}

const maxNamedKeys = 5

func namedKeys(keys []access.Key) string {
	var names []string
	for _, k := range keys {
		names = append(names, fmt.Sprintf("%s (%s)", k.Name, k.Role))
	}
	if more := len(names) - maxNamedKeys; more > 0 {
		names = append(names[:maxNamedKeys], fmt.Sprintf("%d more", more))
	}
	return strings.Join(names, ", ")
}

func when(t time.Time) string { return engine.FormatTime(t.UTC().Truncate(time.Minute)) }
