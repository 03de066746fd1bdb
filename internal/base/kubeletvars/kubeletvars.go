// Package kubeletvars predicts how the kubelet expands $(NAME) in a container.
package kubeletvars

import (
	"errors"
	"strconv"
	"strings"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"
)

// UnknownMark encloses a stand-in for text that only the kubelet knows, such as a Secret's value.
// No real argument or variable can contain it.
const UnknownMark = "\x00"

// maxStringBytes is Linux's limit for one argument or NAME=value, without the final NUL.
const maxStringBytes = 128<<10 - 1

var errCannotExpand = errors.New("cannot expand $(VAR) references in the container's args and env")

// An Expansion holds a container's arguments and environment after the kubelet's $(NAME) expansion.
type Expansion struct {
	Args []string
	Env  map[string]string

	anyNameMayExist bool // envFrom or a device plugin adds variables
	remainingBytes  int  // limits the work, because variables that refer to each other grow exponentially
}

// Expand expands a container's variables and arguments. It fails if the result exceeds the size of an API request.
func Expand(c *corev1.Container) (*Expansion, error) {
	e := &Expansion{Env: map[string]string{}, anyNameMayExist: len(c.EnvFrom) > 0, remainingBytes: 3 << 20}
	for name := range c.Resources.Limits {
		e.anyNameMayExist = e.anyNameMayExist || strings.Contains(string(name), "/")
	}
	for i, variable := range c.Env {
		value, err := e.expand(variable.Value, maxStringBytes-len(variable.Name+"="))
		if err != nil {
			return nil, err
		}
		if variable.Value == "" && variable.ValueFrom != nil {
			value = UnknownMark + strconv.Itoa(i) + UnknownMark + e.Env[variable.Name] // an optional source may leave the earlier value
		}
		e.Env[variable.Name] = value
	}
	for _, argument := range c.Args {
		value, err := e.expand(argument, maxStringBytes)
		if err != nil {
			return nil, err
		}
		e.Args = append(e.Args, value)
	}
	return e, nil
}

// expand follows the kubelet: $$ becomes $, and $(NAME) becomes the value of a defined variable.
func (e *Expansion) expand(text string, limit int) (string, error) {
	if strings.Contains(text, UnknownMark) || !utf8.ValidString(text) {
		return "", errCannotExpand
	}
	var out strings.Builder
	for lastClose := strings.LastIndexByte(text, ')'); text != ""; {
		piece, length := text[:1], 1
		if strings.HasPrefix(text, "$$") {
			length = 2
		} else if strings.HasPrefix(text, "$(") && lastClose > 0 {
			length = strings.IndexByte(text, ')') + 1
			piece = e.valueOf(text[2 : length-1])
		}
		e.remainingBytes -= len(piece)
		if e.remainingBytes < 0 || out.Len()+len(piece) > limit {
			return "", errCannotExpand
		}
		out.WriteString(piece)
		text, lastClose = text[length:], lastClose-length
	}
	return out.String(), nil
}

func (e *Expansion) valueOf(name string) string {
	if value, ok := e.Env[name]; ok {
		return value
	}
	reference := "$(" + name + ")"
	mayBeService := strings.Contains(name, "_PORT") || strings.HasSuffix(name, "_SERVICE_HOST")
	if (e.anyNameMayExist || mayBeService) && !strings.Contains(name, "=") { // no variable's name has "=", but a marked reference does
		return UnknownMark + reference + UnknownMark
	}
	return reference
}
