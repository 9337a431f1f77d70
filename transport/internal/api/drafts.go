package api

import (
	"encoding/json"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/draft"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/scope"
)

const (
	maxDraft     = draft.MaxDesignBytes + draft.MaxPicturesBytes + 1<<20 // bytes of a body
	draftTimeout = 2 * time.Minute
)

// draftRoutes needs access.Make even for reads, because a draft is not published.
func (a *API) draftRoutes() []Route {
	const path = "/v1/charts/{chart_id}/draft"
	drafts := a.Backend.Office.Drafts()
	return []Route{
		dispatch.Define("GET", "/v1/drafts", access.Make, scope.None, readDraftFilter, drafts.List, dispatch.OK).Costly(),
		dispatch.Define("PUT", path, access.Make, scope.Chart, readDraftSave, drafts.Save, dispatch.OK).Long(),
		dispatch.Define("GET", path, access.Make, scope.Chart, readDraftID, drafts.Get, wholeDraft).Long().Costly(),
		dispatch.Define("DELETE", path, access.Make, scope.Chart, readDraftDeletion, dispatch.WithoutResult(drafts.Delete), dispatch.NoContent),
	}
}

// wholeDraft splices the stored design into the JSON. The encoder would copy it twice, and write six bytes for each < in it.
func wholeDraft(d draft.WithDesign) Response {
	head, _ := json.Marshal(d.Draft) // strings, numbers and times of the log can always be encoded

	// The draft's own fields and the design go before the encoded pictures.
	res := dispatch.OK(map[string]any{"pictures": d.Pictures})
	res.Chunks = [][]byte{append(head[:len(head)-1], `,"design":`...), d.Design}
	return res
}

func readDraftFilter(c *Request) draft.Filter {
	f := draft.Filter{Query: c.Query().TextOrEmpty("q")}
	f.After, f.Limit = c.Query().Page()
	return f
}

func readDraftID(c *Request) string { return c.Path("chart_id") }

func readDraftDeletion(c *Request) draft.Deletion {
	return draft.Deletion{ChartID: c.Path("chart_id"), IfRevision: c.Query().Text("if_revision"), IdempotencyKey: c.IdempotencyKey()}
}

// readDraftSave checks the scope before it reads the body, which can be large.
func readDraftSave(c *Request) draft.Save {
	save := draft.Save{ChartID: c.Path("chart_id"), IdempotencyKey: c.IdempotencyKey()}
	c.Deny(scope.Chart(c, save))
	c.Reject(request.CheckContentType(c.Header, "application/json"))

	text, ok := c.UploadJSON(maxDraft, draftTimeout)
	if !ok {
		return save
	}

	body := request.ReadObject(text)
	for _, name := range []string{"name", "edited"} { // required, though "" and false are valid
		if !body.Has(name) {
			body.Refuse(name, "is missing")
		}
	}
	save.IfRevision = body.OptionalText("if_revision")
	save.BaseSHA256 = body.OptionalText("base_sha256")
	save.Name = body.TextOrEmpty("name")
	save.Seats = int(body.Integer("seats", 0, draft.MaxSeats))
	save.Edited = body.Flag("edited", false)
	save.Design = body.Raw("design")
	if body.Has("pictures") {
		pictures := body.Object("pictures")
		save.Pictures = make(map[string]string)
		for _, name := range pictures.Names() {
			save.Pictures[name] = pictures.Text(name)
		}
	}
	c.Reject(body.Done())
	if save.IfRevision != "" {
		c.SkipAudit() // an editor saves every few seconds, which would push the organizer's other entries out of the log
	}
	return save
}
