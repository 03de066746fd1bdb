package plan

import (
	"fmt"
	"testing"
)

func readScript(text string) *script {
	s := &script{dir: "/w", variables: map[string]string{"URL": "https://host/app.git", "EMPTY": ""}}
	s.read(text)
	return s
}

func TestScriptFindsTheURLRevisionAndDirectoryOfEachClone(t *testing.T) {
	for text, want := range map[string]string{
		`git clone $URL`: "[{https://host/app.git  /w/app}]",
		`git -c "http.header=a b" clone --depth 1 -b main "${URL:?}" . 2>&1`:            "[{https://host/app.git main /w}]",
		"D=/src/${EMPTY:-sub}\ngit clone \\\n  u \"$D\" # git clone other":              "[{u  /src/sub}]",
		"cd a && git clone u b; cd b; git checkout -q v1":                               "[{u v1 /w/a/b}]",
		"git init; git remote add origin u; git fetch origin r; git checkout r":         "[{u r /w}]",
		"git clone u /tmp/r; cp -a /tmp/r/. /src":                                       "[{u  /src}]",
		"git clone u /tmp/r; mv /tmp/r /src":                                            "[{u  $DIR}]",
		`/ko-app/git-init -url="$URL" -revision r -path=/src`:                           "[{https://host/app.git r /src}]",
		`git clone $(params.url) $UNKNOWN`:                                              "[{$(params.url)  $UNKNOWN}]",
		"cat <<E\ngit clone u\nE\n(cd /tmp); case a in a) git clone u d;; esac":         "[{u  /w/d}]",
		`export D=$(mktemp -d); git clone $(params["url"]) $D`:                          `[{$(params["url"])  /tmp/mktemp}]`,
		`sh -ec "git clone u d"`:                                                        "[{u  /w/d}]",
		"echo 'git clone u'; echo \"a; git clone u\"; git fetch origin # isn't a clone": "[]",
	} {
		if got := fmt.Sprint(readScript(text).clones); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func TestScriptCountsUnknownCommandsAsWork(t *testing.T) {
	for text, want := range map[string]bool{
		"#!/bin/sh\nset -eu\nif [ -d x ]; then rm -rf x; fi\ngit clone u x\nprintf %s \"$(git rev-parse HEAD)\" > $(results.commit.path)": false,
		"git clone u . && make test":        true,
		`echo "$(make test)"`:               true,
		"echo `./check`":                    true,
		"CI=1 go test":                      true,
		"git diff --exit-code":              true,
		"bash run.sh":                       true,
		`find . -name '*.sh' -exec sh {} +`: true,
	} {
		if got := readScript(text).doesMore; got != want {
			t.Errorf("%s: doesMore is %v", text, got)
		}
	}
}

func FuzzScript(f *testing.F) {
	for _, seed := range []string{"git clone u d", `A=$A$A; sh -c "$(x "y")"`, "git -C", "cp a", "`", "find -delete", `X='sh -c $X'; sh -c "$X"`} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if s := readScript(text + "\n"); s.pushes && !s.doesMore {
			t.Errorf("%q pushes, but counts as housekeeping", text)
		}
	})
}
