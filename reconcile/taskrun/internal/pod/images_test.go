package pod

import (
	"slices"
	"testing"
)

func TestImageCmdIsAppendedToItsEntrypointOnlyWithoutStepArgs(t *testing.T) {
	both := Image{Entrypoint: []string{"e"}, Cmd: []string{"c"}}
	for _, c := range []struct {
		image Image
		args  bool
		want  []string
	}{
		{both, true, []string{"e"}},
		{both, false, []string{"e", "c"}},
		{Image{Cmd: []string{"c"}}, true, []string{"c"}},
		{Image{Cmd: []string{"c"}}, false, []string{"c"}},
		{Image{}, true, nil},
	} {
		if got := c.image.defaultCommand(c.args); !slices.Equal(got, c.want) {
			t.Errorf("%+v with args %v: %v, want %v", c.image, c.args, got, c.want)
		}
	}
}
