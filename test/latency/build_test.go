package main

import (
	"bytes"
	"compress/gzip"
	"errors"
	"math"
	"strings"
	"testing"

	"millrace/test/util/testcluster"
)

func TestGeneratedTasksHaveTheRecordedSizes(t *testing.T) {
	for i, shape := range buildShapes() {
		if got := len(encode(shape.spec(newTextSource(uint64(i))))); math.Abs(float64(got)/float64(shape.bytes)-1) > 0.1 {
			t.Errorf("%s has %d bytes, want about %d", shape.name, got, shape.bytes)
		}
	}
}

func TestGeneratedScriptsCompressLikeRecordedOnes(t *testing.T) {
	for size, want := range map[int]float64{1000: 0.55, 6000: 0.36} {
		var compressed bytes.Buffer
		w := gzip.NewWriter(&compressed)
		_, err := w.Write([]byte(newTextSource(1).script(size, "")))
		if err := errors.Join(err, w.Close()); err != nil {
			t.Fatal(err)
		}
		if got := float64(compressed.Len()) / float64(size); math.Abs(got-want) > 0.05 {
			t.Errorf("a script of %d bytes compresses to %.2f, want about %.2f", size, got, want)
		}
	}
}

func TestCopiesOfABuildKeepTheirReferencesAndLengths(t *testing.T) {
	const uid = "2d27d1eb-ed57-43a7-9e13-2cefeff751b3"
	digest := "sha256:" + strings.Repeat("ab", 32)
	entry := func(text string) testcluster.EtcdEntry {
		return testcluster.EtcdEntry{Key: []byte("/pods/" + firstBuild), Value: []byte(text)}
	}
	owner, pod := newCopier(entry(uid)), newCopier(entry(strings.Join([]string{digest, "x@" + digest, uid, realNode}, " ")))
	got := strings.Fields(string(pod(7).Value))
	if got[0] == digest || len(got[0]) != len(digest) || !strings.HasPrefix(got[0], "sha256:") || got[1] != "x@"+digest || got[3] != completedNode {
		t.Errorf("got %q, want another result, the same image and the node %s", got, completedNode)
	}
	if got[2] != string(owner(7).Value) || got[2] == string(owner(8).Value) {
		t.Errorf("the pod's owner is %s, but the UIDs of builds 7 and 8 are %s and %s", got[2], owner(7).Value, owner(8).Value)
	}
	if key := string(pod(7).Key); key != "/pods/build-00007" {
		t.Errorf("got the key %s", key)
	}
}
