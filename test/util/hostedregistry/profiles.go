package hostedregistry

import "net/http"

// A Reply is an error response. Without a Code, its body is the HTML of a web server. Without a Status, the server hangs up.
type Reply struct {
	Status        int
	Code, Message string
	RetryAfter    string
}

// A Fault is the reply to one kind of request.
type Fault struct {
	Request Request
	Reply   Reply
}

// A State is a lasting condition of a registry.
type State string

// The states that a profile can have.
const (
	Missing      State = "missing repository"
	OverQuota    State = "over quota"
	LoginExpired State = "expired login"
	Unscanned    State = "unscanned images are blocked"
	LargeLayer   State = "layer too large"
)

// A Profile describes one registry. The facts about Quay and Harbor come from their source. Those about the others come from
// their documentation and from the errors that their users have published.
type Profile struct {
	Name      string
	Tokens    bool // the client exchanges its password for a bearer token
	Redirects bool // blobs are downloaded from a signed URL on another host
	// BasicChallenge makes the registry answer a bad token with a Basic challenge.
	BasicChallenge bool
	// CreatesOnLogin makes the token server create a missing repository when a client asks for the right to push.
	CreatesOnLogin bool
	SinglePatch    bool // an upload cannot have several chunks
	MaxLayers      int  // per manifest; 0 means no limit

	Throttled Reply
	Immutable Reply // to the push of a tag that exists; zero if tags can always be replaced
	States    map[State][]Fault
}

// Profiles returns the registries that the package imitates.
func Profiles() []Profile { return []Profile{ECR(), ArtifactRegistry(), GHCR(), Quay(), Harbor()} }

// ECR imitates Amazon Elastic Container Registry.
func ECR() Profile {
	return Profile{
		Name:      "ECR", // each request carries the password, and there is no token server
		Redirects: true,  // to S3
		MaxLayers: 500,   // not documented; users have measured it
		// Each API action has its own rate, such as 10 per second for PutImage.
		Throttled: Reply{Status: http.StatusTooManyRequests, Code: "TOOMANYREQUESTS", Message: "Rate exceeded"},
		// Tag immutability is a setting of the repository.
		Immutable: Reply{Status: http.StatusBadRequest, Code: "TAG_INVALID", Message: "the tag cannot be overwritten because the repository is immutable"},
		States: map[State][]Fault{
			// A password is valid for 12 hours.
			LoginExpired: {{Any, Reply{Status: http.StatusForbidden, Code: "DENIED", Message: "Your authorization token has expired."}}},
			// A push does not create the repository, and users see the upload end without a response.
			Missing: {
				{StartUpload, Reply{}},
				{Any, Reply{Status: http.StatusNotFound, Code: "NAME_UNKNOWN", Message: "The repository does not exist in the registry"}},
			},
		},
	}
}

// ArtifactRegistry imitates Google Artifact Registry.
func ArtifactRegistry() Profile {
	return Profile{
		Name: "Artifact Registry", Tokens: true,
		SinglePatch: true, // it does not support chunked uploads
		// A project has a quota of requests per minute. The message must not be taken for that of a storage quota.
		Throttled: Reply{Status: http.StatusTooManyRequests, Code: "TOOMANYREQUESTS", Message: "Quota exceeded for 'Requests per project per region'"},
		// Immutable tags are a setting of the repository.
		Immutable: Reply{Status: http.StatusBadRequest, Code: "MANIFEST_INVALID", Message: "The repository has enabled tag immutability"},
		States: map[State][]Fault{
			// A push does not create the repository.
			Missing: {{Any, Reply{Status: http.StatusNotFound, Code: "NAME_UNKNOWN", Message: `Repository "ci" not found`}}},
		},
	}
}

// GHCR imitates GitHub's container registry.
func GHCR() Profile {
	return Profile{
		Name: "GHCR", Tokens: true,
		Redirects: true, // to a content delivery network
		// It allows 2,000 writes per minute, and asks for a delay of milliseconds. Such a value is no valid Retry-After header.
		Throttled: Reply{
			Status: http.StatusTooManyRequests, Code: "TOOMANYREQUESTS", Message: "retry-after: 1.9ms, allowed: 2000/minute", RetryAfter: "1.9ms",
		},
		States: map[State][]Fault{
			// A layer can have 10 GB. The status is not documented, so this is the one that HTTP has for it.
			LargeLayer: {{SendUpload, Reply{Status: http.StatusRequestEntityTooLarge}}},
		},
	}
}

// Quay imitates Quay.
func Quay() Profile {
	return Profile{
		Name: "Quay", Tokens: true,
		Redirects:      true, // if its storage has direct download URLs
		CreatesOnLogin: true,
		// Its nginx limits the rate, and sends no Retry-After.
		Throttled: Reply{Status: http.StatusTooManyRequests},
		Immutable: Reply{Status: http.StatusConflict, Code: "TAG_IMMUTABLE", Message: "tag is immutable and cannot be overwritten"},
		States: map[State][]Fault{
			// The token for a missing repository grants nothing, and permissions are checked before the repository is looked up.
			Missing: {{Any, Reply{Status: http.StatusUnauthorized, Code: "UNAUTHORIZED", Message: "access to the requested resource is not authorized"}}},
			// The namespace's quota is checked when an upload starts.
			OverQuota: {{StartUpload, Reply{Status: http.StatusForbidden, Code: "DENIED", Message: "Quota has been exceeded on namespace"}}},
			// Its nginx rejects a request that is larger than MAXIMUM_LAYER_SIZE, 20 GB by default.
			LargeLayer: {{SendUpload, Reply{Status: http.StatusRequestEntityTooLarge}}},
		},
	}
}

// Harbor imitates Harbor.
func Harbor() Profile {
	return Profile{
		Name: "Harbor", Tokens: true,
		BasicChallenge: true, // it names its token server only to a request without an Authorization header
		// This is the reply that the distribution spec recommends, as from a proxy in front of Harbor.
		Throttled: Reply{Status: http.StatusTooManyRequests, Code: "TOOMANYREQUESTS", Message: "too many requests", RetryAfter: "1"},
		// A project's immutability rules apply to tags that exist.
		Immutable: Reply{Status: http.StatusPreconditionFailed, Code: "PRECONDITION", Message: "the tag is configured as immutable"},
		States: map[State][]Fault{
			// A push creates a repository, but not its project.
			Missing: {{Any, Reply{Status: http.StatusUnauthorized, Code: "UNAUTHORIZED", Message: "project ci not found"}}},
			// The project's quota is checked when an upload is complete.
			OverQuota: {{FinishUpload, Reply{Status: http.StatusForbidden, Code: "DENIED", Message: "adding 1 MiB will exceed the configured upper limit"}}},
			// A project that prevents vulnerable images from running also blocks those without a scan report.
			Unscanned: {{GetManifest, Reply{
				Status: http.StatusPreconditionFailed, Code: "PROJECTPOLICYVIOLATION", Message: "current image without vulnerability scanning cannot be pulled",
			}}},
		},
	}
}
