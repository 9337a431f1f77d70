package transport

import "testing"

func TestGuessableSecretsNeedPermission(t *testing.T) {
	h := openStudio(t, `,"series":"run","channels":{"press":{"key":"presale-1","seat_ids":["old-1"]}},
		"waiting_room":{"max_active":5,"new_per_minute":60,"invited_only":true}`)
	refuses := func(r reply) { r.fails(400, "bad_request").field("subcode", "guessable") }

	for path, body := range map[string]string{
		"/vouchers":         `{"items":[{"code":"ONE","percent":100}]}`,
		"/series/vouchers":  `{"items":[{"code":"TWO","percent":100}]}`,
		"/room/invitations": `[{"code":"ABCD"}]`,
	} {
		refuses(h.post(studioEvent+path, body))
		h.post(studioEvent+path+"?allow_guessable=true", body).is(200)
	}
	const file = "code,percent\nCREW,100\n"
	refuses(h.post(studioEvent+"/vouchers", file, "Content-Type: text/csv"))

	const allowed = `,"allow_guessable":true}`
	for path, body := range map[string]string{
		"/v1/events":           `{"venue_id":"studio","chart_id":"studio","event_date":"2099-06-01","vouchers":{"NEW":{"percent":100}}`,
		studioEvent + "/copy":  `{"event_date":"2099-06-02","vouchers":{"COPY":{"percent":100}}`,
		studioEvent + "/seats": `{"action":"allot","seat_ids":["old-2"],"channel":"fans","channel_key":"presale-2"`,
	} {
		refuses(h.post(path, body+"}"))
		granted := h.post(path, body+allowed)
		granted.require(granted.status < 300, "with the permission")
	}
	for path, body := range map[string]string{"": `{"vouchers":{"SET":{"percent":100}}`, "/series": `{"vouchers":{"ALL":{"percent":100}}`} {
		refuses(h.patch(studioEvent+path, body+"}"))
		h.patch(studioEvent+path, body+allowed).is(200)
	}
}
