<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.panal</groupId>
        <artifactId>panal</artifactId>
        <version>0.5.0</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>
    <artifactId>panal-volumes</artifactId>
    <name>Panal volumes</name>

    <dependencies>
        <dependency>
            <groupId>io.panal</groupId>
            <artifactId>panal-core</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>io.panal</groupId>
            <artifactId>panal-kernel</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>io.panal</groupId>
            <artifactId>panal-http</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>io.panal</groupId>
            <artifactId>panal-gate</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>io.panal</groupId>
            <artifactId>panal-images</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>io.panal</groupId>
            <artifactId>panal-containers</artifactId>
            <version>${project.version}</version>
        </dependency>
    </dependencies>

    <profiles>
        <!-- A build without tests makes no such jar. -->
        <profile>
            <id>tests</id>
            <activation>
                <property>
                    <name>!maven.test.skip</name>
                </property>
            </activation>
            <dependencies>
                <dependency>
                    <groupId>io.panal</groupId>
                    <artifactId>panal-kernel</artifactId>
                    <version>${project.version}</version>
                    <type>test-jar</type>
                    <scope>test</scope>
                </dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
