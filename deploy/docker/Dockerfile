# One member of raftkms. See docs/operate/deploy/docker.md. The context is the unpacked distribution:
#   mvn -Pdist package        or, by hand, docker build -f deploy/docker/Dockerfile signer-node/target/dist/raftkms-VERSION
# deploy/build/image/archive makes the same image without an engine, and reads its settings from the end of this file.
ARG BASE=debian:bookworm-slim
FROM ${BASE}

# The program has no CAs of its own, and Debian's slim image has none either.
RUN [ -s /etc/ssl/certs/ca-certificates.crt ] || ! command -v apt-get \
  || { apt-get update -q && apt-get install -y -q --no-install-recommends ca-certificates && rm -rf /var/lib/apt/lists/*; }

# A number nobody else has: files on volumes are owned by it on the host as well.
RUN groupadd --gid 26670 raftkms \
  && useradd --uid 26670 --gid 26670 --home-dir /var/lib/raftkms --no-create-home --shell /usr/sbin/nologin raftkms \
  && install -d -o 26670 -g 26670 -m 0700 /var/lib/raftkms \
  && ln -s /opt/raftkms/bin/raftkms /usr/bin/raftkms

# What changes least comes first.
COPY native /opt/raftkms/native
COPY bin /opt/raftkms/bin
COPY program /opt/raftkms/program

# Nothing outside the home is written: run it with --read-only. No VOLUME: a member without its home must exit at once, and not
# begin on an empty volume that nobody knows.
USER 26670:26670
WORKDIR /var/lib/raftkms
ENV LC_ALL=C.UTF-8
EXPOSE 26670 26671
STOPSIGNAL SIGTERM
# Answers on its admin socket; that a majority is there is not the container's health.
HEALTHCHECK --interval=30s --timeout=15s --start-period=60s --retries=3 \
  CMD ["/opt/raftkms/bin/raftkms", "cluster", "status", "-c", "/var/lib/raftkms/raftkms.toml"]
ENTRYPOINT ["/opt/raftkms/bin/raftkms"]
CMD ["start", "-c", "/var/lib/raftkms/raftkms.toml"]
