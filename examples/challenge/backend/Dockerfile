FROM eclipse-temurin:25-jre
ARG VERSION=1
ENV GREETINGS_VERSION=$VERSION
COPY target/backend.jar /backend.jar
USER 1000
EXPOSE 8080
# The image has neither curl nor wget, so bash sends the request. A task that misses the start period begins
# anew, so the period must be enough for a busy laptop.
HEALTHCHECK --interval=5s --start-period=3m CMD ["bash", "-c", \
    "exec 3<>/dev/tcp/127.0.0.1/8080 && printf 'GET /greetings/en HTTP/1.0\\r\\n\\r\\n' >&3 && grep -q '^HTTP/1.1 200' <&3"]
# All machines of the lab share one host: with only its first compiler, Java starts in half the CPU time.
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=60", "-XX:TieredStopAtLevel=1", "-jar", "/backend.jar"]
