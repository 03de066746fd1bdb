package fieldpath

import "testing"

func TestIgnoreListMatchesDefaultAndCallerSuppliedPaths(t *testing.T) {
	ignored := Ignored{{"metadata", "labels"}}
	all, _ := ignored.All()
	inMetadata, ends := ignored.Descend(all, 0, []byte("metadata"))
	if inMetadata != all || ends {
		t.Fatalf("metadata: paths %b, ends %v", inMetadata, ends)
	}
	for name, want := range map[string]bool{"managedFields": true, "resourceVersion": true, "labels": true, "name": false} {
		if _, got := ignored.Descend(inMetadata, 1, []byte(name)); got != want {
			t.Errorf("metadata.%s: ignored is %v, want %v", name, got, want)
		}
	}
}

func TestIgnoreListRejectsMoreThanMaxPathsEntries(t *testing.T) {
	if _, ok := make(Ignored, MaxPaths-len(alwaysIgnored)).All(); !ok {
		t.Error("MaxPaths paths do not fit")
	}
	if _, ok := make(Ignored, MaxPaths-len(alwaysIgnored)+1).All(); ok {
		t.Error("more than MaxPaths paths fit")
	}
}
