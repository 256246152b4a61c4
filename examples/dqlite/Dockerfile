# The demo server of go-dqlite, from Debian testing. The first stage uses the image that faultline builds.
FROM faultline-node AS debian
USER root
# A mirror of testing may lag behind. Its signature is still checked.
RUN echo 'deb [check-valid-until=no] http://deb.debian.org/debian forky main' > /etc/apt/sources.list.d/testing.list \
  && apt-get update && apt-get install -y --no-install-recommends -t forky go-dqlite
RUN mkdir /image && cp -L --parents /usr/bin/dqlite-demo $(ldd /usr/bin/dqlite-demo | grep -o '/[^ ]*') /image

FROM scratch
COPY --from=debian /image /
USER 65532
ENTRYPOINT ["/usr/bin/dqlite-demo"]
