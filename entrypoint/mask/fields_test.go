package main

import (
	"encoding/base64"
	"net/url"
	"strconv"
	"strings"
	"testing"

	"millrace/test/util/require"
)

func inBase64(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

func TestEachEncodingOfANestedCredentialIsMasked(t *testing.T) {
	const secret = "Zq7+t0ken&w0rd~~~?x"
	escaped, key := url.QueryEscape(secret), "-----BEGIN PRIVATE KEY-----\n"+secret+"\n-----END PRIVATE KEY-----\n"
	docker := func(login string) string { return `{"auths":{"r":{"auth":"` + inBase64(login) + `"}}}` }
	for _, value := range []string{
		"https://" + escaped + "@host/app.git", "https://" + escaped + ":@host", "https://" + escaped + ":x-oauth-basic@host",
		"https://" + escaped + ":api_token@host", "https://a:b@one/,https://ci:" + escaped + "@two/", "https://ci:" + escaped + "@host me@example.com",
		"https://host/?access_token=" + escaped + "&a=b", "https://host/?sv=1&sig=" + escaped, `[url "https://` + escaped + `@host/"]`,
		"user:\n  client-key-data: " + inBase64(secret), `{"client-key-data": "` + inBase64(secret) + `"}`, "SSH_KEY_B64='" + inBase64(secret) + "'",
		"token: " + base64.RawURLEncoding.EncodeToString([]byte(secret)), "a: b\npassword: |-\n  " + secret + "\nc: d",
		"key: |\n  " + inBase64(secret)[:10] + "\n  " + inBase64(secret)[10:] + "\nc: d", "token: " + inBase64(inBase64(secret)),
		"Authorization: Bearer " + secret, "extraheader = AUTHORIZATION: basic " + inBase64("ci:"+secret), "_auth=" + inBase64(secret+":"),
		docker("ci:" + secret), "CONFIG='" + docker("ci:"+secret) + "'", docker(`_json_key:{"private_key":"` + secret + `"}`),
		`[{"a":1},{"token":"` + secret + `"}]`, `{"db": "host=db password=` + secret + ` port=1"}`,
		"env:\n- name: API_TOKEN\n  value: " + secret + "\n", `{"env": [{"name": "API_TOKEN", "value": "` + secret + `"}]}`,
		"<password>" + strings.ReplaceAll(secret, "&", "&amp;") + "</password>", `token: "` + strings.ReplaceAll(secret, "&", `\u0026`) + `"`,
	} {
		for _, value := range []string{value, inBase64(value), "data:\n  config: " + inBase64(value), `{"config": ` + strconv.Quote(value) + `}`} {
			m := matcherFor(value)
			for _, form := range []string{secret, escaped, inBase64(secret), `\` + strings.Join(strings.Split(secret, ""), `\`)} {
				if got := maskWhole(m, "<"+form+">"); got != "<***>" {
					t.Errorf("with the secret %q, the log has %s", value, got)
				}
			}
		}
	}
	for _, value := range []string{"id_rsa: " + inBase64(key), "KEY=" + strconv.Quote(key)} {
		require.Equal(t, maskWhole(matcherFor(value), strings.TrimSpace(key)+" "+secret), "*** ***")
	}
}

func TestURLPasswordWithAnUnescapedSlashIsMasked(t *testing.T) {
	for _, password := range []string{"Zqab/cd+ef12", "/Zqabcd", "12Zq/a/bcd=="} {
		require.Equal(t, maskWhole(matcherFor("https://me:"+password+"@host/x"), "f="+password), "f=***")
	}
}

func TestOrdinaryWordsInsideAValueStayVisible(t *testing.T) {
	for value, words := range map[string][]string{
		"https://WORD@host/app.git":     {"git", "x-access-token", "gitlab-ci-token", "oauth2accesstoken", "jenkins", "Contoso", "ci-bot2", "__token__"},
		"https://WORD:hunter22@host/":   {"x-access-token", "postgres", "x-bitbucket-api-token-auth", "first.last@example.com", "MyUser"},
		"https://Zq7t0ken:WORD@host/":   {"x-oauth-basic"},
		"ssh://WORD@host/app.git":       {"continuous-integration"},
		"https://WORD/@scope/a@1":       {"registry.example.com"},
		"https://host:WORD@1":           {"8443/package"},
		"- name: REGION\n  value: WORD": {"eu-west-1"},
		"WORD:5432":                     {"database.example.com"},
		`{"image": "debian:WORD"}`:      {"bookworm"},
		"ca: " + inBase64("public-ca"):  {"public-ca"},
	} {
		for _, word := range words {
			known := newSecrets("")
			known.add("$V", strings.ReplaceAll(value, "WORD", word))
			require.Equal(t, maskWhole(known.matcher(), word), word)
			require.Equal(t, known.leftOut, nil)
		}
	}
}

func FuzzCredentialIsFoundAfterAnyText(f *testing.F) {
	for _, seed := range []string{"key: |\n  YTpi\n", `A={"auth":"YTpi"}`, "https://a%2B:x@h@", `machine m password "`, `token='a\' é b`} {
		f.Add(seed)
	}
	finder := newCredentialFinder()
	f.Fuzz(func(t *testing.T, before string) {
		var texts []string
		finder.each(strings.ToValidUTF8(before, "")+"\ntoken: "+inBase64("Zq7t0ken"), func(c credential) { texts = append(texts, c.texts...) })
		require.Contains(t, strings.Join(texts, "\n"), "Zq7t0ken")
	})
}
