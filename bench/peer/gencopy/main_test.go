package main

import (
	"bytes"
	"os"
	"testing"
)

func TestDeepCopyIsUpToDate(t *testing.T) {
	want, err := generate()
	if err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile("../deepcopy.go"); err != nil || !bytes.Equal(got, want) {
		t.Errorf("deepcopy.go does not match the types (read error: %v); run go generate -C bench ./peer", err)
	}
}
