package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
)

// This file generates the definitions of the build workload. They have the sizes and the shape of the pipeline docker-build in
// https://github.com/konflux-ci/build-definitions (Apache-2.0, commit 3d33d28a), and none of its text.

// A taskShape holds the recorded sizes of one Task, and its place in the pipeline.
type taskShape struct {
	name, after string
	bytes       int // of the Task's spec as JSON
	workspace   bool
	// The numbers of declared params, params that the pipeline passes, results and volumes.
	params, passed, results, volumes int
	templateEnv, templateMounts      int
	steps                            []stepShape
}

type stepShape struct {
	scriptBytes, env, mounts int
	imageLength              int    // steps with equal lengths use the same image
	dir                      string // the working directory, relative to the workspace
}

const (
	matrixTask  = "vulnerability-scan" // it runs twice
	finallyTask = "show-sbom"
	resultTask  = "index" // the source of the pipeline's results
)

func buildShapes() []taskShape {
	return []taskShape{
		{"clone", "", 13900, true, 22, 2, 7, 1, 0, 0, []stepShape{{5463, 25, 1, 100, ""}, {681, 3, 0, 100, ""}}},
		{"prefetch", "clone", 11830, true, 8, 1, 0, 5, 1, 2, []stepShape{{322, 0, 0, 100, ""}, {6917, 8, 2, 105, ""}}},
		{"build", "prefetch", 30387, true, 33, 10, 4, 6, 24, 1, []stepShape{
			{13260, 2, 5, 110, "."}, {1703, 1, 2, 110, "."}, {733, 0, 3, 137, "source"}, {1729, 0, 0, 111, "."}, {1023, 0, 1, 147, "."},
		}},
		{resultTask, "build", 8257, false, 8, 5, 5, 1, 6, 1, []stepShape{{3209, 0, 0, 110, ""}, {559, 0, 0, 98, ""}, {826, 0, 0, 147, ""}}},
		{"source-image", resultTask, 6591, true, 3, 1, 4, 1, 2, 1, []stepShape{{2619, 1, 0, 147, ""}, {1162, 7, 0, 120, ""}}},
		{"base-image-check", resultTask, 8196, false, 7, 2, 2, 1, 0, 0, []stepShape{{5935, 5, 1, 111, ""}}},
		{matrixTask, resultTask, 11753, false, 5, 2, 4, 1, 0, 1, []stepShape{
			{1043, 2, 0, 111, ""}, {1653, 2, 0, 33, ""}, {1023, 1, 0, 102, ""}, {4939, 0, 0, 111, ""},
		}},
		{"certification", resultTask, 11877, false, 4, 1, 3, 3, 0, 0, []stepShape{
			{4050, 2, 0, 147, ""}, {350, 1, 1, 102, ""}, {518, 0, 1, 117, ""}, {0, 2, 3, 102, ""}, {1607, 0, 1, 147, ""}, {384, 0, 1, 147, ""},
		}},
		{"dependency-scan", resultTask, 11708, true, 11, 2, 1, 2, 0, 0, []stepShape{{6108, 9, 2, 111, "reports/scan"}, {777, 2, 1, 102, "reports/scan"}}},
		{"virus-scan", resultTask, 12574, false, 6, 2, 2, 3, 0, 0, []stepShape{{8934, 5, 2, 35, ""}, {710, 2, 2, 102, ""}}},
		{"static-analysis", resultTask, 36031, true, 41, 11, 1, 7, 24, 1, []stepShape{{4555, 2, 1, 51, "."}, {13260, 3, 5, 51, "."}, {5302, 9, 1, 51, "."}}},
		{"shell-check", resultTask, 9464, true, 9, 2, 1, 1, 0, 0, []stepShape{{4432, 7, 1, 111, "reports/shell"}, {886, 2, 1, 102, "reports/shell"}}},
		{"unicode-check", resultTask, 11446, true, 9, 2, 1, 1, 0, 0, []stepShape{{6597, 8, 1, 111, "reports/text"}, {788, 2, 1, 102, "reports/text"}}},
		{"push-dockerfile", resultTask, 3754, true, 8, 4, 1, 1, 0, 1, []stepShape{{1257, 7, 0, 102, "."}}},
		{finallyTask, resultTask, 2668, false, 4, 1, 0, 1, 0, 0, []stepShape{{1173, 2, 1, 147, ""}}},
	}
}

// A textSource generates text that gzip compresses about as well as the recorded scripts: to 0.36 from 5 KB, and to 0.55 at 1 KB.
type textSource struct {
	words []string
	pick  *rand.Zipf
}

func newTextSource(seed uint64) textSource {
	random := rand.New(rand.NewPCG(seed, 0))
	words := make([]string, 400)
	for i := range words {
		for range 2 + random.IntN(4) {
			words[i] += string("bcdfghklmnprstvw"[random.IntN(16)]) + string("aeiou"[random.IntN(5)])
		}
	}
	return textSource{words, rand.NewZipf(random, 1.15, 2, uint64(len(words)-1))}
}

func (t textSource) word() string { return t.words[t.pick.Uint64()] }

// text returns exactly size bytes of words.
func (t textSource) text(size int, separator string) string {
	var text strings.Builder
	for text.Len() < size {
		text.WriteString(t.word() + separator)
	}
	return strings.TrimSuffix(text.String()[:max(size, 1)-1], separator) + "s"
}

// script returns a script of about size bytes, which runs the commands and then exits.
func (t textSource) script(size int, commands string) string {
	script := "#!/bin/sh\nset -eu\n" + commands + "exit 0\n"
	for len(script) < size {
		script += fmt.Sprintf("  %s --%s \"${%s}\" %s\n", t.word(), t.word(), strings.ToUpper(t.word()), t.word())
	}
	return script
}

func paramName(i int) string { return fmt.Sprintf("input-value-%d", i) }

// resultName returns the name of result i. The first has the name of the result that test/scale/kwok.yaml reports.
func resultName(i int) string {
	if i == 0 {
		return "digest"
	}
	return fmt.Sprintf("output-value-%d", i)
}

// spec returns the spec of a Task with this shape. Its last step copies the first param to each result.
func (shape taskShape) spec(t textSource) object {
	spec := object{
		"params": generate(shape.params, func(i int) object {
			return object{"name": paramName(i), "type": "string", "default": t.word(), "description": t.text(70, " ")}
		}),
		"results": generate(shape.results, func(i int) object { return object{"name": resultName(i), "description": t.text(40, " ")} }),
		"volumes": generate(shape.volumes, func(i int) object { return object{"name": fmt.Sprint("volume-", i), "emptyDir": object{}} }),
		"steps":   generate(len(shape.steps), func(i int) object { return shape.step(t, i) }),
		"stepTemplate": object{
			"env": shape.env("COMMON", shape.templateEnv), "volumeMounts": shape.mounts("/var/common", shape.templateMounts),
		},
	}
	if shape.workspace {
		spec["workspaces"] = []object{{"name": "source"}}
	}
	spec["description"] = t.text(shape.bytes-len(encode(spec)), " ")
	return spec
}

func (shape taskShape) step(t textSource, i int) object {
	s := shape.steps[i]
	const registry, tag = "ci.example/", ":1"
	step := object{
		"name":  fmt.Sprintf("%s-%d", t.word(), i),
		"image": registry + newTextSource(uint64(s.imageLength)).text(s.imageLength-len(registry+tag), "-") + tag,
		"env":   shape.env("STEP", s.env), "volumeMounts": shape.mounts("/mnt", s.mounts),
	}
	if s.dir != "" {
		step["workingDir"] = strings.TrimSuffix("$(workspaces.source.path)/"+s.dir, "/.")
	}
	var commands strings.Builder
	for result := 0; i == len(shape.steps)-1 && result < shape.results; result++ {
		fmt.Fprintf(&commands, "printf %%s \"$(params.%s)\" >$(results.%s.path)\n", paramName(0), resultName(result))
	}
	if s.scriptBytes == 0 {
		step["command"] = []string{"true"}
	} else {
		step["script"] = t.script(s.scriptBytes, commands.String())
	}
	return step
}

func (shape taskShape) env(prefix string, n int) []object {
	return generate(n, func(i int) object {
		return object{"name": fmt.Sprintf("%s_SETTING_%d", prefix, i), "value": "$(params." + paramName(i%shape.params) + ")"}
	})
}

func (shape taskShape) mounts(dir string, n int) []object {
	return generate(n, func(i int) object {
		return object{"name": fmt.Sprint("volume-", i%shape.volumes), "mountPath": fmt.Sprintf("%s/directory-%d", dir, i)}
	})
}

// buildPipeline returns the spec of a Pipeline whose Tasks are in a bundle. It passes its first param from task to task, and returns it in each result.
func buildPipeline(bundle string) object {
	const params, results = 15, 4
	t := newTextSource(0)
	var tasks, finally []object
	source := map[string]string{"": "$(params." + paramName(0) + ")"} // by task, the latest copy of the first param
	for _, shape := range buildShapes() {
		task := shape.pipelineTask(bundle, source[shape.after])
		if source[shape.name] = source[shape.after]; shape.results > 0 {
			source[shape.name] = fmt.Sprintf("$(tasks.%s.results.%s)", shape.name, resultName(0))
		}
		if shape.name == finallyTask {
			finally = append(finally, task)
		} else {
			tasks = append(tasks, task)
		}
	}
	return object{
		"params": generate(params, func(i int) object {
			return object{"name": paramName(i), "type": "string", "default": t.word(), "description": t.text(45, " ")}
		}),
		"results":    generate(results, func(i int) object { return object{"name": resultName(i), "value": source[resultTask]} }),
		"workspaces": []object{{"name": "source"}}, "tasks": tasks, "finally": finally,
	}
}

func (shape taskShape) pipelineTask(bundle, firstParam string) object {
	params := generate(shape.passed, func(i int) object { return object{"name": paramName(i), "value": "$(params." + paramName(i) + ")"} })
	params[0]["value"] = firstParam
	task := object{"name": shape.name, "params": params, "taskRef": object{"resolver": "bundles", "params": []object{
		{"name": "bundle", "value": bundle}, {"name": "kind", "value": "task"}, {"name": "name", "value": shape.name},
	}}}
	if shape.after != "" && shape.name != finallyTask {
		task["runAfter"] = []string{shape.after}
	}
	if shape.workspace {
		task["workspaces"] = []object{{"name": "source", "workspace": "source"}}
	}
	if shape.name == matrixTask {
		task["matrix"] = object{"params": []object{{"name": paramName(shape.params - 1), "value": []string{"amd64", "arm64"}}}}
	}
	return task
}

func generate(n int, element func(i int) object) []object {
	all := make([]object, n)
	for i := range all {
		all[i] = element(i)
	}
	return all
}

func encode(o object) []byte {
	text, err := json.Marshal(o)
	if err != nil {
		panic(err) // unreachable: an object holds only strings, numbers, lists and objects
	}
	return text
}
