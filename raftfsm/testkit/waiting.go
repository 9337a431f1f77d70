package testkit

import (
	"flag"
	"strconv"
)

// Waiting lets more tests run in parallel than there are CPUs. It is for packages whose tests mostly wait: for an
// election, a timeout, a worker's next poll. The flag -parallel takes precedence. Call it in TestMain.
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
