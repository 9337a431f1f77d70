package response

import (
	"maps"
	"slices"

	"github.com/usherhq/usher/engine"
)

// AppendPosition appends the JSON of a queue ticket's position. It is written by hand because it is too frequent for encoding/json.
// Each helper appends a literal prefix and then the value, and the optional helpers append nothing for a zero value. FuzzPosition
// compares the result with encoding/json, and fails for a field that is forgotten here.
func AppendPosition(to []byte, p *engine.Place) []byte {
	to = AppendString(to, `{"ticket":`, p.Ticket)
	to = AppendString(to, `,"event_id":`, p.EventID)
	to = optionalTexts(to, `,"events":[`, p.Events)
	to = AppendString(to, `,"state":`, string(p.State))
	to = optionalText(to, `,"reason":`, p.Reason)
	to = optionalText(to, `,"tier":`, p.Tier)
	to = optionalText(to, `,"channel":`, p.Channel)
	to = optionalText(to, `,"line_id":`, p.LineID)
	if p.Request != nil {
		to = appendRequest(to, p.Request)
	}
	to = optionalText(to, `,"hold_id":`, p.HoldID)
	to = optionalText(to, `,"no_hold_reason":`, string(p.NoHold))
	to = optionalFlag(to, `,"types_dropped":`, p.TypesDropped)
	to = optionalFlag(to, `,"has_email":`, p.HasEmail)
	if p.Position != nil {
		to = AppendInt(to, `,"position":`, *p.Position)
	}
	if p.Ahead != nil {
		to = AppendInt(to, `,"ahead":`, *p.Ahead)
	}
	if p.ETA != nil {
		to = append(AppendInt(AppendInt(to, `,"eta_seconds":{"low":`, p.ETA.Low), `,"high":`, p.ETA.High), '}')
	}
	to = AppendInt(to, `,"rate_per_minute":`, p.RatePerMinute)
	to = AppendString(to, `,"entrant":`, p.Entrant)
	to = optionalCount(to, `,"drawn_place":`, p.Drawn)
	if p.OpensAt != nil {
		to = appendTime(to, `,"opens_at":`, *p.OpensAt)
	}
	to = AppendString(to, `,"phase":`, p.Phase)
	to = optionalFlag(to, `,"paused":`, p.Paused)
	to = optionalText(to, `,"paused_reason":`, p.PausedReason)
	to = optionalText(to, `,"message":`, p.Message)
	to = optionalFlag(to, `,"nothing_left":`, p.NothingLeft)
	to = optionalFlag(to, `,"sale_over":`, p.SaleOver)
	to = optionalCount(to, `,"in_lobby":`, p.InLobby)
	to = optionalText(to, `,"epoch":`, p.Epoch)
	to = optionalText(to, `,"admission_token":`, p.AdmissionToken)
	if p.ExpiresAt != nil {
		to = appendTime(to, `,"expires_at":`, *p.ExpiresAt)
	}
	to = optionalFlag(to, `,"session_started":`, p.SessionStarted)
	if p.Guaranteed != nil {
		to = AppendInt(to, `,"guaranteed":`, *p.Guaranteed)
	}
	return append(appendTime(to, `,"server_time":`, p.ServerTime), '}')
}

func appendRequest(to []byte, r *engine.SeatRequest) []byte {
	to = AppendInt(to, `,"request":{"quantity":`, r.Quantity)
	to = optionalFlag(to, `,"apart":`, r.Apart)
	to = optionalCount(to, `,"accessible":`, r.Accessible)
	to = optionalCount(to, `,"companion":`, r.Companion)
	to = optionalTexts(to, `,"categories":[`, r.Categories)
	if len(r.Types) > 0 {
		prefix := `,"ticket_types":{`
		for _, name := range slices.Sorted(maps.Keys(r.Types)) {
			to = AppendInt(AppendString(to, prefix, name), ":", r.Types[name])
			prefix = ","
		}
		to = append(to, '}')
	}
	if m := r.MaxPrice; m != nil {
		to = append(AppendString(AppendInt(to, `,"max_price":{"amount":`, m.Amount), `,"currency":`, m.Currency), '}')
	}
	return append(to, '}')
}

func optionalCount(to []byte, prefix string, n int) []byte {
	if n == 0 {
		return to
	}
	return AppendInt(to, prefix, n)
}

// optionalTexts needs a prefix that opens the list.
func optionalTexts(to []byte, prefix string, list []string) []byte {
	if len(list) == 0 {
		return to
	}
	for _, text := range list {
		to = AppendString(to, prefix, text)
		prefix = ","
	}
	return append(to, ']')
}

func optionalText(to []byte, prefix, text string) []byte {
	if text == "" {
		return to
	}
	return AppendString(to, prefix, text)
}

func optionalFlag(to []byte, prefix string, set bool) []byte {
	if !set {
		return to
	}
	return append(append(to, prefix...), "true"...)
}
