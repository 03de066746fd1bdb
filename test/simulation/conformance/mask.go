package conformance

import (
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// mask replaces UIDs, resourceVersions and generated names with placeholders, so that two servers' responses can be compared.
// Equal values get equal placeholders, and resourceVersions keep their order.
type mask struct {
	namespace string
	names     map[string]string // placeholders for UIDs and generated names
	versions  []uint64          // sorted resourceVersions of objects
	generated []*regexp.Regexp  // patterns for names made from generateName
	own       map[string]bool   // numbers that the script's requests contain; these numbers get no placeholder
	managers  bool              // keep managedFields
}

var generateName = regexp.MustCompile(`generateName: ([^,}]+)`)

// masked formats the responses as the test data stores them, with placeholders for UIDs and other server-specific values.
func masked(namespace string, answers []*answer, managers bool) []string {
	m := &mask{namespace: namespace, names: map[string]string{}, own: map[string]bool{}, managers: managers}
	for _, a := range answers {
		for _, n := range numeral.FindAllString(a.asked, -1) {
			m.own[n] = true
		}
		for _, generated := range generateName.FindAllStringSubmatch(a.asked, -1) {
			m.generated = append(m.generated, regexp.MustCompile(regexp.QuoteMeta(generated[1])+`[a-z0-9]{5}\b`))
		}
		m.learn(a.body)
	}
	slices.Sort(m.versions)
	m.versions = slices.Compact(m.versions)
	lines := make([]string, 0, len(answers))
	for _, a := range answers {
		lines = append(lines, m.record(a))
	}
	return lines
}

// learn collects the UIDs, resourceVersions and generated names in a response, for later replacement with placeholders.
func (m *mask) learn(value any) {
	switch x := value.(type) {
	case []any:
		for _, each := range x {
			m.learn(each)
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(x)) {
			m.learn(x[key])
		}
		m.learnMeta(x)
	case string:
		for _, names := range m.generated {
			for _, name := range names.FindAllString(x, -1) {
				m.name(name, name[:len(name)-5]+"…")
			}
		}
	}
}

func (m *mask) learnMeta(x map[string]any) {
	meta, _ := x["metadata"].(map[string]any)
	if uid, ok := meta["uid"].(string); ok {
		m.name(uid, "uid")
	}
	if version, ok := number(meta["resourceVersion"]); ok && !hasStoreVersion(x) {
		m.versions = append(m.versions, version)
	}
}

// name assigns a placeholder, such as uid2, to a server-generated value. Placeholders of each kind are numbered in order.
func (m *mask) name(generated, kind string) {
	if m.names[generated] != "" {
		return
	}
	n := 1
	for _, other := range m.names {
		if strings.HasPrefix(other, kind) {
			n++
		}
	}
	m.names[generated] = fmt.Sprint(kind, n)
}

func number(value any) (uint64, bool) {
	text, _ := value.(string)
	n, err := strconv.ParseUint(text, 10, 64)
	return n, err == nil
}

// hasStoreVersion reports whether x is a list, table or bookmark. These carry the resourceVersion of the whole store,
// which writes by unrelated clients also advance.
func hasStoreVersion(x map[string]any) bool {
	_, list := x["items"]
	_, table := x["rows"]
	meta, _ := x["metadata"].(map[string]any)
	_, named := meta["name"]
	return list || table || !named
}

// record formats the status, relevant headers and masked body of a response.
func (m *mask) record(a *answer) string {
	var out strings.Builder
	fmt.Fprintf(&out, "%s%d %s", answerMark, a.code, a.header.Get("Content-Type"))
	for _, name := range []string{"Retry-After", "Warning", "Allow", "Location"} {
		for _, value := range a.header.Values(name) {
			fmt.Fprintf(&out, "\n%s: %s", http.CanonicalHeaderKey(name), m.text(value))
		}
	}
	if a.body != nil {
		out.WriteString("\n" + printed(m.value("", a.body)))
	}
	return strings.TrimSpace(out.String())
}

func (m *mask) value(field string, value any) any {
	switch x := value.(type) {
	case []any:
		all := make([]any, 0, len(x))
		for _, each := range x {
			next := m.value("", each)
			if n := len(all); n == 0 || !isBookmark(next) || !reflect.DeepEqual(next, all[n-1]) {
				all = append(all, next)
			}
		}
		return all
	case map[string]any:
		return m.object(field, x)
	case string:
		switch field {
		case "creationTimestamp", "deletionTimestamp", "time":
			return "TIME"
		case "continue":
			if x != "" {
				return "CONTINUE"
			}
		case "message":
			return m.message(x)
		}
		return m.text(x)
	default:
		return value
	}
}

// isBookmark reports whether an event is a bookmark. Repeated bookmarks are ignored when responses are compared,
// because a real server may send the final bookmark of a watch twice.
func isBookmark(event any) bool {
	x, _ := event.(map[string]any)
	return x["type"] == "BOOKMARK"
}

func (m *mask) object(field string, x map[string]any) map[string]any {
	all := make(map[string]any, len(x))
	for key, each := range x {
		all[m.text(key)] = m.value(key, each) // a key of managedFields may contain a UID
	}
	if entries, ok := all["managedFields"].([]any); ok && m.managers {
		// The server sorts the entries by their times, which differ between runs.
		slices.SortFunc(entries, func(a, b any) int { return strings.Compare(inline(a), inline(b)) })
	} else if field == "metadata" {
		delete(all, "managedFields")
	}
	meta, ok := all["metadata"].(map[string]any)
	if version, is := number(meta["resourceVersion"]); ok && is {
		meta["resourceVersion"] = m.version(version, hasStoreVersion(x))
	}
	return all
}

// version returns the placeholder for a resourceVersion. The third-oldest object version in the responses becomes "v3".
// The resourceVersion of a list or bookmark becomes "v3+" if it is at least v3 and below v4.
func (m *mask) version(v uint64, ofServer bool) string {
	i, found := slices.BinarySearch(m.versions, v)
	switch {
	case ofServer && !found:
		return fmt.Sprintf("v%d+", i)
	case ofServer:
		return fmt.Sprintf("v%d+", i+1)
	default:
		return fmt.Sprintf("v%d", i+1)
	}
}

// text masks UIDs, generated names and the namespace in a string.
func (m *mask) text(text string) string {
	for _, generated := range slices.Sorted(maps.Keys(m.names)) {
		text = strings.ReplaceAll(text, generated, m.names[generated])
	}
	return strings.ReplaceAll(text, m.namespace, "NS")
}

var (
	numeral = regexp.MustCompile(`\b[0-9]{2,}\b`)
	record  = regexp.MustCompile(`in record \(([0-9]+)\)`) // the stored resourceVersion in a precondition error
)

// message replaces server-specific values in an error message with placeholders. Numbers that the client itself sent are kept.
func (m *mask) message(text string) string {
	text = record.ReplaceAllStringFunc(m.text(text), func(found string) string {
		v, _ := number(record.FindStringSubmatch(found)[1])
		return fmt.Sprintf("in record (%s)", m.version(v, false))
	})
	return numeral.ReplaceAllStringFunc(text, func(n string) string {
		if m.own[n] {
			return n
		}
		return "N"
	})
}
