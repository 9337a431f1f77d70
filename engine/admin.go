package engine

// Admin has the calls of those who operate an engine: its health, the nodes of its cluster, and what needs a person's decision, such as a
// payment that does not end or a request to erase somebody. Its methods are safe for concurrent use.
type Admin struct {
	eng *Engine
}

// Admin returns the calls for operators.
//
//go:noinline
func (eng *Engine) Admin() *Admin { return &Admin{eng} }

// Isolated reports whether the engine's data is a copy that contacts nobody: see RestoreOptions.Replace. A node that has just joined
// a cluster knows that once it is ready.
func (a *Admin) Isolated() bool {
	e := instanceOf(a.eng)
	if !e.isOpen() {
		return false
	}
	isolated, _, _ := e.isolation.Read()
	return isolated
}
