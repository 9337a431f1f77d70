package ops

import "net/http"

// Mux is an [http.ServeMux] that can list its routes, so that a test of who may use them covers new ones by itself.
type Mux struct {
	Patterns []string
	mux      http.ServeMux
}

func (m *Mux) HandleFunc(pattern string, h http.HandlerFunc) {
	m.Patterns = append(m.Patterns, pattern)
	m.mux.Handle(pattern, h)
}

func (m *Mux) ServeHTTP(w http.ResponseWriter, r *http.Request) { m.mux.ServeHTTP(w, r) }
