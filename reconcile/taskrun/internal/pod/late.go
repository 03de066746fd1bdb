package pod

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"
)

// lateValues are one step's element of the late values annotation. See the entrypoint's protocol.
type lateValues struct {
	Args []any             `json:"args,omitempty"` // a final string, or the index of one of the container's arguments
	Env  map[string]string `json:"env,omitempty"`
}

// findLateValues returns what the entrypoint must change so that a process that was started as
// stored has the arguments and environment that the kubelet would give to final.
func findLateValues(stored, final *corev1.Container) (lateValues, error) {
	late := lateValues{Env: map[string]string{}}
	sameValue := func(a, b corev1.EnvVar) bool { return a.Value == b.Value }
	if slices.Equal(stored.Args, final.Args) && slices.EqualFunc(stored.Env, final.Env, sameValue) {
		return late, nil
	}
	have, haveErr := expandContainer(stored)
	want, wantErr := expandContainer(final)
	if haveErr != nil || wantErr != nil {
		return late, errors.New("a step argument or environment variable is too long or is not valid text")
	}
	canSet := settableLate(*stored)
	for _, variable := range final.Env {
		if value := want.env[variable.Name]; value != have.env[variable.Name] {
			if strings.Contains(value, unknownMark) || !canSet(variable.Name) {
				return late, fmt.Errorf("env var %s changed after pod creation, but only the kubelet can set it", variable.Name)
			}
			late.Env[variable.Name] = value
		}
	}
	if slices.Equal(have.args, want.args) {
		return late, nil
	}
	indexes := map[string]int{}
	for i, argument := range slices.Backward(have.args) {
		indexes[argument] = i
	}
	for _, argument := range want.args {
		if i, ok := indexes[argument]; ok {
			late.Args = append(late.Args, i)
		} else if !strings.Contains(argument, unknownMark) {
			late.Args = append(late.Args, argument)
		} else {
			return late, errors.New("an argument changed after the pod was created and uses an environment variable that only the kubelet can resolve")
		}
	}
	return late, nil
}

// unknownMark encloses a stand-in for text that only the kubelet knows, such as a Secret's value.
// No real argument or variable can contain it.
const unknownMark = "\x00"

// maxStringBytes is Linux's limit for one argument or NAME=value, without the final NUL.
const maxStringBytes = 128<<10 - 1

var errCannotExpand = errors.New("cannot expand $(VAR) references in the container's args and env")

// An expansion holds a container's arguments and environment after the kubelet's $(NAME) expansion.
type expansion struct {
	args []string
	env  map[string]string

	anyNameMayExist bool // envFrom or a device plugin adds variables
	remainingBytes  int  // limits the work, because variables that refer to each other grow exponentially
}

func expandContainer(c *corev1.Container) (*expansion, error) {
	e := &expansion{env: map[string]string{}, anyNameMayExist: len(c.EnvFrom) > 0, remainingBytes: maxRequestBytes}
	for name := range c.Resources.Limits {
		e.anyNameMayExist = e.anyNameMayExist || strings.Contains(string(name), "/")
	}
	for i, variable := range c.Env {
		value, err := e.expand(variable.Value, maxStringBytes-len(variable.Name+"="))
		if err != nil {
			return nil, err
		}
		if variable.Value == "" && variable.ValueFrom != nil {
			value = unknownMark + strconv.Itoa(i) + unknownMark + e.env[variable.Name] // an optional source may leave the earlier value
		}
		e.env[variable.Name] = value
	}
	for _, argument := range c.Args {
		value, err := e.expand(argument, maxStringBytes)
		if err != nil {
			return nil, err
		}
		e.args = append(e.args, value)
	}
	return e, nil
}

// expand follows the kubelet: $$ becomes $, and $(NAME) becomes the value of a defined variable.
func (e *expansion) expand(text string, limit int) (string, error) {
	if strings.Contains(text, unknownMark) || !utf8.ValidString(text) {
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
		if e.remainingBytes -= len(piece); e.remainingBytes < 0 || out.Len()+len(piece) > limit {
			return "", errCannotExpand
		}
		out.WriteString(piece)
		text, lastClose = text[length:], lastClose-length
	}
	return out.String(), nil
}

func (e *expansion) valueOf(name string) string {
	if value, ok := e.env[name]; ok {
		return value
	}
	reference := "$(" + name + ")"
	mayBeService := strings.Contains(name, "_PORT") || strings.HasSuffix(name, "_SERVICE_HOST")
	if (e.anyNameMayExist || mayBeService) && !strings.Contains(name, "=") { // no variable's name has "=", but a marked reference does
		return unknownMark + reference + unknownMark
	}
	return reference
}
