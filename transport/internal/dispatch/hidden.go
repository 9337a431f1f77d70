package dispatch

import (
	"net/http"

	"github.com/usherhq/usher/transport/internal/problem"
)

// ErrHiddenAddress refuses a visitor whose address a proxy hides. Only the shares of networks bound what guests take and what mail
// visitors cause, and a share needs the address.
var ErrHiddenAddress error = &problem.Problem{
	Kind: problem.Forbidden,
	Detail: "the request has come through a proxy that this server does not trust, so guests cannot be limited by their addresses: " +
		"name the proxy in --trusted-proxy (Config.TrustedProxies in Go)",
}

// isHiddenGuest reports whether a guest whose address is hidden tries to take something. Such a guest may still read and give back.
func (r *Request) isHiddenGuest() bool {
	if r.Caller.Address.IsValid() || !r.Caller.Identity.IsGuest() {
		return false
	}
	return r.Method != http.MethodGet && r.Method != http.MethodHead && r.Method != http.MethodDelete
}
