# One cluster host: Node, the faultline sources, and the tools that inject faults inside the container.
#   docker build -f docker/Dockerfile -t faultline-node .
# `npx faultline docker build` does the same, and builds a base image if no registry is reachable.
ARG BASE=node:24-bookworm-slim

# The compiler stays out of the final image. Without a package mirror, the image is built without the tracer.
FROM ${BASE} AS tracer
RUN ! uname -m | grep -qE 'x86_64|aarch64' || command -v cc \
  || { apt-get update && apt-get install -y --no-install-recommends gcc libc6-dev; } || true
COPY harness/environments/tracer/native /native
# Set by faultline. An image that is built by hand needs no tracer. It is static, because it also runs in users' images.
ARG TRACER_FLAGS=
RUN mkdir /built && if [ -n "${TRACER_FLAGS}" ] && uname -m | grep -qE 'x86_64|aarch64' && command -v cc; \
  then cc -static -o /built/tracer /native/*.c ${TRACER_FLAGS}; fi

FROM ${BASE}

RUN dpkg -s iptables iproute2 libfaketime strace >/dev/null 2>&1 \
  || { apt-get update \
    && apt-get install -y --no-install-recommends iptables iproute2 libfaketime strace \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/*; }
# Shell command that installs a user-defined system.
ARG INSTALL=
RUN [ -z "${INSTALL}" ] \
  || { apt-get update && sh -ec "${INSTALL}" && rm -rf /var/lib/apt/lists/* /var/cache/apt/* /usr/share/doc /usr/share/man; }
# The official image has this user.
RUN id node >/dev/null 2>&1 || useradd --uid 1000 --create-home node
RUN install -d -o node -g node /data /var/cache/node
COPY --from=tracer /built /usr/local/lib/faultline

WORKDIR /faultline
# Files cloned under a strict umask are readable only by their owner.
COPY --chown=node:node . .

# A warm compile cache cuts startup work to a third. The cache is per user, so warm it for root, which injects
# faults, and for node. The usage error (exit code 64) is raised only after all modules have loaded.
ENV NODE_COMPILE_CACHE=/var/cache/node
ARG HOST=harness/environments/docker/inside/main.ts
ARG NETWORK_HELPER=harness/environments/compose/inside/main.ts
# The network helper is root without CAP_DAC_OVERRIDE, so file modes apply to it.
RUN find . ! -perm -o=r -exec chmod a+rX {} + && node ${HOST} </dev/null && node ${NETWORK_HELPER} </dev/null
USER node
ARG NODES=system-under-test/reference/raft-kv/main.ts
RUN for program in ${NODES}; do node ${program} 2>/dev/null; [ $? = 64 ] || exit 1; done

ARG SOURCES=unknown
LABEL faultline=image faultline.sources=${SOURCES}
ENTRYPOINT ["/usr/local/bin/node"]
