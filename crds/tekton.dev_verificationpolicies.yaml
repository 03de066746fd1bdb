# Made from the Go types of this folder by `make crds`; edit those.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: verificationpolicies.tekton.dev
spec:
  group: tekton.dev
  names:
    categories:
    - tekton
    - tekton-pipelines
    kind: VerificationPolicy
    listKind: VerificationPolicyList
    plural: verificationpolicies
    singular: verificationpolicy
  scope: Namespaced
  versions:
  - name: v1alpha1
    schema:
      openAPIV3Schema:
        description: VerificationPolicy requires a signature on the Tasks and Pipelines
          that resolvers fetch for runs in its namespace.
        properties:
          apiVersion:
            description: This is the object's API group and version.
            type: string
          kind:
            description: This is the object's kind.
            type: string
          metadata:
            type: object
          spec:
            description: Spec defines which sources must be signed, and by which keys.
            properties:
              authorities:
                description: Authorities lists the accepted signers. One of them must
                  have signed the resource.
                items:
                  description: Authority is a signer.
                  properties:
                    key:
                      description: Key is the signer's public key.
                      properties:
                        data:
                          description: Data is the key in PEM format.
                          type: string
                        hashAlgorithm:
                          description: HashAlgorithm is sha224, sha256 (default),
                            sha384 or sha512.
                          type: string
                        kms:
                          description: KMS is a key management service URI. It is
                            not supported, so verification fails.
                          type: string
                        secretRef:
                          description: SecretRef selects a Secret whose only entry
                            is the key in PEM format.
                          properties:
                            name:
                              description: Name identifies the Secret.
                              type: string
                            namespace:
                              description: Namespace is the Secret's namespace. It
                                defaults to the policy's namespace.
                              type: string
                          type: object
                      type: object
                    name:
                      description: Name identifies the signer in error messages.
                      type: string
                  required:
                  - name
                  type: object
                type: array
              mode:
                description: Mode is enforce (default) to fail an unverified run,
                  or warn to only set a condition.
                type: string
              resources:
                description: Resources selects the sources that the policy applies
                  to.
                items:
                  description: ResourcePattern selects resources by their source.
                  properties:
                    pattern:
                      description: Pattern is a regular expression for the whole refSource.uri,
                        without a leading "git+".
                      type: string
                  required:
                  - pattern
                  type: object
                type: array
            required:
            - authorities
            - resources
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
