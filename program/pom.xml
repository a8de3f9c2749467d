<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.panal</groupId>
        <artifactId>panal</artifactId>
        <version>0.5.0</version>
    </parent>
    <artifactId>panal-program</artifactId>
    <name>Panal program</name>

    <dependencies>
        <dependency>
            <groupId>io.panal</groupId>
            <artifactId>panal-cli</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>io.panal</groupId>
            <artifactId>panal-node</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>io.panal</groupId>
            <artifactId>panal-machines</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>io.panal</groupId>
            <artifactId>panal-simulator</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>io.panal</groupId>
            <artifactId>panal-web</artifactId>
            <version>${project.version}</version>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <!-- The jars of the program; the launcher makes an installed one of them, in a directory of its own. -->
            <plugin>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <outputDirectory>${project.build.directory}/jars</outputDirectory>
                    <finalName>panal-program</finalName>
                </configuration>
            </plugin>
            <plugin>
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <!-- These tests start the built program, which Maven alone does not make: ./test runs them. -->
                    <skipTests>true</skipTests>
                </configuration>
            </plugin>
            <plugin>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <id>jars</id>
                        <phase>package</phase>
                        <goals>
                            <goal>copy-dependencies</goal>
                        </goals>
                        <configuration>
                            <outputDirectory>${project.build.directory}/jars</outputDirectory>
                            <includeScope>runtime</includeScope>
                            <stripVersion>true</stripVersion>
                            <overWriteSnapshots>true</overWriteSnapshots>
                            <overWriteReleases>true</overWriteReleases>
                            <useBaseVersion>true</useBaseVersion>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <!-- A class of a signed jar cannot be kept in a class cache, and to load one the jar's signature is checked: a tenth
                 of a second and more at each start, of commands too. What was fetched is checked by Maven, at its build. -->
            <plugin>
                <artifactId>maven-antrun-plugin</artifactId>
                <executions>
                    <execution>
                        <id>unsigned</id>
                        <phase>package</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <target>
                                <macrodef name="unsign">
                                    <attribute name="jar" />
                                    <sequential>
                                        <jar destfile="${project.build.directory}/@{jar}" modificationtime="315532800000">
                                            <manifest>
                                                <attribute name="Multi-Release" value="true" />
                                            </manifest>
                                            <zipfileset src="${project.build.directory}/jars/@{jar}">
                                                <exclude name="META-INF/MANIFEST.MF" />
                                                <exclude name="META-INF/*.SF" />
                                                <exclude name="META-INF/*.RSA" />
                                            </zipfileset>
                                        </jar>
                                        <move file="${project.build.directory}/@{jar}" todir="${project.build.directory}/jars" overwrite="true" force="true" />
                                    </sequential>
                                </macrodef>
                                <unsign jar="bcprov-jdk18on.jar" />
                                <unsign jar="bcpkix-jdk18on.jar" />
                                <unsign jar="bcutil-jdk18on.jar" />
                            </target>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
