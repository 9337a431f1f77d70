package response

import (
	"maps"
	"slices"

	"github.com/usherhq/usher/engine"
)

// AppendPosition appends the JSON of a queue ticket's position. FuzzPosition fails for a field that is forgotten here.
func AppendPosition(to []byte, status *engine.Place) []byte {
	to = AppendString(to, `{"ticket":`, status.Ticket)
	to = AppendString(to, `,"event_id":`, status.EventID)
	to = optionalTexts(to, `,"events":[`, status.Events)
	to = AppendString(to, `,"state":`, string(status.State))
	to = optionalText(to, `,"reason":`, status.Reason)
	to = optionalText(to, `,"tier":`, status.Tier)
	to = optionalText(to, `,"channel":`, status.Channel)
	to = optionalText(to, `,"line_id":`, status.LineID)
	if status.Request != nil {
		to = appendRequest(to, status.Request)
	}
	to = optionalText(to, `,"hold_id":`, status.HoldID)
	to = optionalText(to, `,"no_hold_reason":`, string(status.NoHold))
	to = optionalFlag(to, `,"types_dropped":`, status.TypesDropped)
	to = optionalFlag(to, `,"has_email":`, status.HasEmail)
	if status.Position != nil {
		to = AppendInt(to, `,"position":`, *status.Position)
	}
	if status.Ahead != nil {
		to = AppendInt(to, `,"ahead":`, *status.Ahead)
	}
	if status.ETA != nil {
		to = append(AppendInt(AppendInt(to, `,"eta_seconds":{"low":`, status.ETA.Low), `,"high":`, status.ETA.High), '}')
	}
	to = AppendInt(to, `,"rate_per_minute":`, status.RatePerMinute)
	to = AppendString(to, `,"entrant":`, status.Entrant)
	to = optionalCount(to, `,"drawn_place":`, status.Drawn)
	if status.OpensAt != nil {
		to = appendTime(to, `,"opens_at":`, *status.OpensAt)
	}
	to = AppendString(to, `,"phase":`, status.Phase)
	to = optionalFlag(to, `,"paused":`, status.Paused)
	to = optionalText(to, `,"paused_reason":`, status.PausedReason)
	to = optionalText(to, `,"message":`, status.Message)
	to = optionalFlag(to, `,"nothing_left":`, status.NothingLeft)
	to = optionalFlag(to, `,"sale_over":`, status.SaleOver)
	to = optionalCount(to, `,"in_lobby":`, status.InLobby)
	to = optionalText(to, `,"epoch":`, status.Epoch)
	to = optionalText(to, `,"admission_token":`, status.AdmissionToken)
	if status.ExpiresAt != nil {
		to = appendTime(to, `,"expires_at":`, *status.ExpiresAt)
	}
	to = optionalFlag(to, `,"session_started":`, status.SessionStarted)
	if status.Guaranteed != nil {
		to = AppendInt(to, `,"guaranteed":`, *status.Guaranteed)
	}
	return append(appendTime(to, `,"server_time":`, status.ServerTime), '}')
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

// optionalTexts needs a prefix that ends with the opening bracket.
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
