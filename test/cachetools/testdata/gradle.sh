version() { gradle --version | grep ^Gradle; }

release() {
  put "$REPO/team/lib/$1/lib-$1.jar" "$2"
  put "$REPO/team/lib/$1/lib-$1.pom" "<project><groupId>team</groupId><artifactId>lib</artifactId><version>$1</version></project>"
  put "$REPO/team/lib/maven-metadata.xml" "<metadata><versioning><versions><version>$1</version></versions></versioning></metadata>"
}

# build VERSION runs a task that is cacheable, as tests are. It does not declare the file "value" as an input.
build() {
  put "${GRADLE_USER_HOME:-$HOME/.gradle}/gradle.properties" "repoPassword=$SECRET"
  put gradle.properties $'org.gradle.caching=true\norg.gradle.jvmargs=-XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xmx512m'
  put settings.gradle ''
  put build.gradle "
    repositories { maven { url = '$URL'; allowInsecureProtocol = true } }
    configurations { lib }
    dependencies { lib 'team:lib:$1' }
    tasks.register('verify', Exec) {
      inputs.files(configurations.lib)
      outputs.file('report')
      outputs.cacheIf { true }
      commandLine 'sh', '-c', 'if grep -h 2 value \$0 >report; then echo got 2; exit 1; fi', configurations.lib.singleFile
    }"
  gradle --no-daemon verify
}

new_snapshot() {
  release 1-SNAPSHOT "$V"
  put value 1
  build 1-SNAPSHOT
}

new_version() {
  release "1.$V" "$V"
  put value 1
  build 1.+
}

replaced_release() {
  release 1.1 "$V"
  put value 1
  build 1.1
}

child_process() {
  release 1.1 1
  put value "$V"
  build 1.1
}

reuse() { replaced_release; }
