package main

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
)

type dockerConfig struct {
	Auths map[string]dockerLogin `json:"auths"`
}

type dockerLogin struct {
	Username      string `json:"username,omitempty"`
	Password      string `json:"password,omitempty"`
	Auth          string `json:"auth"`
	Email         string `json:"email,omitempty"`
	IdentityToken string `json:"identitytoken,omitempty"`
	RegistryToken string `json:"registrytoken,omitempty"`
}

// addDockerConfig merges all registry logins into one file. For the same registry, basic-auth
// overrides dockerconfigjson, which overrides dockercfg; within a type the last wins.
func (c *credentialConfig) addDockerConfig(files credentialFiles) error {
	auths := map[string]dockerLogin{}
	for _, secret := range c.legacyDockerCfgSecrets {
		var config dockerConfig
		if c.readSecretJSON(secret, ".dockercfg", &config.Auths) {
			maps.Copy(auths, config.Auths)
		}
	}
	for _, secret := range c.dockerConfigSecrets {
		var config dockerConfig
		if c.readSecretJSON(secret, ".dockerconfigjson", &config) {
			maps.Copy(auths, config.Auths)
		}
	}
	for _, d := range c.basicDockerSecrets {
		user, password, err := c.readBasicAuth(d.secret)
		if err != nil {
			logSkippedSecret(d.secret, err)
			continue
		}
		auths[d.url] = dockerLogin{
			Username: user, Password: password, Email: "not@val.id",
			Auth: base64.StdEncoding.EncodeToString([]byte(user + ":" + password)),
		}
	}
	if len(auths) == 0 {
		return nil
	}
	content, err := json.Marshal(dockerConfig{auths})
	files[".docker/config.json"] = string(content)
	return err
}

// readSecretJSON decodes one key of a secret, or logs that the secret is skipped.
func (c *credentialConfig) readSecretJSON(secret, key string, into any) bool {
	raw, err := c.readSecretKey(secret, key)
	if err == nil && json.Unmarshal([]byte(raw), into) != nil {
		// Do not log the decoder's error, because it could quote the secret.
		err = fmt.Errorf("key %s is not a Docker config; recreate it with kubectl create secret docker-registry", key)
	}
	if err != nil {
		logSkippedSecret(secret, err)
	}
	return err == nil
}
