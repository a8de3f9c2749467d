#!/usr/bin/env bash
# dnsjava 3.7.1: its jar on the class path switches off another library's resolver for InetAddress, although its own is off.
#
# Since Java 18 a jar can provide the resolver behind InetAddress. dnsjava has such a provider, which is disabled unless a system property
# enables it. One would guess that a disabled provider changes nothing. But Java takes the first provider that it finds, and the disabled
# one answers with Java's built-in resolver. So each provider later on the class path is never used, without a word.
#
# Seen:
#   ours alone:      ours answers
#   ours first:      ours answers
#   dnsjava first:   ours is not asked
#
# Needs: a JDK 18 or later as JAVA_HOME, and Maven.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
for artifact in dnsjava:dnsjava:3.7.1 org.slf4j:slf4j-api:1.7.36; do
    mvn -q -B dependency:copy -Dartifact="$artifact" -DoutputDirectory=lib >maven.log 2>&1 || { cat maven.log; exit 1; }
done

mkdir -p ours/META-INF/services
echo Ours >ours/META-INF/services/java.net.spi.InetAddressResolverProvider
cat >Ours.java <<'JAVA'
import java.net.InetAddress;
import java.net.spi.*;

public class Ours extends InetAddressResolverProvider {
    static boolean isAsked;

    public InetAddressResolver get(Configuration configuration) {
        isAsked = true;
        return configuration.builtinResolver();
    }

    public String name() {
        return "ours";
    }

    public static void main(String[] words) throws Exception {
        InetAddress.getByName("localhost");
        System.out.println(isAsked ? "ours answers" : "ours is not asked");
    }
}
JAVA
"$JAVA_HOME/bin/javac" -d ours Ours.java
with() { "$JAVA_HOME/bin/java" -cp "$1" Ours 2>/dev/null; }
alone=$(with ours) first=$(with 'ours:lib/*') second=$(with 'lib/*:ours')
echo "ours alone:      $alone"
echo "ours first:      $first"
echo "dnsjava first:   $second"
[ "$alone, $first, $second" = 'ours answers, ours answers, ours is not asked' ] || { echo "this has changed"; exit 1; }
