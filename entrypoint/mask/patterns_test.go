package main

import (
	"math/rand/v2"
	"os/exec"
	"strings"
	"testing"

	"millrace/test/util/require"
)

func TestOutputOfRealToolsIsMasked(t *testing.T) {
	const password = `it's "a" $ecret\<&é>/+ !`
	token := randomText(rand.New(rand.NewPCG(1, 1)), "abcdefghijklmnopqrstuvwxyz0123456789", 93)
	key := "-----BEGIN KEY-----\n" + strings.Repeat(token[:64]+"\n", 11) + "-----END KEY-----\n"
	for _, c := range []struct{ value, script, want string }{
		{password, `set -x; : "$V"`, "+ : '***'\n"},
		{password, `LC_ALL=C; set -x; : "$V"`, "+ : '***'\n"},
		{"control\x01", `set -x; : "$V"`, "+ : $'***'\n"},
		{password, `set -x; : $V`, "+ : ***\n"},
		{token, `set -x; [[ given != "$V" ]]`, "+ [[ given != *** ]]\n"},
		{"six666", `x=$(echo "$V" | base64); set -x; [[ given != "$x" ]]`, "+ [[ given != *** ]]\n"},
		{`it's "JSON"`, `set -x; : "${V//\"/\\\"}"`, "+ : '***'\n"},
		{"user:\n  client-key-data: " + inBase64(key), `echo "${V##* }" | base64 -d`, strings.Repeat("***\n", 13)},
		{"key: " + inBase64("\x00\xffa binary key"), `echo "${V##* }" | base64 -d`, "\x00***"}, // a stream passes NULs on
		{"https://" + token + "@host/app.git", `echo "${V%/*}"`, "https://***@host\n"},
		{"two  spaces", `echo $V`, "***\n"},
		{password, `printf %q "$V"`, "***"},
		{`"double" $dollar`, `declare -p V`, `declare -x V="***"` + "\n"},
		{password, `printf %s "$V" | base64`, "***\n"},
		{password, `echo "$V" | base64`, "***\n"},
		{"six666", `echo "$V" | base64`, "***\n"},
		{token, `printf %s "$V" | base64`, "***\n***\n"},
		{token, `printf %s "user:$V" | base64`, "dXNlcjo***\n***\n"},
		{token + "\n", `printf %s "$V" | base64 -w0`, "***"},
		{token + "\n", `echo $V`, "***\n"},
		{key, `printf %s "$V"`, strings.Repeat("***\n", 13)},
		{key, `echo $V`, strings.Repeat("*** ", 12) + "***\n"},
		{key, `printf %s "$V" | base64`, strings.Repeat("***\n", 14)},
		{key, `printf %s "$V" | base64 -w64`, strings.Repeat("***\n", 16)},
		{key, `printf %s "x$V" | base64 -w0`, "eC***"},
		{"ab\ncd\nef", `echo "$V"`, "***\n"},
		{"first line\r\nsecond line\r\n", `echo "$V" | tac`, "\n***\r\n***\r\n"},
	} {
		cmd := exec.Command("bash", "-c", c.script)
		cmd.Env = []string{"V=" + c.value, "PATH=/usr/bin:/bin", "LC_ALL=C.UTF-8"}
		out, err := cmd.CombinedOutput()
		require.NoError(t, err)
		if got := maskWhole(matcherFor(c.value), string(out)); got != c.want {
			t.Errorf("%s printed %q, which became %q, want %q", c.script, out, got, c.want)
		}
	}
}

func TestEncodingsOfOtherLanguagesAreMasked(t *testing.T) {
	m := matcherFor("p@ss w/rd*~é'")
	for tool, text := range map[string]string{
		"Python's quote":       "p%40ss%20w/rd%2A~%C3%A9%27",
		"Python's quote_plus":  "p%40ss+w%2Frd%2A~%C3%A9%27",
		"encodeURIComponent":   "p%40ss%20w%2Frd*~%C3%A9'",
		"URLSearchParams":      "p%40ss+w%2Frd*%7E%C3%A9%27",
		"lower-case digits":    "p%40ss%20w%2frd%2a~%c3%a9%27",
		"Python's json.dumps":  `p@ss w/rd*~\u00e9'`,
		"JSON with an escaped": `p@ss w\/rd*~\u00e9'`,
		"BusyBox":              `p@ss w/rd*~é'"'"'`,
	} {
		if got := maskWhole(m, "<"+text+">"); got != "<***>" {
			t.Errorf("%s: got %s", tool, got)
		}
	}
}

func TestCredentialsInsideAValueAreMasked(t *testing.T) {
	const password, public = "Zq7:pass%word", "eu-west-1"
	for _, value := range []string{
		`{"auths": {"eu-west-1": {"auth": "` + inBase64("robot:"+password) + `", "email": "ci@example.com"}}}`,
		`{"project_id": "eu-west-1", "keys": [{"private_key": "line one\nSECRET\n", "token_uri": "eu-west-1"}]}`,
		"REGION=eu-west-1\nexport API_TOKEN='SECRET'\r\n", "aws_secret_access_key = SECRET\nregion = eu-west-1",
		"DB_PASS=SECRET # eu-west-1", `GPG_PASSPHRASE="SECRET" # "eu-west-1"`, "SECRET_KEY_BASE=SECRET;", "export A_TOKEN=SECRET B=eu-west-1",
		"users:\n- name: eu-west-1\n  user:\n    client-key-data: SECRET # rotate\n", "db: {password: SECRET, secretName: eu-west-1}", "db: {password: SECRET}",
		"https://ci:Zq7%3Apass%25word@eu-west-1/a@b\n", "jdbc:postgresql://db/app?password=SECRET&region=eu-west-1", "Server=eu-west-1;Pwd=SECRET;",
		"machine eu-west-1 login ci password SECRET", "machine eu-west-1\n  password SECRET\n", "db:5432:eu-west-1:ci:SECRET\n",
		"<server><id>eu-west-1</id><password>SECRET</password></server>", "eu-west-1:SECRET", "Bearer SECRET",
		inBase64(password), inBase64("REGION=eu-west-1\nTOKEN=" + password),
	} {
		value = strings.NewReplacer("SECRET_", "SECRET_", "SECRET", password).Replace(value)
		if got := maskWhole(matcherFor(value), "<"+password+"> <"+public+">"); got != "<***> <"+public+">" {
			t.Errorf("with the secret %q, the log has %s", value, got)
		}
	}
}

func TestGeneratedWordInsideAValueIsMasked(t *testing.T) {
	const word = "Zq7t0kenZq7t0kenZq7"
	for _, value := range []string{"apiKeys:\n- " + word + "\n", "A=b\nHOOK=https://hooks.example.com/services/T1/" + word, "https://example.com/" + word} {
		require.Equal(t, maskWhole(matcherFor(value), word+" services"), "*** services")
	}
	require.Equal(t, maskWhole(matcherFor("keys:\n- 'sh0rt!key'\n- frontend\n"), "sh0rt!key frontend"), "*** frontend")
}

func TestShortAndCommonValuesAreLeftOutByName(t *testing.T) {
	known := newSecrets("")
	known.explain = true
	for _, pair := range [][2]string{
		{"$PORT", "5432"}, {"$ENV", "Production\n"}, {"$RULE", "--------"}, {"$EMPTY", " \n"}, {"$PIN", "123456"}, {"/config", `{"password": "abc"}`},
		{"/block", "token: |\n  long-enough\n"}, {"$HOST", "database:5432"},
	} {
		known.add(pair[0], pair[1])
	}
	require.Equal(t, strings.Join(known.leftOut, ", "), "$PORT, $ENV, $RULE, password in /config")
	require.Equal(t, maskWhole(known.matcher(), "5432 Production -------- abc 123456"), "5432 Production -------- abc ***")
}
