package spreadsheet

import (
	"errors"
	"fmt"
	"strings"

	"github.com/usherhq/usher/transport/unclear"
)

// Package bookinglist returns these types, so package unclear defines them.
type (
	Question     = unclear.Question
	UnclearError = unclear.Error
	Guessed      = unclear.Guessed
)

// A Choice is a value that answers a question. Messages name no flags or controls: the CLI and the console add their own.
type Choice string

// The choices that stand for any value of a kind.
const (
	AnyField Choice = "FIELD"
	AnyArea  Choice = "AREA"
	AnyEvent Choice = "EVENT"
)

// String returns the choice as a part of a sentence. The console replaces what is in these quotes with its label.
func (c Choice) String() string {
	if c == AnyField || c == AnyArea || c == AnyEvent {
		return "its " + strings.ToLower(string(c))
	}
	return "“" + string(c) + "”"
}

func newQuestion(option, key, format string, args ...any) Question {
	var choices []string
	for _, arg := range args {
		if c, ok := arg.(Choice); ok {
			choices = append(choices, string(c))
		}
	}
	return Question{Problem: fmt.Sprintf(format, args...), Option: option, Key: strings.Clone(key), Choices: strings.Join(choices, "|")}
}

// maxQuestions bounds the response to a file that is unclear throughout.
const maxQuestions = 100

const noOption, noKey = "", ""

// Ask adds a question about a row, once for each option and key. option is the import option that answers it, such as "column",
// and key what the option applies to, such as a header. Arguments of type Choice become the possible answers.
func (s *Sheet) Ask(row int, option, key, format string, args ...any) {
	isRepetition := option != noOption && s.asked[[2]string{option, key}]
	if isRepetition || len(s.Questions) == maxQuestions {
		return
	}
	q := newQuestion(option, key, format, args...)
	q.Where = s.Location(row)
	s.asked[[2]string{option, q.Key}] = true
	s.Questions = append(s.Questions, q)
}

func (s *Sheet) AskWhichSheet(other *Sheet) {
	s.Ask(s.Header.Number, "sheet", other.Sheet, "sheet %s has such a list too. Choose a sheet, and import them one by one", Quote(other.Sheet))
}

// Refuse stops the import because of a row. Similar errors become one question.
func (s *Sheet) Refuse(row int, err error) { s.refused.Add(s.About(row, err)) }

func (s *Sheet) Err() error {
	all := append(s.Questions, s.refused.List()...)
	if len(all) == 0 {
		return nil
	}
	return &UnclearError{Questions: all[:min(len(all), maxQuestions)]}
}

type optionError struct{ Question }

func (e *optionError) Error() string { return e.Problem }

// Needs returns an error that the user can fix by setting the named option.
func Needs(option, format string, args ...any) error {
	return &optionError{newQuestion(option, "", format, args...)}
}

// NeedsMapping returns an error that the user can fix by mapping the column with this header.
func NeedsMapping(header, format string, args ...any) error {
	return &optionError{newQuestion("column", header, format, args...)}
}

func (s *Sheet) About(row int, err error) (q Question) {
	if e, ok := errors.AsType[*optionError](err); ok {
		q = e.Question
	}
	q.Where = s.Location(row)
	q.Problem = err.Error()
	return q
}
