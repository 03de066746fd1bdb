package benchmark

import (
	"context"
	"flag"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func resultOf(workload, side string, values ...float64) Result {
	r := Result{Workload: workload, Side: side}
	for _, value := range values {
		r.Samples = append(r.Samples, Sample{"n": value})
	}
	return r
}

func TestSidesTakeTurns(t *testing.T) {
	for mirrored, want := range map[bool]string{false: "[n=1 n=3 n=5] [n=2 n=4 n=6]", true: "[n=1 n=4 n=5] [n=2 n=3 n=6]"} {
		calls := 0.0
		count := func(context.Context, int) (Sample, error) {
			calls++
			return Sample{"n": calls}, nil
		}
		all, err := Workload{Name: "w", Sides: []Side{{Name: "a", Measure: count}, {Name: "b", Measure: count}}, Rounds: 3, Mirrored: mirrored}.Run(t.Context())
		if got := fmt.Sprint(all.Of("w", "a").Samples, all.Of("w", "b").Samples); err != nil || got != want {
			t.Errorf("mirrored=%t: the sides were measured as %s (%v), want %s", mirrored, got, err, want)
		}
	}
}

func TestSamplesAreSummarized(t *testing.T) {
	odd, even := resultOf("w", "a", 9, 1, 2), resultOf("w", "b", 9, 1, 2, 6)
	got := fmt.Sprint(odd.Median("n"), even.Median("n"), odd.Min("n"), odd.Max("n"), odd.Ratio(even, "n"), odd.Median("other"), odd.Ratio(Result{}, "n"))
	if want := "2 4 1 9 0.5 NaN NaN"; got != want {
		t.Errorf("got the medians, extremes, ratio and missing values %s, want %s", got, want)
	}
}

func TestVerdictsAreAlignedAndLeaveOutWhatWasNotMeasured(t *testing.T) {
	table := Verdicts([]Target{AtMost("µs", 5, 5), AtMost("bytes", 12345.6, 5), AtLeast("rate", 0.00001, 30), AtMost("skipped", math.NaN(), 1)})
	want := `Target  Result  Limit
µs           5    ≤ 5  met
bytes    12346    ≤ 5  missed
rate    <0.001   ≥ 30  missed
`
	if got := table.String(); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestSavingAWorkloadKeepsOtherWorkloadsAndTheRestOfThePage(t *testing.T) {
	section := Section{Variant: "x", Render: func(stored Results, _ string) string {
		table := Table{Rows: [][]string{{"id", "n"}}, NumberColumns: 1}
		for _, r := range stored {
			table.Rows = append(table.Rows, []string{r.Workload + r.Side, Number(r.Median("n"))})
		}
		return table.Markdown()
	}}
	begin, end := section.Markers()
	o := Options{ResultsFile: filepath.Join(t.TempDir(), "results.json"), Page: filepath.Join(t.TempDir(), "page.md")}
	if err := os.WriteFile(o.Page, []byte("before\n"+begin+"stale\n"+end+"\nafter\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, measured := range []Results{{resultOf("v", "a", 1), resultOf("v", "b", 2), resultOf("w", "a", 3)}, {resultOf("v", "a", 4)}} {
		if err := o.Save(measured, section); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(o.Page)
	if want := "before\n" + begin + "| id | n |\n| --- | --: |\n| wa | 3 |\n| va | 4 |\n\n" + end + "\nafter\n"; err != nil || string(got) != want {
		t.Errorf("got the page (%v):\n%swant:\n%s", err, got, want)
	}
	if err := section.Check(o.Page, o.ResultsFile); err != nil {
		t.Errorf("checking the page that was just written: %v", err)
	}
	if err := (Options{ResultsFile: o.ResultsFile}).Save(Results{resultOf("w", "a", 5)}, section); err != nil {
		t.Fatal(err)
	}
	if err := section.Check(o.Page, o.ResultsFile); err == nil {
		t.Error("checking an outdated page returned no error")
	}
	if err := o.Save(Results{resultOf("w", "a", 5)}, Section{Variant: "other"}); err == nil {
		t.Error("saving to a page without the section's markers returned no error")
	}
}

func TestPublishingNeedsFiveRoundsAndAResultsFile(t *testing.T) {
	for args, valid := range map[string]bool{
		"-results=r -write-docs=d": true, "-rounds=1": true,
		"-results=r -write-docs=d -rounds=4": false, "-write-docs=d": false, "-rounds=0": false, "-only=(": false,
	} {
		if err := new(Options).Parse(flag.NewFlagSet("", flag.ContinueOnError), strings.Fields(args)); (err == nil) != valid {
			t.Errorf("%s: got %v, want valid=%t", args, err, valid)
		}
	}
}
