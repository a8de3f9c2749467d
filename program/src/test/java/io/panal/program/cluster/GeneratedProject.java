package io.panal.program.cluster;

import java.util.List;
import java.util.Random;

/// Writes shell scripts that each create a random service with a build context.
final class GeneratedProject {
    private static final String FILES = """
            mkdir -p src/deep/er lib/.hidden data 'two words' empty
            for file in src/a.txt src/b.log src/deep/c.txt src/deep/er/d.log lib/e.txt lib/.hidden/f data/big README.md \\
                'two words/g' é.txt .env; do echo "$file" >"$file"; done
            chmod 751 src/a.txt; chmod 600 lib/e.txt; chmod 700 src/deep/er
            ln -s a.txt src/near; ln -s ../lib/e.txt src/far; ln -s lib/e.txt file-link; ln -s src/deep dir-link
            ln -s /nowhere src/broken; tar cf pack.tar lib
            """;
    private static final List<String> IGNORED = List.of(
            "*.md",
            "**/*.log",
            "src/deep",
            "!src/deep/c.txt",
            "/data",
            "lib/.*",
            "*.txt",
            "!README.md",
            "# src",
            "src/*/er",
            "Dockerfile",
            ".dockerignore",
            "./empty/",
            "two words");
    private static final List<String> STEPS = List.of(
            "COPY . /out/all",
            "COPY src /out/src",
            "COPY ./src/ /out/slash/",
            "COPY src/*.txt /out/glob/",
            "COPY s?c/dee[op] lib /out/two/",
            "COPY file-link /out/followed",
            "COPY dir-link /out/linked",
            "COPY dir-link/er /out/through",
            "COPY src/far /out/far",
            "COPY [\"two words\", \"/out/two words\"]",
            "COPY --chmod=640 lib/e.txt /out/mode",
            "COPY --chown=70:71 src /out/owned",
            "ADD pack.tar /out/pack",
            "COPY $DIR /out/argument",
            "COPY ${UNSET:-lib}/e.txt /out/default",
            "COPY /lib/../src/a.txt /out/dots",
            "COPY optional* é.tx? /out/optional/",
            "COPY --from=base /stage /out/stage",
            "COPY --from=more . /out/more",
            "ENV FROM_ENV=lib\nCOPY $FROM_ENV /out/variable",
            "WORKDIR /out/work\nCOPY lib/e.txt .",
            "RUN --mount=type=bind,source=src,target=/m ls -A /m >/out/bound",
            "RUN --mount=type=bind,target=/m ls -A /m/lib >/out/whole",
            "RUN --mount=type=secret,id=token cp /run/secrets/token /out/token",
            "RUN echo \"$DIR/$EMPTY/$KEPT\" >/out/arguments",
            "COPY <<END /out/inline\n$DIR\nEND",
            "ENV A=1 B=\"$DIR x\"",
            "EXPOSE 80 53/udp",
            "USER 0:5",
            "LABEL own=$DIR",
            "STOPSIGNAL SIGINT");

    private final Random random;

    GeneratedProject(long seed) {
        random = new Random(seed);
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String pickLines(List<String> choices, int count) {
        return String.join(
                "\n",
                random.ints(count, 0, choices.size()).mapToObj(choices::get).toList());
    }

    /// Returns a script that creates the directory `name` with a compose file, whose service has that name too.
    String generate(String name) {
        String dockerfile = pick("Dockerfile", "Dockerfile", "dockerfile", "deploy/app.Dockerfile", "../Outside");
        String ignoreFile =
                dockerfile.contains("/") ? pick(".dockerignore", dockerfile + ".dockerignore") : ".dockerignore";
        return """
                mkdir -p %1$s/context/deploy %1$s/more/sub; cd %1$s
                echo more >more/sub/file; echo left >more/left; echo left >more/.dockerignore; echo secret >token
                cat >compose.yaml <<'YAML'
                services:
                  %1$s:
                    command: sleep 1000
                    deploy: {replicas: 0}
                    networks: [host]
                    build:
                      context: context
                      args: {DIR: %2$s, EMPTY: "", KEPT: null}
                      labels: {of.file: %1$s}
                      secrets: [token]
                      additional_contexts: {more: ./more}
                      %3$s
                      %4$s
                secrets: {token: {file: token}}
                networks: {host: {external: true}}
                YAML
                cd context
                %5$s
                cat >%6$s <<'IGNORE'
                %7$s
                IGNORE
                cat >%8$s <<'FILE'
                FROM busybox AS base
                COPY lib /stage
                FROM busybox AS middle
                ARG DIR=data EMPTY=default KEPT=default
                RUN mkdir /out
                %9$s
                FROM middle
                COPY src/a.txt /out/last
                FILE
                """.formatted(
                        name,
                        pick("src", "lib", "./src/"),
                        dockerfile.contains("/") ? "dockerfile: " + dockerfile : "",
                        pick("", "target: middle"),
                        FILES,
                        ignoreFile,
                        pickLines(IGNORED, random.nextInt(5)),
                        dockerfile,
                        pickLines(STEPS, 7));
    }
}
