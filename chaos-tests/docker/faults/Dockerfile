# Tools that cause faults. They run in a container that shares the network of a member's container; the program's own image has none of them.
ARG BASE=debian:trixie-slim
FROM ${BASE}
RUN apt-get update -q && apt-get install -y -q --no-install-recommends iptables && rm -rf /var/lib/apt/lists/*
