package testkit

import (
	"flag"
	"strconv"
)

// Waiting lets more tests run in parallel than there are CPUs, for packages whose tests mostly wait. The flag -parallel takes
// precedence. Call it in TestMain.
func Waiting(parallel int) {
	flag.Parse()
	given := false
	flag.Visit(func(f *flag.Flag) { given = given || f.Name == "test.parallel" })
	if given {
		return
	}
	if err := flag.Set("test.parallel", strconv.Itoa(parallel)); err != nil {
		panic(err)
	}
}
