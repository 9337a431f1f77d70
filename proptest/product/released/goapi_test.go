//go:build slow && !race

package released

import (
	"cmp"
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"reflect"
	"slices"
	"strings"
)

// nowOptional lists fields that JSON leaves out when they are empty. They were never empty in the released binary, so all that it
// could do gives the same JSON.
var nowOptional = []string{
	"engine.FailedMessage.BookingID string booking_id", // empty for news
	"engine.Limits.PerHolder int per_holder",           // 0 if there are only limits for claims
}

// onlyForEngine lists functions that are exported for package engine. No other program can call them, because an argument needs
// types of internal packages. Their signatures lead into raftfsm and shard, which may change at any time.
var onlyForEngine = []string{"engine/access.New", "engine/draft.New", "engine/integration.New", "engine/report.New"}

// takesReplicas is exported for package engine too, but another program could call it. So its signature must stay. The types of
// raftfsm and shard in it count by their names, because their methods may change at any time.
const takesReplicas = "engine/quota.New"

// maxLines is far above the size of the API. A type without a public name is described once for each way that leads to it, so a
// signature that leads into raftfsm would use up all memory.
const maxLines = 500_000

// lostOfGoAPI compares what the packages under engine and transport export, except internal ones.
func lostOfGoAPI(old, now string) (lost []string, err error) {
	before, err := exportsOf(old, nil)
	if err != nil {
		return nil, err
	}
	after, err := exportsOf(now, before.names)
	if err != nil {
		return nil, err
	}
	for line := range before.lines {
		if !after.lines[line] && !(slices.Contains(nowOptional, line) && after.lines[line+",omitempty"]) {
			lost = append(lost, "Go: "+line)
		}
	}
	if len(before.lines) < 500 {
		return nil, fmt.Errorf("%s exports only %d names: its source cannot be read", old, len(before.lines))
	}
	slices.Sort(lost)
	return lost, nil
}

// exports has the names that users of the Go packages can use. A type may be defined in any package, and may move: only
// the name counts by which users know it.
type exports struct {
	module string
	names  map[types.Object]string // the name of each type, e.g. engine.Hold
	lines  map[string]bool         // "engine.Hold.HoldID string"
	inside map[types.Object]bool   // types without such a name that are being described
	err    error
}

// exportsOf reads the compiled packages of a module's directory. With before, only the names count that the released binary
// had: a type that has got its first name since then is still described by its parts.
func exportsOf(tree string, before map[types.Object]string) (*exports, error) {
	out, err := golist(tree, "-deps", "-export", "-f", "{{.ImportPath}} {{.Export}} {{.Name}} {{with .Module}}{{.Main}} {{.Path}}{{end}}")
	if err != nil {
		return nil, err
	}
	e := &exports{names: map[types.Object]string{}, lines: map[string]bool{}, inside: map[types.Object]bool{}}
	compiled := map[string]string{}
	var public []string
	for line := range strings.Lines(out) {
		f := strings.Fields(line)
		if len(f) < 3 {
			continue // unsafe has no file
		}
		compiled[f[0]] = f[1]
		if len(f) == 5 && f[3] == "true" {
			e.module = f[4] + "/"
			if in := strings.TrimPrefix(f[0], e.module) + "/"; f[2] != "main" && !strings.Contains(in, "internal/") && (strings.HasPrefix(in, "engine/") || strings.HasPrefix(in, "transport/")) {
				public = append(public, f[0])
			}
		}
	}
	load := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) { return os.Open(compiled[path]) })
	var packages []*types.Package
	for _, path := range public {
		p, err := load.Import(path)
		if err != nil {
			return nil, err
		}
		packages = append(packages, p)
	}
	known := map[string]bool{}
	for _, name := range before {
		known[name] = true
	}
	e.each(packages, func(name string, o types.Object) {
		if t := named(o.Type()); t != nil && isType(o) && (before == nil || known[name]) {
			if had := e.names[t.Obj()]; had == "" || name < had {
				e.names[t.Obj()] = name
			}
		}
	})
	e.each(packages, e.describe)
	return e, e.err
}

func golist(tree string, args ...string) (string, error) {
	cmd := exec.Command("go", append(append([]string{"list"}, args...), "./engine/...", "./transport/...")...)
	cmd.Dir = tree
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	return string(out), err
}

func (e *exports) each(packages []*types.Package, do func(name string, o types.Object)) {
	for _, p := range packages {
		for _, name := range p.Scope().Names() {
			o := p.Scope().Lookup(name)
			full := strings.TrimPrefix(p.Path(), e.module) + "." + name
			if o.Exported() && !slices.Contains(onlyForEngine, full) {
				do(full, o)
			}
		}
	}
}

func isType(o types.Object) bool {
	_, ok := o.(*types.TypeName)
	return ok
}

func named(t types.Type) *types.Named {
	n, _ := types.Unalias(t).(*types.Named)
	return n
}

func (e *exports) add(name string, t types.Type, more string) {
	e.lines[name+" "+e.text(name, t)+more] = true
}

// describe adds the lines of one name.
func (e *exports) describe(name string, o types.Object) {
	if c, ok := o.(*types.Const); ok {
		e.add(name, c.Type(), " = "+c.Val().String())
		return
	}
	if !isType(o) { // functions, and variables, which may have a function
		e.add(name, o.Type(), "")
		return
	}
	switch u := o.Type().Underlying().(type) {
	case *types.Struct:
		e.lines[name+" struct"] = true
		e.fields(name, u, map[*types.Struct]bool{})
	case *types.Interface:
		e.add(name, u, "")
		return
	default:
		e.add(name, u, "")
	}
	for set, how := range map[*types.MethodSet]string{types.NewMethodSet(o.Type()): "", types.NewMethodSet(types.NewPointer(o.Type())): " of a pointer"} {
		for m := range set.Methods() {
			if m.Obj().Exported() {
				e.add(name+"."+m.Obj().Name(), m.Type(), how)
			}
		}
	}
}

// fields adds the fields of a struct, also those of embedded structs.
func (e *exports) fields(name string, s *types.Struct, seen map[*types.Struct]bool) {
	if seen[s] {
		return
	}
	seen[s] = true
	for i := range s.NumFields() {
		f := s.Field(i)
		if f.Exported() {
			e.add(name+"."+f.Name(), f.Type(), " "+reflect.StructTag(s.Tag(i)).Get("json"))
		}
		t := types.Unalias(f.Type())
		if p, ok := t.(*types.Pointer); ok {
			t = p.Elem()
		}
		if in, ok := t.Underlying().(*types.Struct); ok && f.Embedded() {
			e.fields(name, in, seen)
		}
	}
}

// text returns a type in the names that users know. A type without such a name is described by its parts, which are added
// below the name at.
func (e *exports) text(at string, t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		o := t.Obj()
		name := e.names[o]
		switch {
		case name != "":
		case o.Pkg() == nil:
			name = o.Name()
		case !strings.HasPrefix(o.Pkg().Path(), e.module), at == takesReplicas && !strings.HasPrefix(o.Pkg().Path(), e.module+"engine"):
			name = o.Pkg().Path() + "." + o.Name()
		case len(e.lines) > maxLines:
			e.err = cmp.Or(e.err, fmt.Errorf("%.120s leads into too many internal types: see onlyForEngine", at))
		case e.inside[o]:
			return "itself"
		default:
			e.inside[o] = true
			e.describe(at, o)
			delete(e.inside, o)
			return "of its own"
		}
		return name + list("[", t.TypeArgs().Len(), func(i int) string { return e.text(at, t.TypeArgs().At(i)) }, "]")
	case *types.Pointer:
		return "*" + e.text(at, t.Elem())
	case *types.Slice:
		return "[]" + e.text(at, t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), e.text(at, t.Elem()))
	case *types.Map:
		return "map[" + e.text(at, t.Key()) + "]" + e.text(at, t.Elem())
	case *types.Chan:
		return fmt.Sprintf("chan(%d) %s", t.Dir(), e.text(at, t.Elem()))
	case *types.Signature:
		return fmt.Sprintf("func%s %s %t", e.tuple(at, t.Params()), e.tuple(at, t.Results()), t.Variadic())
	case *types.Struct:
		e.fields(at, t, map[*types.Struct]bool{})
		return "struct"
	case *types.Interface:
		return "interface" + list("{", t.NumMethods(), func(i int) string { return t.Method(i).Name() + " " + e.text(at, t.Method(i).Type()) }, "}")
	}
	return t.String() // a basic type, or a type parameter
}

func (e *exports) tuple(at string, t *types.Tuple) string {
	return "(" + list("", t.Len(), func(i int) string { return e.text(at, t.At(i).Type()) }, "") + ")"
}

// list joins n texts between open and end. It returns "" if n is 0.
func list(open string, n int, one func(int) string, end string) string {
	if n == 0 {
		return ""
	}
	all := make([]string, n)
	for i := range all {
		all[i] = one(i)
	}
	return open + strings.Join(all, ", ") + end
}
