// Effects reports Go statements that do more than one thing.
//
//	effects FILE…
//
// It has two rules:
//
//   - The header of an if or switch statement may declare variables and assign an error. Any other assignment or call belongs on a
//     line of its own, where a reader expects an effect.
//   - A statement assigns one value, or the results of one call. Two values are allowed if they belong together: see [isPair].
//
// Effects reads only the syntax, so one run covers every module and operating system. It skips generated files.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"os"
)

func main() {
	log.SetFlags(0)
	fset := token.NewFileSet()
	count := 0
	for _, name := range os.Args[1:] {
		file, err := parser.ParseFile(fset, name, nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			log.Fatal(err)
		}
		if ast.IsGenerated(file) {
			continue
		}
		for _, f := range check(file) {
			fmt.Printf("%s: %s\n", fset.Position(f.statement.Pos()), f.advice)
			count++
		}
	}
	if count > 0 {
		log.Fatalf("%d statements have more than one effect", count)
	}
}
