# A member or relay of raftkms. See docs/containers.md. The context is the unpacked portable release:
#   mvn -Pdist package        or, in that release, docker build -t raftkms:VERSION -f deploy/docker/Dockerfile .
# deploy/build/image/archive builds the same image without Docker, and reads its settings from this file.
# Another base image needs glibc, sh, groupadd and perl. Without apt, it also needs Java 25 or newer and CA certificates.
ARG BASE=debian:trixie-slim
FROM ${BASE} AS java

# Java's package expects the directory of manual pages, which Debian's slim image lacks.
RUN { command -v java && [ -s /etc/ssl/certs/ca-certificates.crt ]; } || ! command -v apt-get \
  || { mkdir -p /usr/share/man/man1 && apt-get update -q \
  && apt-get install -y -q --no-install-recommends ca-certificates openjdk-25-jre-headless && apt-get clean && rm -rf /var/lib/apt/lists/*; }

# Use an uncommon user id, because this id also owns the volume's files on the host.
RUN groupadd --gid 26670 raftkms \
  && useradd --uid 26670 --gid 26670 --home-dir /var/lib/raftkms --no-create-home --shell /usr/sbin/nologin raftkms \
  && install -d -o 26670 -g 26670 -m 0700 /var/lib/raftkms \
  && ln -s /opt/raftkms/bin/raftkms /usr/bin/raftkms

FROM java

# The layers that change least often come first.
COPY native /opt/raftkms/native
COPY bin /opt/raftkms/bin
COPY deploy/docker/probe /opt/raftkms/bin/
COPY lib /opt/raftkms/lib
# A small or emulated builder may be unable to train. The image also works without AOT caches.
RUN /opt/raftkms/bin/prepare --no-training && { /opt/raftkms/bin/prepare --train || true; }
COPY LICENSE THIRD-PARTY.txt /opt/raftkms/

# The member writes only to its home directory, so run the container with --read-only.
# VOLUME is omitted on purpose. A member without its home must exit, instead of starting on an empty anonymous volume.
USER 26670:26670
WORKDIR /var/lib/raftkms
ENV LC_ALL=C.UTF-8
EXPOSE 26670 26671
STOPSIGNAL SIGTERM
# The container is healthy if the member answers on its admin socket, even if the cluster has no majority.
HEALTHCHECK --interval=30s --timeout=15s --start-period=60s --retries=3 \
  CMD ["/opt/raftkms/bin/probe", "/api/status"]
ENTRYPOINT ["/opt/raftkms/bin/raftkms"]
CMD ["start", "-c", "/var/lib/raftkms/raftkms.toml"]
