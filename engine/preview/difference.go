package preview

import "encoding/json"

// Difference is a setting that a change would add, remove or replace.
//
// Presales are below "presales". Channels have no values to show: below "channels" and a name, "key" is true for a new key, and
// "seats_added" and "seats_removed" are counts.
type Difference struct {
	Path []string        `json:"path"`           // the JSON names that lead to it, such as "prices" and "Stalls"
	From json.RawMessage `json:"from,omitempty"` // nil: it is added
	To   json.RawMessage `json:"to,omitempty"`   // nil: it is removed
}
