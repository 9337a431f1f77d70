// This program makes calls with the Go client. outcomes_clients_slow_test.go describes its input and output.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"os"
	"reflect"
	"strings"
	"sync"

	"github.com/usherhq/usher/transport/client"
)

type order struct {
	Servers, Key string // without Servers, the previous client is used
	Calls        []call
}

type call struct {
	Operation, Body string
	IDs             []string
	Headers         map[string]string
	File            []byte
}

type report struct{ Outcome, Code string }

func main() {
	var usher *client.Client
	for in := json.NewDecoder(os.Stdin); in.More(); {
		var o order
		err := in.Decode(&o)
		if err == nil && o.Servers != "" {
			usher, err = client.New(client.Config{Server: o.Servers, Key: o.Key, Attempts: 2})
		}
		check(err)
		reports := make([]report, len(o.Calls))
		var calls sync.WaitGroup
		for i, c := range o.Calls {
			calls.Go(func() { reports[i] = reportOf(c.make(usher)) })
		}
		calls.Wait()
		check(json.NewEncoder(os.Stdout).Encode(reports))
	}
}

func (c call) make(usher *client.Client) error {
	name := strings.ToUpper(c.Operation[:1]) + c.Operation[1:]
	method := reflect.ValueOf(usher).MethodByName(name)
	if forFiles := reflect.ValueOf(usher).MethodByName(name + "File"); c.File != nil && forFiles.IsValid() {
		method = forFiles
	}
	args := []reflect.Value{reflect.ValueOf(context.Background())}
	for _, id := range c.IDs {
		args = append(args, reflect.ValueOf(id))
	}
	if takesBody := method.Type().NumIn() > len(args)+1; takesBody {
		args = append(args, c.bodyAs(method.Type().In(len(args))))
	}
	for name, value := range c.Headers {
		args = append(args, reflect.ValueOf(client.Header(name, value)))
	}
	results := method.Call(args)
	err, _ := results[len(results)-1].Interface().(error)
	return err
}

func (c call) bodyAs(t reflect.Type) reflect.Value {
	if t == reflect.TypeFor[[]byte]() {
		return reflect.ValueOf(append(c.File, c.Body...))
	}
	body := reflect.New(t)
	if c.Body != "" {
		check(json.Unmarshal([]byte(c.Body), body.Interface()))
	}
	return body.Elem()
}

func reportOf(err error) report {
	if failure, ok := errors.AsType[*client.Error](err); ok {
		return report{string(failure.Outcome), failure.Code}
	}
	check(err)
	return report{Outcome: "applied"}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
