package main

import (
	"embed"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"time"
)

// recorded holds a completed two-step TaskRun and its pod, captured on a real node. See testdata/README.md.
//
//go:embed testdata/taskrun.json testdata/pod.json
var recorded embed.FS

// These values identify the recorded run, and are replaced in each copy.
const (
	recordedName      = "build-00001"
	recordedNamespace = `"namespace": "real"`
	recordedUID       = "2d27d1eb-ed57-43a7-9e13-2cefeff751b3"
)

// An original holds the JSON of the recorded run and pod, as a template for copies.
type original struct {
	taskRun, pod string

	// hexes and times are the strings that differ between runs: digests, commits, container IDs and timestamps.
	hexes, times []string
}

var (
	hexPattern  = regexp.MustCompile(`\b[0-9a-f]{40,64}\b`)
	timePattern = regexp.MustCompile(`\b2\d{3}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{3})?Z`)
)

func newOriginal() (*original, error) {
	o := &original{}
	for name, text := range map[string]*string{"taskrun": &o.taskRun, "pod": &o.pod} {
		raw, err := recorded.ReadFile("testdata/" + name + ".json")
		if err != nil {
			return nil, err
		}
		*text = string(raw)
	}
	both := o.taskRun + o.pod
	for _, hex := range distinct(hexPattern.FindAllString(both, -1)) {
		// Do not randomize image digests, because real runs of one Task share them.
		if !strings.Contains(both, "@sha256:"+hex) {
			o.hexes = append(o.hexes, hex)
		}
	}
	o.times = distinct(timePattern.FindAllString(both, -1))
	return o, nil
}

func distinct(all []string) (some []string) {
	seen := map[string]bool{}
	for _, each := range all {
		if !seen[each] {
			seen[each] = true
			some = append(some, each)
		}
	}
	return some
}

// A runCopy holds the JSON of one copy of the recorded run and its pod.
type runCopy struct {
	taskRun, pod string

	uid string // the placeholder for the run's UID in the pod
}

// copyOf returns copy number n of the run. Its hashes and timestamps are randomized but keep their length.
func (o *original) copyOf(n int, namespace string) (runCopy, error) {
	random := rand.New(rand.NewPCG(1, uint64(n)))
	pairs := []string{recordedName, fmt.Sprintf("build-%05d", n), recordedNamespace, fmt.Sprintf(`"namespace": %q`, namespace)}
	for _, hex := range o.hexes {
		pairs = append(pairs, hex, hexOf(random, len(hex)))
	}
	shift := time.Duration(random.Int64N(int64(30*24*time.Hour))).Truncate(time.Second) + time.Duration(random.IntN(1000))*time.Millisecond
	for _, text := range o.times {
		t, err := time.Parse(time.RFC3339, text)
		if err != nil {
			return runCopy{}, err
		}
		layout := time.RFC3339
		if strings.Contains(text, ".") {
			layout = "2006-01-02T15:04:05.000Z07:00"
		}
		pairs = append(pairs, text, t.Add(-shift).Format(layout))
	}
	with := strings.NewReplacer(pairs...)
	return runCopy{taskRun: with.Replace(o.taskRun), pod: with.Replace(o.pod), uid: recordedUID}, nil
}

func hexOf(random *rand.Rand, n int) string {
	const digits = "0123456789abcdef"
	b := make([]byte, n)
	for i := range b {
		b[i] = digits[random.IntN(len(digits))]
	}
	return string(b)
}

// podOf returns the copied pod's JSON, with its references to the owning TaskRun set to uid.
func (t runCopy) podOf(uid string) []byte { return []byte(strings.ReplaceAll(t.pod, t.uid, uid)) }

// withoutStatus removes the status from a run's JSON, so that it can be created as a new run.
func withoutStatus(taskRun string) ([]byte, error) {
	var object map[string]json.RawMessage
	if err := json.Unmarshal([]byte(taskRun), &object); err != nil {
		return nil, err
	}
	delete(object, "status")
	return json.Marshal(object)
}
