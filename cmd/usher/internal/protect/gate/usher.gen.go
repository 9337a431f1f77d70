// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"sync/atomic"
	"time"
)

const (
	maxConnections = 512
	maxResponse    = 1 << 20
	logInterval    = 10 * time.Second
)

// usher calls the HTTP API. It never retries, since either a visitor waits or a background job runs again.
type usher struct {
	config Config
	http   *http.Client
	down   atomic.Bool  // the latest call has ended in errOutage
	logged atomic.Int64 // when a failure was last logged, in Unix nanoseconds
}

func newUsher(config Config) *usher {
	client := &http.Client{
		Transport:     config.Transport,
		Timeout:       config.Timeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	standard, isStandard := http.DefaultTransport.(*http.Transport)
	if client.Transport == nil && isStandard {
		pooled := standard.Clone()
		pooled.MaxConnsPerHost = maxConnections
		pooled.MaxIdleConnsPerHost = maxConnections
		pooled.MaxIdleConns = maxConnections
		pooled.IdleConnTimeout = 10 * time.Second // the connections of a rush would keep megabytes of buffers
		client.Transport = pooled
	}
	return &usher{config: config, http: client}
}

// errOutage means that Usher has not responded in time, has failed, is overloaded or no longer has the room.
var errOutage = errors.New("the waiting room is unavailable")

// refusal is any other error response.
type refusal struct {
	Status int    `json:"-"`
	Code   string `json:"code"`
	Detail string `json:"detail"`
}

func (r *refusal) Error() string { return fmt.Sprintf("%d %s: %s", r.Status, r.Code, r.Detail) }

// isOutage excludes a 429 for one visitor or network, or a flood of joins would open a gate with Config.FailOpen.
func (r *refusal) isOutage() bool {
	limit, _, _ := strings.Cut(r.Detail, ":") // the detail of a 429 begins with the name of the limit
	ofVisitor := r.Code == "network_limit" || limit == "holder-joins" || limit == "address-joins"
	overloaded := r.Status == http.StatusTooManyRequests && !ofVisitor
	roomIsGone := r.Code == "unknown_event" || r.Code == "no_waiting_room"
	return r.Status >= 500 || overloaded || roomIsGone
}

func codeOf(err error) string {
	var r *refusal
	if errors.As(err, &r) {
		return r.Code
	}
	return ""
}

// isOver reports whether Usher has refused an admission or its ticket permanently.
func isOver(err error) bool {
	code := codeOf(err)
	return strings.HasPrefix(code, "admission_") || code == "unknown_ticket"
}

func needsPage(err error) bool {
	code := codeOf(err)
	return code == "check_required" || code == "invitation_required" || code == "confirmation_required"
}

// position is the state of a queue ticket. Token is empty until the ticket is admitted.
type position struct {
	Ticket   string `json:"ticket"`
	State    string `json:"state"`
	Phase    string `json:"phase"`
	Paused   bool   `json:"paused"`
	Position int    `json:"position"`
	Token    string `json:"admission_token"`
}

// join puts a visitor into the queue. It sends returnURL only so that Usher checks it. A wrong setting then shows with the first
// visitor, and not with the first rush.
func (u *usher) join(ctx context.Context, holder string, from netip.Addr, returnURL string) (p position, err error) {
	body := map[string]any{"holder_id": holder, "visitor_address": from, "return_url": returnURL}
	err = u.call(ctx, http.MethodPost, u.eventPath()+"/queue", body, &p)
	if codeOf(err) == "not_on_sale" && u.config.FailOpen && u.isCancelled(ctx) { // a sale that has ended on time stays closed
		return p, errOutage
	}
	return p, err
}

type event struct {
	Status  string    `json:"status"`
	Offsale time.Time `json:"offsale_at"`
	Room    struct {
		InvitedOnly bool     `json:"invited_only"`
		ReturnURLs  []string `json:"return_urls"`
	} `json:"waiting_room"`
}

func (u *usher) isCancelled(ctx context.Context) bool {
	var e event
	return u.call(ctx, http.MethodGet, u.eventPath(), nil, &e) == nil && e.Status == "cancelled"
}

func (u *usher) roomStatus(ctx context.Context) roomStatus {
	var room struct {
		State     string    `json:"state"`
		Phase     string    `json:"phase"`
		MaxActive int       `json:"max_active"`
		Waiting   int       `json:"waiting"`
		Admitted  int       `json:"admitted"`
		InShop    int       `json:"in_shop"`
		Now       time.Time `json:"server_time"`
	}
	if err := u.call(ctx, http.MethodGet, u.eventPath()+"/room", nil, &room); err != nil {
		return roomStatus{err: err}
	}
	var e event
	if err := u.call(ctx, http.MethodGet, u.eventPath(), nil, &e); err != nil {
		return roomStatus{err: err}
	}
	isOver := !e.Offsale.IsZero() && !room.Now.Before(e.Offsale) // cancelling an event sets that time
	admitsAnybody := room.State == "open" && room.Phase == "line" && !isOver && !e.Room.InvitedOnly
	isFree := room.Waiting == 0 && room.Admitted+room.InShop < room.MaxActive
	return roomStatus{hasSpace: admitsAnybody && isFree, isOver: isOver, returnURLs: e.Room.ReturnURLs}
}

func (u *usher) position(ctx context.Context, ticket string) (p position, err error) {
	err = u.call(ctx, http.MethodGet, "/v1/queue/"+url.PathEscape(ticket), nil, &p)
	return p, err
}

func (u *usher) leave(ctx context.Context, ticket string) error {
	return u.call(ctx, http.MethodDelete, "/v1/queue/"+url.PathEscape(ticket), nil, nil)
}

type admission struct {
	Token, Session string
	Holder         string // "" accepts the token of any holder
}

// verify begins a session or renews its lease. The permit has times of this machine's clock, and is not signed yet.
func (u *usher) verify(ctx context.Context, a admission, lease time.Duration) (*permit, error) {
	body := map[string]any{"event_id": u.config.EventID, "admission_token": a.Token, "session": a.Session, "idle_seconds": int(lease.Seconds())}
	if a.Holder != "" {
		body["holder_id"] = a.Holder
	}
	var verified struct {
		Ticket string    `json:"ticket"`
		Lease  time.Time `json:"expires_at"`
		Ends   time.Time `json:"session_ends_at"`
		Now    time.Time `json:"server_time"`
	}
	if err := u.call(ctx, http.MethodPost, "/v1/admissions", body, &verified); err != nil {
		return nil, err
	}
	skew := time.Since(verified.Now)
	return &permit{Ticket: verified.Ticket, Token: a.Token, Session: a.Session, Lease: verified.Lease.Add(skew), Ends: verified.Ends.Add(skew)}, nil
}

func (u *usher) report(ctx context.Context, c counts) error {
	return u.call(ctx, http.MethodPost, u.eventPath()+"/room/health", c, nil)
}

func (u *usher) eventPath() string { return "/v1/events/" + url.PathEscape(u.config.EventID) }

// call returns errOutage, a *refusal, or the error of ctx. body and result may be nil.
func (u *usher) call(ctx context.Context, method, path string, body, result any) error {
	err := u.send(ctx, method, path, body, result)
	if err != nil && ctx.Err() != nil {
		return ctx.Err() // a visitor who hangs up causes no outage
	}
	if err != nil && meansOutage(err) {
		err = fmt.Errorf("%w: %w", errOutage, err)
	}
	u.down.Store(errors.Is(err, errOutage))
	if err != nil {
		u.logFailure(err)
	}
	return err
}

func meansOutage(err error) bool {
	var refused *refusal
	if errors.As(err, &refused) {
		return refused.isOutage()
	}
	return true
}

func (u *usher) send(ctx context.Context, method, path string, body, result any) error {
	var sent bytes.Buffer
	if body != nil {
		if err := json.NewEncoder(&sent).Encode(body); err != nil {
			return err
		}
	}
	request, err := http.NewRequestWithContext(ctx, method, u.config.Server+path, &sent)
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	if u.config.Key != "" {
		request.Header.Set("Authorization", "Bearer "+u.config.Key)
	}
	request.Header["Idempotency-Key"] = nil // is not sent, but lets net/http resend on a connection that was closed while idle

	response, err := u.http.Do(request)
	if err != nil {
		return errors.Unwrap(err) // without the URL, which can contain a ticket
	}
	defer response.Body.Close()
	received, err := io.ReadAll(io.LimitReader(response.Body, maxResponse))
	if response.StatusCode/100 != 2 {
		refused := &refusal{Status: response.StatusCode}
		_ = json.Unmarshal(received, refused) // the error of a proxy has only a status
		return refused
	}
	if err != nil || result == nil {
		return err
	}
	isAboutTicket := method == http.MethodPost || strings.HasPrefix(path, "/v1/queue/")
	if isAboutTicket && !hasTicket(received) {
		return fmt.Errorf("a response with the status %d did not come from Usher", response.StatusCode)
	}
	return json.Unmarshal(received, result)
}

// hasTicket tells a place or an admission from a proxy's own success, which would otherwise let a visitor in.
func hasTicket(body []byte) bool {
	var p position
	return json.Unmarshal(body, &p) == nil && p.Ticket != ""
}

func (u *usher) logFailure(err error) {
	code := codeOf(err)
	keptOut := code == "rate_limited" || code == "network_limit" || code == "room_closed"
	if isOver(err) || needsPage(err) || keptOut { // these happen in normal operation
		return
	}
	now := time.Now().UnixNano()
	last := u.logged.Load()
	if now-last >= int64(logInterval) && u.logged.CompareAndSwap(last, now) {
		u.config.Logger.Error("usher: a call of the gate has failed", "server", u.config.Server, "event", u.config.EventID, "error", err)
	}
}
