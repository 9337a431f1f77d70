package response

import (
	"github.com/usherhq/usher/engine"
)

// AppendPlace appends the JSON of a place. FuzzPlace compares it with encoding/json, and fails for a field that is forgotten here.
func AppendPlace(to []byte, p *engine.Place) []byte {
	to = AppendString(to, `{"ticket":`, p.Ticket)
	to = AppendString(to, `,"event_id":`, p.EventID)
	if len(p.Events) > 0 {
		to = append(to, `,"events":[`...)
		for _, id := range p.Events {
			to = append(AppendString(to, "", id), ',')
		}
		to = CloseList(to)
	}
	to = AppendString(to, `,"state":`, string(p.State))
	to = optionalText(to, `,"reason":`, p.Reason)
	to = optionalText(to, `,"tier":`, p.Tier)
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
	if p.Drawn != 0 {
		to = AppendInt(to, `,"drawn_place":`, p.Drawn)
	}
	if p.OpensAt != nil {
		to = appendTime(to, `,"opens_at":`, *p.OpensAt)
	}
	to = AppendString(to, `,"phase":`, p.Phase)
	to = optionalFlag(to, `,"paused":`, p.Paused)
	to = optionalText(to, `,"paused_reason":`, p.PausedReason)
	to = optionalText(to, `,"message":`, p.Message)
	to = optionalFlag(to, `,"nothing_left":`, p.NothingLeft)
	to = optionalFlag(to, `,"sale_over":`, p.SaleOver)
	if p.InLobby != 0 {
		to = AppendInt(to, `,"in_lobby":`, p.InLobby)
	}
	to = optionalText(to, `,"epoch":`, p.Epoch)
	to = optionalText(to, `,"admission_token":`, p.AdmissionToken)
	if p.ExpiresAt != nil {
		to = appendTime(to, `,"expires_at":`, *p.ExpiresAt)
	}
	to = optionalFlag(to, `,"session_started":`, p.SessionStarted)
	return append(appendTime(to, `,"server_time":`, p.ServerTime), '}')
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
