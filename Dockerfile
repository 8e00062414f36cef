# Builds the server and the command line with Maven, lets the JVM learn from one run what each loads at start, and runs
# the node as an ordinary user. Kept to what the classic builder understands: no RUN --mount, no heredocs.
#
#   docker build -t holdfast .
#   docker run -d --name holdfast -p 127.0.0.1:8080:8080 -v holdfast-data:/data \
#     -e HOLDFAST_SECURITY_TRUSTED_NETWORK=true \
#     --read-only --tmpfs /tmp:exec --cap-drop ALL --security-opt no-new-privileges holdfast

FROM eclipse-temurin:25-jdk AS build
WORKDIR /build
# Only the context of tools/packages/build-image has a prebuilt.jar, which replaces the Maven build; .dockerignore excludes it.
COPY pom.xml mvnw prebuilt.jar* ./
COPY .mvn .mvn
# A build without sources first: the libraries that it fetches have a layer of their own, which stays as the pom stays.
RUN [ -f prebuilt.jar ] || sh mvnw -B -ntp -q -Pquick package >/dev/null 2>&1 || true
COPY src/main src/main
COPY docs/openapi.json docs/
# The commit that the server reports; the build context has no .git.
ARG REVISION=""
RUN if [ -f prebuilt.jar ]; then install -D prebuilt.jar target/holdfast-layers.jar; else sh mvnw -B -ntp -q -Pquick package "-Dholdfast.commit=$REVISION"; fi
COPY docker/trim ./
RUN java -Djarmode=tools -jar target/holdfast-layers.jar extract --layers --destination layers --application-filename holdfast.jar \
    && sh trim layers/dependencies/lib
# The context of tools/packages/build-image has the finished command line in this directory.
COPY clients/java clients/java
RUN [ -f prebuilt.jar ] || sh mvnw -B -ntp -q -f clients/java -Pquick -pl holdfast-cli -am package "-Dholdfast.commit=$REVISION"
RUN chmod 755 clients/java/holdfast-cli/target/holdfast

FROM eclipse-temurin:25-jre AS node
# The group root may write /data: a container that runs as a user without a name, as on OpenShift, is in that group.
RUN groupadd --gid 10001 holdfast \
    && useradd --uid 10001 --gid holdfast --no-create-home --home-dir /holdfast --shell /usr/sbin/nologin holdfast \
    && mkdir /data \
    && chown holdfast:root /data \
    && chmod 770 /data
WORKDIR /holdfast
COPY --from=build /build/layers/dependencies/ ./
COPY --from=build /build/layers/spring-boot-loader/ ./
COPY --from=build /build/layers/snapshot-dependencies/ ./
COPY --from=build /build/layers/application/ ./
COPY --from=build /build/clients/java/holdfast-cli/target/holdfast ./bin/
COPY docker/start docker/healthy docker/memory docker/cli ./bin/
# A checkout from a ZIP file may have no file modes.
RUN chmod 755 bin/start bin/healthy bin/memory bin/cli && ln -s /holdfast/bin/cli /usr/local/bin/holdfast
USER 10001:10001

# A run that is thrown away but for the AOT cache: classes read and linked in advance, for about half the time and
# processor work of a start. A JVM that finds the cache unfit goes on without it.
FROM node AS trained
COPY docker/train ./bin/
RUN bash bin/train /tmp/holdfast.aot
# The command line writes its archive when it first runs.
RUN HOLDFAST_CLI_ARCHIVE=/tmp/holdfast-cli.jsa /holdfast/bin/holdfast version && test -s /tmp/holdfast-cli.jsa

FROM node
COPY --from=trained /tmp/holdfast.aot /tmp/holdfast-cli.jsa ./
# In a container loopback would reach nobody: who may reach the port is decided by what is published.
ENV SERVER_ADDRESS=0.0.0.0 \
    HOLDFAST_NODE_PEER_HOST=0.0.0.0 \
    HOLDFAST_NODE_DATA_DIR=/data
# All that is written, but for /tmp: the root file system may be read-only.
VOLUME /data
EXPOSE 8080 7080
HEALTHCHECK --interval=5s --timeout=3s --start-period=60s --retries=3 CMD ["bin/healthy"]
ENTRYPOINT ["bin/start"]

# tools/packages/release sets these arguments: the version, the commit and the URL of the repository.
ARG VERSION=""
ARG REVISION=""
ARG SOURCE=""
LABEL org.opencontainers.image.title="Holdfast" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="$VERSION" \
      org.opencontainers.image.revision="$REVISION" \
      org.opencontainers.image.source="$SOURCE"
