package lint

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	guaranteeInDoc  = regexp.MustCompile(`(?m)^// +(\d+)\. `)
	guaranteeInTest = regexp.MustCompile(`(?m)^// Guarantees? (\d[\d, and]*):`)
	number          = regexp.MustCompile(`\d+`)
)

// Each informer package, such as reflector or fifo, lists numbered guarantees in its doc.go. Every guarantee needs a test
// whose comment starts with "Guarantee N:".
func TestEachDocumentedGuaranteeHasATest(t *testing.T) {
	code := sources(t, ".go")
	const shard = "internal/controller/shard"
	for _, stage := range withStages(shard, "informer", "crcache") {
		doc := code[stage+"/doc.go"]
		documented, tested := map[string]bool{}, map[string]bool{}
		for _, match := range guaranteeInDoc.FindAllStringSubmatch(doc, -1) {
			documented[match[1]] = true
		}
		for name, text := range code {
			inStage := strings.HasPrefix(name, stage+"/") || stage == shard && strings.HasPrefix(name, "internal/controller/leader/")
			if !inStage || !strings.HasSuffix(name, "_test.go") || stage == "reconcile" && strings.Count(name, "/") > 1 {
				continue
			}
			for _, match := range guaranteeInTest.FindAllStringSubmatch(text, -1) {
				for _, n := range number.FindAllString(match[1], -1) {
					tested[n] = true
				}
			}
		}
		if len(documented) == 0 || !maps.Equal(documented, tested) {
			t.Errorf("%s documents the guarantees %v, and its tests name %v", stage, slices.Sorted(maps.Keys(documented)), slices.Sorted(maps.Keys(tested)))
		}
	}
}
