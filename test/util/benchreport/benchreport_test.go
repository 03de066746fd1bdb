package benchreport

import "testing"

func TestTableAlignsNumbersToTheRight(t *testing.T) {
	table := Table{Rows: [][]string{{"id", "time", "unit"}, {"relist", "3", "µs"}}, NumberColumns: 1}
	if got, want := table.String(), "id      time  unit\nrelist     3  µs\n"; got != want {
		t.Errorf("text:\n%swant:\n%s", got, want)
	}
	if got, want := table.Markdown(), "| id | time | unit |\n| --- | --: | --- |\n| relist | 3 | µs |\n"; got != want {
		t.Errorf("Markdown:\n%swant:\n%s", got, want)
	}
}

func TestMedianIsMiddleValueOrMeanOfTwoMiddleValues(t *testing.T) {
	if odd, even := Median([]float64{9, 1, 2}), Median([]float64{9, 1, 2, 4}); odd != 2 || even != 3 {
		t.Errorf("got %v and %v, want 2 and 3", odd, even)
	}
}
