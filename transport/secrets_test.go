package transport

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/live"
)

// headerFor makes a key, and returns its Authorization header.
func (h *testServer) headerFor(role access.Role, venues ...string) string {
	return "Authorization: Bearer " + h.keyFor(role, venues...).Secret
}

// wholeText returns the headers and the body, and the files in the body if it is a workbook.
func (a reply) wholeText() string {
	text := fmt.Sprint(a.header) + string(a.body)
	if book, err := zip.NewReader(bytes.NewReader(a.body), int64(len(a.body))); err == nil {
		for _, f := range book.File {
			text += string(must(io.ReadAll(must(f.Open()))))
		}
	}
	return text
}

// TestReadersGetNoCodes uses a voucher, a channel's key and an invitation, and then looks for them in every GET route.
func TestReadersGetNoCodes(t *testing.T) {
	t.Parallel()
	const secret = "7KQ4XM2P"
	const voucher = `"voucher":"V-` + secret + `"`
	const offer = `,"prices":{"gold":{"amount":5000,"currency":"EUR"},"grey":{"amount":5000,"currency":"EUR"}},"vouchers":{"V-` + secret + `":{"percent":50}},
		"channels":{"press":{"key":"K-` + secret + `","seat_ids":["s9"]}}`
	h := newServer(t, withCounter, seats(10)).unchecked()
	first, second := h.event("2099-01-01", offer), h.event("2099-01-02", offer)
	invited := h.event("2099-01-03", `,"waiting_room":{"max_active":5,"new_per_minute":60,"invited_only":true}`)
	must(h.engine.Rooms().Invite(t.Context(), engine.InviteRequest{EventID: invited, List: []engine.Invitation{{Code: "I-" + secret}}}))
	place := must(h.engine.Join(t.Context(), engine.JoinRequest{EventID: invited, HolderID: "ann", Invitation: "I-" + secret}))
	key := h.keyFor(access.Shop, "hall")
	office := h.headerFor(access.BoxOffice)
	ann := bearer(key.KeyID, key.SigningKey, "ann", jwt.MapClaims{})
	readers := []string{h.headerFor(access.Viewer, "hall"), h.headerFor(access.Viewer), h.headerFor(access.Door, "hall")}

	h.claim(first, "ann", `"seat_ids":["s1"],`+voucher, ann).is(201)
	entry := h.post("/v1/events/"+first+"/waitlist", `{"holder_id":"bob","quantity":9,`+voucher+`}`, office).is(201).str("entry_id")
	nights := ofItems(fmt.Sprintf(`{"event_id":%q,"seat_ids":["s7"],%s},{"event_id":%q,"seat_ids":["s7"],%[2]s}`, first, voucher, second))
	paths := map[string]bool{}
	for event, held := range map[string]reply{
		first: h.claim(first, "ann", `"seat_ids":["s9"],"channel_key":"K-`+secret+`",`+voucher, ann), invited: h.post("/v1/reservations", nights, ann),
	} {
		hold := held.is(201).str("hold_id")
		booking := h.payWith(hold, `{"method":"cash"}`, office).is(201)
		h.get(held.location(), ann).has(voucher)
		h.get(booking.location(), ann).has(voucher)
		h.inBatch("GET", booking.location(), "", readers[0]).is(200).field("ledger.entries.0.voucher", "(hidden)")
		socket := h.dial(live.ProtocolJSON, readers[0])
		socket.ask("%s", frameOf(1, "GET", held.location(), "")).is(200).field("price.discounts.0.voucher", "(hidden)")
		socket.follow(2, "hold_id", hold).lacks(secret)
		ids := strings.NewReplacer("{event_id}", event, "{venue_id}", "hall", "{chart_id}", "hall", "{hold_id}", hold,
			"{booking_id}", booking.str("booking_id"), "{entry_id}", entry, "{ticket}", place.Ticket)
		for _, call := range servedCalls() {
			if path, isRead := strings.CutPrefix(call, "GET "); isRead {
				paths[ids.Replace(path)] = true
			}
		}
	}
	h.dial(live.ProtocolJSON, readers[0]).follow(1, "entry_id", entry).lacks(secret)
	h.get("/v1/bookings?q=V-"+secret, readers[0]).is(200).count("items", 0)

	shown := 0
	for path := range paths {
		for _, query := range []string{"", "by=voucher", "by=channel", "holder_id=ann", "holder_id=bob&event_id=" + first, "holder_id=ann&ledger=true", "sort=newest", "news=true", "seller=k"} {
			for _, format := range []string{"", "&format=csv", "&format=xlsx", "&format=ndjson"} {
				target := path + "?" + strings.TrimPrefix(query+format, "&")
				whole := h.get(target, office) // which also fills the caches
				if whole.status == 400 {
					continue
				}
				for _, reader := range readers {
					if got := h.get(target, reader); strings.Contains(got.wholeText(), secret) {
						t.Errorf("%s has a code", target)
					}
				}
				if strings.Contains(whole.wholeText(), secret) {
					shown++
					if !strings.Contains(h.get(target, office).wholeText(), secret) {
						t.Errorf("%s has lost its code for the box office", target)
					}
				}
			}
		}
	}
	if shown < 20 {
		t.Errorf("only %d responses to the box office have a code", shown)
	}
}

func TestViewersReportHasNumberedVouchers(t *testing.T) {
	h := newServer(t)
	for _, date := range []string{"2099-01-01", "2099-01-02"} {
		event := h.event(date, `,"prices":{"gold":{"amount":5000,"currency":"EUR"},"grey":{"amount":5000,"currency":"EUR"}},"allow_guessable":true,"vouchers":{"A":{"percent":50},"B":{"percent":10}}`)
		for i, voucher := range []string{`,"voucher":"A"`, `,"voucher":"B"`, ""} {
			h.settled(h.pay(h.claim(event, "ann", fmt.Sprintf(`"seat_ids":["s%d"]%s`, i, voucher)).is(201).str("hold_id")).is(201).location())
		}
	}
	const path = "/v1/venues/hall/report?by=voucher"
	viewer := h.headerFor(access.Viewer)
	whole := h.get(path, h.headerFor(access.BoxOffice)).field("items.0.key", "A")
	masked := h.get(path, viewer)
	masked.require(masked.shown("total") == whole.shown("total"), "want the total %s", whole.shown("total")).count("items", 3).fields(fields{
		"items.0.key": "(hidden 1)", "items.0.name": "(hidden 1)", "items.0.net.amount": 9000, "items.1.key": "(hidden 2)", "items.1.net.amount": 5000, "items.2.key": "",
	})
	h.get(path+"&top=2", viewer).count("items", 2).fields(fields{"items.0.key": "(hidden 1)", "rest.net.amount": 5000})
}
