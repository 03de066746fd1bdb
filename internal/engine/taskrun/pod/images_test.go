package pod

import (
	"slices"
	"testing"

	"millrace/internal/base/imageconfig"
)

func TestImageCmdIsAppendedToItsEntrypointOnlyWithoutStepArgs(t *testing.T) {
	both := imageconfig.Image{Entrypoint: []string{"e"}, Cmd: []string{"c"}}
	for _, c := range []struct {
		image imageconfig.Image
		args  bool
		want  []string
	}{
		{both, true, []string{"e"}},
		{both, false, []string{"e", "c"}},
		{imageconfig.Image{Cmd: []string{"c"}}, true, []string{"c"}},
		{imageconfig.Image{Cmd: []string{"c"}}, false, []string{"c"}},
		{imageconfig.Image{}, true, nil},
	} {
		if got := defaultCommand(c.image, c.args); !slices.Equal(got, c.want) {
			t.Errorf("%+v with args %v: %v, want %v", c.image, c.args, got, c.want)
		}
	}
}
