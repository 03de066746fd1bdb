package simulation

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// metrics is the Prometheus text output of one controller process.
type metrics string

// A sample is one scrape of a controller process's metrics during the fault injection period.
type sample struct {
	metrics

	pod     string
	at      time.Time
	objects map[string]int // the server's object counts at that time, by resource
}

// value returns the value of a series, or -1 if the series is missing.
func (m metrics) value(series string) float64 {
	_, rest, _ := strings.Cut("\n"+string(m), "\n"+series+" ")
	text, _, _ := strings.Cut(rest, "\n")
	if v, err := strconv.ParseFloat(strings.TrimSpace(text), 64); err == nil {
		return v
	}
	return -1
}

// of returns the value of the series name{resource="..."}, or -1 if the series is missing.
func (m metrics) of(name, resource string) float64 {
	return m.value(name + `{resource="` + resource + `"}`)
}

// sum adds up the series whose names start with prefix.
func (m metrics) sum(prefix string) (total float64) {
	for line := range strings.Lines(string(m)) {
		if series, _, ok := strings.Cut(line, " "); ok && strings.HasPrefix(line, prefix) {
			total += metrics(line).value(series)
		}
	}
	return total
}

// inCache returns the named informer cache metric for a resource, summed over compressed and uncompressed objects.
func (m metrics) inCache(name, resource string) (total float64) {
	for _, tier := range []string{"plain", "packed"} {
		total += max(0, m.value(name+`{resource="`+resource+`",tier="`+tier+`"}`))
	}
	return total
}

func (m metrics) cached(resource string) float64 {
	return m.inCache("informer_store_objects", resource)
}
func (m metrics) version(resource string) float64 {
	return m.of("informer_store_resource_version", resource)
}
func (m metrics) depth(queue string) float64 { return m.value(`workqueue_depth{name="` + queue + `"}`) }

// leading returns 1 for the leader, 0 for a standby, and -1 without leader election.
func (m metrics) leading() float64 {
	return m.value(`leader_election_master_status{name="` + leaseName + `"}`)
}

var cacheSeries = regexp.MustCompile(`informer_store_objects\{resource="([a-z]+)",tier="plain"\}`)

// resources returns the API resources, such as pods, for which the controller process has an informer cache.
func (m metrics) resources() (all []string) {
	for _, match := range cacheSeries.FindAllStringSubmatch(string(m), -1) {
		all = append(all, match[1])
	}
	return all
}

// queues maps the name of each work queue to the resource that it reconciles.
func queues() map[string]string {
	return map[string]string{"taskrun": "taskruns", "pipelinerun": "pipelineruns"}
}
