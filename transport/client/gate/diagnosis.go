package gate

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
)

// DiagnosisPath is where the gate describes how it sees a request, for `usher protect check`. The query can name targets in the
// parameter path. The response is a [Diagnosis] in JSON.
const DiagnosisPath = Prefix + "check"

// Diagnosis is public, so it has only what a visitor could find out by trying.
type Diagnosis struct {
	Nonce  string `json:"nonce"`  // differs in each response, unless a cache interferes
	Origin string `json:"origin"` // the scheme and the host that the gate redirects to
	Cookie bool   `json:"cookie"` // the request had a visitor's cookie

	Address netip.Addr `json:"address"`           // see [Gate.VisitorAddress]
	Peer    string     `json:"peer,omitempty"`    // the address and port of the connection, if no proxy has described the request
	Relayed bool       `json:"relayed,omitempty"` // Address is that of a proxy that is not trusted

	Guard   []string        `json:"guard"`             // Config.Guard
	Guarded map[string]bool `json:"guarded,omitempty"` // by the targets of the query

	Queue         string `json:"queue"`                    // the queue page
	RoomError     string `json:"room_error,omitempty"`     // why nobody can join: an error code of Usher, or "unavailable"
	ReturnRefused bool   `json:"return_refused,omitempty"` // the event's return_urls lack Origin
}

func (g *Gate) diagnose(w http.ResponseWriter, r *http.Request) {
	d := Diagnosis{Nonce: rand.Text(), Origin: originOf(r), Cookie: visitorOf(r) != "", Guard: g.config.Guard, Guarded: map[string]bool{}}
	d.Address, d.Relayed = g.lastSender(r)
	if r.Header["X-Forwarded-For"] == nil {
		d.Peer = r.RemoteAddr
	}
	for _, target := range r.URL.Query()["path"] {
		u, err := url.ParseRequestURI(target)
		d.Guarded[target] = err != nil || g.paths.classify(u).guarded
	}

	entrance := g.returnURL(r, enterPath)
	d.Queue = g.queuePage(entrance)
	switch room := g.room.status(r.Context()); {
	case room.err != nil:
		d.RoomError = cmp.Or(codeOf(room.err), "unavailable")
	case room.isOver:
		d.RoomError = "not_on_sale"
	default:
		d.ReturnRefused = !allowsReturn(room.returnURLs, entrance)
	}

	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(d) // fails only if the client is gone
}

var withoutDefaultPort = strings.NewReplacer(":443/", "/", ":80/", "/")

func allowsReturn(allowed []string, address string) bool {
	plain := func(text string) string {
		return withoutDefaultPort.Replace(strings.ToLower(strings.TrimSuffix(text, "/")) + "/")
	}
	return slices.ContainsFunc(allowed, func(prefix string) bool { return strings.HasPrefix(plain(address), plain(prefix)) })
}
