package main

import (
	_ "embed"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"time"
)

// These variables hold the JSON of a completed two-step TaskRun and its pod, captured on a real node. See testdata/README.md.
var (
	//go:embed testdata/taskrun.json
	recordedTaskRun string
	//go:embed testdata/pod.json
	recordedPod string
)

// These values identify the recorded run, and are replaced in each copy.
const (
	recordedName      = "build-00001"
	recordedNamespace = `"namespace": "real"`
	recordedUID       = "2d27d1eb-ed57-43a7-9e13-2cefeff751b3"
)

// A copier makes randomized copies of the TaskRun and pod in testdata. Its fields list the hashes and timestamps to randomize.
type copier struct{ hexes, times []string }

func newCopier() copier {
	both := recordedTaskRun + recordedPod
	distinct := func(pattern string) []string {
		return slices.Compact(slices.Sorted(slices.Values(regexp.MustCompile(pattern).FindAllString(both, -1))))
	}
	// Image digests are not randomized, because real runs of one Task share them.
	hexes := slices.DeleteFunc(distinct(`\b[0-9a-f]{40,64}\b`), func(hex string) bool { return strings.Contains(both, "@sha256:"+hex) })
	return copier{hexes, distinct(`\b2\d{3}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{3})?Z`)}
}

// copyOf returns the JSON of the nth copy of the recorded TaskRun and its pod. uid becomes the TaskRun's UID. Hashes and timestamps are randomized.
func (c copier) copyOf(n int, namespace, uid string) (taskRun, pod string, err error) {
	random := rand.New(rand.NewPCG(1, uint64(n)))
	pairs := []string{recordedName, fmt.Sprintf("build-%05d", n), recordedNamespace, fmt.Sprintf(`"namespace": %q`, namespace), recordedUID, uid}
	for _, hex := range c.hexes {
		pairs = append(pairs, hex, strings.Map(func(rune) rune { return rune("0123456789abcdef"[random.IntN(16)]) }, hex))
	}
	shift := time.Duration(random.Int64N(int64(30*24*time.Hour))).Truncate(time.Second) + time.Duration(random.IntN(1000))*time.Millisecond
	for _, text := range c.times {
		t, err := time.Parse(time.RFC3339, text)
		if err != nil {
			return "", "", err
		}
		layout := time.RFC3339
		if strings.Contains(text, ".") {
			layout = "2006-01-02T15:04:05.000Z07:00"
		}
		pairs = append(pairs, text, t.Add(-shift).Format(layout))
	}
	with := strings.NewReplacer(pairs...)
	return with.Replace(recordedTaskRun), with.Replace(recordedPod), nil
}
