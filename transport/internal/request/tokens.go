package request

import (
	"maps"
	"slices"
	"strings"
)

// FencingTokens reads either fencing_token, the token of the hold's first event, or fencing_tokens, those of all its events by
// id. The other result is zero.
func (f *Fields) FencingTokens(required bool) (uint64, map[string]uint64) {
	if !f.Has("fencing_tokens") {
		return uint64(f.integer("fencing_token", f.take("fencing_token", required), 1, MaxExact)), nil
	}
	f.Forbid("cannot be used with fencing_tokens", "fencing_token")
	inner := f.Object("fencing_tokens")
	if len(inner.members) == 0 {
		f.Refuse("fencing_tokens", "must name an event")
	}
	tokens := make(map[string]uint64, len(inner.members))
	for _, m := range inner.members {
		tokens[f.keep(m.name)] = uint64(inner.Integer(m.name, 1, MaxExact))
	}
	return 0, tokens
}

func (q *Query) FencingTokens() (uint64, map[string]uint64) {
	token := q.Integer("fencing_token", 1, MaxExact)
	var tokens map[string]uint64
	for _, name := range q.names() {
		inner, ok := strings.CutPrefix(name, "fencing_tokens[")
		eventID, closed := strings.CutSuffix(inner, "]")
		if !ok || !closed || eventID == "" {
			continue // Done refuses it as unknown
		}
		if tokens == nil {
			tokens = map[string]uint64{}
		}
		tokens[eventID] = q.Integer(name, 1, MaxExact)
	}
	if token != 0 && tokens != nil {
		q.Refuse("fencing_token", "cannot be used with fencing_tokens")
	}
	return token, tokens
}

func (q *Query) names() []string {
	return slices.Sorted(maps.Keys(q.values))
}
