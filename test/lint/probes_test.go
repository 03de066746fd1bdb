package lint_test

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// Each /readyz message on the troubleshooting page must appear in the source, so that operators can search for it.
func TestReadyzMessagesInDocsExist(t *testing.T) {
	text, err := os.ReadFile("../../docs/operate/troubleshooting.md")
	if err != nil {
		t.Fatal(err)
	}
	_, chapter, _ := strings.Cut(string(text), "\n## Probes\n")
	chapter, _, _ = strings.Cut(chapter, "\n## ")
	var code strings.Builder
	for _, file := range []string{
		"internal/controller/manager/serve.go", "internal/controller/manager/settings.go", "internal/controller/manager/startup.go",
		"internal/controller/manager/webhook.go", "internal/controller/manager/sharding.go",
		"internal/controller/shard/leader.go", "internal/controller/shard/shard.go", "internal/controller/shard/status.go",
		"internal/controller/webhook/certificate/keeper.go",
	} {
		source, err := os.ReadFile("../../" + file)
		if err != nil {
			t.Fatal(err)
		}
		code.Write(source)
	}
	rows := regexp.MustCompile("(?m)^\\| (`[^|]+) \\|").FindAllStringSubmatch(chapter, -1)
	if len(rows) < 7 {
		t.Fatalf("the Probes table has %d rows, want at least 7", len(rows))
	}
	for _, row := range rows {
		for _, quoted := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(row[1], -1) {
			if !strings.Contains(code.String(), quoted[1]) {
				t.Errorf("the documented message %q is not in the source", quoted[1])
			}
		}
	}
}
