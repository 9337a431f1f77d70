// Package draft keeps unfinished work on charts, as an editor saves it. boxoffice.Office.Drafts returns an engine's [Service].
//
// A chart id has at most one draft, even without a stored chart. The draft belongs to the venue that owns the id, and counts
// against that venue's quotas of charts. Each save names the revision that it replaces, and the log decides, so two editors
// cannot overwrite each other. Reads are always linearizable.
package draft

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/raftfsm/directory"
)

// The errors about drafts.
var (
	ErrUnknown = directory.ErrUnknownDraft // the chart id has no draft
	ErrChanged = directory.ErrDraftChanged // the draft is not at the expected revision. Nothing was changed
)

// The limits of a save.
const (
	MaxName          = directory.MaxDraftText // bytes
	MaxSeats         = 10_000_000             // more than a chart may have, so that an invalid design can be saved too
	MaxDesignBytes   = 16 << 20
	MaxPictures      = 100
	MaxPictureName   = 128      // bytes
	MaxPicturesBytes = 12 << 20 // of all their URLs
)

// Draft describes the latest save of a draft, without its design and pictures.
type Draft struct {
	ChartID    string    `json:"chart_id"`
	Revision   string    `json:"revision"`              // opaque, and never used again
	BaseSHA256 string    `json:"base_sha256,omitempty"` // BaseSHA256, Name, Seats and Edited are as in Save
	Name       string    `json:"name"`
	Seats      int       `json:"seats"`
	Edited     bool      `json:"edited"`
	SavedAt    time.Time `json:"saved_at"`
	SavedBy    string    `json:"saved_by,omitempty"` // the name of the caller's identity
}

// WithDesign is a draft together with its design and pictures.
type WithDesign struct {
	Draft
	Design   json.RawMessage   `json:"design"`
	Pictures map[string]string `json:"pictures"` // never nil
}

// Save is a request that creates or replaces a draft.
type Save struct {
	ChartID    string
	IfRevision string          // the revision that it replaces; empty: there must be no draft
	BaseSHA256 string          // the version of the chart that the design began from; empty: none
	Name       string          // shown in lists of drafts
	Seats      int             // the number of seats, shown in lists of drafts
	Edited     bool            // false while the design equals the version BaseSHA256
	Design     json.RawMessage // a JSON object, which Usher does not interpret
	// Pictures are base64 data: URLs of PNG, JPEG or WebP files, by name. They replace all earlier ones, unless nil.
	Pictures map[string]string
	// IdempotencyKey keeps a retry of a draft's first save from creating it again, for 24 hours after its deletion.
	IdempotencyKey string
}

// Deletion is a request that deletes a draft.
type Deletion struct {
	ChartID string
	// IfRevision is the only revision to delete; empty: any. If it is set, a draft that is already gone is not an error.
	IfRevision string
	// IdempotencyKey lets a retry succeed for 24 hours, without deleting a draft that was saved in the meantime.
	IdempotencyKey string
}

// Filter selects a page of drafts.
type Filter struct {
	Query string // part of the chart id or name, case-insensitive; of the name also without accents
	Limit int    // 1…1000; 0 means 100
	After string // Page.Next of the previous page
}

// Page is one page of drafts; Next is empty on the last page.
type Page struct {
	Items []Draft `json:"items"`
	Next  string  `json:"next,omitempty"`
}

// describe takes an all-zero Base to mean that the design did not begin from a chart.
func describe(r *directory.Draft) Draft {
	d := Draft{
		ChartID: r.ChartID, Revision: fmt.Sprintf("%016x", r.Revision), Name: r.Name, Seats: int(r.Seats), Edited: r.Edited,
		SavedAt: localtime.FromLog(r.SavedAt), SavedBy: r.SavedBy,
	}
	if r.Base != [32]byte{} {
		d.BaseSHA256 = hex.EncodeToString(r.Base[:])
	}
	return d
}
