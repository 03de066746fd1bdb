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
func (c credentials) addDockerConfig(files credentialFiles) error {
	auths := map[string]dockerLogin{}
	for _, secret := range c.dockerCfg {
		var config dockerConfig
		if c.readJSON(secret, ".dockercfg", &config.Auths) {
			maps.Copy(auths, config.Auths)
		}
	}
	for _, secret := range c.dockerConfig {
		var config dockerConfig
		if c.readJSON(secret, ".dockerconfigjson", &config) {
			maps.Copy(auths, config.Auths)
		}
	}
	for _, d := range c.basicDocker {
		user, password, err := c.readBasicAuth(d.secret)
		if err != nil {
			skipSecret(d.secret, err)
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

// readJSON decodes one key of a secret, or logs that the secret is skipped.
func (c credentials) readJSON(secret, key string, into any) bool {
	raw, err := c.readSecretKey(secret, key)
	if err == nil && json.Unmarshal([]byte(raw), into) != nil {
		// The decoder's error could quote the secret.
		err = fmt.Errorf("key %s is not a Docker config; recreate it with kubectl create secret docker-registry", key)
	}
	if err != nil {
		skipSecret(secret, err)
	}
	return err == nil
}
