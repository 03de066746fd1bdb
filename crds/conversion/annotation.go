package conversion

func getAnnotation(object map[string]any, name string) (string, bool) {
	metadata, _ := object["metadata"].(map[string]any)
	annotations, _ := metadata["annotations"].(map[string]any)
	text, ok := annotations[name].(string)
	return text, ok
}

// setAnnotation sets an annotation. The object must have metadata, which Convert checks.
func setAnnotation(object map[string]any, name, text string) {
	visitObject(object, "metadata", func(metadata map[string]any) {
		annotations, ok := metadata["annotations"].(map[string]any)
		if !ok {
			annotations = map[string]any{}
			metadata["annotations"] = annotations
		}
		annotations[name] = text
	})
}

func deleteAnnotation(object map[string]any, name string) {
	if _, ok := getAnnotation(object, name); !ok {
		return
	}
	visitObject(object, "metadata", func(metadata map[string]any) {
		visitObject(metadata, "annotations", func(annotations map[string]any) { delete(annotations, name) })
	})
	dropEmptyAnnotations(object)
}

func dropEmptyAnnotations(object map[string]any) {
	visitObject(object, "metadata", func(metadata map[string]any) {
		if annotations, _ := metadata["annotations"].(map[string]any); len(annotations) == 0 {
			delete(metadata, "annotations")
		}
	})
}

func annotationsSize(object map[string]any) (size int) {
	metadata, _ := object["metadata"].(map[string]any)
	annotations, _ := metadata["annotations"].(map[string]any)
	for name, value := range annotations {
		text, _ := value.(string)
		size += len(name) + len(text)
	}
	return size
}
