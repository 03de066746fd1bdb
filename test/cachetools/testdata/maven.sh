version() { mvn --version | sed -n 1p; }

pom() {
  echo "<project><modelVersion>4.0.0</modelVersion><groupId>team</groupId><artifactId>$1</artifactId><version>$2</version>
    <packaging>pom</packaging>$3</project>"
}

# bom VERSION VALUE prints a list of managed dependencies. The project needs lib1 to be in it.
bom() { pom bom "$1" "$(managed "<artifactId>lib$2</artifactId><version>1</version>")"; }
managed() { echo "<dependencyManagement><dependencies><dependency><groupId>team</groupId>$1</dependency></dependencies></dependencyManagement>"; }

# maven replaces Maven Central with Debian's plugins.
maven() {
  put settings.xml "<settings><mirrors>
    <mirror><id>team</id><mirrorOf>team</mirrorOf><url>$URL</url></mirror>
    <mirror><id>debian</id><mirrorOf>*</mirrorOf><url>file:///usr/share/maven-repo</url></mirror>
  </mirrors></settings>"
  mvn -B -q -s settings.xml "$@"
}

use_bom() {
  put pom.xml "$(pom app 1 "$(managed "<artifactId>bom</artifactId><version>$1</version><type>pom</type><scope>import</scope>")
    <dependencies><dependency><groupId>team</groupId><artifactId>lib1</artifactId></dependency></dependencies>
    <repositories><repository><id>team</id><url>$URL</url></repository></repositories>")"
  maven validate
}

new_snapshot() {
  put "$REPO/team/bom/1-SNAPSHOT/bom-1-20200101.00000$V-$V.pom" "$(bom 1-SNAPSHOT "$V")"
  put "$REPO/team/bom/1-SNAPSHOT/maven-metadata.xml" "<metadata><versioning><lastUpdated>2020010100000$V</lastUpdated>
    <snapshot><timestamp>20200101.00000$V</timestamp><buildNumber>$V</buildNumber></snapshot></versioning></metadata>"
  use_bom 1-SNAPSHOT
}

replaced_release() {
  put "$REPO/team/bom/1/bom-1.pom" "$(bom 1 "$V")"
  use_bom 1
}

# use_installed VERSION installs a module, and uses it. The edit renames the module.
use_installed() {
  local plugin=(/usr/share/maven-repo/org/apache/maven/plugins/maven-install-plugin/*/*.jar)
  put module/pom.xml "$(bom "$1" 1 | if [ "$V" = 1 ]; then cat; else sed 's/>bom</>new</'; fi)"
  maven -f module "org.apache.maven.plugins:maven-install-plugin:$(basename "$(dirname "${plugin[-1]}")"):install"
  use_bom "$1"
}

installed_snapshot() { use_installed 1-SNAPSHOT; }
installed_release() { use_installed 1; }
reuse() { replaced_release; }
