package link

import (
	"encoding/json"
	"time"

	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/problem"
)

// Query names a request that a gateway makes for itself, and gives the types of its JSON.
type Query[Request, Result any] string

const (
	// GetPolicy is sent first, and then twice a second.
	GetPolicy Query[PolicyRequest, Policy] = "policy"
	// CatchUp returns when the upstream shows every write that any node has acknowledged.
	CatchUp Query[struct{}, struct{}] = "catch-up"
)

type PolicyRequest struct {
	KeyIDs []string // the API keys that its callers use, or that have signed their tokens
	// Restored lists clusters that were restored from a backup. A node stops selling if one of them replaces its own cluster.
	Restored []serving.Lineage `json:",omitempty"`
}

const MaxRestored = 8

// MaxKeyIDs is at least the number of keys in any cluster.
const MaxKeyIDs = 10_000

// Policy is what a gateway must know to treat its callers as a node would.
type Policy struct {
	Trusting bool // callers without a key may do everything
	OwnAuth  bool // an application authenticates callers, by any of their headers

	OnlyLocal    bool `json:",omitempty"` // Trusting holds only for local callers
	LocalSandbox bool `json:",omitempty"` // only local callers may pay with the sandbox

	Origins     map[string][]string // the venues that allow each origin
	InvalidKeys map[string]string   // for each of PolicyRequest.KeyIDs that is no longer valid, the reason

	NotReady string   // why another upstream would be better; "" if this one is healthy
	Path     []string // the ids of the gateways between here and the node, to detect loops

	Lineage  *serving.Lineage `json:",omitempty"` // identifies the cluster and those that it replaces; nil from a gateway that has not reached a node yet
	Replaced bool             `json:",omitempty"` // the node knows that its cluster was replaced
	Isolated bool             `json:",omitempty"` // the cluster is an isolated copy
	Name     string           `json:",omitempty"` // the node's ClusterName; empty from version 19
}

type remoteError struct {
	problem.Kind
	Detail     string
	Extra      map[string]any `json:",omitempty"`
	RetryAfter time.Duration  `json:",omitempty"`
}

// EncodeError returns what clients may know of an error.
func EncodeError(err error) []byte {
	p := problem.Of(err)
	payload, _ := json.Marshal(remoteError{p.Kind, p.Detail, p.Extra, p.RetryAfter}) // if this fails, the peer reports the empty payload as malformed
	return payload
}

// DecodeError returns a problem that wraps the engine's sentinel for its code, so that errors.Is works on a gateway too.
func DecodeError(payload []byte) error {
	var e remoteError
	if json.Unmarshal(payload, &e) != nil || e.Status < 400 || e.Status > 599 {
		return errMalformed
	}
	return &problem.Problem{Kind: e.Kind, Detail: e.Detail, Extra: e.Extra, RetryAfter: e.RetryAfter, Cause: problem.Sentinel(e.Code)}
}
