<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.panal</groupId>
        <artifactId>panal</artifactId>
        <version>0.3.0</version>
    </parent>
    <artifactId>panal-cli</artifactId>
    <name>Panal cli</name>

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
            <artifactId>panal-images</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>io.panal</groupId>
            <artifactId>panal-compose</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>io.panal</groupId>
            <artifactId>panal-machines</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>io.panal</groupId>
            <artifactId>panal-client</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>tools.jackson.dataformat</groupId>
            <artifactId>jackson-dataformat-toml</artifactId>
        </dependency>
    </dependencies>
</project>
