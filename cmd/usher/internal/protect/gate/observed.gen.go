// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"bufio"
	"net"
	"net/http"
)

// observedResponse notices when the site begins its response.
type observedResponse struct {
	http.ResponseWriter
	probe     *probe // times the request; nil if it is not measured
	onSuccess func() // unless nil, it runs before a status below 400 is written
	begun     bool
}

// serve replaces the body of r, which must be a copy, because net/http inspects the body of its own request.
func (o *observedResponse) serve(site http.Handler, r *http.Request) {
	if o.probe != nil && r.Body != nil && r.ContentLength != 0 {
		r.Body = upload{r.Body, o.probe}
	}
	defer o.begin(http.StatusInternalServerError) // takes effect only after a panic
	site.ServeHTTP(o, r)
	o.begin(http.StatusOK)
}

func (o *observedResponse) begin(status int) {
	if o.begun {
		return
	}
	o.begun = true
	if o.probe != nil {
		o.probe.end(status)
	}
	if o.onSuccess != nil && status < 400 {
		o.onSuccess()
	}
}

func (o *observedResponse) WriteHeader(status int) {
	if status >= 200 || status == http.StatusSwitchingProtocols {
		o.begin(status)
	}
	o.ResponseWriter.WriteHeader(status)
}

func (o *observedResponse) Write(data []byte) (int, error) {
	o.begin(http.StatusOK)
	return o.ResponseWriter.Write(data)
}

func (o *observedResponse) Flush() { _ = o.FlushError() }

func (o *observedResponse) FlushError() error {
	o.begin(http.StatusOK)
	return http.NewResponseController(o.ResponseWriter).Flush()
}

func (o *observedResponse) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	o.begin(http.StatusSwitchingProtocols)
	return http.NewResponseController(o.ResponseWriter).Hijack()
}

func (o *observedResponse) Unwrap() http.ResponseWriter { return o.ResponseWriter }
