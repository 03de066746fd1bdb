package protoscan

import (
	"strings"

	"millrace/wire/internal/fieldpath"
)

// A shape is a message whose fields have names here. JSON brings the names of
// its fields along, protobuf only their numbers, so what is known of an object
// is what all objects of Kubernetes have in common: their metadata, and where
// built-in kinds keep their status. Numbers are for ever (that is the contract
// of protobuf); these are from meta/v1/generated.proto.
type messageType uint8

const (
	opaque              messageType = iota // nothing is known of it
	apiObject                              // an API object
	apiObjectWithStatus                    // an API object whose kind has its status in field 3
	objectMeta
	ownerReference
	managedFieldsEntry
	timestamp
	fieldsV1 // FieldsV1: its one field is JSON
	mapEntry // a member of a map: what it is called is in it
	scalar   // a string or a number
)

// field is what is known of one field. Its name is empty where nothing is.
type field struct {
	name        string
	wireType    wireType
	messageType messageType
}

func stringNamed(name string) field { return field{name, wireBytes, scalar} }

func varintNamed(name string) field { return field{name, wireVarint, scalar} }

func messageNamed(name string, s messageType) field { return field{name, wireBytes, s} }

// field is what this message has under that number.
func (s messageType) field(n int32) field {
	switch s {
	case apiObject, apiObjectWithStatus:
		return objectField(s, n)
	case objectMeta:
		return metaField(n)
	case ownerReference:
		return ownerField(n)
	case managedFieldsEntry:
		return managerField(n)
	case timestamp:
		return timeField(n)
	case fieldsV1:
		if n == 1 {
			return stringNamed("Raw")
		}
	default:
	}
	return field{}
}

const (
	metadataField = 1
	statusField   = 3
)

func objectField(s messageType, n int32) field {
	switch {
	case n == metadataField:
		return messageNamed("metadata", objectMeta)
	case n == statusField && s == apiObjectWithStatus:
		return messageNamed("status", opaque)
	default:
		return field{}
	}
}

func metaField(n int32) field {
	switch n {
	case 1:
		return stringNamed("name")
	case 2:
		return stringNamed("generateName")
	case 3:
		return stringNamed("namespace")
	case 4:
		return stringNamed("selfLink")
	case 5:
		return stringNamed("uid")
	case 6:
		return stringNamed("resourceVersion")
	case 7:
		return varintNamed("generation")
	case 8:
		return messageNamed("creationTimestamp", timestamp)
	case 9:
		return messageNamed("deletionTimestamp", timestamp)
	case 10:
		return varintNamed("deletionGracePeriodSeconds")
	case 11:
		return messageNamed("labels", mapEntry)
	case annotationsField:
		return messageNamed("annotations", mapEntry)
	case 13:
		return messageNamed("ownerReferences", ownerReference)
	case 14:
		return stringNamed("finalizers")
	case 17:
		return messageNamed("managedFields", managedFieldsEntry)
	default:
		return field{}
	}
}

const annotationsField = 12

func ownerField(n int32) field {
	switch n {
	case 1:
		return stringNamed("kind")
	case 3:
		return stringNamed("name")
	case 4:
		return stringNamed("uid")
	case 5:
		return stringNamed("apiVersion")
	case 6:
		return varintNamed("controller")
	case 7:
		return varintNamed("blockOwnerDeletion")
	default:
		return field{}
	}
}

func managerField(n int32) field {
	switch n {
	case 1:
		return stringNamed("manager")
	case 2:
		return stringNamed("operation")
	case 3:
		return stringNamed("apiVersion")
	case 4:
		return messageNamed("time", timestamp)
	case 6:
		return stringNamed("fieldsType")
	case 7:
		return messageNamed("fieldsV1", fieldsV1)
	case 8:
		return stringNamed("subresource")
	default:
		return field{}
	}
}

func timeField(n int32) field {
	switch n {
	case 1:
		return varintNamed("seconds")
	case 2:
		return varintNamed("nanos")
	default:
		return field{}
	}
}

// canResolve reports whether a path can be followed in messages of this shape, as
// far as it goes: that a field of that name is not there is an answer, that
// nobody here knows the names is none.
func (s messageType) canResolve(p fieldpath.Path) bool {
	for _, name := range p {
		switch s {
		case mapEntry, scalar, timestamp:
			return true // the keys of a map are in it, and nothing is within a string
		case opaque, fieldsV1:
			return false
		default:
		}
		found := s.fieldByName(name)
		if found.name == "" {
			return s != apiObject && s != apiObjectWithStatus
		}
		s = found.messageType
	}
	return true
}

// fieldByName is the field of that name.
func (s messageType) fieldByName(name string) field {
	const maxFieldNumber = 17
	for n := int32(1); n <= maxFieldNumber; n++ {
		if f := s.field(n); f.name == name {
			return f
		}
	}
	return field{}
}

// objectType is what is known of objects of a kind. Whether its status is in field
// 3 is known for the kinds of the built-in groups that have one (it is in field
// 3 for all of them; others have something else there: a Secret its type).
func objectType(apiVersion, kind []byte) messageType {
	group, _, _ := strings.Cut(string(apiVersion), "/")
	if strings.Contains(group, ".") && !strings.HasSuffix(group, ".k8s.io") {
		return apiObject
	}
	switch string(kind) {
	case "CSINode", "CertificateSigningRequest", "CompositePodGroup", "CronJob", "DaemonSet", "Deployment",
		"DeviceTaintRule", "FlowSchema", "HorizontalPodAutoscaler", "Ingress", "Job", "Namespace", "Node",
		"PersistentVolume", "PersistentVolumeClaim", "Pod", "PodCertificateRequest", "PodDisruptionBudget",
		"PodGroup", "PriorityLevelConfiguration", "ReplicaSet", "ReplicationController", "ResourceClaim",
		"ResourceQuota", "Service", "ServiceCIDR", "StatefulSet", "StorageVersion", "StorageVersionMigration",
		"ValidatingAdmissionPolicy", "VolumeAttachment":
		return apiObjectWithStatus
	default:
		return apiObject
	}
}

// hasNamedFields reports whether there are fields in messages of this shape that a path
// may name.
func (s messageType) hasNamedFields() bool {
	return s == objectMeta || s == ownerReference || s == managedFieldsEntry
}
