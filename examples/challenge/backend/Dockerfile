FROM eclipse-temurin:25-jre
ARG VERSION=1
ENV GREETINGS_VERSION=$VERSION
COPY target/backend.jar /backend.jar
USER 1000
EXPOSE 8080
HEALTHCHECK --interval=5s --start-period=60s CMD ["curl", "-fs", "http://127.0.0.1:8080/greetings/en"]
# All machines of the lab share one host: with only its first compiler, Java starts in half the CPU time.
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=60", "-XX:TieredStopAtLevel=1", "-jar", "/backend.jar"]
