# An image without a shell.
ARG BASE
FROM ${BASE} AS base
RUN mkdir /out && cp -L --parents /usr/local/bin/node $(ldd /usr/local/bin/node | grep -o '/[^ ]*') /out
FROM scratch
COPY --from=base /out /
COPY server.mjs /
ENTRYPOINT ["/usr/local/bin/node", "/server.mjs"]
