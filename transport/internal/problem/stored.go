package problem

import (
	"encoding/json"
	"maps"
	"strings"

	"github.com/usherhq/usher/internal/errcode"
	"github.com/usherhq/usher/internal/serving"
)

// A route's call may reject a request with a Problem of its own, which the log then stores for the request's other attempts.
func init() { serving.RegisterRejections(new(Problem)) }

type storedProblem struct {
	Kind   Kind
	Detail string
	Extra  map[string]any
}

// GobEncode keeps what clients see. It uses JSON, because gob does not know the types in Extra.
func (p *Problem) GobEncode() ([]byte, error) {
	return json.Marshal(storedProblem{p.Kind, p.Detail, p.Extra})
}

// GobDecode reads what GobEncode has written.
func (p *Problem) GobDecode(data []byte) error {
	var stored storedProblem
	err := json.Unmarshal(data, &stored)
	*p = Problem{Kind: stored.Kind, Detail: stored.Detail, Extra: stored.Extra}
	return err
}

// asRemembered returns a copy of p which says that the log has stored err.
func (p *Problem) asRemembered(err error) *Problem {
	marked := *p
	marked.Extra = map[string]any{"remembered": true}
	maps.Copy(marked.Extra, p.Extra)
	if strings.HasSuffix(err.Error(), errcode.TryAnew) {
		marked.Detail = strings.TrimSuffix(p.Detail, errcode.TryAnew) + errcode.TryAnew
	}
	return &marked
}

// IsPartial implements errcode.Partial.
func (p *Problem) IsPartial() bool { return p.Partial }
